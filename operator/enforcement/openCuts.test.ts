import { expect, it } from 'vitest';
import { OpenCuts } from './openCuts.js';

it('adds up the times for which a cut could not be written, so that letting one write through gains nothing', () => {
  const cuts = new OpenCuts();
  expect([cuts.failed('a', 0), cuts.failed('a', 18_000)]).toEqual([false, false]);
  cuts.settled('a', 18_500);
  expect([cuts.failed('a', 30_000), cuts.failed('a', 32_000), cuts.failed('a', 33_000)]).toEqual([false, true, false]);
  expect([cuts.isKeptOpen('a'), cuts.isKeptOpen('b')]).toEqual([true, false]);
});

it('does not count the time between two faults that passed', () => {
  const cuts = new OpenCuts();
  cuts.failed('a', 0);
  cuts.settled('a', 500);
  cuts.settled('a', 30_000);
  expect([cuts.failed('a', 40_000), cuts.isKeptOpen('a')]).toEqual([false, false]);
});
