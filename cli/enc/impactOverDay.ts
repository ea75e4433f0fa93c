// What a changed policy would do in the course of the next day, as the time windows of rules begin and end. Pure.
import { DAY_MS } from '../../api/durations.js';
import { nextWindow } from '../../operator/enforcement/networkPolicies.js';
import { SEVERITY } from '../../policy/trafficLight/decideFlow.js';
import type { PolicySet } from '../../policy/types.js';
import { byPod, getsGraver, gravityOf, turnsRed, type Impact, type Running } from './policyImpact.js';

/** Every pod is judged twice at each. */
const MAX_MOMENTS = 24;

function windowEdges(rules: PolicySet['rules'], now: number): number[] {
  const found: number[] = [];
  for (let at = nextWindow({ rules }, now); at !== undefined && at < now + DAY_MS; at = nextWindow({ rules }, at)) found.push(at);
  return found;
}

/** When a window begins or ends within a day from `now`, in order. Of too many, those of the rules that change are kept first. */
export function laterMoments(before: PolicySet, after: PolicySet, now: number, warn: (text: string) => void): number[] {
  const rules = [...before.rules, ...after.rules];
  const changed = rules.filter((rule) => !before.rules.includes(rule) || !after.rules.includes(rule));
  const all = [...new Set([...windowEdges(changed, now), ...windowEdges(rules, now)])];
  if (all.length > MAX_MOMENTS) warn(`time windows begin or end at ${all.length} times of day, of which ${MAX_MOMENTS} are looked at; what would change only at the others is not shown`);
  return all.slice(0, MAX_MOMENTS).toSorted((a, b) => a - b);
}

/** As they run so many ms later: their nodes' TPM quotes are renewed meanwhile. */
export const quotedAgain = (running: readonly Running[], ms: number): Running[] =>
  running.map((one) => (one.node?.attested ? { ...one, node: { ...one.node, attested: { ...one.node.attested, time: one.node.attested.time + ms } } } : one));

/** What counts most comes first. */
const weightsOf = (one: Impact): number[] => [
  turnsRed(one) || getsGraver(one) ? 1 + gravityOf(one.action.after) : 0,
  one.loses.length + Number(one.losesOutside),
  Math.max(0, SEVERITY.indexOf(one.after) - SEVERITY.indexOf(one.before)),
  one.audited.length,
];

function outweighs(one: Impact, other: Impact): boolean {
  const theirs = weightsOf(other);
  return (weightsOf(one).map((weight, index) => weight - theirs[index]!).find((difference) => difference !== 0) ?? 0) > 0;
}

/** For each pod its gravest change, and of equal ones the first. */
export function impactOverDay(impactAt: (time: number) => Impact[], now: number, later: readonly number[]): Impact[] {
  let gravest = impactAt(now);
  for (const time of later) {
    const known = new Map(gravest.map((one) => [one.pod, one]));
    const from = new Date(time).toISOString().slice(11, 16);
    const graver = impactAt(time).filter((one) => !known.has(one.pod) || outweighs(one, known.get(one.pod)!));
    const replaced = new Set(graver.map(({ pod }) => pod));
    gravest = [...gravest.filter(({ pod }) => !replaced.has(pod)), ...graver.map((one) => ({ ...one, from }))].toSorted(byPod);
  }
  return gravest;
}
