// The facts about a pod, or why they cannot be told: a refusal rather than a fault.
import { numberedMembers } from '../../api/weightOfJson.js';
import { BOUNDS, type Bound } from '../expressionVariables.js';
import type { PodFacts, Violation } from '../types.js';
import { guard } from '../violation.js';
import { costlyConstraints } from './constraintCost.js';
import { containersOf, podFactsFrom } from './podFacts.js';
import { creationGuards } from './podGuards.js';
import type { PodLike } from './podLike.js';
import { QuantityError } from './quantity.js';

const MOST_CONTAINERS = BOUNDS['pod']!.fields!['containers']!.length;
const MOST_SELECTED = BOUNDS['pod']!.fields!['nodeSelector']!.length;
const MOST_TOLERATIONS = 128;
/** Characters. Every container inherits it. */
const LONGEST_SECURITY = 32 * 1024;
const MOST_KEPT = 8 * 1024;
const MOST_NUMBERED = 16;

/** What would take long to read, or to judge. */
export function excess({ spec = {} }: PodLike): Violation | undefined {
  const containers = containersOf(spec).length;
  if (containers > MOST_CONTAINERS) return guard('TooManyContainers', `it has ${containers} containers; at most ${MOST_CONTAINERS} are judged`, 'divide the pod');
  const tolerations = spec.tolerations?.length ?? 0;
  if (tolerations > MOST_TOLERATIONS) return guard('TooLarge', `spec.tolerations has ${tolerations} entries; at most ${MOST_TOLERATIONS} are recorded`, 'name fewer');
  const selected = Object.keys(spec.nodeSelector ?? {}).length;
  if (selected > MOST_SELECTED) return guard('TooLarge', `spec.nodeSelector has ${selected} entries; at most ${MOST_SELECTED} are recorded`, 'name fewer');
  const security = JSON.stringify(spec.securityContext ?? {}).length;
  if (security > LONGEST_SECURITY) return guard('TooLarge', `spec.securityContext has ${security} characters; at most ${LONGEST_SECURITY} are read`, 'shorten it');
  const costly = costlyConstraints(spec);
  return costly === undefined ? undefined : guard('TooManyConstraints', `it names ${costly}`, 'give the pods or nodes that are meant a label of their own, and name that');
}

/** The first part that is larger than a verdict records, and than the cost of expressions was estimated for. */
function beyond(value: unknown, bound: Bound | undefined, path: string): string | undefined {
  if (bound === undefined || value === undefined || value === null) return undefined;
  if (typeof value === 'string') return value.length > bound.length ? `${path} has a text of ${value.length} characters; at most ${bound.length} are recorded` : undefined;
  const entries = Object.entries(value);
  if (!bound.fields && entries.length > bound.length) return `${path} has ${entries.length} entries; at most ${bound.length} are recorded`;
  for (const [name, part] of entries) {
    const found = bound.fields ? beyond(part, bound.fields[name], `${path}.${name}`) : (beyond(name, bound.key, path) ?? beyond(part, bound.item, path));
    if (found !== undefined) return found;
  }
  return undefined;
}

/** Every validator has them in memory while the pod is placed. */
function tooMuchToKeep({ labels, constraints }: PodFacts): string | undefined {
  const text = JSON.stringify([labels, constraints?.awayFromPods]);
  const [length, numbered] = [text.length, numberedMembers(text)];
  if (numbered > MOST_NUMBERED) return `its labels and required anti-affinity have ${numbered} keys that are mere numbers; at most ${MOST_NUMBERED} are kept`;
  return length > MOST_KEPT ? `its labels and required anti-affinity have ${length} characters; at most ${MOST_KEPT} are kept` : undefined;
}

export interface ReadPod {
  pod: PodFacts | null;
  guards: Violation[];
}

export function readPod(pod: PodLike): ReadPod {
  const tooMuch = excess(pod);
  return tooMuch ? { pod: null, guards: [tooMuch] } : factsOf(pod);
}

/** With what refuses it when it is made. */
export function readNewPod(pod: PodLike): ReadPod {
  const tooMuch = excess(pod);
  if (tooMuch) return { pod: null, guards: [tooMuch] };
  const read = factsOf(pod);
  return { pod: read.pod, guards: [...creationGuards(pod), ...read.guards] };
}

function factsOf(pod: PodLike): ReadPod {
  try {
    const facts = podFactsFrom(pod);
    const large = beyond(facts, BOUNDS['pod'], 'pod') ?? tooMuchToKeep(facts);
    return large === undefined ? { pod: facts, guards: [] } : { pod: null, guards: [guard('TooLarge', large, 'make it smaller')] };
  } catch (error) {
    if (!(error instanceof QuantityError)) throw error;
    return { pod: null, guards: [guard('UnreadableRequests', `a container's resources cannot be read: ${error.message}`, 'write resources.requests as Kubernetes quantities')] };
  }
}
