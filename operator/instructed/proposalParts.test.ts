// The status of a Proposal is one that the API server takes, however much the ledger says of it.
import { expect, it } from 'vitest';
import { sample } from '../../api/testing/samples.js';
import { proposalParts } from './proposalParts.js';

it('names the first pods of many, and the beginning of a long outcome', () => {
  const list = Array.from({ length: 200 }, (_, at) => ({ pod: { namespace: 'payments', name: `pod-${at}` }, from: 'Green', to: 'Red' }));
  const record = { state: 'Executed', content: { kind: 'PolicyChange' }, height: 1, closesAt: 0, executesAt: 0, votes: {}, outcome: 'x'.repeat(5_000), affected: { evaluated: 300, changed: 250, list } };
  const object = sample('Proposal');
  const status = proposalParts.status({ object, id: 'ab'.repeat(32), record, waiting: [] } as never);
  expect([status.affected?.changed, status.affected?.pods?.length, status.outcome!.length <= 4_096]).toEqual([250, 100, true]);
});
