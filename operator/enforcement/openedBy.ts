// Whose NetworkPolicy opens what a cut closes: they add up, so one that allows anything to a pod that is cut off undoes the cut. Pure.
import { isDeepStrictEqual } from 'node:util';
import type { LabelSelector } from '../../api/index.js';
import { CUT_POLICY, RUNTIME_LABELS } from '../../api/labels.js';
import { selects } from '../../policy/labelSelector.js';
import type { Pod } from '../../kube/kubeObject.js';
import { USUAL_DNS, type ClusterDns } from './clusterDns.js';
import { cutPolicy, type NetworkPolicy } from './networkPolicies.js';

interface Rule {
  ports?: { port?: number | string; endPort?: number }[];
}

/** Those of a direction that policyTypes does not name have no effect. */
function rulesOf({ spec }: NetworkPolicy, type: 'Ingress' | 'Egress'): Rule[] {
  const { policyTypes = [type] } = spec as { policyTypes?: string[] };
  return policyTypes.includes(type) ? ((spec[type.toLowerCase()] ?? []) as Rule[]) : [];
}

/** Nearly every namespace lets all its pods ask for names. */
const onlyAsksForNames = ({ ports = [] }: Rule, names: readonly unknown[]) => ports.length > 0 && ports.every(({ port, endPort = port }) => names.includes(port) && endPort === port);

/** Whether it allows the pods that it selects to send more than questions for names. */
export const letsOut = (policy: NetworkPolicy, dns = USUAL_DNS): boolean => rulesOf(policy, 'Egress').some((rule) => !onlyAsksForNames(rule, [...USUAL_DNS.ports, ...dns.ports]));

const letsThrough = (policy: NetworkPolicy, dns: ClusterDns): boolean => rulesOf(policy, 'Ingress').length > 0 || letsOut(policy, dns);

/** Whether it does what the operator's cut is for: somebody's webhook may add to every policy that pods can ask for names. */
export const cuts = (policy: NetworkPolicy, dns = USUAL_DNS): boolean =>
  Object.entries(cutPolicy('').spec).every(([member, value]) => isDeepStrictEqual(policy.spec[member], value)) && !letsThrough(policy, dns);

/**
 * Its name; `policies`: all in the pod's namespace, for anybody can give his own the operator's label. The operator's open nothing that is cut, and
 * the one that cuts is put right when somebody adds to it. `dns`: who answers for names.
 */
export function openedBy({ metadata }: Pod, policies: readonly NetworkPolicy[], dns = USUAL_DNS): string | undefined {
  const labels = { ...metadata.labels, [RUNTIME_LABELS.cut]: 'true' };
  const opens = (policy: NetworkPolicy) => selects(policy.spec['podSelector'] as LabelSelector, labels) && letsThrough(policy, dns);
  return policies.find((policy) => policy.metadata.name !== CUT_POLICY && opens(policy))?.metadata.name;
}
