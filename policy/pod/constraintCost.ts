// What a pod asks of its place costs every validator time, for every pod that runs or every node: so much of it is weighed, and no more. Pure.
import type { NodeSelectorTermLike, PodAffinityLike, PodSpecLike, PodTermLike, SpreadLike } from './podLike.js';

/** Labels and values that are compared, and one for each constraint. */
const MOST = { pods: 128, nodes: 1_024 };

const sum = (amounts: readonly number[]): number => amounts.reduce((a, b) => a + b, 0);
/** One for a requirement that has none. */
export const valuesIn = (requirements: readonly { values?: readonly string[] }[] = []): number => sum(requirements.map(({ values = [] }) => Math.max(1, values.length)));
/** Labels and values that it names. The ledger counts by it too (trialCost.ts): it is a rule of the protocol. */
export const sizeOfSelector = (selector: PodTermLike['labelSelector']): number => Object.keys(selector?.matchLabels ?? {}).length + valuesIn(selector?.matchExpressions);
const ofPods = ({ labelSelector }: PodTermLike | SpreadLike): number => 1 + sizeOfSelector(labelSelector);
const ofNodes = ({ matchExpressions, matchFields }: NodeSelectorTermLike): number => 1 + valuesIn(matchExpressions) + valuesIn(matchFields);

const podTerms = ({ requiredDuringSchedulingIgnoredDuringExecution: required = [], preferredDuringSchedulingIgnoredDuringExecution: preferred = [] }: PodAffinityLike = {}): PodTermLike[] => [
  ...required,
  ...preferred.map(({ podAffinityTerm = {} }) => podAffinityTerm),
];

/** What there is too much of; undefined when it can be weighed. */
export function costlyConstraints({ affinity, topologySpreadConstraints = [] }: PodSpecLike): string | undefined {
  const { requiredDuringSchedulingIgnoredDuringExecution: required, preferredDuringSchedulingIgnoredDuringExecution: preferred = [] } = affinity?.nodeAffinity ?? {};
  const pods = sum([...podTerms(affinity?.podAffinity), ...podTerms(affinity?.podAntiAffinity), ...topologySpreadConstraints].map(ofPods));
  const nodes = sum([...(required?.nodeSelectorTerms ?? []), ...preferred.map(({ preference = {} }) => preference)].map(ofNodes));
  if (pods > MOST.pods) return `${pods} labels and values of other pods in spec.affinity and spec.topologySpreadConstraints; at most ${MOST.pods} are weighed`;
  return nodes > MOST.nodes ? `${nodes} labels and values of nodes in spec.affinity.nodeAffinity; at most ${MOST.nodes} are weighed` : undefined;
}
