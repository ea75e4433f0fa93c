// The API server begins a patch anew, admission and all, whenever somebody else has written the object first: who patches its pod without pause could keep the operator's label off it.
import { boundedCache } from '../../api/boundedCache.js';
import { settlesWithin } from '../../api/settlesWithin.js';
import { KubeError } from '../../kube/kubeError.js';
import type { RunningPods } from './runningPods.js';

const LOOK_EVERY_MS = 250;
/** More than a kubelet writes when it starts a pod. */
const MOST_TIMES = 12;
/** Over several patches: the larger a pod, the fewer writes fit into the time of one. */
const KEPT_MS = 10 * 60_000;

export class Overtakings {
  readonly #times = boundedCache<number>(10_000, { ttl: KEPT_MS });

  constructor(private readonly running: Pick<RunningPods, 'get'>) {}

  /** Settles as the patch that gives the pod this label. Rejects with KubeError 'Overtaken' once too many others have come before such patches; it may still be done then. */
  async during<T>(uid: string, label: string, patching: Promise<T>): Promise<T> {
    let known = this.running.get(uid)?.metadata.resourceVersion;
    while (!(await settlesWithin(patching, LOOK_EVERY_MS))) {
      const metadata = this.running.get(uid)?.metadata;
      if (!metadata || metadata.resourceVersion === known || metadata.labels?.[label] !== undefined) continue;
      known = metadata.resourceVersion;
      const times = (this.#times.get(uid) ?? 0) + 1;
      this.#times.set(uid, times);
      if (times >= MOST_TIMES) throw new KubeError('Overtaken', 0, `others have written it ${times} times while the operator tried to`);
    }
    const result = await patching;
    this.#times.delete(uid);
    return result;
  }
}
