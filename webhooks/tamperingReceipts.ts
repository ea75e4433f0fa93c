// Has every tampering told by a receipt, but not each by its own: whoever writes without pause must fill neither the chain nor the memory.
import { setTimeout as sleep } from 'node:timers/promises';
import { Pacer } from '../api/pacer.js';
import type { Tampering } from './configurationWatch.js';

/** Of one kind: a receipt so often, after so many that did not wait. */
const PACE = { everyMs: 5_000, atOnce: 4 };

/** The last of them with the hooks of all; a deletion is not hidden by a change. */
function merged(earlier: Tampering, later: Tampering): Tampering {
  const named = earlier.operation === 'DELETE' ? earlier : later;
  return { ...named, hooks: [...new Set([...earlier.hooks, ...later.hooks])], changes: (earlier.changes ?? 1) + 1 };
}

interface Line {
  /** All that came since the last receipt was begun. */
  waiting: Tampering | undefined;
  isBusy: boolean;
  pacer: Pacer;
}

export class TamperingReceipts {
  readonly #lines = new Map<string, Line>();
  readonly #hurried = new AbortController();

  /** `record` takes as long as validators do not answer, and never rejects. */
  constructor(private readonly record: (tampering: Tampering) => Promise<void>) {}

  add(tampering: Tampering): void {
    const line = this.#lines.get(tampering.kind) ?? { waiting: undefined, isBusy: false, pacer: new Pacer(PACE) };
    this.#lines.set(tampering.kind, line);
    line.waiting = line.waiting ? merged(line.waiting, tampering) : tampering;
    if (!line.isBusy) void this.#work(line);
  }

  /** For a program that is about to end: nothing waits for its turn any more. */
  hurry(): void {
    this.#hurried.abort();
  }

  async #work(line: Line): Promise<void> {
    line.isBusy = true;
    while (line.waiting) {
      const waits = line.pacer.take();
      if (waits > 0) await sleep(waits, undefined, { signal: this.#hurried.signal, ref: false }).catch(() => undefined);
      const tampering = line.waiting;
      line.waiting = undefined;
      await this.record(tampering);
    }
    line.isBusy = false;
  }
}
