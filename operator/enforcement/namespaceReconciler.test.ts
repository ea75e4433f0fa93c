// Labels that were changed while no operator looked are known from what pods of the namespace were admitted under.
import { expect, it, vi } from 'vitest';
import { LABELS } from '../../api/labels.js';
import { ChainError } from '../../chain/client/chainError.js';
import { KubeError } from '../../kube/kubeError.js';
import { aCluster, aPolicySet } from '../../policy/testing/builders.js';
import { journalTelling, type Tell } from '../testing/journalTelling.js';
import { NamespaceReconciler, type NamespaceSources } from './namespaceReconciler.js';

const enforced = { 'enc.metanode.io/enforced': 'true' };
const ofBank = { ...enforced, [LABELS.party]: 'bank' };

/** It comes before eu-cluster, so its label takes a namespace from that. */
const lax = aCluster('a-lax');
const clusters = [aCluster('eu-cluster'), { ...lax, spec: { ...lax.spec, enforcedNamespaceSelector: { matchLabels: { lax: 'true' } } } }];

/** `now`: its labels at the API server, where the watch lags. */
function start(labels: Record<string, string>, now?: Record<string, string>) {
  const patch = vi.fn((_path: string, _type: string, _body: { metadata: { labels: object } }) => Promise.resolve());
  const live = { metadata: { name: 'payments', uid: 'u', labels } };
  const get = vi.fn(async () => ({ items: [{ metadata: { ...live.metadata, labels: now ?? live.metadata.labels } }] }));
  const [report, record] = [vi.fn<Tell>(() => Promise.resolve({ transactionId: 'r' })), vi.fn(async (_object: object, _event: object) => undefined)];
  const sources = { client: { policySet: () => aPolicySet({ clusters }) }, journal: journalTelling(report), api: { patch, get }, events: { record }, namespaces: { get: () => live } };
  const reconciler = new NamespaceReconciler(sources as unknown as NamespaceSources);
  reconciler.see(live);
  const becomes = (next: Record<string, string>, uid = 'u') => {
    live.metadata = { name: 'payments', uid, labels: next };
    reconciler.see(live);
  };
  const putBack = async () => {
    await reconciler.reconcile('payments');
    return patch.mock.calls.map(([, , { metadata }]) => metadata.labels);
  };
  return { reconciler, patch, get, report, record, becomes, putBack };
}

it('puts back what its pods were admitted under, and leaves the rest', async () => {
  const { reconciler, patch } = start({ team: 'a' });
  expect(await reconciler.reconcile('payments')).toEqual({ quiet: expect.any(String) as string });
  reconciler.remember('payments', enforced);
  expect(await reconciler.reconcile('payments')).toEqual({ receiptId: 'r' });
  expect(patch).toHaveBeenCalledWith('/api/v1/namespaces/payments', 'application/merge-patch+json', { metadata: { uid: 'u', labels: enforced } });
});

it('keeps no other namespace waiting while the chain stands still, and is told without a receipt', async () => {
  const { reconciler, report, record } = start({});
  let fail: (error: Error) => void = () => undefined;
  report.mockReturnValue(new Promise((_, reject) => (fail = reject)));
  reconciler.remember('payments', enforced);
  expect(await reconciler.reconcile('payments')).toEqual({});
  fail(new ChainError('Timeout', 'no block'));
  await vi.waitFor(() => expect(record.mock.calls).toMatchObject([[{}, { reason: 'LabelsPutBack', note: expect.stringMatching(/put back$/) as string }]]));
});

it('accuses nobody where the watch has not told yet that the namespace has come under enforcement', async () => {
  const { reconciler, patch } = start({}, enforced);
  reconciler.remember('payments', enforced);
  expect([await reconciler.reconcile('payments'), patch.mock.calls]).toEqual([{ quiet: 'nothing speaks against its labels' }, []]);
});

it('puts back no label that decides nothing, which admission would refuse it', async () => {
  const { reconciler, patch } = start({ team: 'b' });
  reconciler.remember('payments', { ...enforced, team: 'a' });
  await reconciler.reconcile('payments');
  expect(patch).toHaveBeenCalledWith('/api/v1/namespaces/payments', 'application/merge-patch+json', { metadata: { uid: 'u', labels: enforced } });
});

it.each<[string, Record<string, string>, object]>([
  ['its enforcement', { [LABELS.party]: 'bank' }, enforced],
  ['the agreements of its party', enforced, { [LABELS.party]: 'bank' }],
  ['its EncCluster by a label more', { ...ofBank, lax: 'true' }, { lax: null }],
])('puts it back as it was last lawful when it leaves %s', async (_, labels, back) => {
  const { becomes, putBack } = start({});
  becomes(ofBank);
  becomes(labels);
  expect(await putBack()).toEqual([back]);
});

it.each<[string, Record<string, string>, object]>([
  ['keeps a label that came since', { [LABELS.party]: 'bank' }, enforced],
  ['takes away a label that came since and lets it out', { lax: 'true' }, { ...enforced, lax: null }],
])('by what its pods were admitted under it %s', async (_, labels, back) => {
  const { reconciler, putBack } = start(labels);
  reconciler.remember('payments', enforced);
  expect(await putBack()).toEqual([back]);
});

it('gives a namespace nothing of the one that had its name', async () => {
  const { becomes, putBack } = start(enforced);
  becomes({}, 'another');
  expect(await putBack()).toEqual([]);
});

it('goes by the watch where the namespace cannot be read', async () => {
  const { get, becomes, putBack } = start(enforced);
  get.mockRejectedValue(new KubeError('InternalError', 500, 'error calling MarshalJSON'));
  becomes({});
  expect(await putBack()).toEqual([enforced]);
});

it('fails, so that it is tried again, where the labels were not put back', async () => {
  const { patch, becomes, putBack } = start(enforced);
  patch.mockRejectedValue(new KubeError('Forbidden', 403, 'not now'));
  becomes({});
  await expect(putBack()).rejects.toMatchObject({ code: 'Forbidden' });
});
