// What refuses a Workload whatever its pods are: nobody enforces its namespace, its cluster is unknown or another, or an agreement allows fewer replicas. Pure.
import type { WorkloadSpec } from '../api/index.js';
import { inForce, isToBegin } from './court/checkAgreements.js';
import type { PolicySet, Violation } from './types.js';
import { guard, violationOf } from './violation.js';

export const notEnforced = (namespace: string): Violation =>
  guard('NamespaceNotEnforced', `namespace ${namespace} is not enforced by any registered EncCluster`, "label it as the EncCluster's enforcedNamespaceSelector asks, and register the EncCluster first");

const unknownCluster = (name: string): Violation =>
  guard('UnknownCluster', `spec.clusterRef names EncCluster "${name}", which is not registered`, 'apply the EncCluster and wait until it is Registered');

function clusterGuards({ clusters }: PolicySet, name: string, enforcing = name): Violation[] {
  if (!clusters.some((cluster) => cluster.name === name)) return [unknownCluster(name)];
  return enforcing === name ? [] : [guard('OtherCluster', `spec.clusterRef names EncCluster "${name}", and EncCluster "${enforcing}" enforces its namespace`, `name ${enforcing}`)];
}

/** `time` in ms; `enforcing`: the EncCluster of its namespace, where it has to name that. */
export function workloadGuards(set: PolicySet, { clusterRef, replicas = 1, agreementRefs = [] }: WorkloadSpec, time: number, enforcing?: string): Violation[] {
  const named = set.agreements.filter((agreement) => agreementRefs.includes(agreement.name) && (inForce(agreement, time) || isToBegin(agreement, time)));
  const beyond = named.filter(({ spec: { terms } }) => replicas > (terms.maxReplicas ?? replicas)).map((agreement) => {
    const { name, spec: { terms } } = agreement;
    const [action, when] = isToBegin(agreement, time) ? (['audit', ` from ${terms.validFrom} on`] as const) : (['reject_workload', ''] as const);
    const message = `spec.replicas is ${replicas}, and agreement ${name} allows ${terms.maxReplicas} of one workload${when}`;
    return violationOf({ kind: 'Agreement', name, rule: 'max-replicas', message, action }, { text: terms.purpose }, 'ask for fewer, or agree on a successor');
  });
  return [...clusterGuards(set, clusterRef, enforcing), ...beyond];
}
