// The API server begins a patch anew, admission and all, whenever somebody else has written the object first: who patches its pod without pause could keep the operator's label off it.
import { boundedCache } from '../../api/boundedCache.js';
import { settlesWithin } from '../../api/settlesWithin.js';
import { KubeError } from '../../kube/kubeError.js';
import type { RunningPods } from './runningPods.js';

const LOOK_EVERY_MS = 250;
/** While one patch waits; more than a kubelet writes when it starts a pod. */
const MOST_WRITES = 12;
/** Longer than webhooks that are down take to fail it. */
const STALLED_MS = 20_000;

const overtaken = (how: string) => new KubeError('Overtaken', 0, `the operator's patch ${how}`);

export class Overtakings {
  /** By pod and label, where the last patch stalled while others wrote: of a large pod, few writes fit into that time. */
  readonly #stalled = boundedCache<true>(10_000, { ttl: 5 * 60_000 });

  constructor(private readonly running: Pick<RunningPods, 'get'>) {}

  /** Settles as the patch that gives the pod this label. Rejects with KubeError 'Overtaken' where that is given up; it may have been done just before. */
  async during<T>(uid: string, label: string, patch: (signal: AbortSignal) => Promise<T>): Promise<T> {
    const key = `${uid} ${label}`;
    const hasStalled = this.#stalled.has(key) && this.#stalled.delete(key);
    const [began, giveUp] = [performance.now(), new AbortController()];
    const versions = new Set([this.running.get(uid)?.metadata.resourceVersion]);
    const patching = patch(giveUp.signal);
    while (!(await settlesWithin(patching, LOOK_EVERY_MS))) {
      const metadata = this.running.get(uid)?.metadata;
      if (metadata && metadata.labels?.[label] === undefined) versions.add(metadata.resourceVersion);
      if (versions.size <= MOST_WRITES) continue;
      giveUp.abort();
      throw overtaken(`waited while others wrote the pod ${MOST_WRITES} times`);
    }
    return patching.catch((error: unknown) => {
      if (versions.size === 1 || performance.now() - began < STALLED_MS) throw error;
      if (hasStalled) throw overtaken('stalled twice while others wrote the pod');
      this.#stalled.set(key, true);
      throw error;
    });
  }
}
