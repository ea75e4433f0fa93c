// When a PolicyException may be taken into the policy set: its targets are there, it ends in time, and enough of those whom each target names have signed it; of a break-glass, whom the cluster names.
import type { BisoPolicySpec, EncClusterSpec, ExceptionTarget, PolicyExceptionSpec, TrafficRuleSpec } from '../../../api/index.js';
import { approversOf } from '../../../policy/exceptions.js';
import { timeFault } from '../../../policy/exceptionTime.js';
import { isReplaced } from '../accounts/heirOf.js';
import { LedgerError, Refusal } from '../ledgerError.js';
import type { Overlay } from '../state.js';
import { findMember, specAt } from './policySet.js';

function mustEndInTime(...asked: Parameters<typeof timeFault>): void {
  const fault = timeFault(...asked);
  if (fault) throw new Refusal(fault.code, fault.message);
}

/** Throws Refusal 'Expired', 'TooLong', 'UnknownTarget' or 'NotApproved'. */
export function mustBeApproved(state: Overlay, timestamp: number, { name, spec }: { name: string; spec: PolicyExceptionSpec }): void {
  mustEndInTime(name, spec, timestamp);
  const replaced = spec.approvals.findIndex(({ publicKey }) => isReplaced(state, publicKey));
  if (replaced >= 0) throw new Refusal('NotApproved', `spec.approvals[${replaced}] of PolicyException ${name}: a vote has replaced this key, which approves nothing since; leave it out, and ask another approver`);
  if (spec.breakGlass) return mustBeEmergency(state, timestamp, name, spec, spec.breakGlass.cluster);
  spec.targets.forEach((target, index) => mustBeSignedFor(state, name, spec, target, index));
}

function mustBeEmergency(state: Overlay, timestamp: number, name: string, spec: PolicyExceptionSpec, cluster: string): void {
  const at = `spec.breakGlass of PolicyException ${name}`;
  const member = findMember(state, 'EncCluster', cluster);
  if (!member) throw new Refusal('UnknownTarget', `${at}: EncCluster ${cluster} is not registered; correct the name`);
  const { breakGlass } = specAt<EncClusterSpec>(state, member.hash);
  if (!breakGlass) throw new Refusal('NotApproved', `${at}: EncCluster ${cluster} was registered without spec.breakGlass, so nobody can open its policies at once; ask each policy's approvers for a PolicyException`);
  const { approvers, required, maxMinutes } = breakGlass;
  mustEndInTime(name, spec, timestamp, maxMinutes);
  if (!approversOf(spec, breakGlass))
    throw new Refusal('NotApproved', `${at}: EncCluster ${cluster} asks for ${required} signatures of ${approvers.map((approver) => approver.name).join(', ')}, which spec.approvals does not have (kubectl enc exception sign)`);
}

function mustBeSignedFor(state: Overlay, name: string, spec: PolicyExceptionSpec, target: ExceptionTarget, index: number): void {
  const at = `spec.targets[${index}] of PolicyException ${name}`;
  const { exceptionApproval } = specOf(state, target, at);
  if (!exceptionApproval)
    throw new Refusal('NotApproved', `${at}: ${target.kind} ${target.name} allows no exceptions, for it has no spec.exceptionApproval`);
  if (approversOf(spec, exceptionApproval)) return;
  const { approvers, required } = exceptionApproval;
  throw new Refusal(
    'NotApproved',
    `${at}: ${target.kind} ${target.name} asks for ${required} signatures of ${approvers.map((approver) => approver.name).join(', ')}, which spec.approvals does not have (kubectl enc exception sign)`,
  );
}

function specOf(state: Overlay, { kind, name, rules = [] }: ExceptionTarget, at: string): BisoPolicySpec | TrafficRuleSpec {
  const member = findMember(state, kind, name);
  if (!member) throw new Refusal('UnknownTarget', `${at}: ${kind} ${name} is not in the policy set; apply it first, or correct the name`);
  if (kind === 'TrafficRule') return specAt<TrafficRuleSpec>(state, member.hash);
  const policy = specAt<BisoPolicySpec>(state, member.hash);
  if (!policy.rules) throw new LedgerError('MissingState', `object ${member.hash} is no BisoPolicy`);
  const unknown = rules.find((rule) => !policy.rules.some((known) => known.name === rule));
  if (unknown !== undefined)
    throw new Refusal('UnknownTarget', `${at}: BisoPolicy ${name} has no rule ${unknown}; its rules are ${policy.rules.map((rule) => rule.name).join(', ')}`);
  return policy;
}
