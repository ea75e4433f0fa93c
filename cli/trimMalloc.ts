// Has glibc give back the free pages in the midst of its heaps, which it keeps otherwise (malloc_trim(3)).
import { libcFunction } from '../api/libc.js';

const trim = libcFunction<[padding: bigint]>('malloc_trim', ['uint64']);

export const trimMalloc = (): void => trim(0n);
