// What a receipt is verified against: a chain id and a validator set that the user trusts, checked once before it is believed.
import type { Genesis } from '../../chain/types.js';
import type { ReceiptBundle, ValidatorSet } from '../../receipts/types.js';
import { checkValidatorSet } from '../../receipts/validatorSet.js';
import type { Trust } from '../../receipts/verify/trust.js';
import { CliError } from '../bpci/cliError.js';
import { readJsonInput } from '../readInput.js';
import { readGenesis, trustedChanges, type ChainFlags } from './config.js';

export interface TrustFlags extends Omit<ChainFlags, 'endpoints'> {
  validatorSet?: string;
  chainId?: string;
}

/** What was made on another chain fails like what was forged. `code` of a receipt or history that does not verify. */
export const trustCure = (code: string | undefined): string => (code === 'WrongChain' || code === 'WrongValidators' ? '; is --genesis (or --validator-set, or --validator-changes) of the same chain?' : '');

function checked(flag: string, set: ValidatorSet): ValidatorSet {
  const verdict = checkValidatorSet(set);
  if (!verdict.ok) throw new CliError(`${flag}: the validator set cannot be trusted: ${verdict.message}`);
  return set;
}

/** `protocol`: the version that the chain began with. */
export function genesisTrust(flags: Omit<TrustFlags, 'validatorSet'>): Trust & Pick<Genesis, 'protocol'> {
  const genesis = readGenesis(flags);
  const { chainId, protocol } = genesis;
  const validatorSet = checked('--genesis', genesis.validatorSet);
  const changes = trustedChanges(flags, genesis);
  return { chainId: flags.chainId ?? chainId, validatorSet, changes, ...(protocol === undefined ? {} : { protocol }) };
}

/** A validator set alone names no chain: without --chain-id it is the receipt's own, which its certificate signs too. */
export function trustFrom(flags: TrustFlags, bundle: ReceiptBundle): Trust {
  if (flags.validatorSet === undefined) return genesisTrust(flags);
  if (flags.genesis !== undefined) throw new CliError('--genesis and --validator-set were both given: name the one that you trust');
  if (flags.validatorChanges !== undefined) throw new CliError('--validator-changes lead on from the genesis: give --genesis instead of --validator-set');
  const set = readJsonInput('--validator-set', flags.validatorSet) as ValidatorSet;
  return { chainId: flags.chainId ?? bundle.header.chainId, validatorSet: checked(`--validator-set ${flags.validatorSet}`, set) };
}
