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

/** Specs are the same objects for as long as they are remembered. */
const known = new WeakMap<Spec, number>();
function costOf(spec: Spec): number {
  let cost = known.get(spec);
  if (cost === undefined) known.set(spec, (cost = costAtMost(spec)));
  return cost;
}

/** Throws Refusal 'LimitReached', unless the spec takes no more than the one in whose place it comes. */
export function mustBeAffordable(state: Overlay, kind: string, name: string, spec: Spec): void {
  const members = currentMembers(state).filter((member) => member.kind === 'BisoPolicy' || member.kind === 'TrafficRule');
  const totalAbove = (most: number, measure: (one: Spec) => number): number | undefined => {
    const amounts = members.map((member) => measure(specAt<Spec>(state, member.hash)));
    const more = measure(spec) - (amounts[members.findIndex((member) => member.kind === kind && member.name === name)] ?? 0);
    const total = amounts.reduce((sum, amount) => sum + amount, more);
    return total > most && more > 0 ? total : undefined;
  };
  const all = `with ${kind} ${name}, all policies and rules may take`;
  const bytes = totalAbove(MAX_SET_BYTES, specBytes);
  if (bytes !== undefined) throw new Refusal('LimitReached', `${all} ${bytes} bytes of memory, more than ${MAX_SET_BYTES}; write shorter expressions, or remove policies first`);
  const steps = totalAbove(MAX_SET_COST, costOf);
  if (steps !== undefined) throw new Refusal('LimitReached', `${all} ${steps} steps on the largest request, more than ${MAX_SET_COST}; let loops of expressions run over shorter lists, or remove policies first`);
}
