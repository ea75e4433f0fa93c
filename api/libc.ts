// Functions of the C library for which Node.js has no call, through the experimental node:ffi. Nothing may depend on their being there.

type Whole = 'uint64' | 'int32';

/** Loaded at its first call; its result is dropped. Does nothing with a C library that lacks it, or a Node.js without `node:ffi`. */
export function libcFunction<A extends (bigint | number)[]>(name: string, parameters: { [K in keyof A]: Whole }): (...values: A) => void {
  let loaded: ((...values: A) => unknown) | undefined;
  return (...values) => void (loaded ??= load(name, parameters))(...values);
}

function load(name: string, parameters: Whole[]): (...values: (bigint | number)[]) => unknown {
  const emitWarning = process.emitWarning.bind(process);
  // That node:ffi is experimental would be a line in every log.
  process.emitWarning = () => undefined;
  try {
    return process.getBuiltinModule('node:ffi').dlopen(null, { [name]: { arguments: parameters, return: 'int32' } }).functions[name]!;
  } catch {
    return () => undefined;
  } finally {
    process.emitWarning = emitWarning;
  }
}
