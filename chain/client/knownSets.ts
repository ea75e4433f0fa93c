// The validator sets a client knows, from a trusted genesis on: each later one by a step that the set before it certified (ADR 6).
import { changesNothing, takeStep } from '../../receipts/setSteps.js';
import type { BlockHeader, SetStep, ValidatorSet } from '../../receipts/types.js';
import { validatorsHash } from '../../receipts/validatorSet.js';
import { outOfTerm } from '../../receipts/verify/trust.js';
import { ChainError } from './chainError.js';

/** Signed by a set that is not known here yet: the steps that lead to it are to be asked for. */
export class UnknownSetError extends ChainError {}

interface KnownSet {
  since: number;
  hash: string;
  set: ValidatorSet;
}

export class KnownSets {
  readonly #sets: KnownSet[];
  /** That led from the genesis' set to the latest. */
  readonly steps: SetStep[] = [];
  /** How many of the steps no validator has told. */
  #trusted: number;
  #last: BlockHeader | undefined;

  /** `changes`: trusted like the genesis. Throws as `learn` does. */
  constructor(
    private readonly chainId: string,
    genesis: ValidatorSet,
    changes: readonly SetStep[] = [],
  ) {
    this.#sets = [{ since: 0, hash: validatorsHash(genesis), set: genesis }];
    this.learn(changes);
    this.#trusted = this.steps.length;
  }

  /** That know only what is trusted. */
  atStart(): KnownSets {
    const copy = new KnownSets(this.chainId, this.#sets[0]!.set);
    copy.#sets.push(...this.#sets.slice(1, this.#trusted + 1));
    copy.steps.push(...this.steps.slice(0, this.#trusted));
    copy.#trusted = this.#trusted;
    return copy;
  }

  /** Where the last trusted set begins: a lower head may be made up by former validators. */
  get trustedHeight(): number {
    return this.#sets[this.#trusted]!.since;
  }

  /** With each head. If that is the last of its set, nothing later of that set is believed any more, nor a step to another than it names. */
  reached(head: BlockHeader): void {
    if (head.nextValidatorsHash !== head.validatorsHash) this.#last = head;
  }

  /** The last block of a set, while the set that it names is not known. */
  get #awaited(): BlockHeader | undefined {
    const last = this.#last;
    return last && this.#sets.some(({ since, hash }) => since === last.height + 1 && hash === last.nextValidatorsHash) ? undefined : last;
  }

  /** The latest. */
  get latest(): ValidatorSet {
    return this.#sets.at(-1)!.set;
  }
  /** The latest and the one before it: what a validator that is a block ahead or behind may go by. */
  get recent(): ValidatorSet[] {
    return this.#sets.slice(-2).map(({ set }) => set);
  }

  /** That must have signed the header. Throws UnknownSetError 'Unverified' when it is none of the known ones, or not that of its height, and ChainError when it is not that of its time. */
  of(header: BlockHeader): ValidatorSet {
    const { height, validatorsHash: hash } = header;
    const awaited = this.#awaited;
    if (awaited && height > awaited.height) throw new UnknownSetError('Unverified', `block ${awaited.height} was the last of its validator set, and the next one is not known`);
    const known = this.#sets.findLast(({ since }) => since <= height)!;
    if (known.hash !== hash) throw new UnknownSetError('Unverified', `block ${height} is signed by the validator set ${hash}, the trusted set is ${known.hash}`);
    const fault = outOfTerm(this.steps, header);
    if (fault !== undefined) throw new ChainError('Unverified', fault);
    return known.set;
  }

  /** Takes the steps that lead on from what is known. Throws ChainError 'Unverified' when one of them is not certified. */
  learn(steps: readonly SetStep[]): void {
    for (const step of steps) {
      if (!leadsOn(step, this.#sets.at(-1)!)) continue;
      this.#mustBeAwaited(step);
      this.#sets.push(this.#after(this.#sets.at(-1)!, step));
      this.steps.push(step);
    }
  }

  /** Those between the known ones. Where the chain has come back to a former set, a validator can leave out the steps away from it and back. */
  missed(steps: readonly SetStep[]): SetStep[] {
    const known = new Set(this.#sets.map(({ since }) => since));
    return steps.filter(({ header: { height } }) => height >= this.trustedHeight && height < this.#sets.at(-1)!.since && !known.has(height + 1));
  }

  /** Takes those that were missed, if all known ones stay. Only of a list that f+1 give: former validators can make up steps within their term. Throws as `learn`. */
  fillGaps(steps: readonly SetStep[]): void {
    const known = new Map(this.#sets.map((one) => [one.since, one]));
    const all = [...this.steps, ...this.missed(steps)].toSorted((a, b) => a.header.height - b.header.height);
    const sets = [this.#sets[0]!];
    for (const step of all) {
      if (!leadsOn(step, sets.at(-1)!)) return;
      sets.push(known.get(step.header.height + 1) ?? this.#after(sets.at(-1)!, step));
    }
    this.#sets.splice(0, Infinity, ...sets);
    this.steps.splice(0, Infinity, ...all);
  }

  #mustBeAwaited({ header }: SetStep): void {
    const awaited = this.#awaited;
    if (!awaited || this.#sets.at(-1)!.since > awaited.height || (header.height === awaited.height && header.nextValidatorsHash === awaited.nextValidatorsHash)) return;
    throw new ChainError('Unverified', `the step after block ${header.height} is not that which block ${awaited.height}, the last of its validator set, names`);
  }

  #after({ set }: KnownSet, step: SetStep): KnownSet {
    const verdict = takeStep(this.chainId, set, step);
    if (!verdict.ok) throw new ChainError('Unverified', verdict.message);
    return { since: step.header.height + 1, hash: step.header.nextValidatorsHash, set: verdict.set };
  }
}

/** Any header would do for a step that changes nothing: one validator could go on showing new ones for ever. */
const leadsOn = (step: SetStep, { since, hash }: KnownSet): boolean => step.header.height >= since && step.header.validatorsHash === hash && !changesNothing(step);
