// What it takes to try a group as a whole, told beforehand: what one pod may ask of others is bounded, but a group asks it for each of its pods, in one transaction.
import type { PodConstraints, PodTerm } from '../../../policy/placement/podConstraints.js';
import { sizeOfSelector, valuesIn } from '../../../policy/pod/constraintCost.js';
import { stateKeys, type AdmissionRecord } from '../../types.js';
import { allNodes } from '../nodes/nodeOperations.js';
import type { BlockContext } from '../operation.js';
import type { Overlay } from '../state.js';
import { placedPods, repellingPods } from './placedPods.js';

/** Comparisons of a label, and characters of the pods' records. */
const MOST_STEPS = 20_000_000;

const sum = <T>(all: readonly T[], amount: (one: T) => number): number => all.reduce((total, one) => total + amount(one), 0);
const weightOf = ({ selector }: Pick<PodTerm, 'selector'>): number => 1 + sizeOfSelector(selector);

/** Of pods in `namespace`, by their uids. */
export function isTooDear(state: Overlay, block: BlockContext, namespace: string, tried: readonly string[]): boolean {
  const nodes = allNodes(state).length;
  let steps = tried.length * sum(repellingPods(state, block, namespace), ({ awayFromPods = [] }) => sum(awayFromPods, weightOf));
  for (const uid of tried) {
    const pod = state.read<AdmissionRecord>(stateKeys.admission(uid))?.facts.pod;
    if (!pod) continue;
    const { nearPods = [], awayFromPods = [], preferredPods = [], spread = [], preferredNodes = [] }: PodConstraints = pod.constraints ?? {};
    const terms = [...nearPods, ...awayFromPods, ...preferredPods];
    const isBeyond = terms.some(({ namespaces }) => namespaces.some((other) => other !== namespace));
    steps += state.get(stateKeys.admission(uid))!.length;
    steps += sum([...terms, ...spread], weightOf) * (tried.length + placedPods(state, isBeyond ? undefined : namespace).length);
    steps += nodes * sum([...pod.requiredNodeAffinity, ...preferredNodes], ({ matchExpressions }) => valuesIn(matchExpressions));
    if (steps > MOST_STEPS) return true;
  }
  return false;
}
