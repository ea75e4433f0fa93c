import { mkdirSync, realpathSync, symlinkSync } from 'node:fs';
import path from 'node:path';
import { open } from 'lmdb';
import { expect, it, onTestFinished } from 'vitest';
import { cachedMiB } from '../../../bench/processFigures.js';
import { temporaryDirectory } from '../testing/temporaryDirectory.js';
import { mappingsOf, releaseMappedPages } from './mappedPages.js';

it('finds the shared, read-only mappings of that very file, and no others', () => {
  const maps = [
    '7f0000000000-7f0000004000 r--s 00000000 fe:00 41      /a b/data.mdb',
    '7f0000004000-7f0000005000 rw-s 00000000 fe:00 41      /a b/data.mdb',
    '7f0000005000-7f0000006000 r--p 00000000 fe:00 41      /a b/data.mdb',
    '7f0000006000-7f0000007000 r--s 00000000 fe:00 42      /other/a b/data.mdb',
    '7f0000007000-7f0000008000 r--s 00000000 fe:00 43      /a b/data.mdb (deleted)',
    '7f0000008000-7f0000009000 rw-p 00000000 00:00 0 ',
    '7f0000010000-7f0000011000 r--s 00000000 fe:00 41      /a b/data.mdb',
  ].join('\n');
  expect(mappingsOf('/a b/data.mdb', maps)).toEqual([{ address: 0x7f0000000000n, bytes: 0x4000n }, { address: 0x7f0000010000n, bytes: 0x1000n }]);
});

const residentMiB = (file: string): number => cachedMiB(process.pid, realpathSync(file).slice(1));

async function filled(directory: string): Promise<{ file: string; isWhole: () => boolean }> {
  const store = open<string, number>({ path: directory, encoding: 'string' });
  onTestFinished(() => store.close());
  const values = Array.from({ length: 2_000 }, (_, key) => String(key).repeat(300));
  await store.transaction(() => values.forEach((value, key) => void store.put(key, value)));
  return { file: path.join(directory, 'data.mdb'), isWhole: () => values.every((value, key) => store.get(key) === value) };
}

it('leaves nothing of a store resident, also of one behind a link, which reads as before; another store keeps its pages', async () => {
  const directory = temporaryDirectory();
  mkdirSync(path.join(directory, 'a volume'));
  symlinkSync('a volume', path.join(directory, 'link'));
  const [one, other] = [await filled(path.join(directory, 'link')), await filled(temporaryDirectory())];
  expect([one.isWhole(), other.isWhole()]).toEqual([true, true]);
  expect(residentMiB(one.file)).toBeGreaterThan(1.5);
  releaseMappedPages(one.file);
  expect(residentMiB(one.file)).toBe(0);
  expect(residentMiB(other.file)).toBeGreaterThan(1.5);
  expect(one.isWhole()).toBe(true);
});

it('passes over a file that is not there', () => {
  expect(() => releaseMappedPages(path.join(temporaryDirectory(), 'data.mdb'))).not.toThrow();
});
