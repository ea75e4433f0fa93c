import { expect, it } from 'vitest';
import { ChainError } from './chainError.js';
import type { ChainClient } from './types.js';
import { VerdictClock } from './verdictClock.js';

const HOUR = 3_600_000;
const NOON = 500_000 * HOUR;
const refusal = (code: string) => new ChainError('Refused', code, { refusal: { code, message: '' } });
const stale = refusal('StaleVerdict');

function clockWith(offMs: number, headAgeMs = 0) {
  const world = { offMs, uptime: 0, head: NOON - headAgeMs, warnings: [] as string[], tell: () => {} };
  const client = { head: () => ({ timestamp: world.head }), onBlock: (listener: () => void) => (world.tell = listener) } as unknown as ChainClient;
  const clock = new VerdictClock({ client, logger: { warn: (message) => world.warnings.push(message) }, own: () => NOON + world.uptime + world.offMs, uptime: () => world.uptime });
  world.tell();
  return { clock, world };
}

it.each([[HOUR, '3600 s ahead of'], [-120_000, '120 s behind']])('goes by the chain once a time that is %i ms off was refused, and until the clock is set', (offMs, said) => {
  const { clock, world } = clockWith(offMs);
  const [first, second] = [clock.now(), clock.now()];
  expect(first).toBe(NOON + offMs);
  world.uptime = 5_000;
  expect([clock.refused(stale, first), clock.refused(stale, second)]).toEqual([true, true]);
  expect(clock.now()).toBe(NOON + 5_000);
  expect(world.warnings).toEqual([expect.stringContaining(said)]);
  world.offMs = 1_000;
  expect(clock.now()).toBe(NOON + 6_000);
});

it('goes by the machine in a halt, and back to that when the time of old blocks is refused too', () => {
  const { clock, world } = clockWith(0, HOUR);
  expect(clock.now()).toBe(NOON);
  clock.refused(stale, clock.now());
  expect(clock.now()).toBe(NOON - HOUR);
  expect(clock.refused(stale, clock.now())).toBe(true);
  expect(clock.now()).toBe(NOON);
  clock.refused(stale, clock.now());
  expect(world.warnings).toHaveLength(1);
});

it('changes nothing for another reason, on the word of one validator, or where both clocks agree', () => {
  const { clock } = clockWith(HOUR);
  for (const error of [refusal('VerdictMismatch'), new ChainError('Unreachable', '', stale.details)]) expect(clock.refused(error, clock.now())).toBe(false);
  expect(clock.now()).toBe(NOON + HOUR);
  const right = clockWith(20_000).clock;
  expect(right.refused(stale, right.now())).toBe(false);
});
