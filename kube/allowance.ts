// How much memory the large objects of a namespace may take. Kubernetes has quotas for the number of objects, but none for their size (ADR 31).
import { getHeapStatistics } from 'node:v8';

/** A bare `{}` in a list takes so much. */
const BYTES_OF_VALUE = 64;
/** So much of each object is not counted: enough for most Workloads with sidecars. */
const ORDINARY_BYTES = 64 * 1024;
/** A namespace has this much whatever the others have taken. */
const LEAST_BYTES = 2 ** 20;
const SHARE_OF_HEAP = 0.2;

/** One character beyond Latin-1 makes all of a text take two bytes each. */
const bytesOfText = ({ length }: string): number => (length > BYTES_OF_VALUE ? 2 * length : length);

/** Bytes that parsed JSON of any depth takes of the heap, by an estimate that is too high for ordinary objects. */
export function heapBytesOf(json: unknown): number {
  let bytes = 0;
  for (const open = [json]; open.length > 0; ) {
    const value = open.pop();
    bytes += BYTES_OF_VALUE + (typeof value === 'string' ? bytesOfText(value) : 0);
    if (Array.isArray(value)) for (const member of value) open.push(member);
    else if (typeof value === 'object' && value !== null) {
      for (const [key, member] of Object.entries(value)) {
        bytes += bytesOfText(key);
        open.push(member);
      }
    }
  }
  return bytes;
}

/** Bytes beyond an ordinary object's; 0 for one of these. `besides`: bytes that are held elsewhere for its sake. */
export const excessOf = (json: unknown, besides = 0): number => Math.max(0, heapBytesOf(json) + besides - ORDINARY_BYTES);

/** A namespace may hold as much as is left for all the others, so that the first takes half at most (Choudhury and Hahne, Dynamic Queue Length Thresholds, 1998). */
export class Allowance {
  readonly #held = new Map<string, number>();
  #left: number;

  constructor(bytes = getHeapStatistics().heap_size_limit * SHARE_OF_HEAP) {
    this.#left = bytes;
  }

  hasRoom(namespace: string, bytes: number): boolean {
    return (this.#held.get(namespace) ?? 0) + bytes <= Math.max(LEAST_BYTES, this.#left - bytes);
  }

  /** Also where there is no room; what is negative is given back. */
  take(namespace: string, bytes: number): void {
    const held = (this.#held.get(namespace) ?? 0) + bytes;
    this.#left -= bytes;
    if (held > 0) this.#held.set(namespace, held);
    else this.#held.delete(namespace);
  }
}
