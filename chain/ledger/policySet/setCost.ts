// What all policies and rules may cost together: each is bounded by itself, but a verdict can ask them all, and every validator gives each verdict again.
import type { BisoPolicySpec, TrafficRuleSpec } from '../../../api/index.js';
import { costAtMost } from '../../../policy/costOnFacts.js';
import { Refusal } from '../ledgerError.js';
import type { Overlay } from '../state.js';
import { currentMembers, specAt } from './policySet.js';
import { specBytes } from './specBytes.js';

type Spec = BisoPolicySpec | TrafficRuleSpec;

/** Steps: thirty times the ready-made policies, and about a second for the largest pod there may be. */
const MAX_SET_COST = 12_000_000;
/** A quarter of the heap that the chart gives a webhook. */
const MAX_SET_BYTES = 64 * 2 ** 20;
/** Of all exceptions, and of all EncClusters: 2,000 small exceptions are reckoned at 5 MiB. */
const MAX_KIND_BYTES = 32 * 2 ** 20;

/** Specs are the same objects for as long as they are remembered. */
const known = new WeakMap<Spec, number>();
function costOf(spec: Spec): number {
  let cost = known.get(spec);
  if (cost === undefined) known.set(spec, (cost = costAtMost(spec)));
  return cost;
}

export interface Candidate {
  kind: string;
  name: string;
  spec: object;
}

const isRules = ({ kind }: { kind: string }) => kind === 'BisoPolicy' || kind === 'TrafficRule';
const keyOf = ({ kind, name }: { kind: string; name: string }) => `${kind}/${name}`;

/** Of policies and rules that are put together, or of one member of another kind. Throws Refusal 'LimitReached', unless they take no more than those in whose place they come. */
export function mustBeAffordable(state: Overlay, candidates: readonly [Candidate, ...Candidate[]]): void {
  const [first] = candidates;
  const members = currentMembers(state).filter((member) => (isRules(first) ? isRules(member) : member.kind === first.kind));
  const before = new Map(members.map((member) => [keyOf(member), specAt<Spec>(state, member.hash)]));
  const after = new Map([...before, ...candidates.map((one) => [keyOf(one), one.spec as Spec] as const)]);
  const totalAbove = (most: number, measure: (one: Spec) => number): number | undefined => {
    const [was, is] = [before, after].map((specs) => [...specs.values()].reduce((sum, spec) => sum + measure(spec), 0)) as [number, number];
    return is > Math.max(most, was) ? is : undefined;
  };
  const all = `with ${candidates.map(({ kind, name }) => `${kind} ${name}`).join(', ')}, all ${isRules(first) ? 'policies and rules' : 'of that kind'} may take`;
  const most = isRules(first) ? MAX_SET_BYTES : MAX_KIND_BYTES;
  const bytes = totalAbove(most, specBytes);
  if (bytes !== undefined) throw new Refusal('LimitReached', `${all} ${bytes} bytes of memory, more than ${most}; write shorter ones, or remove some first`);
  const steps = isRules(first) ? totalAbove(MAX_SET_COST, costOf) : undefined;
  if (steps !== undefined) throw new Refusal('LimitReached', `${all} ${steps} steps on the largest request, more than ${MAX_SET_COST}; let loops of expressions run over shorter lists, or remove policies first`);
}
