// Claims with the access mode ReadWriteOncePod, which one pod uses at a time (kube-scheduler's VolumeRestrictions).
import { boundedCache } from '../../api/boundedCache.js';
import type { Pod } from '../../kube/kubeObject.js';
import { isOver } from './decide.js';
import type { Claim } from './readyVolumes.js';
import { VolumePending, volumesOf } from './volumePending.js';

const isSole = ({ spec }: Claim): boolean => spec?.accessModes?.includes('ReadWriteOncePod') ?? false;

export class SoleUse {
  /** By a claim's uid, that of the pod that is being bound with it: the copy of the cluster does not tell yet. */
  readonly #binding = boundedCache<string>(10_000, { ttl: 60_000 });

  constructor(private readonly podsIn: (namespace: string) => Pod[]) {}

  /** Throws VolumePending. */
  mustBeFree(claim: Claim, { metadata: { uid, namespace } }: Pod): void {
    if (!isSole(claim)) return;
    const { name, uid: claimUid = '' } = claim.metadata;
    const binding = this.#binding.get(claimUid);
    const uses = (pod: Pod) => pod.metadata.uid === binding || (pod.spec.nodeName !== undefined && volumesOf(pod).some(({ persistentVolumeClaim }) => persistentVolumeClaim?.claimName === name));
    const user = this.podsIn(namespace).find((pod) => pod.metadata.uid !== uid && !isOver(pod) && uses(pod));
    if (user) throw new VolumePending(`PersistentVolumeClaim ${name} is ReadWriteOncePod, and pod ${user.metadata.name} uses it`);
  }

  /** All of them or none. Throws VolumePending. */
  take(claims: readonly Claim[], pod: Pod): void {
    for (const claim of claims) this.mustBeFree(claim, pod);
    for (const { metadata: { uid = '' } } of claims.filter(isSole)) this.#binding.set(uid, pod.metadata.uid);
  }
}
