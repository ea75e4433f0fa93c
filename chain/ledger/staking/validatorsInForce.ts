// The validators that sign a block: the one that is executed, or an earlier one.
import type { Validator, ValidatorSet } from '../../../receipts/types.js';
import type { BlockContext } from '../operation.js';
import { latestSet, setInForce } from '../validators/validatorSets.js';
import { protocolAt } from '../protocol/protocol.js';
import type { Overlay } from '../state.js';

export function validatorSetAt(state: Overlay, height: number): ValidatorSet {
  return setInForce(state, height).set;
}

/** Whether the account is a validator's, or since version 2 about to be. */
export function isValidatorAccount(state: Overlay, block: BlockContext, account: string): boolean {
  const validators = [...validatorsInForce(state, block), ...(protocolAt(state, block.height) >= 2 ? latestSet(state).set.validators : [])];
  return validators.some(({ ed25519PublicKey }) => ed25519PublicKey === account);
}

export function isValidatorInForce(state: Overlay, block: BlockContext, account: string): boolean {
  return validatorsInForce(state, block).some(({ ed25519PublicKey }) => ed25519PublicKey === account);
}

export function validatorsInForce(state: Overlay, { height }: BlockContext): readonly Validator[] {
  return validatorSetAt(state, height).validators;
}
