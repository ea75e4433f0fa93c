// Patience for what is large and on its way over a narrow line: bytes that arrive buy time, so that it is not asked for anew and the copies share the line.

/** 4 Mbit/s; what comes slower is late. */
const LEAST_BYTES_PER_MS = 500;
/** A block with its receipts, or a page of a history: some 17 s, which is what a faulty validator can buy with anything. */
export const LARGE_BYTES = 8 * 1024 * 1024;
/** Characters of its values, from which on a page of a list of the state ends: f+1 copies of it arrive at once. */
export const LARGE_PAGE = 1024 * 1024;

/** Calls `late` after `ms`, and the time that the bytes have bought which `arrived` counts by then. Returns what calls that off; it keeps no process alive. */
export function whenLate(ms: number, arrived: (() => number) | undefined, late: () => void): () => void {
  const due = performance.now() + ms;
  const look = (): void => {
    const leftMs = arrived ? due + arrived() / LEAST_BYTES_PER_MS - performance.now() : 0;
    if (leftMs >= 1) timer = setTimeout(look, leftMs).unref();
    else late();
  };
  let timer = setTimeout(look, ms).unref();
  return () => clearTimeout(timer);
}
