// Policy changes by vote: each proposal carries the list of running workloads whose light it would change, computed by every validator (agreement 5.3, 7.2).
import { parseJson } from '../../../../crypto/parseJson.js';
import { boundsOf, costOfVerdicts } from '../../../../policy/costOnFacts.js';
import { evaluate, pinnedTo } from '../../../../policy/evaluate.js';
import type { Bounds } from '../../../../policy/expressionVariables.js';
import type { AdmissionFacts, PolicySet, Verdict } from '../../../../policy/types.js';
import { stateKeys, type AdmissionRecord, type NodeRecord, type SchedulingDecision } from '../../../types.js';
import type { AffectedWorkloads, PolicyChange, ProposalContent } from '../../../governanceTypes.js';
import { Refusal } from '../../ledgerError.js';
import type { BlockContext } from '../../operation.js';
import { changePolicyMember, mayChangePolicyMember, VOTED } from '../../policySet/policySetOperations.js';
import { mustBeAffordable } from '../../policySet/setCost.js';
import { protocolAt } from '../../protocol/protocol.js';
import type { Overlay } from '../../state.js';

type Content = ProposalContent<'PolicyChange'>;

const MAX_LISTED = 200;
/** Evaluating more would take a block too long. */
const MAX_EVALUATED = 5_000;
/** For all running pods together, since protocol version 2; a step takes up to 0.2 µs. */
const MAX_STEPS = 4_000_000;
/** Rules in force: to weigh more would itself take too long, also for a proposal that is refused. */
const MAX_WEIGHED = 1_000;
/** Characters of the admissions that are read at once, since version 2; parsed they take several times as many bytes. The facts of a small pod have some 900. */
const MAX_READ = 16 * 2 ** 20;

function check(state: Overlay, block: BlockContext, { changes }: Content): void {
  if (changes.length === 0) throw new Refusal('InvalidProposal', 'content.changes is empty; name a policy or rule');
  for (const change of changes) mayChangePolicyMember(state, block, change);
  const [first, ...others] = changes.flatMap((change) => ('spec' in change ? [{ kind: VOTED[change.do].kind, name: change.name, spec: change.spec }] : []));
  if (others.length > 0 && protocolAt(state, block.height) >= 2) mustBeAffordable(state, [first!, ...others]);
}

function apply(state: Overlay, block: BlockContext, { changes }: Content, id: string): string {
  for (const change of changes) changePolicyMember(state, block, change, id);
  return `${changes.map(({ do: what, name }) => `${what} ${name}`).join(', ')}: in force from block ${block.height + 1} on`;
}

interface Running {
  pod: SchedulingDecision['pod'];
  facts: AdmissionFacts;
  /** The same, in the region of its node. */
  placed: AdmissionFacts;
  node: NodeRecord | undefined;
}

function affected(state: Overlay, block: BlockContext, { changes }: Content): AffectedWorkloads {
  const before = block.policy.set;
  const after = changes.reduce(changedPolicies, before);
  const list: AffectedWorkloads['list'] = [];
  const isNew = protocolAt(state, block.height) >= 2;
  const all = runningPods(state);
  const running = (isNew ? withoutLargest(state, all) : all).map(({ pod, targetNode }): Running => {
    const facts = { ...state.read<AdmissionRecord>(stateKeys.admission(pod.uid))!.facts, time: block.timestamp };
    const node = state.read<NodeRecord>(stateKeys.node(targetNode));
    return { pod, facts, placed: node ? pinnedTo(node.region, facts) : facts, node };
  });
  const { bounds, onNodes } = isNew ? weighed(before, changes, running) : {};
  let changed = 0;
  for (const { pod, facts, placed, node } of running) {
    const lightUnder = (set: PolicySet) => lightOf(onNodes && node ? evaluate(set, placed, { bounds, node }) : evaluate(set, facts, { bounds }), node?.region);
    const [from, to] = [lightUnder(before), lightUnder(after)];
    if (from === to) continue;
    changed += 1;
    if (list.length < MAX_LISTED) list.push({ pod, from, to });
  }
  const leftOut = all.length - running.length;
  return { evaluated: running.length, changed, list, ...(onNodes === false ? { withoutNodes: true } : {}), ...(leftOut > 0 ? { leftOut } : {}) };
}

