// What an EncCluster's demand for attestation says of a pod that runs (agreement 1.2). Pure.
import { attestationDemand, unattested } from '../../policy/placement/attested.js';
import type { AdmissionFacts, LedgerNode, PolicySet, Verdict, Violation } from '../../policy/types.js';

/** A quote that is only too old moves nothing: after a long halt of the chain, all are. */
export function withAttestation(verdict: Verdict, set: PolicySet, facts: AdmissionFacts, node: Pick<LedgerNode, 'name' | 'attested'>): Verdict {
  const demand = attestationDemand(set, facts);
  if (!demand) return verdict;
  const wrong = unattested(node, { ...demand, maxAgeSeconds: Infinity });
  const fault = wrong ?? unattested(node, demand);
  if (fault === undefined) return verdict;
  const violation: Violation = {
    kind: 'EncCluster',
    name: facts.cluster!,
    rule: 'attestation',
    clause: '',
    regulation: '',
    message: `${facts.data!.classification} data runs on ${node.name}, a node ${fault}`,
    cure: wrong === undefined ? `see why its quote is not renewed: kubectl describe node ${node.name}` : 'run it on a node that spec.attestation accepts',
    action: wrong === undefined ? 'reject_workload' : 'migrate_workload',
  };
  return { ...verdict, decision: 'refuse', light: 'Red', violations: [violation, ...verdict.violations], message: verdict.decision === 'allow' ? violation.message : verdict.message };
}
