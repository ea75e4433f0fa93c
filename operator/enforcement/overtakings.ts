// The API server begins a patch anew, admission and all, whenever somebody else has written the object first: who patches its pod without pause could keep the operator's label off it.
import { boundedCache } from '../../api/boundedCache.js';
import { settlesWithin } from '../../api/settlesWithin.js';
import { isKubeError, KubeError } from '../../kube/kubeError.js';
import type { RunningPods } from './runningPods.js';

const LOOK_EVERY_MS = 250;
/** While one patch waits; more than a kubelet writes when it starts a pod. */
const MOST_WRITES = 12;
const REMEMBERED_MS = 5 * 60_000;

const overtaken = (how: string) => new KubeError('Overtaken', 0, `others' writes came before the operator's ${how}`);

export class Overtakings {
  /** Pods whose last patch had no answer, while others wrote them: of a large one, few writes fit into that time. */
  readonly #unanswered = boundedCache<true>(10_000, { ttl: REMEMBERED_MS });

  constructor(private readonly running: Pick<RunningPods, 'get'>) {}

  /** Settles as the patch that gives the pod this label. Rejects with KubeError 'Overtaken' where it is given up; it may still be done then. */
  async during<T>(uid: string, label: string, patching: Promise<T>): Promise<T> {
    const versions = new Set([this.running.get(uid)?.metadata.resourceVersion]);
    while (!(await settlesWithin(patching, LOOK_EVERY_MS))) {
      const metadata = this.running.get(uid)?.metadata;
      if (metadata && metadata.labels?.[label] === undefined) versions.add(metadata.resourceVersion);
      if (versions.size > MOST_WRITES) throw overtaken(`${MOST_WRITES} times`);
    }
    try {
      const result = await patching;
      this.#unanswered.delete(uid);
      return result;
    } catch (error) {
      if (!isKubeError(error, 'Unreachable') || versions.size === 1) throw error;
      if (this.#unanswered.has(uid)) throw overtaken('until two tries had no answer');
      this.#unanswered.set(uid, true);
      throw error;
    }
  }
}
