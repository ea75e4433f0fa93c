import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { open } from 'lmdb';
import { afterAll, expect, it } from 'vitest';
import { putLast } from './putLast.js';

const directory = mkdtempSync(path.join(tmpdir(), 'enc-put-last-'));
const root = open({ path: directory, maxDbs: 3 });
const table = (name: string) => root.openDB<string, number>({ name, encoding: 'string' });
afterAll(async () => {
  await root.close();
  rmSync(directory, { recursive: true });
});

it('fills the pages of a table better than a plain put', async () => {
  const [filled, plain] = [table('filled'), table('plain')];
  await root.childTransaction(() => {
    for (let key = 0; key < 1_000; key++) {
      putLast(filled, key, 'x'.repeat(950));
      void plain.put(key, 'x'.repeat(950));
    }
  });
  const pagesOf = (one: typeof plain) => (one.getStats() as { treeLeafPageCount: number }).treeLeafPageCount;
  expect(filled.getCount()).toBe(1_000);
  expect(pagesOf(filled)).toBeLessThan(pagesOf(plain));
});

it('also writes a key that is not the last, or is there already', async () => {
  const mixed = table('mixed');
  await root.childTransaction(() => {
    for (const [key, value] of [[5, 'a'], [3, 'b'], [5, 'c']] as const) putLast(mixed, key, value);
  });
  expect(Array.from(mixed.getRange(), ({ key, value }) => [key, value])).toEqual([[3, 'b'], [5, 'c']]);
});
