// An operation that fails is no reason for a chain to look faster.
import { expect, it } from 'vitest';
import type { ChainUnderTest } from './chainUnderTest.js';
import { DRAIN_MS, offer } from './load.js';

it('counts a refused operation as one that took all the time there was', async () => {
  let calls = 0;
  const chain = { commit: () => (calls++ % 2 === 0 ? Promise.resolve() : Promise.reject(new Error('full'))) } as ChainUnderTest;
  const { latencies, failed, fault } = await offer(chain, 100, 0.375);
  // Those due from 130 to 490 ms; the earlier ones warm up.
  expect([latencies.length, failed, fault]).toEqual([37, 19, 'full']);
  expect(latencies.filter((ms) => ms >= DRAIN_MS)).toHaveLength(failed);
});
