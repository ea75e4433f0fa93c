import { expect, it, vi } from 'vitest';
import type { ChainClient } from '../../chain/client/types.js';
import type { ReceiptPredicate } from '../../receipts/types.js';
import type { Pod } from '../../kube/kubeObject.js';
import { silentLogger } from '../testing/silentLogger.js';
import { DecisionBook } from './decisionBook.js';

const block = (predicate: Partial<ReceiptPredicate>) => ({ statements: [JSON.stringify({ predicate: { object: { kind: 'Pod', name: 'a', uid: 'u' }, blockHeight: 7, receiptId: 'r', ...predicate } })] });

it.each([
  ['was released, though the pod is back, as after a restored backup', 'placement.transition', 'Released'],
  ['could not get to its node, and waits for another', 'placement.request', 'Waiting'],
])('believes in no placement of a pod that %s', async (_what, operationType, code) => {
  const book = new DecisionBook({ getState: async () => ({ value: undefined, height: 9 }) } as unknown as ChainClient, silentLogger());
  const pod = { metadata: { name: 'a', namespace: 'payments', uid: 'u' }, spec: { nodeName: 'eu-1' } } as Pod;
  const receipt = (type: string, what: string) => block({ operationType: type, code: what, details: { node: 'eu-1' } });
  book.note(receipt('placement.request', 'Placed'));
  expect(await book.of([pod], [], 1)).toMatchObject([{ node: 'eu-1', height: 7 }]);
  book.note(receipt(operationType, code));
  expect(await book.of([pod], [], 1)).toEqual([]);
});

it('asks once for a receipt that the validators have dropped, and again while none of them answers', async () => {
  const pod = { metadata: { name: 'a', namespace: 'payments', uid: 'u' }, spec: { nodeName: 'eu-1' } } as Pod;
  const receiptsFor = vi.fn().mockRejectedValueOnce(new Error('nobody answered')).mockResolvedValue([]);
  const getState = async () => ({ value: { targetNode: 'eu-1', height: 7 }, height: 9_000 });
  const book = new DecisionBook({ getState, receiptsFor } as unknown as ChainClient, silentLogger());
  for (let passes = 0; passes < 5; passes++) expect(await book.of([pod], [], 1)).toMatchObject([{ node: 'eu-1', receiptId: '' }]);
  expect(receiptsFor).toHaveBeenCalledTimes(2);
});

it('looks for no receipt to tell where a pod was placed, nor for one that is shown already', async () => {
  const pod = { metadata: { name: 'web-0', namespace: 'payments', uid: 'u' }, spec: { nodeName: 'eu-1' } } as Pod;
  const receiptsFor = vi.fn().mockResolvedValue([]);
  const book = new DecisionBook({ getState: async () => ({ value: { targetNode: 'eu-1', height: 7 }, height: 9 }), receiptsFor } as unknown as ChainClient, silentLogger());
  const shown = { pod: 'web-0', uid: 'u', node: 'eu-1', height: 7, receiptId: 'r' };
  expect(await book.nodeOf(pod)).toBe('eu-1');
  expect(await book.of([pod], [shown], 1)).toEqual([shown]);
  expect(receiptsFor).not.toHaveBeenCalled();
  const another = { ...pod, metadata: { ...pod.metadata, uid: 'v' } };
  expect(await book.of([another], [{ ...shown, uid: 'v', height: 6 }], 1)).toMatchObject([{ height: 7, receiptId: '' }]);
  expect(receiptsFor).toHaveBeenCalledTimes(1);
});

it('tells the newest decisions first, and looks for the receipts of those alone that are shown', async () => {
  const pods = [3, 9, 5].map((height) => ({ metadata: { name: `web-${height}`, namespace: 'payments', uid: String(height) }, spec: { nodeName: 'eu-1' } }) as Pod);
  const receiptsFor = vi.fn().mockResolvedValue([]);
  const getState = async (key: string) => ({ value: { targetNode: 'eu-1', height: Number(key.at(-1)) }, height: 9 });
  const decisions = await new DecisionBook({ getState, receiptsFor } as unknown as ChainClient, silentLogger()).of(pods, [], 2);
  expect(decisions.map(({ pod }) => pod)).toEqual(['web-9', 'web-5', 'web-3']);
  expect(receiptsFor.mock.calls.flat()).toMatchObject([{ name: 'web-9' }, { name: 'web-5' }]);
});

it('does not take a placement from a list that is older than its release', async () => {
  const listState = async (prefix: string, each: (value: object, key: string) => boolean) => {
    book.note(block({ operationType: 'placement.transition', code: 'Released' }));
    each({ targetNode: 'eu-1', height: 5, state: 'Running' }, `${prefix}u`);
  };
  const book = new DecisionBook({ listState } as unknown as ChainClient, silentLogger());
  await book.load();
  expect(book.known('u')).toBeUndefined();
});

it('keeps the placement that a block has told while an older one was being read', async () => {
  const pod = { metadata: { name: 'a', namespace: 'payments', uid: 'u' }, spec: { nodeName: 'eu-1' } } as Pod;
  const book = new DecisionBook({ getState: async () => ({ value: { targetNode: 'eu-1', height: 5 }, height: 6 }) } as unknown as ChainClient, silentLogger());
  const reading = book.nodeOf(pod);
  book.note(block({ operationType: 'placement.request', code: 'Placed', details: { node: 'eu-2' } }));
  await reading;
  expect(await book.nodeOf(pod)).toBe('eu-2');
});

it('shows the receipt of a pod’s own placement, not that of another pod of its name', async () => {
  const pod = { metadata: { name: 'web-0', namespace: 'payments', uid: 'u' }, spec: { nodeName: 'eu-1' } } as Pod;
  const bundle = (blockHeight: number) => ({ envelope: { payload: btoa(block({ operationType: 'placement.request', blockHeight, receiptId: `at ${blockHeight}` }).statements[0]!) } });
  const client = { getState: async () => ({ value: { targetNode: 'eu-1', height: 7 }, height: 9 }), receiptsFor: async () => [9, 7, 3].map(bundle) };
  expect(await new DecisionBook(client as unknown as ChainClient, silentLogger()).of([pod], [], 1)).toMatchObject([{ receiptId: 'at 7' }]);
});
