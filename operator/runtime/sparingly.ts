// Work that follows from events of which a tenant can make any number: it takes a fifth of the thread at most.

const REST_TIMES = 4;

/** Returns what asks for it: it is done soon, once for all that asked until then. Keeps no process alive. */
export function sparingly(work: () => void): () => void {
  let timer: NodeJS.Timeout | undefined;
  let notBefore = 0;
  const run = (): void => {
    timer = undefined;
    const began = performance.now();
    work();
    const now = performance.now();
    notBefore = now + REST_TIMES * (now - began);
  };
  return () => void (timer ??= setTimeout(run, Math.max(0, notBefore - performance.now())).unref());
}
