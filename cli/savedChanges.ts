// The file of `kubectl enc validator-changes --save`, read and checked against the genesis (ADR 27).
import { chainIdShape } from '../receipts/chainShapes.js';
import { followSteps, MAX_SET_STEPS, setStepShape, tookAll } from '../receipts/setSteps.js';
import { array, faultOf, literal, object } from '../receipts/shape.js';
import type { SetStep } from '../receipts/types.js';
import type { Trust } from '../receipts/verify/trust.js';
import { CliError } from './bpci/cliError.js';
import { readJsonInput } from './readInput.js';

export interface SavedChanges {
  version: 1;
  chainId: string;
  changes: SetStep[];
}
const savedChangesShape = object({ version: literal(1), chainId: chainIdShape, changes: array(setStepShape, 0, MAX_SET_STEPS) });

/** All must lead on from the genesis: steps that do not would be passed over, and protect against nothing. Throws CliError. */
export function readSavedChanges(flag: string, file: string | undefined, { chainId, validatorSet }: Trust): SetStep[] {
  if (file === undefined) return [];
  const value = readJsonInput(flag, file);
  const malformed = faultOf(savedChangesShape, value, 'file');
  if (malformed !== undefined) throw new CliError(`${flag} ${file}: ${malformed}; save it with kubectl enc validator-changes --save FILE`);
  const saved = value as SavedChanges;
  const { sets, fault } = followSteps(chainId, validatorSet, saved.changes);
  if (saved.chainId === chainId && tookAll(sets, saved.changes)) return saved.changes;
  throw new CliError(`${flag} ${file}: ${fault ?? `these are not the changes of chain "${chainId}" from its genesis on`}; is the genesis of the same chain?`);
}
