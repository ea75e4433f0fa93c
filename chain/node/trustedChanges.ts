// Saved changes of the validator set, for a node that is behind them: former validators who kept their keys cannot lead it past their term (ADR 27). Pure.
import { headerHash } from '../../receipts/headerHash.js';
import type { BlockHeader, SetStep } from '../../receipts/types.js';
import { setAt } from '../ledger/validators/validatorSets.js';
import type { ValidatorSetRecord } from '../types.js';

export type KnownSet = Pick<ValidatorSetRecord, 'since' | 'hash'>;

export class TrustedChanges {
  /** The last block of each set that has left, by height. */
  readonly #ends: ReadonlyMap<number, BlockHeader>;
  /** The set that came last; undefined without changes. */
  readonly latest: KnownSet | undefined;

  /** `changes` lead on from the genesis, in order. */
  constructor(changes: readonly Pick<SetStep, 'header'>[] = []) {
    this.#ends = new Map(changes.map(({ header }) => [header.height, header]));
    const last = changes.at(-1)?.header;
    this.latest = last && setAfter(last);
  }

  /** Whether they have another block at this height. */
  excludes(header: BlockHeader): boolean {
    const end = this.#ends.get(header.height);
    return end !== undefined && headerHash(end) !== headerHash(header);
  }

  /** Whether a chain with this head cannot be theirs. Blocks within a term show that only at its end. */
  excludesHead(head: BlockHeader): boolean {
    const next = this.#ends.get(head.height + 1);
    return this.excludes(head) || (next !== undefined && next.previousHash !== headerHash(head));
  }

  /** Whether a chain of this height has gone past a change with other validators. */
  excludesSets(height: number, sets: readonly ValidatorSetRecord[]): boolean {
    const passed = [...this.#ends.values()].findLast((end) => end.height <= height);
    if (!passed) return false;
    const [theirs, own] = [setAfter(passed), setAt(sets, passed.height + 1)];
    return own.since !== theirs.since || own.hash !== theirs.hash;
  }
}

const setAfter = ({ height, nextValidatorsHash }: BlockHeader): KnownSet => ({ since: height + 1, hash: nextValidatorsHash });
