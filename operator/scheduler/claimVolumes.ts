// What a pod's scheduler owes its volumes (kube-scheduler's VolumeBinding): to know which nodes can use them, and to say for which node those are to be made that wait for their first consumer.
import { setTimeout as sleep } from 'node:timers/promises';
import { only } from '../../api/only.js';
import { sizeOfSelector } from '../../policy/pod/constraintCost.js';
import { nodeTerms } from '../../policy/pod/podFacts.js';
import type { NodeTerms } from '../../policy/types.js';
import type { KubeApi } from '../../kube/kubeApi.js';
import { isKubeError, isTooLong } from '../../kube/kubeError.js';
import { RESOURCES, type KubeObject, type Pod, type ResourceType } from '../../kube/kubeObject.js';
import type { ClaimUsers } from './claimUsers.js';
import { CLASS_ANNOTATION, classNameOf, forLedger, isReachedFrom, NO_PROVISIONER, nodesWithAll, shareOut, termsOfVolume, volumesFor, type Claim, type Given, type PersistentVolume, type Taken } from './readyVolumes.js';
import { nodesWithCapacity, type Published } from './storageCapacity.js';
import { VolumePending, volumesOf } from './volumePending.js';

/** Only its provisioner takes it off again: the volume may be under way. */
const SELECTED_NODE = 'volume.kubernetes.io/selected-node';
/** Kubernetes frees such a volume again if its claim gets another. */
const BOUND_BY_CONTROLLER = 'pv.kubernetes.io/bound-by-controller';
const BOUND_TRIES = 30;
const BOUND_EVERY_MS = 100;
/** Of one claim: each is compared with every free volume. */
const MOST_WANTED = 128;
/** Of one claim as JSON; ordinary ones have 2 KB. It is read for each pod that names it. */
const MOST_BYTES = 64 * 1024;

interface StorageClass extends KubeObject {
  provisioner?: string;
  volumeBindingMode?: string;
  allowedTopologies?: { matchLabelExpressions?: { key: string; values: string[] }[] }[];
}

/** By their paths, each once, however many of the pod's volumes name it; those of ephemeral volumes, which Kubernetes makes and names so, with the uid of the pod that they are made for. */
function claimsOf(of: Pod): Map<string, string | undefined> {
  const { name: pod, namespace, uid } = of.metadata;
  const pathOf = (claim: string) => RESOURCES.PersistentVolumeClaim.path(claim, namespace);
  return new Map(volumesOf(of).flatMap(({ name, persistentVolumeClaim, ephemeral }): [string, string | undefined][] => {
    if (persistentVolumeClaim) return [[pathOf(persistentVolumeClaim.claimName), undefined]];
    return ephemeral ? [[pathOf(`${pod}-${name}`), uid]] : [];
  }));
}

/** Of one pod, which is more than any node attaches: each is read one after the other, and a thousand pods with hundreds would keep everybody's waiting. */
const MOST_CLAIMS = 128;

async function classOf(api: Pick<KubeApi, 'get'>, claim: Claim): Promise<StorageClass | undefined> {
  const name = classNameOf(claim);
  return name ? api.get<StorageClass>(RESOURCES.StorageClass.path(name)) : undefined;
}

function noneFree(claim: Claim, where: string): VolumePending {
  const { name, namespace } = claim.metadata;
  return new VolumePending(`PersistentVolumeClaim ${name} finds no free PersistentVolume of StorageClass ${classNameOf(claim)}${where} that suits it: kubectl describe pvc ${name} -n ${namespace} says what it asks for`);
}

/** Rejects with KubeError, or with VolumePending where it is too large. */
const readClaim = (api: Pick<KubeApi, 'get'>, path: string): Promise<Claim> =>
  api.get<Claim>(path, {}, MOST_BYTES).catch((error: unknown) => {
    throw isTooLong(error) ? new VolumePending(`PersistentVolumeClaim ${path.split('/').at(-1)} has more than ${MOST_BYTES} bytes as JSON: give it fewer labels and annotations`) : error;
  });

/** Hundreds of pods may hold a hundred each. */
function leanClaim({ metadata, spec = {}, status = {} }: Claim): Claim {
  const annotations = only(metadata.annotations ?? {}, [SELECTED_NODE, CLASS_ANNOTATION]);
  const { volumeName, accessModes } = spec;
  return { metadata: { ...only(metadata, ['name', 'namespace', 'uid', 'resourceVersion']), annotations }, spec: volumeName ? { volumeName, accessModes: [...new Set(accessModes)] } : spec, status: only(status, ['phase']) };
}

