// process.exit() waits for the threads of the pool, and for ever where one of them waits for JavaScript, as LMDB's does within a transaction.

const underWay = new Set<Promise<unknown>>();

/** Settles as the work does; `safeExit` waits for it. */
export function holdingExit<T>(work: Promise<T>): Promise<T> {
  underWay.add(work);
  return work.finally(() => underWay.delete(work));
}

/** Ends the process at the first moment at which nothing holds that. */
export async function safeExit(code: number): Promise<never> {
  while (underWay.size > 0) await Promise.allSettled(underWay);
  process.exit(code);
}
