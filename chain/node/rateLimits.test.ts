// What one key can have a validator keep is bounded by the day, however many accounts it opens; and nobody uses up all that another has.
import { beforeEach, expect, it } from 'vitest';
import { RateLimits, type Sent } from './rateLimits.js';

const [KIB, DAY_MS] = [1_024, 86_400_000];
let now = 0;
let limits: RateLimits;
beforeEach(() => {
  limits = new RateLimits(() => now);
});
const sent = (sender: string, more: Partial<Sent> = {}): Sent => ({ sender, isStranger: sender.startsWith('stranger'), makes: 'receipt', bytes: 4 * KIB, ...more });
function taken(one: Sent): number {
  let count = 0;
  while (limits.take(one) === 0) count += 1;
  return count;
}

it('takes so much of a party at once and so much a day, and saves up no more than it began with', () => {
  const after = (days: number) => ((now += days * DAY_MS), taken(sent('bank', { bytes: 252 * KIB })));
  expect([after(0), after(1), after(0), after(100)]).toEqual([256, 64, 0, 256]);
  expect(limits.take(sent('clinic'))).toBe(0);
});

it('says how long it is until it takes one, and counts none that it refuses', () => {
  taken(sent('bank'));
  const wait = limits.take(sent('bank'));
  now += wait - 1;
  expect(limits.take(sent('bank'))).toBe(1);
  now += 1;
  expect(limits.take(sent('bank'))).toBe(0);
});

it('lets strangers share one large bucket, and leaves each a small one that no other can use up', () => {
  expect(['stranger-1', 'stranger-2'].map((sender) => taken(sent(sender, { bytes: 60 * KIB })))).toEqual([1_024 + 4, 4]);
  expect(limits.take(sent('bank'))).toBe(0);
});

it('takes far fewer agreements than other transactions', () => {
  expect(taken(sent('bank', { makes: 'agreement' }))).toBe(127);
});

it('opens few accounts for a party, and as few for all strangers together', () => {
  expect(['bank', 'stranger-1', 'stranger-2'].map((sender) => taken(sent(sender, { makes: 'account' })))).toEqual([15, 15, 0]);
  expect(limits.take(sent('stranger-2'))).toBe(0);
});
