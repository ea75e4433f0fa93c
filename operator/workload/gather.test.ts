// What a Workload shows of its policies holds by the validators' clock, whatever this machine's says.
import { expect, it, vi } from 'vitest';
import { LABELS } from '../../api/labels.js';
import { sample } from '../../api/testing/samples.js';
import type { ChainClient } from '../../chain/client/types.js';
import { anAgreement, aPolicy, aPolicySet, aRule } from '../../policy/testing/builders.js';
import type { Job } from '../../kube/kubeObject.js';
import { DecisionBook } from '../ledger/decisionBook.js';
import { silentLogger } from '../testing/silentLogger.js';
import { isOwnedBy, wantedChild } from './child.js';
import { AppliedChildren, gather, GoneJobs, type WorkloadSources } from './gather.js';

it.each([
  ['allow', 'before it ends', '2026-12-31T23:59:59Z'],
  ['refuse', 'after it has ended', '2027-01-01T00:00:01Z'],
])('%s under an agreement, %s', async (decision, _when, time) => {
  const object = sample('Workload');
  object.spec.agreementRefs = ['payments'];
  const none = { get: () => undefined, byIndex: () => [], whyUnread: () => undefined };
  const sources = {
    client: { getState: async () => ({ value: undefined }), policySet: () => aPolicySet({ agreements: [anAgreement('payments')] }) },
    namespaces: { get: () => ({ metadata: { labels: { [LABELS.enforced]: 'true' } } }) },
    limitRanges: none, deployments: none, jobs: none, pods: none, decisions: { of: () => [] }, applied: new AppliedChildren(), now: () => Date.parse(time),
  } as unknown as WorkloadSources;
  expect((await gather(sources, object, () => undefined)).preview).toMatchObject({ decision });
});

it.each([
  ['refuse', 'elsewhere', 1],
  ['allow', 'shop', 1],
  // More than the webhooks read.
  ['refuse', 'shop', 4_000],
])('%s for limits that LimitRanges of namespace %s give, %i of them', async (decision, namespace, count) => {
  const object = sample('Workload');
  object.metadata.namespace = 'shop';
  object.spec.template.spec = { containers: [{ name: 'main', image: 'demo:1' }] };
  const policies = [aPolicy('limits', { rules: [aRule({ requirement: { expression: 'pod.containers.all(c, c.memoryLimitBytes > 0)' } })] })];
  const none = { get: () => undefined, byIndex: () => [], whyUnread: () => undefined };
  const sources = {
    client: { getState: async () => ({ value: undefined }), policySet: () => aPolicySet({ policies }) },
    namespaces: { get: () => ({ metadata: { labels: { [LABELS.enforced]: 'true' } } }) },
    limitRanges: { byIndex: (asked: string) => (asked === namespace ? Array(count).fill({ spec: { limits: [{ type: 'Container', default: { memory: '1Gi' } }] } }) : []) },
    deployments: none, jobs: none, pods: none, decisions: { of: () => [] }, applied: new AppliedChildren(), now: () => 0,
  } as unknown as WorkloadSources;
  expect((await gather(sources, object, () => undefined)).preview).toMatchObject({ decision });
});

it('shows the receipts of placements again that its status has, as after a change of leaders', async () => {
  const object = sample('Workload');
  const shown = { pod: 'web-0', uid: 'u', node: 'eu-1', height: 7, receiptId: 'r' };
  object.status = { decisions: [shown] };
  const client = { getState: async () => ({ value: { targetNode: 'eu-1', height: 7 } }), policySet: () => aPolicySet({}), receiptsFor: vi.fn() };
  const none = { get: () => undefined, byIndex: () => [], whyUnread: () => undefined };
  const pods = { byIndex: () => [{ metadata: { name: 'web-0', namespace: 'payments', uid: 'u' }, spec: { nodeName: 'eu-1' } }] };
  const decisions = new DecisionBook(client as unknown as ChainClient, silentLogger());
  const sources = { client, namespaces: none, limitRanges: none, deployments: none, jobs: none, pods, decisions, applied: new AppliedChildren(), now: () => 0 } as unknown as WorkloadSources;
  expect((await gather(sources, object, () => undefined)).decisions).toEqual([shown]);
  expect(client.receiptsFor).not.toHaveBeenCalled();
});

