import { expect, it } from 'vitest';
import { HeldCuts } from './heldCuts.js';

it('gives the watch its time from when a label was written, however long that took, and holds no other namespace meanwhile', async () => {
  let now = 0;
  const held = new HeldCuts(() => now);
  held.hold('other');
  await held.during('payments', async () => {
    now = 30_000;
    held.review('other');
  });
  held.review('payments');
  expect([held.until('payments'), held.has('other')]).toEqual([40_000, false]);
});