/** A refusal would let whoever runs large pods keep all policies as they are. */
function withoutLargest(state: Overlay, running: readonly SchedulingDecision[]): SchedulingDecision[] {
  const lengths = new Map(running.map((decision) => [decision, state.get(stateKeys.admission(decision.pod.uid))!.length]));
  let read = 0;
  const taken = new Set(running.toSorted((a, b) => lengths.get(a)! - lengths.get(b)!).filter((decision) => (read += lengths.get(decision)!) <= MAX_READ));
  return running.filter((decision) => taken.has(decision));
}

/** `onNodes`: what rules say of a pod's node, and of the flow to it, is asked too. Where those in force make that too dear it is left out: a refusal would keep them from being voted away. */
function weighed({ agreements, policies, rules }: PolicySet, changes: readonly PolicyChange[], running: readonly Running[]): { bounds?: Bounds; onNodes?: boolean } {
  const [admitted, there] = [running.map(({ facts }) => facts), running.map(({ placed }) => placed)];
  const nodes = new Map(running.flatMap(({ node }) => (node ? [[node.name, node] as const] : [])));
  const bounds = boundsOf(agreements, there, [...nodes.values()]);
  const isFew = policies.reduce((sum, { spec }) => sum + spec.rules.length, rules.length) <= MAX_WEIGHED;
  // They are asked before and after the change.
  const onNodes = isFew && 2 * costOfVerdicts([...policies, ...rules].map(({ spec }) => spec), there, bounds) <= MAX_STEPS;
  const [requests, theirs] = onNodes ? [there, bounds] : [admitted, boundsOf(agreements, admitted, [])];
  mustBeCheap(changes, requests, theirs);
  return { bounds: theirs, onNodes };
}

/** What is in force was weighed when it was taken in; this comes from anybody, and is evaluated for all pods at once. */
function mustBeCheap(changes: readonly PolicyChange[], requests: readonly AdmissionFacts[], bounds: Bounds): void {
  const steps = costOfVerdicts(changes.flatMap((change) => ('spec' in change ? [change.spec] : [])), requests, bounds);
  if (steps <= MAX_STEPS) return;
  const cure = 'change fewer policies at once, or let their loops run over shorter lists';
  throw new Refusal('LimitReached', `evaluating the changes for the ${requests.length} pods that run may take ${steps} steps, more than ${MAX_STEPS}; ${cure}`);
}

/** Counted before any is evaluated: anybody may ask, and a refusal costs a receipt. */
function runningPods(state: Overlay): SchedulingDecision[] {
  const running: SchedulingDecision[] = [];
  for (const [, text] of state.list(stateKeys.decision(''))) {
    const decision = parseJson(text) as SchedulingDecision;
    if (decision.state !== 'Scheduled' && decision.state !== 'Running') continue;
    if (running.push(decision) > MAX_EVALUATED) throw new Refusal('LimitReached', `more than ${MAX_EVALUATED} pods run; change fewer policies of smaller clusters at once`);
  }
  return running;
}

/** Where it runs counts too: a pod on a node in a region that is not allowed would not be placed there again. */
function lightOf({ light, decision, allowedRegions }: Verdict, region: string | undefined): string {
  const outside = region !== undefined && allowedRegions !== null && !allowedRegions.includes(region);
  return decision === 'refuse' || outside ? 'Red' : light;
}

function changedPolicies(set: PolicySet, change: PolicyChange): PolicySet {
  const { name } = change;
  const others = <T extends { name: string }>(members: readonly T[]) => members.filter((member) => member.name !== name);
  const named = { name, uid: '', generation: 0 };
  switch (change.do) {
    case 'removePolicy':
      return { ...set, policies: others(set.policies) };
    case 'removeRule':
      return { ...set, rules: others(set.rules) };
    case 'putPolicy':
      return { ...set, policies: [...others(set.policies), { ...named, spec: change.spec }].sort(byName) };
    case 'putRule':
      return { ...set, rules: [...others(set.rules), { ...named, spec: change.spec }].sort(byName) };
  }
}

const byName = (a: { name: string }, b: { name: string }) => (a.name < b.name ? -1 : 1);

export const policyChangeRules = { check, apply, affected };
