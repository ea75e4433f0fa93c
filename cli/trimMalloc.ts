// Has glibc give back the free pages in the midst of its heaps, which it keeps otherwise (malloc_trim(3)). Node.js has no call for that.

function load(): (() => void) | undefined {
  const emitWarning = process.emitWarning.bind(process);
  // That node:ffi is experimental would be a line in every log, and nothing depends on it.
  process.emitWarning = () => undefined;
  try {
    const { functions } = process.getBuiltinModule('node:ffi').dlopen(null, { malloc_trim: { arguments: ['uint64'], return: 'int32' } });
    return () => void functions.malloc_trim(0n);
  } catch {
    return undefined;
  } finally {
    process.emitWarning = emitWarning;
  }
}

let trim: (() => void) | undefined;

/** Does nothing with another C library, or a Node.js without `node:ffi`. */
export function trimMalloc(): void {
  trim ??= load() ?? (() => undefined);
  trim();
}
