// The one table of what is checked: resource → operations, the check and, for pods, the mutation. The webhook configurations are made from it.
import { GROUP, KINDS, PLURALS, VERSION } from '../api/labels.js';
import { checkBinding } from './checks/binding.js';
import type { Check, Hint, Mutation, Warn } from './checks/check.js';
import { checkConnect, checkNodeProxy, checkServiceProxy, personAnywhere } from './checks/connect.js';
import { checkDefinition } from './checks/definition.js';
import { checkErasure } from './checks/erasure.js';
import { checkEviction } from './checks/eviction.js';
import { warnOfSelected } from './checks/freedNamespaces.js';
import { checkHostVolume } from './checks/hostVolume.js';
import { checkNamespace, warnOfEnforcement } from './checks/namespace.js';
import { checkNetworkPolicy } from './checks/networkPolicy.js';
import { checkOperatorsSlices, checkOperatorsWork } from './checks/operatorsWork.js';
import { checkEphemeralContainers, checkPod, checkPodStatus, identifyPod } from './checks/pod.js';
import { checkResource, checkStatus, warnOfMeaning } from './checks/resource.js';
import { checkScale } from './checks/scale.js';

export type Operation = 'CREATE' | 'UPDATE' | 'DELETE' | 'CONNECT';

export interface Registration {
  group: string;
  version: string;
  /** With its subresource, as pods/binding. */
  resource: string;
  scope: 'Namespaced' | 'Cluster';
  operations: Operation[];
  check: Check;
  mutate?: Mutation;
  /** Of what was allowed. */
  warn?: Warn;
  /** Of what policies refused. */
  hint?: Hint;
  /** Part of the webhook configuration it is asked in; by default that of its group. */
  asked?: 'status' | 'definitions' | 'erasure' | 'operator' | 'evictions' | 'flows';
  /** Operations that are asked about on the control plane's own ground too, where nobody is held up. */
  askedThere?: Operation[];
  /** Operations of the operator's account that are asked about wherever it writes. */
  askedOfOperator?: Operation[];
}

const core = (resource: string, operations: Operation[], check: Check, more: Partial<Registration> = {}): Registration => ({
  group: '',
  version: 'v1',
  resource,
  scope: 'Namespaced',
  operations,
  check,
  ...more,
});

export const registry: readonly Registration[] = [
  core('pods', ['CREATE', 'UPDATE'], checkPod, { mutate: identifyPod, askedThere: ['CREATE', 'UPDATE'], askedOfOperator: ['UPDATE'] }),
  core('pods/resize', ['UPDATE'], checkPod),
  // From Kubernetes 1.38 on: all that an update of a pod can do, and containers and volumes added to one that runs.
  core('pods/dynamic', ['UPDATE'], checkPod, { askedThere: ['UPDATE'] }),
  core('pods/ephemeralcontainers', ['UPDATE'], checkEphemeralContainers, { askedThere: ['UPDATE'] }),
  core('pods/binding', ['CREATE'], checkBinding),
  core('bindings', ['CREATE'], checkBinding),
  core('pods/eviction', ['CREATE'], checkEviction, { asked: 'evictions' }),
  core('pods/status', ['UPDATE'], checkPodStatus, { asked: 'status', askedOfOperator: ['UPDATE'] }),
  ...['pods/exec', 'pods/attach', 'pods/portforward', 'pods/proxy'].map((resource) => core(resource, ['CONNECT'], checkConnect, { hint: personAnywhere, askedThere: ['CONNECT'] })),
  core('services/proxy', ['CONNECT'], checkServiceProxy),
  core('nodes/proxy', ['CONNECT'], checkNodeProxy, { scope: 'Cluster' }),
  core('namespaces', ['CREATE', 'UPDATE'], checkNamespace, { scope: 'Cluster', warn: warnOfEnforcement, askedThere: ['CREATE', 'UPDATE'] }),
  // Both take over labels from what is sent to them.
  core('namespaces/status', ['UPDATE'], checkNamespace, { scope: 'Cluster', asked: 'status' }),
  core('namespaces/finalize', ['UPDATE'], checkNamespace, { scope: 'Cluster', asked: 'status' }),
  {
    group: 'apiextensions.k8s.io',
    version: 'v1',
    resource: 'customresourcedefinitions',
    scope: 'Cluster',
    operations: ['UPDATE', 'DELETE'],
    check: checkDefinition,
    asked: 'definitions',
  },
  core('secrets', ['DELETE'], checkErasure, { asked: 'erasure' }),
  core('persistentvolumes', ['CREATE', 'UPDATE'], checkHostVolume, { scope: 'Cluster' }),
  ...[
    ['apps', 'deployments'],
    ['batch', 'jobs'],
  ].map(([group, resource]) => core(resource!, ['CREATE', 'UPDATE'], checkOperatorsWork, { group: group!, asked: 'operator' })),
  core('endpointslices', ['CREATE', 'UPDATE'], checkOperatorsSlices, { group: 'discovery.k8s.io', asked: 'operator' }),
  core('networkpolicies', ['CREATE', 'UPDATE', 'DELETE'], checkNetworkPolicy, { group: 'networking.k8s.io', asked: 'flows' }),
  core('workloads/scale', ['UPDATE'], checkScale, { group: GROUP, version: VERSION }),
  ...KINDS.flatMap((kind): Registration[] => {
    const of = { group: GROUP, version: VERSION, scope: kind === 'Workload' ? ('Namespaced' as const) : ('Cluster' as const) };
    return [
      {
        ...of,
        resource: PLURALS[kind],
        operations: kind === 'BisoPolicy' ? ['CREATE', 'UPDATE', 'DELETE'] : ['CREATE', 'UPDATE'],
        check: checkResource,
        warn: kind === 'EncCluster' ? warnOfSelected : warnOfMeaning,
      },
      { ...of, resource: `${PLURALS[kind]}/status`, operations: ['UPDATE'], check: checkStatus },
    ];
  }),
];

export function registrationFor(group: string, resource: string, subResource: string): Registration | undefined {
  const name = subResource ? `${resource}/${subResource}` : resource;
  return registry.find((entry) => entry.group === group && entry.resource === name);
}
