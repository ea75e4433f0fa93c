import { setImmediate as turn } from 'node:timers/promises';
import { expect, it } from 'vitest';
import { heavyBodies } from './heavyBodies.js';

const SHORT = 128 * 1024;
const bodies = { light: 'x'.repeat(10_000), ordinary: 'x'.repeat(60_000), heavy: '[]'.repeat(5_000), long: '[]'.repeat(SHORT) };

it('has few heavy bodies in work, more ordinary ones, and keeps neither light nor long ones waiting', async () => {
  const inTurn = heavyBodies(SHORT);
  const ends: Record<string, (() => void)[]> = {};
  for (const [kind, text] of Object.entries(bodies)) for (let i = 0; i < 200; i++) void inTurn(Buffer.from(text), () => new Promise((end) => (ends[kind] ??= []).push(end)));
  const begun = () => Object.values(ends).map(({ length }) => length);
  expect(begun()).toEqual([200, 128, 8, 200]);
  ends.heavy![0]!();
  await turn();
  expect(begun()).toEqual([200, 128, 9, 200]);
});
