// Volumes that were made beforehand, as those of local disks: which of them claims can take, and on which nodes (kube-scheduler's VolumeBinding).
import type { LabelSelector } from '../../api/index.js';
import { selects } from '../../policy/labelSelector.js';
import { isMetBy } from '../../policy/placement/nodeAffinity.js';
import { nodeTerms } from '../../policy/pod/podFacts.js';
import type { NodeSelectorTermLike } from '../../policy/pod/podLike.js';
import { LARGEST_QUANTITY, parseQuantity, QuantityError } from '../../policy/pod/quantity.js';
import type { NodeTerms } from '../../policy/types.js';
import type { KubeApi } from '../../kube/kubeApi.js';
import { RESOURCES, type KubeObject } from '../../kube/kubeObject.js';
import { VolumePending } from './volumePending.js';

/** Of StorageClasses for which nobody makes volumes. */
export const NO_PROVISIONER = 'kubernetes.io/no-provisioner';
/** What the ledger takes of one volume. */
const MOST_TERMS = 16;
const MOST_VALUES = 128;
const MOST_EXPRESSIONS = 64;
/** And of one pod. */
const MOST_VOLUMES = 32;

interface Offered {
  storageClassName?: string;
  accessModes?: string[];
  volumeMode?: string;
  volumeAttributesClassName?: string;
}
export interface PersistentVolume extends KubeObject {
  spec?: Offered & { claimRef?: { namespace?: string; name?: string; uid?: string }; capacity?: { storage?: string }; nodeAffinity?: { required?: { nodeSelectorTerms?: NodeSelectorTermLike[] } } };
  status?: { phase?: string };
}
export interface Claim extends KubeObject {
  spec?: Offered & { volumeName?: string; selector?: LabelSelector; resources?: { requests?: { storage?: string } } };
  status?: { phase?: string };
}
/** By a volume's name, the uid of the claim for which it was just chosen: pods that are bound in the same moment would all try the smallest, and all but one fail. */
export interface Taken {
  get(volume: string): string | undefined;
  set(volume: string, claimUid: string): unknown;
}

/** It is older than the field, and Kubernetes still prefers it. */
export const CLASS_ANNOTATION = 'volume.beta.kubernetes.io/storage-class';
export const classNameOf = ({ metadata, spec }: Claim | PersistentVolume): string | undefined => metadata.annotations?.[CLASS_ANNOTATION] ?? spec?.storageClassName;

/** File systems without a limit of their own say any size, as JuiceFS 10Pi: one of them must not hold up who wants another volume. */
export function bytesOf(storage = '0', tooLarge = LARGEST_QUANTITY): number {
  try {
    return parseQuantity(storage, 0);
  } catch (error) {
    if (error instanceof QuantityError) return tooLarge;
    throw error;
  }
}
const sizeOf = ({ spec }: PersistentVolume) => bytesOf(spec?.capacity?.storage);
export const askedOf = ({ spec }: Claim) => bytesOf(spec?.resources?.requests?.storage, Infinity);

const attributesOf = ({ volumeAttributesClassName = '' }: Offered) => volumeAttributesClassName;

function fits(volume: PersistentVolume, claim: Claim): boolean {
  const [{ spec = {} }, { spec: wanted = {} }] = [volume, claim];
  if ((spec.volumeMode ?? 'Filesystem') !== (wanted.volumeMode ?? 'Filesystem') || sizeOf(volume) < askedOf(claim)) return false;
  return attributesOf(spec) === attributesOf(wanted) && (wanted.accessModes ?? []).every((mode) => spec.accessModes?.includes(mode));
}

const suits = (volume: PersistentVolume, claim: Claim): boolean =>
  classNameOf(volume) === classNameOf(claim) && fits(volume, claim) && selects(claim.spec?.selector, volume.metadata.labels ?? {});

/** Kubernetes binds the two, whatever their classes and labels. With another uid, it was a former claim's of that name. */
function isKeptFor(volume: PersistentVolume, claim: Claim): boolean {
  const { namespace, name, uid } = volume.spec?.claimRef ?? {};
  return name === claim.metadata.name && namespace === claim.metadata.namespace && (!uid || uid === claim.metadata.uid) && fits(volume, claim);
}

export const termsOfVolume = ({ spec }: PersistentVolume): NodeSelectorTermLike[] => spec?.nodeAffinity?.required?.nodeSelectorTerms ?? [];

export function isReachedFrom(volume: PersistentVolume, { metadata: { name, labels = {} } }: KubeObject): boolean {
  const terms = termsOfVolume(volume);
  const labelOf = (key: string) => (Object.hasOwn(labels, key) ? labels[key] : undefined);
  const holds = ({ matchExpressions = [], matchFields = [] }: NodeSelectorTermLike) =>
    matchExpressions.every((one) => isMetBy(one, labelOf(one.key))) && selects({ matchExpressions: matchFields } as LabelSelector, { 'metadata.name': name });
  return terms.length === 0 || terms.some(holds);
}

export interface Given {
  claim: Claim;
  volume: PersistentVolume;
}

