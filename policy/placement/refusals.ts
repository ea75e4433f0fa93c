// What the policies say of a pod on each node: asked once for a region and all pods that are alike, or for each node where a rule asks for more than its region.
import { compilePolicySet } from '../compiledPolicySet.js';
import { evaluate, pinnedTo, type Circumstances } from '../evaluate.js';
import { isCurrent } from '../exceptions.js';
import type { AdmissionFacts, AppliedException, LedgerNode, PolicySet, Verdict, Violation } from '../types.js';

/** What refuses a node: the rule's name, and why. */
export interface PolicyRefusal {
  by: string;
  reason: string;
}
interface Answer {
  refusal: PolicyRefusal | undefined;
  /** It names the pod, and so is no answer for others that are alike. */
  own?: true;
}
interface Remembered {
  anywhere?: boolean;
  byRegion: Map<string, PolicyRefusal | undefined>;
  /** By region. */
  concessions: Map<string, Concessions>;
}

/** For all sets together, since old ones are kept alive: in characters of likenesses, of which a tenant can make one as long as 250,000. */
const REMEMBERED = { most: 4 * 2 ** 20, leastOfOne: 2 ** 14, ofViolation: 128 };
let memory = { characters: 0, answers: new WeakMap<PolicySet, Map<string, Remembered>>() };

/** Everything of the facts but the pod's own name, uid and spec hash, which no rule, exception or agreement asks for; block time is the same for all pods of a block. */
function likeness({ operation, time, user, cluster, namespace, workload, data, pod, guards, object }: AdmissionFacts): string {
  return JSON.stringify([operation, time, user, cluster, namespace, workload, data, pod, guards, object.kind, object.namespace]);
}

/** The verdict for a node is that of a pod pinned to its region, with the node known where a rule asks for it. */
function verdictOn(set: PolicySet, facts: AdmissionFacts, { name, region, zone, labels, operator }: LedgerNode, each: boolean, more: Circumstances = {}): Verdict {
  const node = { name, region, zone, labels, ...(operator === undefined ? {} : { operator }) };
  return evaluate(set, pinnedTo(region, facts), each ? { ...more, node } : more);
}

function ask(set: PolicySet, facts: AdmissionFacts, node: LedgerNode, each: boolean): Answer {
  const { decision, violations, message } = verdictOn(set, facts, node, each);
  if (decision === 'allow') return { refusal: undefined };
  const first = violations.find(({ action }) => action !== 'audit');
  if (!first) return { refusal: { by: 'the policies', reason: message }, own: true };
  const by = first.rule ? `${first.name}/${first.rule}` : first.name;
  return { refusal: { by, reason: `${first.kind} ${by}: ${first.message}${first.regulation ? ` [${first.regulation}]` : ''}` } };
}

function rememberedOf(set: PolicySet, facts: AdmissionFacts): Remembered {
  const alike = likeness(facts);
  const known = memory.answers.get(set)?.get(alike);
  if (known) return known;
  if (memory.characters >= REMEMBERED.most) memory = { characters: 0, answers: new WeakMap() };
  const remembered: Remembered = { byRegion: new Map(), concessions: new Map() };
  memory.characters += Math.max(REMEMBERED.leastOfOne, alike.length);
  memory.answers.getOrInsert(set, new Map()).set(alike, remembered);
  return remembered;
}

/** Whether the pod is refused wherever it would run. */
export function refusedAnywhere(set: PolicySet, facts: AdmissionFacts): boolean {
  const remembered = rememberedOf(set, facts);
  return (remembered.anywhere ??= evaluate(set, facts).decision === 'refuse');
}

function onceForEach(refusalOn: (node: LedgerNode) => PolicyRefusal | undefined): typeof refusalOn {
  const known = new Map<string, PolicyRefusal | undefined>();
  return (node) => {
    if (!known.has(node.name)) known.set(node.name, refusalOn(node));
    return known.get(node.name);
  };
}

const asksForNode = (set: PolicySet, { data, cluster }: AdmissionFacts): boolean => data !== null && cluster !== null && compilePolicySet(set).asksForNode(data);

/** undefined for a node means that it is allowed there. The policy set must not be changed in place. */
export function refusals(set: PolicySet, facts: AdmissionFacts): (node: LedgerNode) => PolicyRefusal | undefined {
  if (asksForNode(set, facts)) return onceForEach((node) => ask(set, facts, node, true).refusal);
  const { byRegion } = rememberedOf(set, facts);
  const own: typeof byRegion = new Map();
  return (node) => {
    for (const known of [byRegion, own]) if (known.has(node.region)) return known.get(node.region);
    const answer = ask(set, facts, node, false);
    (answer.own ? own : byRegion).set(node.region, answer.refusal);
    return answer.refusal;
  };
}

/** What a pod is let past on a node where it is allowed. */
export interface Concessions {
  exceptions: readonly AppliedException[];
  /** Of policies that only audit. */
  audited: readonly Violation[];
  /** Names of the BisoPolicies that would refuse it but for a break-glass. */
  openedByGlass: string[];
}
const NO_CONCESSIONS: Concessions = { exceptions: [], audited: [], openedByGlass: [] };

function concessions(set: PolicySet, facts: AdmissionFacts, node: LedgerNode): Concessions {
  const { exceptions = [], violations } = verdictOn(set, facts, node, true, { whole: true });
  const unbroken = exceptions.some(({ breakGlass }) => breakGlass) ? verdictOn(set, facts, node, true, { whole: true, unbroken: true }).violations : [];
  const refusing = unbroken.filter(({ kind, rule, action }) => kind === 'BisoPolicy' && rule !== '' && action !== 'audit');
  return { exceptions, audited: violations.filter(({ kind }) => kind === 'BisoPolicy'), openedByGlass: [...new Set(refusing.map(({ name }) => name))] };
}

/** Asked no more often than its refusals are: a group has up to a thousand pods. */
export function concessionsOn(set: PolicySet, facts: AdmissionFacts, node: LedgerNode): Concessions {
  const mayHaveAny = set.exceptions?.some((exception) => isCurrent(exception, facts.time)) || set.policies.some(({ spec }) => spec.violationAction === 'audit');
  if (!mayHaveAny) return NO_CONCESSIONS;
  if (asksForNode(set, facts)) return concessions(set, facts, node);
  const known = rememberedOf(set, facts).concessions;
  if (!known.has(node.region)) {
    const found = concessions(set, facts, node);
    memory.characters += found.audited.length * REMEMBERED.ofViolation;
    known.set(node.region, found);
  }
  return known.get(node.region)!;
}
