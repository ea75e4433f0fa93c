// A local copy of the ledger's records under one prefix, as an informer is of a cluster's objects: listed once, then kept by whoever reads the blocks.
import type { ChainClient } from '../../chain/client/types.js';

/** `Stored`: a record as the ledger has it. `Kept`: what is kept of it. Records are named by what follows the prefix in their key. */
export class RecordCopy<Stored, Kept> {
  readonly #kept = new Map<string, Kept>();
  #listed: Promise<void> | undefined;
  /** Of which blocks have told since the list was asked for, which may be older; undefined while none is read. */
  #changed: Set<string> | undefined;

  constructor(
    private readonly client: Pick<ChainClient, 'listState'>,
    private readonly prefix: string,
    private readonly keep: (record: Stored) => Kept,
  ) {}

  /** Reads the list, unless that was done; can be called again where it failed. Throws ChainError. */
  load(): Promise<void> {
    return (this.#listed ??= this.#list().catch((error: unknown) => {
      this.#listed = undefined;
      throw error;
    }));
  }

  /** undefined: the ledger has no such record, or blocks have not told what it holds. */
  get(name: string): Kept | undefined {
    return this.#kept.get(name);
  }

  all(): Iterable<Kept> {
    return this.#kept.values();
  }

  /** undefined forgets it. */
  set(name: string, value: Kept | undefined): void {
    this.#changed?.add(name);
    if (value === undefined) this.#kept.delete(name);
    else this.#kept.set(name, value);
  }

  async #list(): Promise<void> {
    const changed = (this.#changed = new Set<string>());
    try {
      // Each as its page comes: all of them whole may not fit the memory.
      await this.client.listState<Stored>(this.prefix, (value, key) => {
        const name = key.slice(this.prefix.length);
        if (!changed.has(name) && !this.#kept.has(name)) this.#kept.set(name, this.keep(value));
        return false;
      });
    } finally {
      this.#changed = undefined;
    }
  }
}
