// What the kernel says of a process: processor time used and memory held.
import { readFileSync } from 'node:fs';

const TICKS_PER_SECOND = 100;

export interface Memory {
  /** Resident, pages of mapped files included: those the kernel takes back when it needs them. */
  residentMiB: number;
  /** Resident without mapped files: what the process itself holds. */
  ownMiB: number;
  /** Resident pages of mapped files, as LMDB's. */
  mappedMiB: number;
}

export function memoryOf(pid: number): Memory {
  const status = readFileSync(`/proc/${pid}/status`, 'utf8');
  const mib = (name: string): number => Number(new RegExp(`^${name}:\\s+(\\d+) kB`, 'm').exec(status)?.[1] ?? 0) / 1024;
  return { residentMiB: mib('VmRSS'), ownMiB: mib('RssAnon'), mappedMiB: mib('RssFile') };
}

/** Its proportional set size, MiB: of a page that several processes share, each has its part, so that the sum is what the machine holds (proc_pid_smaps(5)). */
export function proportionalMiB(pid: number): number {
  return Number(/^Pss:\s+(\d+) kB/m.exec(readFileSync(`/proc/${pid}/smaps_rollup`, 'utf8'))?.[1] ?? 0) / 1024;
}

/** The part of that which is pages of files with this name, MiB: the kernel's cache of them, which it takes back when memory is short. */
export function cachedMiB(pid: number, fileName: string): number {
  const mappings = readFileSync(`/proc/${pid}/smaps`, 'utf8').split(/^(?=[0-9a-f]+-[0-9a-f]+ )/m);
  return mappings.filter((one) => one.includes(`/${fileName}\n`)).reduce((sum, one) => sum + Number(/^Pss:\s+(\d+) kB/m.exec(one)![1]) / 1024, 0);
}

/** What `work` gives, the processor time that this process took meanwhile, and its resident memory after it. */
export async function withCost<T>(work: () => T | Promise<T>): Promise<{ result: T; cpuMs: number; residentMiB: number }> {
  const before = process.cpuUsage();
  const result = await work();
  const { user, system } = process.cpuUsage(before);
  return { result, cpuMs: (user + system) / 1_000, residentMiB: process.memoryUsage.rss() / 2 ** 20 };
}

/** Seconds of all its threads since it began, in user and system mode. */
export function processorSeconds(pid: number): number {
  const stat = readFileSync(`/proc/${pid}/stat`, 'utf8');
  const fields = stat.slice(stat.lastIndexOf(')') + 2).split(' ');
  return (Number(fields[11]) + Number(fields[12])) / TICKS_PER_SECOND;
}
