// The records of a snapshot by their keys, in little memory (a merge sort over files): its parts are cut by hash, and written as they come, each record would cost the store a page.
import { mkdir, readFile, rm, writeFile } from 'node:fs/promises';
import path from 'node:path';
import { reasonOf } from '../../../api/reasonOf.js';
import { NodeError } from '../nodeError.js';
import type { StateRecord } from './manifest.js';

/** In characters: what is sorted in memory, what is held of each such run while they are merged, and what is given at a time. */
const SIZES = { run: 2 ** 23, page: 2 ** 17, batch: 2 ** 20 };

/** Takes records, and hands them over together whenever they have that size. */
function gathering(most: number) {
  let records: StateRecord[] = [];
  let size = 0;
  const rest = (): StateRecord[] => {
    const all = records;
    [records, size] = [[], 0];
    return all;
  };
  const add = (record: StateRecord): StateRecord[] | undefined => {
    records.push(record);
    size += record[0].length + record[1].length;
    return size >= most ? rest() : undefined;
  };
  return { add, rest };
}

function* cut(records: Iterable<StateRecord>, { add, rest }: ReturnType<typeof gathering>, isLast: boolean): Iterable<StateRecord[]> {
  for (const record of records) {
    const full = add(record);
    if (full) yield full;
  }
  const last = isLast ? rest() : [];
  if (last.length > 0) yield last;
}

/** Sorted records in files, of which one at a time is in memory, the last record first. */
interface Run {
  files: string[];
  page: StateRecord[];
}

async function written(records: StateRecord[], name: string, pageSize: number): Promise<Run> {
  const files: string[] = [];
  for (const page of cut(records.sort(([a], [b]) => (a < b ? -1 : 1)), gathering(pageSize), true)) {
    files.push(`${name}-${files.length}`);
    await writeFile(files.at(-1)!, JSON.stringify(page.reverse()));
  }
  return { files, page: [] };
}

/** False at its end. */
async function turnPage(run: Run): Promise<boolean> {
  const file = run.files.shift();
  if (file === undefined) return false;
  run.page = JSON.parse(await readFile(file, 'utf8')) as StateRecord[];
  await rm(file);
  return true;
}

async function* merged(all: Run[], batchSize: number): AsyncIterable<StateRecord[]> {
  const runs: Run[] = [];
  for (const run of all) if (await turnPage(run)) runs.push(run);
  const { add, rest } = gathering(batchSize);
  while (runs.length > 0) {
    const first = runs.reduce((a, b) => (a.page.at(-1)![0] < b.page.at(-1)![0] ? a : b));
    const full = add(first.page.pop()!);
    if (full) yield full;
    if (first.page.length === 0 && !(await turnPage(first))) runs.splice(runs.indexOf(first), 1);
  }
  yield rest();
}

/** `directory` is made for it and removed. Throws NodeError: what `parts` throw, or 'StorageFailed'. */
export async function* inKeyOrder(parts: AsyncIterable<StateRecord[]>, directory: string, sizes = SIZES): AsyncIterable<StateRecord[]> {
  const runs: Run[] = [];
  const write = async (records: StateRecord[]) => runs.push(await written(records, path.join(directory, String(runs.length)), sizes.page));
  const gathered = gathering(sizes.run);
  try {
    await mkdir(directory);
    for await (const part of parts) for (const records of cut(part, gathered, false)) await write(records);
    await write(gathered.rest());
    yield* merged(runs, sizes.batch);
  } catch (cause) {
    throw cause instanceof NodeError ? cause : new NodeError('StorageFailed', `sorting the snapshot in ${directory} failed: ${reasonOf(cause)}`, { cause });
  } finally {
    await rm(directory, { recursive: true, force: true });
  }
}
