// Where a node stands: as the settings name it, or as an administrator has labelled it; never as the node says of itself. Pure.
import { PLACE_LABELS, PLACES } from '../../api/labels.js';
import type { Node } from '../../kube/kubeObject.js';
import { type NodePlace } from './config.js';

const labelling = (node: string, region: string) => `kubectl label node ${node} ${PLACE_LABELS.region}=${region}`;

/** Or why nobody knows, with the cure. */
export function placeOf({ metadata: { name, labels = {} } }: Node, named: ReadonlyMap<string, NodePlace>): NodePlace | string {
  const place = named.get(name);
  if (place) return place;
  const region = labels[PLACE_LABELS.region];
  if (region === undefined) return `nobody has said in which region it stands: ${labelling(name, PLACES.join('|'))}`;
  if (!PLACES.includes(region)) return `its label ${PLACE_LABELS.region} is ${JSON.stringify(region)}, none of ${PLACES.join(', ')}: ${labelling(name, PLACES[0]!)} --overwrite`;
  return { name, region: region as NodePlace['region'], zone: labels[PLACE_LABELS.zone] ?? '' };
}

/** A label admits a node to a region once: machines do not move, and whoever may label nodes would lead data to any. Why it stays in `committed`, with the cure; undefined where it may be in `region`. */
export function whyItStays({ name, region }: { name: string; region: string }, committed: string | undefined, named: ReadonlyMap<string, NodePlace>): string | undefined {
  if (committed === undefined || committed === region || named.has(name)) return undefined;
  const cure = `put it back by "${labelling(name, committed)} --overwrite"; if it does stand in ${region}, drain it and name it so in the chart's nodeAgent.nodes`;
  return `node ${name} is committed in ${committed}, which its label does not change; ${cure}`;
}
