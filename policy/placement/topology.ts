// Where other pods already are, by the value of a topology label: what pod affinity, anti-affinity and spread are counted from.
import { selecting } from '../labelSelector.js';
import type { AdmissionFacts, LedgerNode } from '../types.js';
import { hostPortsOf, portsTaken } from './hostPorts.js';
import { affinityHolds, selectorHolds } from './nodeAffinity.js';
import { nodeLabel } from './nodeLabel.js';
import type { PlacedPod, PodConstraints, PodTerm, SpreadConstraint, WeightedPodTerm } from './podConstraints.js';
import { untolerated } from './tolerates.js';

type Identity = Pick<PlacedPod, 'namespace' | 'labels'>;

/** Which pods the term means. */
function termSelecting({ namespaces, selector }: PodTerm): (pod: Identity) => boolean {
  const isSelected = selecting(selector);
  return ({ namespace, labels }) => namespaces.includes(namespace) && isSelected(labels);
}

/** Which pods one has to be near: those that all terms mean (kube-scheduler: podMatchesAllAffinityTerms), and none without a term. */
export function nearSelecting(terms: readonly PodTerm[]): (pod: Identity) => boolean {
  const each = terms.map(termSelecting);
  return (pod) => each.length > 0 && each.every((isMeant) => isMeant(pod));
}

/** How many of the pods that `chosen` selects are in each place. */
function countByPlace(topologyKey: string, placed: readonly PlacedPod[], nodes: ReadonlyMap<string, LedgerNode>, chosen: (pod: PlacedPod) => boolean): Map<string, number> {
  const counts = new Map<string, number>();
  for (const pod of placed) {
    if (!chosen(pod)) continue;
    const node = nodes.get(pod.node);
    const place = node && nodeLabel(node, topologyKey);
    if (place !== undefined) counts.set(place, (counts.get(place) ?? 0) + 1);
  }
  return counts;
}

interface Counted<Term> {
  term: Term;
  counts: ReadonlyMap<string, number>;
  self: boolean;
}
export interface CountedSpread extends Counted<SpreadConstraint> {
  least: number;
}

/** Everything that the pod's own constraints and the others' anti-affinity need, counted once for all nodes. */
export interface Neighbourhood {
  near: Counted<PodTerm>[];
  away: Counted<PodTerm>[];
  preferred: Counted<WeightedPodTerm>[];
  spread: CountedSpread[];
  /** Places that another pod does not want this one in, by topology key. */
  repelled: ReadonlyMap<string, ReadonlySet<string>>;
  /** Nodes that have no room for one of its host ports, with that port. */
  portsTaken: ReadonlyMap<string, number>;
}

/** Other pods, and the nodes that a pod is spread over. */
export interface Surroundings {
  /** All of them, or at least those of a namespace; asked for only when the pod has constraints on others. */
  placed: (namespace?: string) => readonly PlacedPod[];
  /** Those that keep others away. */
  repelling: readonly PlacedPod[];
  /** Whether the pod is spread over the node. Absent until version 2 of the ledger's rules: these were also nodes where it cannot be, and each term of its affinity could be met by another pod. */
  isPlace?: ((node: LedgerNode) => boolean) | undefined;
}

type Pod = NonNullable<AdmissionFacts['pod']>;
type Nodes = ReadonlyMap<string, LedgerNode>;

/** Nodes whose places count, and those whose pods do (kube-scheduler: matchNodeInclusionPolicies). */
function spreadOver(pod: Pod, { nodeAffinityPolicy, nodeTaintsPolicy }: SpreadConstraint, nodes: Nodes, isPlace: Surroundings['isPlace']): { eligible: LedgerNode[]; counted: Nodes } {
  const isSelected = (node: LedgerNode) => nodeAffinityPolicy === 'Ignore' || (selectorHolds(pod.nodeSelector, node) && affinityHolds(pod.requiredNodeAffinity, node));
  const isTolerated = (node: LedgerNode) => nodeTaintsPolicy !== 'Honor' || untolerated(pod.tolerations, node.taints) === undefined;
  const matching = [...nodes.values()].filter((node) => isSelected(node) && isTolerated(node));
  if (!isPlace) return { eligible: matching, counted: nodes };
  const keys = pod.constraints!.spread!.flatMap(({ hard, topologyKey }) => (hard ? [topologyKey] : []));
  const eligible = matching.filter((node) => keys.every((key) => nodeLabel(node, key) !== undefined) && isPlace(node));
  return { eligible, counted: new Map(eligible.map((node) => [node.name, node])) };
}

function countSpread(term: SpreadConstraint, me: Identity, placed: readonly PlacedPod[], { eligible, counted }: ReturnType<typeof spreadOver>): CountedSpread {
  const places = new Set(eligible.flatMap((node) => nodeLabel(node, term.topologyKey) ?? []));
  const isSelected = selecting(term.selector);
  const counts = countByPlace(term.topologyKey, placed, counted, (other) => other.namespace === me.namespace && isSelected(other.labels));
  const least = places.size < term.minDomains ? 0 : [...places].reduce((least_, place) => Math.min(least_, counts.get(place) ?? 0), Number.MAX_SAFE_INTEGER);
  return { term, counts, self: isSelected(me.labels), least: places.size === 0 ? 0 : least };
}

