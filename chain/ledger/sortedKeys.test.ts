// Sorted keys: the place of one, and many changes at once, against sorting anew.
import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { lowerBound, SortedKeys, withChanges } from './sortedKeys.js';

const keys = fc.uniqueArray(fc.string({ maxLength: 4 }), { maxLength: 30 });

it('the place of a key is before all that are not below it', async () => {
  await fc.assert(
    fc.property(keys, fc.string({ maxLength: 4 }), (unsorted, key) => {
      const sorted = [...unsorted].sort();
      expect(lowerBound(sorted, key)).toBe(sorted.filter((other) => other < key).length);
    }),
  );
});

it('what is put in and taken out at once gives what sorting all of it anew gives', async () => {
  await fc.assert(
    fc.property(keys, keys, (had, changed) => {
      const removed = new Set(changed.filter((key) => had.includes(key)));
      const added = changed.filter((key) => !had.includes(key));
      expect(withChanges([...had].sort(), added, removed)).toEqual([...had.filter((key) => !removed.has(key)), ...added].sort());
    }),
  );
});

it('keys in chunks are listed as those of one list, also as they were before a change', async () => {
  const word = fc.string({ unit: fc.constantFrom('a', 'b', 'c'), maxLength: 4 });
  await fc.assert(
    fc.property(fc.array(fc.uniqueArray(word, { maxLength: 30, size: 'max' })), fc.integer({ min: 1, max: 5 }), word, (changes, chunkSize, prefix) => {
      const versions = [{ sorted: SortedKeys.empty(chunkSize), plain: [] as string[] }];
      for (const changed of changes) {
        const { sorted, plain } = versions.at(-1)!;
        const [added, removed] = [changed.filter((key) => !plain.includes(key)), new Set(changed.filter((key) => plain.includes(key)))];
        versions.push({ sorted: sorted.with(added, removed), plain: withChanges(plain, added, removed) });
      }
      for (const { sorted, plain } of versions) for (const start of ['', prefix]) expect([...sorted.startingWith(start)]).toEqual(plain.filter((key) => key.startsWith(start)));
    }),
  );
});
