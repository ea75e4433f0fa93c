// The changes of the validator set as several of the configured validators tell them (ADR 27). One list proves each of its steps, but not that none is left out, nor that former validators did not sign another.
import { faulty } from '../../receipts/quorum.js';
import type { SetStep, ValidatorSet } from '../../receipts/types.js';
import { stepsAnswer, STEPS_PATH } from './answers.js';
import type { Validators } from './askValidators.js';
import { ChainError } from './chainError.js';
import type { KnownSets } from './knownSets.js';

/** Validators keep different certificates of one block. */
const namesOf = (steps: readonly SetStep[]): string => steps.map(({ certificate }) => `${certificate.blockHash},`).join('');

/** The longest list that so many tell. */
function toldBy(lists: readonly SetStep[][], times: number): SetStep[] | undefined {
  const names = lists.map(namesOf);
  return lists.filter((_, index) => names.filter((name) => name === names[index]).length >= times).toSorted((a, b) => b.length - a.length)[0];
}

const mostOf = ({ pool }: Validators): number => (pool.endpoints.length >> 1) + 1;

/** Each verified from what is trusted on. The others get `graceMs` when more than half have told the same. Rejects with ChainError where fewer answer than are `needed` of these. */
async function askLists(validators: Validators, sets: KnownSets, { timeoutMs, graceMs }: { timeoutMs: number; graceMs: number }, needed: (lists: SetStep[][]) => number): Promise<SetStep[][]> {
  const read = (body: unknown): SetStep[] => {
    const told = sets.atStart();
    told.learn(stepsAnswer(body, 'steps').steps);
    return told.steps;
  };
  const question = { path: STEPS_PATH, timeoutMs, read };
  const { answers, faults } = await validators.askAll(question, (lists) => toldBy(lists, mostOf(validators)) !== undefined, graceMs);
  if (answers.length < needed(answers)) throw validators.failure(question, faults, needed(answers));
  return answers;
}

function notTheSame({ pool }: Validators, needed: number): never {
  throw new ChainError('Unverified', `no ${needed} of the ${pool.endpoints.length} validators tell the same changes of the validator set; name those of the present set, or try again if it is just changing`);
}

/** To be saved: the list that more than half of the endpoints give. Rejects with ChainError. */
export async function agreedSteps(validators: Validators, sets: KnownSets, timeoutMs: number): Promise<SetStep[]> {
  const most = mostOf(validators);
  return toldBy(await askLists(validators, sets, { timeoutMs, graceMs: 0 }, () => most), most) ?? notTheSame(validators, most);
}

/**
 * To start with, also where many are away: the longest list that f+1 give, unless another leads on from it. Only the quorum of its last set can make up such a one, so then
 * that set has probably left. Rejects with ChainError.
 */
export async function vouchedSteps(validators: Validators, sets: KnownSets, times: { timeoutMs: number; graceMs: number }): Promise<SetStep[]> {
  const neededOf = (lists: SetStep[][]) => someHonest(validators.pool.endpoints.length, [sets.atStart().latest, ...lists.flat().map(({ set }) => set)]);
  const lists = await askLists(validators, sets, times, neededOf);
  const steps = toldBy(lists, neededOf(lists));
  return steps && !lists.some((other) => other.length > steps.length && namesOf(other).startsWith(namesOf(steps))) ? steps : notTheSame(validators, neededOf(lists));
}

/** f+1 of the largest of the sets, for which is the present one is in question; no more than f+1 of the endpoints, or two of two or three, as of relays. */
function someHonest(endpoints: number, sets: readonly ValidatorSet[]): number {
  const largest = sets.reduce((most, { validators }) => Math.max(most, validators.length), 1);
  return Math.min(faulty(largest) + 1, Math.max(faulty(endpoints) + 1, Math.min(2, endpoints)));
}
