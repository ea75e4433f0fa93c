// What a receipt is verified against: a chain id and a validator set that the user trusts, checked once before it is believed.
import type { Genesis } from '../../chain/types.js';
import { chainIdShape } from '../../receipts/chainShapes.js';
import { followSteps, MAX_SET_STEPS, setStepShape } from '../../receipts/setSteps.js';
import { array, faultOf, literal, object } from '../../receipts/shape.js';
import type { ReceiptBundle, SetStep, ValidatorSet } from '../../receipts/types.js';
import { checkValidatorSet } from '../../receipts/validatorSet.js';
import type { Trust } from '../../receipts/verify/trust.js';
import { CliError } from '../bpci/cliError.js';
import { readJsonInput } from '../readInput.js';
import { readGenesis, validatorChangesFile, type ChainFlags } from './config.js';

export interface TrustFlags extends Omit<ChainFlags, 'endpoints'> {
  validatorSet?: string;
  chainId?: string;
}

/** What `kubectl enc validator-changes --save` writes. */
export interface SavedChanges {
  version: 1;
  chainId: string;
  changes: SetStep[];
}
const savedChangesShape = object({ version: literal(1), chainId: chainIdShape, changes: array(setStepShape, 0, MAX_SET_STEPS) });

/** What was made on another chain fails like what was forged. `code` of a receipt or history that does not verify. */
export const trustCure = (code: string | undefined): string => (code === 'WrongChain' || code === 'WrongValidators' ? '; is --genesis (or --validator-set) of the same chain?' : '');

function checked(flag: string, set: ValidatorSet): ValidatorSet {
  const verdict = checkValidatorSet(set);
  if (!verdict.ok) throw new CliError(`${flag}: the validator set cannot be trusted: ${verdict.message}`);
  return set;
}

/** All must lead on from the genesis: steps that do not would be passed over, and protect against nothing. */
function savedChanges(flags: TrustFlags, { chainId, validatorSet }: Trust): SetStep[] {
  const [flag, file] = validatorChangesFile(flags) ?? [];
  if (flag === undefined || file === undefined) return [];
  const value = readJsonInput(flag, file);
  const malformed = faultOf(savedChangesShape, value, 'file');
  if (malformed !== undefined) throw new CliError(`${flag} ${file}: ${malformed}; save it with kubectl enc validator-changes --save FILE`);
  const saved = value as SavedChanges;
  const { sets, fault } = followSteps(chainId, validatorSet, saved.changes);
  if (saved.chainId === chainId && sets.length > saved.changes.length) return saved.changes;
  throw new CliError(`${flag} ${file}: ${fault ?? `these are not the changes of chain "${chainId}" from its genesis on`}; is --genesis of the same chain?`);
}

/** `protocol`: the version that the chain began with. */
export function genesisTrust(flags: Omit<TrustFlags, 'validatorSet'>): Trust & Pick<Genesis, 'protocol'> {
  const { chainId, validatorSet, protocol } = readGenesis(flags);
  const changes = savedChanges(flags, { chainId, validatorSet: checked('--genesis', validatorSet) });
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
