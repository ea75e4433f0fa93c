// Sorting over files gives what sorting in memory does, and leaves nothing behind.
import { readdirSync } from 'node:fs';
import path from 'node:path';
import { Readable } from 'node:stream';
import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { NodeError } from '../nodeError.js';
import { temporaryDirectory } from '../testing/temporaryDirectory.js';
import { inKeyOrder } from './inKeyOrder.js';
import type { StateRecord } from './manifest.js';

const all = async (batches: AsyncIterable<StateRecord[]>) => ((await Readable.from(batches).toArray()) as StateRecord[][]).flat();

it('gives every record once, by key, however they are cut', async () => {
  const directory = temporaryDirectory();
  const text = fc.string({ unit: 'binary', maxLength: 6 });
  const size = fc.integer({ min: 1, max: 80 });
  const records = fc.uniqueArray(fc.tuple(text, text), { selector: ([key]) => key, maxLength: 40, size: 'max' });
  await fc.assert(
    fc.property(records, fc.nat(40), fc.record({ run: size, page: size, batch: size }), async (given, at, sizes) => {
      const sorted = await all(inKeyOrder(Readable.from([given.slice(0, at), given.slice(at)]), path.join(directory, 'sorting'), sizes));
      expect(sorted).toEqual(given.toSorted(([a], [b]) => (a < b ? -1 : 1)));
      expect(readdirSync(directory)).toEqual([]);
    }),
    { numRuns: 50 },
  );
});

it('tells a damaged part from a disk that fails', async () => {
  const directory = temporaryDirectory();
  const damaged = new Readable({ read: () => damaged.destroy(new NodeError('BadSnapshot', 'part 1')) });
  await expect(all(inKeyOrder(damaged, path.join(directory, 'sorting')))).rejects.toMatchObject({ code: 'BadSnapshot' });
  await expect(all(inKeyOrder(Readable.from([]), path.join(directory, 'not', 'there')))).rejects.toMatchObject({ code: 'StorageFailed' });
  expect(readdirSync(directory)).toEqual([]);
});
