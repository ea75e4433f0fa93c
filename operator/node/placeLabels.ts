// Where a node stands, in its labels: those that the operator keeps on it, and its own as the ledger hears of them (docs/adr/0019). Pure.
import { COMMITTED_LABELS, LABELS, PLACE_LABELS, REGIONS } from '../../api/labels.js';
import { isLabelValue } from '../../api/validate/labelSyntax.js';
import type { NodeRecord } from '../../chain/types.js';
import { DISBELIEVED, ownLabel } from '../../policy/placement/ownLabel.js';
import type { PlaceNames, PlacePart } from '../../policy/placement/pinCure.js';
import type { Node } from '../../kube/kubeObject.js';

type Labels = Readonly<Record<string, string>>;
type Place = Pick<NodeRecord, 'region' | 'zone'>;
const PARTS = ['region', 'zone'] as const;

/** Where an administrator says that the node stands; a kubelet cannot. */
function saidPlace({ [PLACE_LABELS.region]: region = '', [PLACE_LABELS.zone]: zone = '' }: Labels): Place | undefined {
  return (REGIONS as readonly string[]).includes(region) ? { region, zone } : undefined;
}

/**
 * What to change of the labels that state the commitment; null takes one away, undefined is nothing to do. `record` undefined: nobody committed the node yet.
 * It will say what its administrator says, and without the label an autoscaler would go on adding nodes for a pod that is pinned there.
 */
export function labelsToMend(labels: Labels, record: Place | undefined): Record<string, string | null> | undefined {
  const committed = record ?? saidPlace(labels);
  const changes = PARTS.flatMap((part): [string, string | null][] => {
    const key = COMMITTED_LABELS[part];
    const value = committed?.[part];
    const wanted = value && isLabelValue(value) ? value : undefined;
    return labels[key] === wanted ? [] : [[key, wanted ?? null]];
  });
  return changes.length > 0 ? Object.fromEntries(changes) : undefined;
}

/** For each label that `changes` take away: an autoscaler that gave it makes one node after another. */
export const whyTakenOff = (changes: Readonly<Record<string, string | null>>): string[] =>
  PARTS.filter((part) => changes[COMMITTED_LABELS[part]] === null).map((part) => `${COMMITTED_LABELS[part]} only repeats where an administrator says that the node stands: label the node, or its pool, with ${PLACE_LABELS[part]}`);

/** Whether the node's own labels contradict its commitment: one whose region label has a name that commitments use speaks of its commitment, in both labels. */
function contradicts(part: keyof Place, labels: Labels, committed: Place): boolean {
  const region = labels[LABELS.region];
  if (region === undefined || !(REGIONS as readonly string[]).includes(region)) return false;
  return region !== committed.region || (part === 'zone' && committed.zone !== '' && labels[LABELS.zone] !== committed.zone);
}

/**
 * The node's labels as the ledger is told them: ours state the commitment whatever they say, and what the node says of its place has names of its own.
 * Under the cluster's names the ledger puts the commitment, and has it on record when it is told otherwise: which it is by a contradiction alone.
 */
export function heardLabels(labels: Labels, committed: Place): Record<string, string> {
  const heard = new Map(Object.entries(labels));
  const hear = (key: string, believed: boolean) => {
    const said = labels[key];
    if (said !== undefined) heard.set(ownLabel(key), believed ? said : DISBELIEVED);
  };
  for (const part of PARTS) {
    const believed = !contradicts(part, labels, committed);
    hear(LABELS[part], believed);
    if (believed) heard.delete(LABELS[part]);
    hear(COMMITTED_LABELS[part], labels[COMMITTED_LABELS[part]] === committed[part]);
    if (committed[part] === '') heard.delete(COMMITTED_LABELS[part]);
    else heard.set(COMMITTED_LABELS[part], committed[part]);
  }
  return Object.fromEntries(heard);
}

/** By a Node's labels alone. */
export const placeNames = ({ metadata: { labels = {} } }: Node, part: PlacePart): PlaceNames => ({ committed: labels[COMMITTED_LABELS[part]], own: labels[LABELS[part]] });
