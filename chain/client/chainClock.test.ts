import { expect, it } from 'vitest';
import type { ChainClient } from './types.js';
import { ChainClock } from './chainClock.js';

it('goes by the time of blocks, on between them, and never back', () => {
  let [timestamp, uptime] = [5_000, 100];
  const { now } = new ChainClock({ head: () => ({ timestamp }) } as unknown as ChainClient, () => uptime);
  expect(now()).toBe(5_000);
  uptime += 1_500;
  expect(now()).toBe(6_500);
  timestamp = 6_400;
  expect(now()).toBe(6_500);
  uptime += 200;
  expect(now()).toBe(6_600);
  timestamp = 60_000;
  expect(now()).toBe(60_000);
});
