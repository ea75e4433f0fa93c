// Rules that refuse are not enforced on what runs: a pod that they would refuse with its new labels, or keep off its node, must not get them later. What only audits is told, with a receipt.
import { isDeepStrictEqual } from 'node:util';
import { compilePolicySet, type CompiledBisoRule } from '../../policy/compiledPolicySet.js';
import { evaluate, MAX_LISTED, pinnedTo } from '../../policy/evaluate.js';
import { MOST_LABELS } from '../../policy/expressionVariables.js';
import { changedKeys, selects } from '../../policy/labelSelector.js';
import type { PodLike } from '../../policy/pod/podLike.js';
import { readPod } from '../../policy/pod/readPod.js';
import { anyRegion } from '../../policy/regions.js';
import type { AdmissionFacts, NodeFacts, PodFacts, PolicySet, Violation } from '../../policy/types.js';
import { guard } from '../../policy/violation.js';
import type { AdmissionRequest } from '../admission/review.js';
import { factsOf, type CheckContext } from './check.js';
import { enforcementOf } from './enforcement.js';
import { identityOf } from './podIdentity.js';
import { podObjectOf, podOf } from './podObject.js';
import { admissionOf, nodeOf } from './podRecords.js';

type Labels = PodFacts['labels'];

/** Its Binding and the operator add a few labels to a pod's own. With more than these it came past admission, and may get rid of them unjudged. */
const PAST_ADMISSION = 2 * MOST_LABELS;

/** What the pod was judged by, for its Workload may be another by now, or gone. Until a block has that verdict, what it would be judged by now. */
async function admittedAs(request: AdmissionRequest, context: CheckContext): Promise<Partial<AdmissionFacts> & Pick<AdmissionFacts, 'pod' | 'data' | 'guards'>> {
  const pod = (request.oldObject ?? {}) as PodLike;
  const admission = await admissionOf(request.oldObject?.metadata?.uid, context);
  if (admission) return admission.facts;
  const [identity, read] = [await identityOf(request, pod, context), readPod(pod)];
  // One that has no data and names no Workload was never admitted, and is removed whatever its labels are.
  return { ...identity, operation: 'CREATE', pod: read.pod, guards: [...identity.guards.filter(({ name }) => name === 'UnknownWorkload'), ...read.guards] };
}

/** `facts` have the new labels. */
function newViolations(set: PolicySet, facts: AdmissionFacts, before: Labels, node: NodeFacts | undefined): Violation[] {
  const pod = (node ? pinnedTo(node.region, facts) : facts).pod!;
  const violations = (labels: Labels) =>
    evaluate(set, { ...facts, pod: { ...pod, labels } }, { whole: true, ...(node ? { node } : {}) }).violations.filter(({ kind, action }) => kind === 'BisoPolicy' && (action === 'reject_workload' || action === 'audit'));
  const known = violations(before);
  // A rule that only audits refuses where it cannot be evaluated, also a pod that it has warned of.
  return violations(pod.labels).filter(({ name, rule, action }) => !known.some((one) => one.name === name && one.rule === rule && (one.action === action || action === 'audit')));
}

/** A pod is placed by the labels that it was admitted with: until then, none may bring it under a rule about where it runs. */
function undecided(set: PolicySet, facts: AdmissionFacts, before: Labels): Violation[] {
  const after = facts.pod!.labels;
  const changed = changedKeys(before, after);
  const isAnew = ({ policy, rule: { match = {}, requirement }, expression: compiled }: CompiledBisoRule) => {
    const expression = compiled?.ok ? compiled.expression : undefined;
    const isAboutPlace = !anyRegion(requirement.regions) || match.nodeSelector !== undefined || Boolean(expression?.needsNode);
    const isMatched = selects(match.podSelector, after) && selects(match.namespaceSelector, facts.namespace.labels);
    return policy.spec.violationAction === 'reject_workload' && isAboutPlace && isMatched && (expression?.readsAnyLabel(changed) === true || !selects(match.podSelector, before));
  };
  return compilePolicySet(set).bisoRulesFor(facts, facts.data!).filter(isAnew).map(({ policy, rule }) =>
    guard('NotPlacedYet', `the labels bear on where BisoPolicy ${policy.name}/${rule.name} lets the pod run, and it is on no committed node`, 'change them when it is placed, or make a new pod with them'));
}

export async function relabelGuards(request: AdmissionRequest, context: CheckContext): Promise<Violation[]> {
  const [before, after] = [request.oldObject, request.object].map((one) => one?.metadata?.labels ?? {}) as [Labels, Labels];
  if (request.user === context.operatorUser || isDeepStrictEqual(before, after)) return [];
  const enforcement = await enforcementOf(request.namespace, context);
  if (!enforcement) return [];
  const count = Object.keys(after).length;
  const isAdding = Object.entries(after).some(([key, value]) => before[key] !== value);
  if (isAdding && count > MOST_LABELS) return [guard('TooLarge', `the pod would have ${count} labels; at most ${MOST_LABELS} are judged`, 'give it fewer')];
  if (count > PAST_ADMISSION) return [];
  const { pod, guards, ...admitted } = await admittedAs(request, context);
  if (!pod || !admitted.data) return guards;
  const facts = factsOf(request, context, { ...admitted, ...enforcement, time: context.now(), object: podObjectOf(request), pod: { ...pod, labels: after } });
  const node = await nodeOf(podOf(request), context);
  return againstThere(context.client.policySet(), facts, Object.keys(before).length > PAST_ADMISSION ? pod.labels : before, node);
}

function againstThere(set: PolicySet, facts: AdmissionFacts, before: Labels, node: NodeFacts | undefined): Violation[] {
  const found = newViolations(set, facts, before, node);
  const refusals = found.filter(({ action }) => action !== 'audit');
  return [...(node || refusals.length > 0 ? refusals : undecided(set, facts, before)), ...found.filter(({ action }) => action === 'audit')].slice(0, MAX_LISTED);
}
