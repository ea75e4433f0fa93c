import { expect, it } from 'vitest';
import { TimeShare } from './timeShare.js';

it('leaves a peer a quarter of the time, and a second at once', () => {
  const share = new TimeShare();
  let now = 10_000;
  let worked = 0;
  const waits: number[] = [];
  while (now < 110_000) {
    const wait = share.took(now, now + 50);
    waits.push(wait);
    worked += 50;
    now += 50 + wait;
  }
  expect(waits.slice(0, 20).every((wait) => wait === 0)).toBe(true);
  expect(Math.max(...waits)).toBeLessThan(300);
  expect(worked / 100_000).toBeCloseTo(0.26, 1);
});

it('does not hold up who works a little, for however long', () => {
  const share = new TimeShare();
  for (let now = 0; now < 100_000; now += 100) expect(share.took(now, now + 20)).toBe(0);
});

it('does not count the time in which the whole process stood still', () => {
  const share = new TimeShare();
  expect(share.took(1_000, 61_000)).toBe(0);
});

it('holds up a peer whose every piece of work takes as long as a standstill', () => {
  const share = new TimeShare();
  const waits = Array.from({ length: 10 }, (_, i) => share.took(2_000 * i, 2_000 * (i + 1)));
  expect(waits.at(-1)).toBeGreaterThan(2_000);
});
