// Which other pod uses a claim: one with the access mode ReadWriteOncePod has one at a time (kube-scheduler's VolumeRestrictions), and one whose volume is being made has it made for that pod's node.
import { boundedCache } from '../../api/boundedCache.js';
import type { Pod } from '../../kube/kubeObject.js';
import { isOver } from './decide.js';
import type { Claim } from './readyVolumes.js';
import { VolumePending, volumesOf } from './volumePending.js';

export const SELECTED_NODE = 'volume.kubernetes.io/selected-node';

const isSole = ({ spec }: Claim): boolean => spec?.accessModes?.includes('ReadWriteOncePod') ?? false;
const keyOf = (namespace: string, claim: string) => `${namespace}/${claim}`;
const namedBy = (pod: Pod): string[] => volumesOf(pod).flatMap(({ persistentVolumeClaim }) => persistentVolumeClaim?.claimName ?? []);

export class ClaimUsers {
  /** By a claim's namespace and name, the uid of the pod that is on its way to a node with it: the copy of the cluster does not tell yet. */
  readonly #coming = boundedCache<string>(10_000, { ttl: 60_000 });

  constructor(private readonly podsIn: (namespace: string) => Pod[]) {}

  /** All of the claims or none, for a pod that is to be placed, or to be bound to `node`. Throws VolumePending. */
  take(claims: readonly Claim[], pod: Pod, node?: string): void {
    for (const claim of claims) this.#mustBeFree(claim, pod, node);
    const { uid, namespace } = pod.metadata;
    for (const claim of claims) if (isSole(claim) || (node !== undefined && !claim.spec?.volumeName)) this.#coming.set(keyOf(namespace, claim.metadata.name), uid);
  }

  /** Of a pod that found no place. */
  giveUp(pod: Pod): void {
    const { uid, namespace } = pod.metadata;
    for (const key of namedBy(pod).map((claim) => keyOf(namespace, claim))) if (this.#coming.get(key) === uid) this.#coming.delete(key);
  }

  #mustBeFree(claim: Claim, { metadata: { uid, namespace } }: Pod, node: string | undefined): void {
    const { name, annotations } = claim.metadata;
    const madeFor = claim.spec?.volumeName ? undefined : annotations?.[SELECTED_NODE];
    if (!isSole(claim) && (madeFor === undefined || madeFor === node)) return;
    const coming = this.#coming.get(keyOf(namespace, name));
    const uses = (pod: Pod) => pod.metadata.uid === coming || (pod.spec.nodeName !== undefined && namedBy(pod).includes(name));
    const user = this.podsIn(namespace).find((pod) => pod.metadata.uid !== uid && !isOver(pod) && uses(pod))?.metadata.name;
    if (user === undefined) return;
    if (isSole(claim)) throw new VolumePending(`PersistentVolumeClaim ${name} is ReadWriteOncePod, and pod ${user} uses it`);
    // Which nodes can use it is known only when it is there.
    throw new VolumePending(`the volume of PersistentVolumeClaim ${name} is being made for node ${madeFor} and pod ${user}: kubectl describe pvc ${name} -n ${namespace} says how far it is`);
  }
}
