// The ledger asks for the first error alone, and has put the first of all into receipts before.
import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { sample } from '../testing/samples.js';
import { schemaErrors } from './schemaErrors.js';

/** Every list and map in it. */
const holdersIn = (value: unknown): Record<string, unknown>[] => (typeof value === 'object' && value !== null ? [value as Record<string, unknown>, ...Object.values(value).flatMap(holdersIn)] : []);

it.each(['EncCluster', 'Agreement', 'BisoPolicy', 'TrafficRule', 'PolicyException'] as const)('the first error of a %s is the first of all', async (kind) => {
  const damage = fc.record({ holder: fc.nat(), member: fc.nat(), by: fc.option(fc.jsonValue({ maxDepth: 2 }), { nil: undefined, freq: 2 }) });
  await fc.assert(
    fc.property(fc.array(damage, { minLength: 1, maxLength: 6 }), (damages) => {
      const { spec } = sample(kind);
      const holders = holdersIn(spec);
      for (const { holder, member, by } of damages) {
        const at = holders[holder % holders.length]!;
        const names = [...Object.keys(at), 'other'];
        at[names[member % names.length]!] = by;
      }
      const object = JSON.parse(JSON.stringify({ spec })) as { spec: unknown };
      expect(schemaErrors(kind, object, 'first')[0]).toEqual(schemaErrors(kind, object)[0]);
    }),
    { numRuns: 1_000 },
  );
});

it('is the only one, however many there are', () => {
  expect(schemaErrors('BisoPolicy', { spec: { ...sample('BisoPolicy').spec, rules: Array.from({ length: 80_000 }, () => ({})) } }, 'first')).toHaveLength(1);
});
