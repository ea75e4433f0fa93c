// A NetworkReconciler of the namespace `payments`, with an API server and watches that a test can hold back.
import { isDeepStrictEqual } from 'node:util';
import { vi } from 'vitest';
import { CUT_POLICY, RUNTIME_LABELS } from '../../api/labels.js';
import type { Pod } from '../../kube/kubeObject.js';
import { aPolicySet } from '../../policy/testing/builders.js';
import type { AdmissionFacts } from '../../policy/types.js';
import { NetworkGate } from '../enforcement/networkGate.js';
import type { NetworkPolicy } from '../enforcement/networkPolicies.js';
import { NetworkReconciler, type NetworkSources } from '../enforcement/networkReconciler.js';
import { RunningPods } from '../enforcement/runningPods.js';
import { NoticeBook } from '../notices/noticeBook.js';
import { journalTelling, type Tell } from './journalTelling.js';

/** `remembered`: whether what pods were admitted with is known already, or only on the ledger. */
export function start(set = aPolicySet(), admitted: Record<string, AdmissionFacts> = {}, remembered = true, policies = new Map<string, NetworkPolicy>()) {
  const notices = new NoticeBook();
  const told: string[] = [];
  const keptOpen = vi.fn();
  const report = vi.fn<Tell>(() => Promise.resolve({ transactionId: 'r' }));
  const running = new RunningPods();
  let version = 0;
  /** What the watch has told; the same as `policies` unless a test holds it back. */
  const watched = { policies };
  const others = new Map<string, NetworkPolicy>();
  /** Pods with the label of a cut, of which the watch has not told. */
  const unseen: object[] = [];
  const api = {
    get: async () => ({ items: unseen, metadata: {} }),
    // As the API server does: fields that an apply does not state stay, those that a merge patch says are null go, and what changes nothing makes no new version.
    patch: async (path: string, type: string, sent: NetworkPolicy) => {
      const key = `payments/${path.split('/').at(-1)}`;
      const live = policies.get(key);
      const spec = Object.fromEntries(Object.entries({ ...live?.spec, ...sent.spec }).filter(([, value]) => value !== null));
      const now = { ...(type === 'application/apply-patch+yaml' ? sent : live!), spec };
      const withVersion = (resourceVersion = '') => ({ ...now, metadata: { ...now.metadata, ...sent.metadata, uid: 'u', resourceVersion } });
      if (!isDeepStrictEqual(withVersion(live?.metadata.resourceVersion), live)) policies.set(key, withVersion(String((version += 1))));
      return policies.get(key);
    },
    // What has a finalizer stays, and goes on being enforced.
    delete: async (path: string) => {
      const key = `payments/${path.split('/').at(-1)}`;
      if (!policies.get(key)?.metadata.finalizers?.length) policies.delete(key);
    },
  };
  const gated = { passes: [] as string[], woken: [] as string[] };
  const inForce = { set };
  const namespaces = new Map([['payments', { 'enc.metanode.io/enforced': 'true' }]]);
  /** As AdmissionBook: what was read from the ledger is known from then on. */
  const read = new Set<string>();
  const reconciler = new NetworkReconciler({
    client: { policySet: () => inForce.set },
    gate: new NetworkGate({ pass: (namespace) => gated.passes.push(namespace), wake: (uid) => gated.woken.push(uid) }),
    journal: journalTelling(report),
    api,
    metrics: { networkPolicies: { inc: () => undefined } },
    running,
    admissions: { known: (uid: string) => (remembered || read.has(uid) ? admitted[uid] : undefined), of: async (uid: string) => (read.add(uid), admitted[uid]) },
    encClusters: { get: () => undefined },
    networkPolicies: { get: (key: string) => watched.policies.get(key), byIndex: (namespace: string) => [...watched.policies.values()].filter(({ metadata }) => metadata.namespace === namespace) },
    othersNetworkPolicies: { get: (key: string) => others.get(key) },
    namespaceLabels: (name: string) => namespaces.get(name),
    now: () => Date.now(),
    keptOpen,
    notices,
    tell: (to: string) => told.push(to),
  } as unknown as NetworkSources);
  const label = (cut: boolean) => running.put({ metadata: { uid: 'p', name: 'p', namespace: 'payments', labels: cut ? { [RUNTIME_LABELS.cut]: 'true' } : {} }, spec: {} } as unknown as Pod);
  return { api, unseen, reconciler, running, gated, inForce, namespaces, label, policies, others, watched, notices, told, keptOpen, report, cuts: () => [...policies.keys()].filter((key) => key === `payments/${CUT_POLICY}`) };
}