/** `kept`: the claims that a volume names already. `open`: the others. `free`: the volumes that name no claim. */
export async function volumesFor(api: Pick<KubeApi, 'get'>, claims: readonly Claim[]): Promise<{ kept: Given[]; open: Claim[]; free: PersistentVolume[] }> {
  const { items } = await api.get<{ items: PersistentVolume[] }>(RESOURCES.PersistentVolume.collection);
  const volumes = items.filter(({ metadata }) => metadata.deletionTimestamp === undefined);
  const kept = claims.flatMap((claim) => {
    const volume = volumes.find((one) => isKeptFor(one, claim));
    return volume ? [{ claim, volume }] : [];
  });
  const open = claims.filter((claim) => !kept.some((one) => one.claim === claim));
  return { kept, open, free: volumes.filter(({ spec, status }) => status?.phase === 'Available' && spec?.claimRef === undefined) };
}

/** A free volume for each claim, the smallest that suits; the smallest claim first, as Kubernetes does. Where there are too few, the claim that gets none. */
export function shareOut(claims: readonly Claim[], volumes: readonly PersistentVolume[], taken: Taken): Given[] | { without: Claim } {
  const left = new Set(volumes.toSorted((a, b) => sizeOf(a) - sizeOf(b)));
  const given: Given[] = [];
  for (const claim of claims.toSorted((a, b) => askedOf(a) - askedOf(b))) {
    const { uid = '' } = claim.metadata;
    const volume = [...left].find((one) => suits(one, claim) && (taken.get(one.metadata.name) ?? uid) === uid);
    if (!volume) return { without: claim };
    left.delete(volume);
    given.push({ claim, volume });
  }
  return given;
}

type Term = NodeTerms[number];
/** Of a term that names nodes by the values of one label alone, as those of local disks do. */
const listOf = ({ matchExpressions: [first, ...more] = [] }: Term) => (first?.operator === 'In' && more.length === 0 ? first : undefined);

/** A term for each value, so that volumes of one node are found together, however many nodes reach some of them. */
const placesIn = (terms: NodeTerms): Term[] =>
  terms.flatMap((term) => listOf(term)?.values?.map((value): Term => ({ matchExpressions: [{ ...listOf(term)!, values: [value] }] })) ?? [term]);

/** Terms that differ by a label's value alone become one, as far as the ledger takes its values. */
function joined(terms: readonly Term[]): NodeTerms {
  const values = new Map<string, string[]>();
  for (const { key, values: [value] = [] } of terms.flatMap((term) => listOf(term) ?? [])) {
    const known = values.get(key);
    if (known) known.push(value!);
    else values.set(key, [value!]);
  }
  const lists = [...values].flatMap(([key, all]) => {
    const sorted = all.toSorted();
    return Array.from({ length: Math.ceil(all.length / MOST_VALUES) }, (_, index): Term => ({ matchExpressions: [{ key, operator: 'In', values: sorted.slice(index * MOST_VALUES, (index + 1) * MOST_VALUES) }] }));
  });
  return [...lists, ...terms.filter((term) => !listOf(term))].slice(0, MOST_TERMS);
}

/** The same nodes in terms that the ledger takes; fewer where there are too many. */
const withinBounds = (terms: NodeTerms): NodeTerms =>
  terms.length > MOST_TERMS || terms.some((term) => (listOf(term)?.values?.length ?? 0) > MOST_VALUES) ? joined(placesIn(terms)) : terms;

const isBeyondBounds = ({ matchExpressions = [] }: Term): boolean => matchExpressions.length > MOST_EXPRESSIONS || matchExpressions.some(({ values = [] }) => values.length > MOST_VALUES);

/** The nodes of a pod's volumes as the ledger takes them: each set once, and none that has all nodes. Throws VolumePending. */
export function forLedger(found: readonly NodeTerms[]): NodeTerms[] {
  const distinct = [...new Map(found.filter(({ length }) => length > 0).map(withinBounds).map((terms) => [JSON.stringify(terms), terms])).values()];
  if (distinct.length > MOST_VOLUMES) throw new VolumePending(`the pod's volumes have ${distinct.length} different node affinities, of which placement takes at most ${MOST_VOLUMES}; put its data on fewer volumes`);
  if (distinct.flat().some(isBeyondBounds))
    throw new VolumePending(`the node affinity of one of the pod's volumes has a term with more than ${MOST_EXPRESSIONS} expressions, or with more than ${MOST_VALUES} values in one; give those nodes a label of their own, and name that`);
  return distinct;
}

/** Nodes that reach a volume for each of the claims, which are of one StorageClass: empty when every node does, undefined when none does. */
export function nodesWithAll(claims: readonly Claim[], volumes: readonly PersistentVolume[], taken: Taken): NodeTerms | undefined {
  const isEnough = (some: readonly PersistentVolume[]) => Array.isArray(shareOut(claims, some, taken));
  const everywhere = volumes.filter((volume) => termsOfVolume(volume).length === 0);
  if (isEnough(everywhere)) return [];
  const places = new Map<string, { term: Term; here: PersistentVolume[] }>();
  for (const volume of volumes) {
    for (const term of placesIn(nodeTerms(termsOfVolume(volume)))) {
      const key = JSON.stringify(term);
      const place = places.get(key);
      if (place) place.here.push(volume);
      else places.set(key, { term, here: [volume] });
    }
  }
  const found = [...places.values()].filter(({ here }) => isEnough([...here, ...everywhere])).map(({ term }) => term);
  return found.length === 0 ? undefined : joined(found);
}