/** Rejects with VolumePending while it is not there, or is on its way out: bound before, the pod would wait for its volume for ever, and a claim that it uses never goes. */
async function claimAt(api: Pick<KubeApi, 'get'>, path: string, madeFor: string | undefined): Promise<Claim> {
  const name = path.split('/').at(-1);
  let claim: Claim;
  try {
    claim = await readClaim(api, path);
  } catch (error) {
    if (!isKubeError(error, 'NotFound')) throw error;
    throw new VolumePending(`there is no PersistentVolumeClaim ${name} in the pod's namespace${madeFor === undefined ? ': create it' : ' yet: Kubernetes makes it for the pod'}`, { cause: error });
  }
  const { deletionTimestamp, ownerReferences = [] } = claim.metadata;
  if (deletionTimestamp !== undefined) throw new VolumePending(`PersistentVolumeClaim ${name} is being deleted, which lasts until no other pod uses it; then it has to be made anew`);
  // A StatefulSet's pod has the name of the one before, whose claim may still be there.
  if (madeFor !== undefined && !ownerReferences.some(({ uid }) => uid === madeFor)) throw new VolumePending(`PersistentVolumeClaim ${name} was made for another pod: Kubernetes makes one for this pod when that is gone`);
  mustBeUsable(claim, `PersistentVolumeClaim ${name}`);
  return leanClaim(claim);
}

function mustBeUsable({ metadata, spec: { volumeName, selector, accessModes = [] } = {}, status: { phase = 'Bound' } = {} }: Claim, claim: string): void {
  if (volumeName && phase !== 'Bound') throw new VolumePending(`${claim} names PersistentVolume ${volumeName}, and is ${phase}: kubectl describe pvc ${metadata.name} -n ${metadata.namespace} says why`);
  if (!volumeName && sizeOfSelector(selector) + accessModes.length > MOST_WANTED)
    throw new VolumePending(`${claim} names more than ${MOST_WANTED} labels, values and access modes: give the volumes that are meant a label of their own, and name that`);
}

const selectedFor = ({ metadata }: Claim): string | undefined => metadata.annotations?.[SELECTED_NODE];

const volumeAt = (api: Pick<KubeApi, 'get'>, name: string) => api.get<PersistentVolume>(RESOURCES.PersistentVolume.path(name));

/** What a node has to meet for a volume that is there, or that will be made for it; undefined of one that has to be there and is not chosen yet. */
async function termsOf(api: Pick<KubeApi, 'get'>, claim: Claim, published: Published | undefined): Promise<NodeTerms[] | undefined> {
  const { metadata, spec: { volumeName } = {} } = claim;
  if (volumeName) return [nodeTerms(termsOfVolume(await volumeAt(api, volumeName)))];
  const made = await classOf(api, claim);
  if (made?.volumeBindingMode !== 'WaitForFirstConsumer')
    throw new VolumePending(`PersistentVolumeClaim ${metadata.name} has no volume yet, and it would not be made for the pod's node: kubectl describe pvc ${metadata.name} -n ${metadata.namespace} says what it waits for`);
  if (made.provisioner === NO_PROVISIONER) return undefined;
  const selected = selectedFor(claim);
  if (selected !== undefined) return [nodeTerms([{ matchFields: [{ key: 'metadata.name', operator: 'In', values: [selected] }] }])];
  const expressions = (made.allowedTopologies ?? []).map(({ matchLabelExpressions = [] }) => matchLabelExpressions.map(({ key, values }) => ({ key, operator: 'In', values })));
  return [nodeTerms(expressions.map((matchExpressions) => ({ matchExpressions }))), await nodesWithCapacity(api, claim, made.provisioner, published)];
}

/** The nodes of each volume that names its claim; for each StorageClass, those that have a volume for each of its other claims. Rejects with VolumePending where none has. */
async function readyNodes(api: Pick<KubeApi, 'get'>, claims: readonly Claim[], taken: Taken): Promise<NodeTerms[]> {
  const { kept, open, free } = await volumesFor(api, claims);
  const ofClasses = [...new Set(open.map(classNameOf))].map((name) => {
    const ofClass = open.filter((claim) => classNameOf(claim) === name);
    const terms = nodesWithAll(ofClass, free, taken);
    if (terms) return terms;
    const all = shareOut(ofClass, free, taken);
    if ('without' in all) throw noneFree(all.without, '');
    throw new VolumePending(`no node has a free PersistentVolume of StorageClass ${name} for each of the pod's ${ofClass.length} PersistentVolumeClaims: ${ofClass.map(({ metadata }) => metadata.name).join(', ')}`);
  });
  return [...kept.map(({ volume }) => nodeTerms(termsOfVolume(volume))), ...ofClasses];
}

/** For each volume that not every node can use, those that can. Rejects with VolumePending while nobody knows, or when there are too many. */
export async function volumeNodes(api: Pick<KubeApi, 'get'>, pod: Pod, taken: Taken, users?: ClaimUsers, published?: Published): Promise<NodeTerms[]> {
  const all: Claim[] = [];
  const found: NodeTerms[] = [];
  const unchosen: Claim[] = [];
  const claims = claimsOf(pod);
  if (claims.size > MOST_CLAIMS) throw new VolumePending(`spec.volumes names ${claims.size} PersistentVolumeClaims, of which at most ${MOST_CLAIMS} are looked up for one pod; put its data on fewer volumes`);
  for (const [path, madeFor] of claims) {
    const claim = await claimAt(api, path, madeFor);
    all.push(claim);
    const terms = await termsOf(api, claim, published);
    if (terms) found.push(...terms);
    else unchosen.push(claim);
  }
  if (unchosen.length > 0) found.push(...(await readyNodes(api, unchosen, taken)));
  const volumes = forLedger(found);
  users?.take(all, pod);
  return volumes;
}