function countNear(terms: readonly PodTerm[], me: Identity, placed: readonly PlacedPod[], nodes: Nodes): Counted<PodTerm>[] {
  if (terms.length === 0) return [];
  const isMeant = nearSelecting(terms);
  const [meant, self] = [placed.filter(isMeant), isMeant(me)];
  return terms.map((term) => ({ term, counts: countByPlace(term.topologyKey, meant, nodes, () => true), self }));
}

/** Places that other pods do not want this one in, by topology key. */
function repelledPlaces(repelling: readonly PlacedPod[], me: Identity, nodes: ReadonlyMap<string, LedgerNode>): Map<string, Set<string>> {
  const repelled = new Map<string, Set<string>>();
  for (const other of repelling) {
    const node = nodes.get(other.node);
    for (const term of other.awayFromPods ?? []) {
      const place = node && termSelecting(term)(me) ? nodeLabel(node, term.topologyKey) : undefined;
      if (place === undefined) continue;
      const places = repelled.get(term.topologyKey) ?? new Set<string>();
      repelled.set(term.topologyKey, places.add(place));
    }
  }
  return repelled;
}

export function neighbourhood({ pod, object: { namespace } }: AdmissionFacts, nodes: readonly LedgerNode[], others: Surroundings): Neighbourhood | undefined {
  const { nearPods = [], awayFromPods = [], preferredPods = [], spread = [] }: PodConstraints = pod!.constraints ?? {};
  const ports = hostPortsOf(pod!);
  const own = nearPods.length + awayFromPods.length + preferredPods.length + spread.length + ports.length > 0;
  if (!own && others.repelling.length === 0) return undefined;
  const byName = new Map(nodes.map((node) => [node.name, node]));
  const looksBeyond = ports.length > 0 || [...nearPods, ...awayFromPods, ...preferredPods].some(({ namespaces }) => namespaces.some((other) => other !== namespace));
  const placed = own ? others.placed(looksBeyond ? undefined : namespace) : [];
  const me = { namespace, labels: pod!.labels };
  const counted = <Term extends PodTerm>(term: Term): Counted<Term> => {
    const isMeant = termSelecting(term);
    return { term, counts: countByPlace(term.topologyKey, placed, byName, isMeant), self: isMeant(me) };
  };
  const byPolicies = new Map<string, ReturnType<typeof spreadOver>>();
  const over = (term: SpreadConstraint) => {
    const policies = `${term.nodeAffinityPolicy}/${term.nodeTaintsPolicy}`;
    if (!byPolicies.has(policies)) byPolicies.set(policies, spreadOver(pod!, term, byName, others.isPlace));
    return byPolicies.get(policies)!;
  };
  return {
    near: others.isPlace ? countNear(nearPods, me, placed, byName) : nearPods.map(counted),
    away: awayFromPods.map(counted),
    preferred: preferredPods.map(counted),
    spread: spread.map((term) => countSpread(term, me, placed, over(term))),
    repelled: repelledPlaces(others.repelling, me, byName),
    portsTaken: portsTaken(ports, nodes, placed),
  };
}

function affinityFault({ near, away, repelled }: Neighbourhood, node: LedgerNode): string | undefined {
  // The first of a group that wants to be together finds nobody: it may begin anywhere that has the label.
  const first = near.every(({ counts, self }) => self && counts.size === 0);
  for (const { term, counts } of near) {
    const place = nodeLabel(node, term.topologyKey);
    if (place === undefined || (!first && !counts.has(place))) return 'without the pods that it must be near';
  }
  const inPlace = (topologyKey: string, places: { has(place: string): boolean }): boolean => {
    const place = nodeLabel(node, topologyKey);
    return place !== undefined && places.has(place);
  };
  if (away.some(({ term, counts }) => inPlace(term.topologyKey, counts))) return 'with pods that it must be away from';
  if ([...repelled].some(([topologyKey, places]) => inPlace(topologyKey, places))) return 'with pods that must be away from it';
  return undefined;
}

function spreadFault({ spread }: Neighbourhood, node: LedgerNode): string | undefined {
  for (const { term, counts, self, least } of spread) {
    if (!term.hard) continue;
    const place = nodeLabel(node, term.topologyKey);
    if (place === undefined) return `without the label ${term.topologyKey} that it is spread over`;
    if ((counts.get(place) ?? 0) + (self ? 1 : 0) - least > term.maxSkew) return `beyond the spread over ${term.topologyKey}`;
  }
  return undefined;
}

/** Why the node is no place beside those that are placed; undefined when it is one. */
export function neighbourFault(neighbours: Neighbourhood, node: LedgerNode): string | undefined {
  const port = neighbours.portsTaken.get(node.name);
  return port === undefined ? (affinityFault(neighbours, node) ?? spreadFault(neighbours, node)) : `with another pod on hostPort ${port}`;
}

/** Summed weight of the preferred pods in the node's places. */
export function podsDrawn({ preferred }: Neighbourhood, node: LedgerNode): number {
  let sum = 0;
  for (const { term, counts } of preferred) sum += term.weight * (counts.get(nodeLabel(node, term.topologyKey) ?? '') ?? 0);
  return sum;
}

/** How many pods that it is to be spread from are in the node's places; a node without the label counts as fullest. */
export function crowding({ spread }: Neighbourhood, node: LedgerNode): number {
  let sum = 0;
  for (const { term, counts } of spread) {
    const place = nodeLabel(node, term.topologyKey);
    sum += place === undefined ? Math.max(0, ...counts.values()) + 1 : (counts.get(place) ?? 0);
  }
  return sum;
}
