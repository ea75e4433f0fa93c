// The changes of the validator set as several of the configured validators tell them (ADR 27). One list proves each of its steps, but not that none is left out, nor that former validators did not sign another.
import { faulty } from '../../receipts/quorum.js';
import type { SetStep } from '../../receipts/types.js';
import { stepsAnswer, STEPS_PATH } from './answers.js';
import type { Validators } from './askValidators.js';
import { ChainError } from './chainError.js';
import type { KnownSets } from './knownSets.js';

/** Validators keep different certificates of one block. */
const nameOf = (steps: readonly SetStep[]): string => steps.map(({ certificate }) => certificate.blockHash).join();

/** How many must tell the same, by the number of endpoints: f of the set would depend on the very steps in question. */
const NEEDED = {
  most: ({ pool }: Validators) => (pool.endpoints.length >> 1) + 1,
  /** f+1 of the endpoints. Two or three, such as relays, may stand for a larger set. */
  someHonest: ({ pool, enough }: Validators) => Math.max(faulty(pool.endpoints.length) + 1, Math.min(2, enough)),
};

export interface StepsAsked {
  by: keyof typeof NEEDED;
  timeoutMs: number;
  /** For the others, once more than half have answered. */
  graceMs: number;
}

/** The list that the most endpoints give, of two such the longer, when they are as many as `by` says. Rejects with ChainError. */
export async function agreedSteps(validators: Validators, sets: KnownSets, { by, timeoutMs, graceMs }: StepsAsked): Promise<SetStep[]> {
  const needed = NEEDED[by](validators);
  const read = (body: unknown): SetStep[] => {
    const told = sets.fromGenesis();
    told.learn(stepsAnswer(body, 'steps').steps);
    return told.steps;
  };
  const question = { path: STEPS_PATH, timeoutMs, read };
  const { answers, faults } = await validators.askAll(question, NEEDED.most(validators), graceMs);
  if (answers.length < needed) throw validators.failure(question, faults, needed);
  const names = answers.map(nameOf);
  const told = answers.map((steps, index) => ({ steps, times: names.filter((name) => name === names[index]).length }));
  const { steps, times } = told.toSorted((a, b) => b.times - a.times || b.steps.length - a.steps.length)[0]!;
  if (times >= needed) return steps;
  throw new ChainError('Unverified', `no ${needed} of the ${validators.pool.endpoints.length} validators tell the same changes of the validator set; name those of the present set, or try again if it is just changing`);
}
