// A report is under the agreement that had the name at its time.
import { expect, it, vi } from 'vitest';
import { agreementHash } from '../../chain/client/agreementSignatures.js';
import { agreementSpec } from '../../chain/ledger/testing/samplePayloads.js';
import { stateKeys } from '../../chain/types.js';
import { agreementOfPeriod } from './agreementOfPeriod.js';

const [former, present] = ['1.0', '2.0'].map((version) => agreementHash(agreementSpec({ version }))) as [string, string];
const deployed = (height: number, version: string, state: string) => ({
  [stateKeys.agreement(agreementHash(agreementSpec({ version })))]: { height, state },
  [stateKeys.policySet(height)]: { members: [{ kind: 'BisoPolicy', name: 'deal', hash: 'other' }, { kind: 'Agreement', name: 'deal', hash: version }] },
  [stateKeys.object(version)]: agreementSpec({ version }),
});
const records: Record<string, unknown> = { ...deployed(10, '1.0', 'Terminated'), ...deployed(30, '2.0', 'InForce') };
const receipts = ([[10, 'Deployed'], [20, 'Terminated'], [30, 'Deployed']] as const).map(([blockHeight, code]) => ({ predicate: { blockHeight, timestamp: blockHeight, outcome: 'applied', code } }));
const history = vi.fn(({ to }: { to: number }) => Promise.resolve({ statements: receipts.filter(({ predicate }) => predicate.blockHeight <= to) }));
const client = { history, policySet: () => ({ agreements: [{ name: 'deal', hash: present, state: 'InForce' }] }), getState: (key: string) => Promise.resolve({ value: records[key] }) };
const of = (from: number, to: number, times = { from: 0, end: Infinity }) => agreementOfPeriod(client as unknown as Parameters<typeof agreementOfPeriod>[0], 'deal', { from, to, times });

it.each([
  [1, 15, former, 'Terminated'],
  [15, 29, former, 'Terminated'],
  [21, 40, present, 'InForce'],
])('of the blocks %i to %i', async (from, to, hash, state) => {
  expect(await of(from, to)).toMatchObject({ name: 'deal', hash, state, requiredPolicies: agreementSpec().terms.requiredPolicies });
});

it('needs no old receipts of one that is there since before the period', async () => {
  history.mockClear();
  expect([(await of(31, 40)).hash, history.mock.calls]).toEqual([present, []]);
});

it.each([
  [1, 9, /no agreement of this name was in force in the period/],
  [21, 29, /no agreement of this name was in force/],
  [1, 40, /2 agreements had this name in the period, the last from 1970-01-01T00:00:00.030Z on/],
  [20, 30, /2 agreements/],
])('is none of the blocks %i to %i', async (from, to, message) => {
  await expect(of(from, to)).rejects.toThrow(message);
});

it('is none before it is valid, nor after', async () => {
  const [begins, ends] = [agreementSpec().terms.validFrom, agreementSpec().terms.validUntil].map(Date.parse) as [number, number];
  await expect(of(31, 40, { from: 0, end: begins })).rejects.toThrow(/it is valid from .* and so at no time of the period/);
  await expect(of(31, 40, { from: ends, end: Infinity })).rejects.toThrow(/at no time of the period/);
  expect((await of(31, 40, { from: 0, end: begins + 1 })).hash).toBe(present);
});
