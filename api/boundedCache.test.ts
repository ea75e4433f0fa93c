import { expect, it } from 'vitest';
import { boundedCache } from './boundedCache.js';

it.each([[36, 100], [50_000, 2], [1_200_000, 0]])('with room for 100 keeps, of keys of %i characters, %i', (length, kept) => {
  const cache = boundedCache<true>(100);
  for (let number = 0; number < 101; number++) cache.set(String(number).padEnd(length, 'x'), true);
  expect(cache.size).toBe(kept);
});
