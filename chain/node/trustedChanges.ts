// Saved changes of the validator set, for a node that is behind them: former validators who kept their keys cannot lead it past their term (ADR 27). Pure.
import { headerHash } from '../../receipts/headerHash.js';
import type { BlockHeader, SetStep } from '../../receipts/types.js';
import type { ValidatorSetRecord } from '../types.js';

export interface KnownSet extends Pick<ValidatorSetRecord, 'since' | 'hash'> {
  /** Hashes of the last blocks of the first sets, in order, as far as they are trusted. */
  ends?: readonly string[];
}

export class TrustedChanges {
  /** The last block of each set that has left, by height. */
  readonly #ends: ReadonlyMap<number, BlockHeader>;
  /** The set that came last; undefined without changes. */
  readonly latest: KnownSet | undefined;

  /** `changes` lead on from the genesis, in order. */
  constructor(changes: readonly Pick<SetStep, 'header'>[] = []) {
    this.#ends = new Map(changes.map(({ header }) => [header.height, header]));
    const last = changes.at(-1)?.header;
    this.latest = last && { since: last.height + 1, hash: last.nextValidatorsHash, ends: changes.map(({ header }) => headerHash(header)) };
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

  /** The same for a whole store, which has the last header of each term also where it began with a snapshot. */
  excludesChain(head: BlockHeader, headerAt: (height: number) => BlockHeader | undefined): boolean {
    const passed = [...this.#ends.keys()].filter((height) => height < head.height).map(headerAt);
    return this.excludesHead(head) || passed.some((header) => !header || this.excludes(header));
  }
}