it.each([
  ['Deployment', ['Running']],
  ['Job', ['Running', 'Failed', 'Succeeded']],
] as const)('shows of a %s the placements of pods that are %j', async (kind, phases) => {
  const object = sample('Workload');
  object.spec.kind = kind;
  const client = { getState: async () => ({}), policySet: () => aPolicySet({}) };
  const none = { get: () => undefined, byIndex: () => [], whyUnread: () => undefined };
  const pods = { byIndex: () => ['Running', 'Failed', 'Succeeded'].map((phase) => ({ status: { phase } })) };
  const decisions = { of: (given: unknown[]) => given };
  const sources = { client, namespaces: none, limitRanges: none, deployments: none, jobs: none, pods, decisions, goneJobs: new GoneJobs(), applied: new AppliedChildren(), now: () => 0 } as unknown as WorkloadSources;
  expect((await gather(sources, object, () => undefined)).decisions).toEqual(phases.map((phase) => ({ status: { phase } })));
});

it('knows how its Job ended when that is gone, and takes no end of a former Workload of its name', async () => {
  const object = sample('Workload');
  object.spec.kind = 'Job';
  object.metadata.uid = 'u';
  const goneJobs = new GoneJobs();
  goneJobs.remember({ ...wantedChild(object), status: { conditions: [{ type: 'Complete', status: 'True' }] } } as Job);
  const none = { get: () => undefined, byIndex: () => [], whyUnread: () => undefined };
  const client = { getState: async () => ({ value: undefined }), policySet: () => aPolicySet({}) };
  const sources = { client, namespaces: none, limitRanges: none, jobs: none, pods: none, decisions: { of: () => [] }, goneJobs, now: () => 0 } as unknown as WorkloadSources;
  const endWith = async (uid: string) => (await gather(sources, { ...object, metadata: { ...object.metadata, uid } }, () => undefined)).end?.to;
  expect([await endWith('u'), await endWith('next')]).toEqual(['Completed', undefined]);
});

it('keeps no end of a Job whose owner has a uid that Kubernetes did not make', () => {
  const object = sample('Workload');
  object.metadata.uid = 'u'.repeat(100_000);
  const goneJobs = new GoneJobs();
  goneJobs.remember({ ...wantedChild(object), status: { conditions: [{ type: 'Complete', status: 'True' }] } } as Job);
  expect(goneJobs.endOf(object)).toBeUndefined();
});

it('takes no Deployment for its own that was given another controller', () => {
  const object = sample('Workload');
  object.metadata.uid = 'u';
  const own = { apiVersion: 'v1', kind: 'Workload', name: 'w', uid: 'u' };
  const owners = [[own], [{ ...own, controller: true }, { ...own, uid: 'other' }], [own, { ...own, uid: 'other', controller: true }]];
  expect(owners.map((ownerReferences) => isOwnedBy({ metadata: { name: 'w', ownerReferences } }, object))).toEqual([true, true, false]);
});

it.each([['u', true], ['other', false]])('takes a Deployment of its name whose owner is %s for its own, which goes with it: %s', async (uid, childIsOurs) => {
  const object = sample('Workload');
  object.metadata.uid = 'u';
  const none = { get: () => undefined, byIndex: () => [], whyUnread: () => undefined };
  const deployments = { ...none, get: () => ({ metadata: { name: object.metadata.name, ownerReferences: [{ uid }] } }) };
  const client = { getState: async () => ({ value: undefined }), policySet: () => aPolicySet({}) };
  const sources = { client, namespaces: none, limitRanges: none, deployments, pods: none, decisions: { of: () => [] }, applied: new AppliedChildren(), now: () => 0 } as unknown as WorkloadSources;
  expect(await gather(sources, object, () => undefined)).toMatchObject({ childIsOurs });
});

it('takes no Deployment for missing in a namespace where they cannot be read', async () => {
  const sources = { client: { getState: async () => ({}) }, deployments: { whyUnread: () => 'delete the one' } } as unknown as WorkloadSources;
  await expect(gather(sources, sample('Workload'), () => undefined)).rejects.toMatchObject({ code: 'Unreadable', message: 'delete the one' });
});
