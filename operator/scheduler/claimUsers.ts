// Claims with the access mode ReadWriteOncePod, which one pod uses at a time (kube-scheduler's VolumeRestrictions).
import { boundedCache } from '../../api/boundedCache.js';
import type { Pod } from '../../kube/kubeObject.js';
import { isOver } from './decide.js';
import type { Claim } from './readyVolumes.js';
import { VolumePending, volumesOf } from './volumePending.js';

const isSole = ({ spec }: Claim): boolean => spec?.accessModes?.includes('ReadWriteOncePod') ?? false;
const keyOf = (namespace: string, claim: string) => `${namespace}/${claim}`;
const namedBy = (pod: Pod): string[] => volumesOf(pod).flatMap(({ persistentVolumeClaim }) => persistentVolumeClaim?.claimName ?? []);
const usedBy = ({ metadata }: Pod) => `is ReadWriteOncePod, and pod ${metadata.name} uses it`;

/** By its condition PodScheduled, which only the operator writes. */
export const waitsForClaimOf = (user: Pod, { status }: Pod): boolean => status?.conditions?.some(({ type, message }) => type === 'PodScheduled' && message?.endsWith(usedBy(user))) ?? false;

export class ClaimUsers {
  /** By a claim's namespace and name, the uid of the pod that is on its way to a node with it: the copy of the cluster does not tell yet. */
  readonly #coming = boundedCache<string>(10_000, { ttl: 60_000 });

  constructor(private readonly podsIn: (namespace: string) => Pod[]) {}

  /** All of the claims or none, for a pod that is to be placed or bound. Throws VolumePending. */
  take(claims: readonly Claim[], { metadata: { uid, namespace } }: Pod): void {
    const names = claims.filter(isSole).map(({ metadata }) => metadata.name);
    for (const name of names) {
      const coming = this.#coming.get(keyOf(namespace, name));
      const uses = (pod: Pod) => pod.metadata.uid === coming || (pod.spec.nodeName !== undefined && namedBy(pod).includes(name));
      const user = this.podsIn(namespace).find((pod) => pod.metadata.uid !== uid && !isOver(pod) && uses(pod));
      if (user) throw new VolumePending(`PersistentVolumeClaim ${name} ${usedBy(user)}`);
    }
    for (const name of names) this.#coming.set(keyOf(namespace, name), uid);
  }

  /** Of a pod that found no place. */
  giveUp(pod: Pod): void {
    const { uid, namespace } = pod.metadata;
    for (const key of namedBy(pod).map((claim) => keyOf(namespace, claim))) if (this.#coming.get(key) === uid) this.#coming.delete(key);
  }
}
