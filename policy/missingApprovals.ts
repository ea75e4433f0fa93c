// Whose signatures a PolicyException still lacks before the ledger takes it, for a person who applies it.
import type { ExceptionApproval, PolicyExceptionSpec } from '../api/index.js';
import { approversOf, memberOf } from './exceptions.js';
import { timeFault } from './exceptionTime.js';
import type { PolicySet } from './types.js';

function missing(spec: PolicyExceptionSpec, of: string, approval: ExceptionApproval | undefined, without: string, so: string): string | undefined {
  if (!approval) return `${of} ${without}; ${so}`;
  if (approversOf(spec, approval)) return undefined;
  const signed = approval.approvers.filter(({ publicKey }) => spec.approvals?.some((given) => given.publicKey === publicKey)).length;
  const names = approval.approvers.map(({ name }) => name).join(', ');
  return `${of} asks for ${approval.required} signatures of ${names}, ${signed} are there; ${so} before the others are (kubectl enc exception sign)`;
}

/** One sentence for each target that is not there, has no such rule, allows none, or is not signed for by enough; none when all is well. `so`: what follows. */
export function missingApprovals(set: PolicySet, spec: PolicyExceptionSpec, so = 'the validators will not take this exception'): string[] {
  if (spec.breakGlass) {
    const { cluster } = spec.breakGlass;
    const found = set.clusters.find(({ name }) => name === cluster);
    if (!found) return [`EncCluster ${cluster} is not registered; ${so}`];
    return [missing(spec, `EncCluster ${cluster}`, found.spec.breakGlass, 'was registered without spec.breakGlass', so)].filter((text) => text !== undefined);
  }
  return (spec.targets ?? []).flatMap(({ kind, name, rules = [] }) => {
    const found = memberOf(set, { kind, name });
    if (!found) return [`${kind} ${name} is not in force; ${so}`];
    const known = 'rules' in found.spec ? found.spec.rules.map((rule) => rule.name) : [];
    const unknown = rules.find((rule) => !known.includes(rule));
    if (unknown !== undefined) return [`${kind} ${name} has no rule ${unknown}; its rules are ${known.join(', ')}; ${so}`];
    return missing(spec, `${kind} ${name}`, found.spec.exceptionApproval, 'allows no exceptions, for it has no spec.exceptionApproval', so) ?? [];
  });
}

/** The same, after what is wrong with its end if it is applied at `time`. */
export function whyNotTaken(set: PolicySet, { name, spec }: { name: string; spec: PolicyExceptionSpec }, time: number): string[] {
  const cluster = set.clusters.find((one) => one.name === spec.breakGlass?.cluster);
  const fault = timeFault(name, spec, time, cluster?.spec.breakGlass?.maxMinutes);
  return [...(fault ? [`${fault.message}. As it is, the validators will not take it`] : []), ...missingApprovals(set, spec)];
}