const outOfReach = ({ metadata }: Claim, node: string) => new VolumePending(`the volume of PersistentVolumeClaim ${metadata.name} cannot be used on node ${node}`);

/** For the claims that no volume names yet. Chosen at once, so that a node with too few keeps none of them. Rejects with VolumePending. */
async function chosenOn(api: Pick<KubeApi, 'get'>, claims: readonly Claim[], node: string, taken: Taken): Promise<Given[]> {
  if (claims.length === 0) return [];
  const [{ kept, open, free }, where] = [await volumesFor(api, claims), await api.get<KubeObject>(RESOURCES.Node.path(node))];
  const far = kept.find(({ volume }) => !isReachedFrom(volume, where));
  if (far) throw outOfReach(far.claim, node);
  const given = shareOut(open, free.filter((volume) => isReachedFrom(volume, where)), taken);
  if ('without' in given) throw noneFree(given.without, ` on node ${node}`);
  for (const { claim, volume } of given) taken.set(volume.metadata.name, claim.metadata.uid ?? '');
  return given;
}

/** Kubernetes binds a claim within a second when a volume names it with its uid. Rejects with VolumePending. */
async function whenBound(api: Pick<KubeApi, 'get'>, { metadata: { name, namespace } }: Claim, most: number): Promise<Claim> {
  for (let tries = 0; tries < most; tries++) {
    if (tries > 0) await sleep(BOUND_EVERY_MS);
    const now = await readClaim(api, RESOURCES.PersistentVolumeClaim.path(name, namespace));
    if (now.status?.phase === 'Bound') return leanClaim(now);
  }
  throw new VolumePending(`a PersistentVolume is kept for PersistentVolumeClaim ${name}, and Kubernetes has not bound them yet: kubectl describe pvc ${name} -n ${namespace} says what it waits for`);
}

/** Another pod may have given a claim its volume since this one was placed. Rejects with VolumePending. */
async function mustBeReached(api: Pick<KubeApi, 'get'>, claims: readonly Claim[], node: string): Promise<void> {
  let where: KubeObject | undefined;
  for (const claim of claims) {
    const { volumeName } = claim.spec ?? {};
    if (!volumeName) continue;
    const volume = await volumeAt(api, volumeName);
    if (termsOfVolume(volume).length === 0) continue;
    where ??= await api.get<KubeObject>(RESOURCES.Node.path(node));
    if (!isReachedFrom(volume, where)) throw outOfReach(claim, node);
  }
}

/** Only as it was read: rejects with KubeError 'Conflict' where somebody was quicker, as kube-scheduler may be. */
const change = (api: Pick<KubeApi, 'patch'>, { path }: ResourceType, { metadata: { name, namespace, uid, resourceVersion } }: KubeObject, annotations: object, rest: object = {}) =>
  api.patch(path(name, namespace), 'application/merge-patch+json', { metadata: { uid, resourceVersion, annotations }, ...rest });

/** Says for which node volumes are to be made, and gives claims those that are ready there. Rejects with VolumePending. */
export async function claimVolumes(api: Pick<KubeApi, 'get' | 'patch'>, pod: Pod, node: string, taken: Taken, users?: ClaimUsers): Promise<void> {
  const claims: Claim[] = [];
  const toMake: Claim[] = [];
  const toChoose: Claim[] = [];
  for (const [path, madeFor] of claimsOf(pod)) {
    const claim = await claimAt(api, path, madeFor);
    claims.push(claim);
    if (!claim.spec?.volumeName) ((await classOf(api, claim))?.provisioner === NO_PROVISIONER ? toChoose : toMake).push(claim);
  }
  await mustBeReached(api, claims, node);
  const other = toMake.find((claim) => (selectedFor(claim) ?? node) !== node);
  if (other) throw new VolumePending(`the volume of PersistentVolumeClaim ${other.metadata.name} is being made for node ${selectedFor(other)}`);
  users?.take(claims, pod);
  const chosen = await chosenOn(api, toChoose, node, taken);
  for (const { claim: { metadata: { namespace, name, uid } }, volume } of chosen) {
    const claimRef = { apiVersion: 'v1', kind: 'PersistentVolumeClaim', namespace, name, uid };
    await change(api, RESOURCES.PersistentVolume, volume, { [BOUND_BY_CONTROLLER]: 'yes' }, { spec: { claimRef } });
  }
  for (const claim of toMake) if (selectedFor(claim) === undefined) await change(api, RESOURCES.PersistentVolumeClaim, claim, { [SELECTED_NODE]: node });
  const bound: Claim[] = [];
  // Only the pod that took a volume waits here: all pods of its claim would ask again and again.
  for (const claim of toChoose) bound.push(await whenBound(api, claim, chosen.some((one) => one.claim === claim) ? BOUND_TRIES : 1));
  await mustBeReached(api, bound, node);
}
