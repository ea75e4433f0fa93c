// Labels that were changed while no operator looked are known from what pods of the namespace were admitted under.
import { expect, it, vi } from 'vitest';
import { aPolicySet } from '../../policy/testing/builders.js';
import { journalTelling } from '../testing/journalTelling.js';
import { NamespaceReconciler, type NamespaceSources } from './namespaceReconciler.js';

const enforced = { 'enc.metanode.io/enforced': 'true' };

/** `now`: its labels at the API server, where the watch lags. */
function start(labels: Record<string, string>, now = labels) {
  const patch = vi.fn(() => Promise.resolve());
  const live = { metadata: { name: 'payments', uid: 'u', labels } };
  const get = async () => ({ items: [{ metadata: { ...live.metadata, labels: now } }] });
  const sources = { client: { policySet: () => aPolicySet() }, journal: journalTelling(), api: { patch, get }, events: { record: async () => undefined }, namespaces: { get: () => live } };
  const reconciler = new NamespaceReconciler(sources as unknown as NamespaceSources);
  reconciler.see(live);
  return { reconciler, patch };
}

it('puts back what its pods were admitted under, and leaves the rest', async () => {
  const { reconciler, patch } = start({ team: 'a' });
  expect(await reconciler.reconcile('payments')).toEqual({ quiet: expect.any(String) as string });
  reconciler.remember('payments', enforced);
  expect(await reconciler.reconcile('payments')).toEqual({ receiptId: 'r' });
  expect(patch).toHaveBeenCalledWith('/api/v1/namespaces/payments', 'application/merge-patch+json', { metadata: { uid: 'u', labels: enforced } });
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
