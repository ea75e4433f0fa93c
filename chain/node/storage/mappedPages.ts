// LMDB maps its file, and the kernel maps the neighbours of each page that is read: so all of a store becomes resident, and takes page tables that are never reclaimed.
import { readFileSync, realpathSync } from 'node:fs';
import { libcFunction } from '../../../api/libc.js';

/** Of madvise(2). Without the first, to be unmapped would count as a use of a page, and move it into the working set that Kubernetes shows. */
const ADVICE = { cold: 20, dontNeed: 4 };

const madvise = libcFunction<[address: bigint, bytes: bigint, advice: number]>('madvise', ['uint64', 'uint64', 'int32']);

/** Where the file is mapped, shared and read-only, by the text of /proc/self/maps (proc_pid_maps(5)). Of any other memory, MADV_DONTNEED may throw the content away. */
export function mappingsOf(file: string, maps: string): { address: bigint; bytes: bigint }[] {
  const lines = [...maps.matchAll(/^([0-9a-f]+)-([0-9a-f]+) r--s \S+ \S+ \d+ +(.*)$/gm)];
  return lines.filter(([, , , name]) => name === file).map(([, from, to]) => ({ address: BigInt(`0x${from}`), bytes: BigInt(`0x${to}`) - BigInt(`0x${from}`) }));
}

/** The pages stay in the kernel's cache while there is room, and are mapped again when they are read. No other thread may unmap the file meanwhile; lmdb-js does that only when it is closed. Does nothing but on Linux. */
export function releaseMappedPages(file: string): void {
  let mappings;
  try {
    mappings = mappingsOf(realpathSync(file), readFileSync('/proc/self/maps', 'utf8'));
  } catch {
    // There is no /proc, or no file descriptor is free.
    return;
  }
  for (const { address, bytes } of mappings) {
    madvise(address, bytes, ADVICE.cold);
    madvise(address, bytes, ADVICE.dontNeed);
  }
}
