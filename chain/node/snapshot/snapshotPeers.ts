// Asks peers for snapshots over their links: a request and its answer are two messages, brought together here.
import type { PeerMessages } from '../peerMessages.js';
import { ANSWER_WITHIN_MS, partWithinMs, type SnapshotSource } from './snapshotSource.js';

export interface AskSnapshot {
  /** False when there is no link. */
  manifest(peer: number): boolean;
  part(peer: number, asked: PeerMessages['getPart']): boolean;
}

interface Waiting {
  peer: number;
  send(): boolean;
  resolve(value: unknown): void;
  fail(): void;
  timer: NodeJS.Timeout;
}

export class SnapshotPeers {
  readonly #waiting = new Map<string, Waiting>();
  /** Whose parts have not come in time. */
  readonly #late = new Set<number>();

  constructor(
    private readonly ask: AskSnapshot,
    private readonly faulty: () => number,
  ) {}

  source(peer: number, name: string): SnapshotSource {
    return {
      name,
      manifest: () => this.#answer(peer, `${peer}`, () => this.ask.manifest(peer), 'manifest'),
      part: (height, depth, index, from) => this.#answer(peer, `${peer}/${height}/${index}`, () => this.ask.part(peer, { height, depth, index, ...(from === undefined ? {} : { from }) }), 'part'),
    };
  }

  /** It has a new link: questions and answers that were under way on an earlier one are lost. */
  linked(peer: number): void {
    for (const waiting of this.#waiting.values()) if (waiting.peer === peer) waiting.send();
  }

  /** What nobody asked for is passed over. */
  manifest(peer: number, manifest: unknown): void {
    this.#answered(`${peer}`, manifest);
  }
  part(peer: number, height: number, index: number, records: unknown): void {
    this.#answered(`${peer}/${height}/${index}`, records);
  }

  /** No answer is waited for any more, and nobody has been late. */
  drop(): void {
    for (const { fail } of this.#waiting.values()) fail();
    this.#late.clear();
  }

  #answer(peer: number, question: string, send: () => boolean, what: 'manifest' | 'part'): Promise<unknown> {
    return new Promise((resolve, reject) => {
      // Its timer would end this one.
      this.#waiting.get(question)?.fail();
      const fail = (): void => {
        clearTimeout(this.#waiting.get(question)?.timer);
        this.#waiting.delete(question);
        reject(new Error('it did not answer'));
      };
      if (!send()) return fail();
      const late = (): void => {
        if (what === 'part') this.#late.add(peer);
        fail();
      };
      const ms = what === 'part' ? partWithinMs(this.#late.size, this.faulty()) : ANSWER_WITHIN_MS;
      this.#waiting.set(question, { peer, send, resolve, fail, timer: setTimeout(late, ms) });
    });
  }

  #answered(question: string, value: unknown): void {
    const waiting = this.#waiting.get(question);
    if (!waiting) return;
    this.#waiting.delete(question);
    clearTimeout(waiting.timer);
    waiting.resolve(value ?? undefined);
  }
}
