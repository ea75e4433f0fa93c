// The changes of the validator set as most of the configured validators tell them (ADR 27). One list proves each of its steps, but not that none is left out, nor that former validators did not sign another.
import type { SetStep } from '../../receipts/types.js';
import { stepsAnswer } from './answers.js';
import type { Validators } from './askValidators.js';
import { ChainError } from './chainError.js';
import type { KnownSets } from './knownSets.js';

const PATH = '/v1/validators/steps';

/** Validators keep different certificates of one block. */
const nameOf = (steps: readonly SetStep[]): string => steps.map(({ certificate }) => certificate.blockHash).join();

/**
 * The list that more than half of the endpoints give: f would depend on the very sets in question. Once so many have answered, the others get `graceMs`.
 * Rejects with ChainError.
 */
export async function agreedSteps(validators: Validators, sets: KnownSets, { timeoutMs, graceMs }: { timeoutMs: number; graceMs: number }): Promise<SetStep[]> {
  const { length } = validators.pool.endpoints;
  const most = (length >> 1) + 1;
  const read = (body: unknown): SetStep[] => {
    const told = sets.fromGenesis();
    told.learn(stepsAnswer(body, 'steps').steps);
    return told.steps;
  };
  const question = { path: PATH, timeoutMs, read };
  const { answers, faults } = await validators.askAll(question, most, graceMs);
  if (answers.length < most) throw validators.failure(question, faults, most);
  const names = answers.map(nameOf);
  const agreed = names.findIndex((name) => names.filter((other) => other === name).length >= most);
  if (agreed >= 0) return answers[agreed]!;
  throw new ChainError('Unverified', `no ${most} of the ${length} validators tell the same changes of the validator set; name those of the present set, or try again if it is just changing`);
}
