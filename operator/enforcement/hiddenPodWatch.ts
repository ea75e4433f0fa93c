// Tells of pods that run past the API server: an event of their node, a count, and a receipt that says which and where.
import type { Journal } from '../journal/journal.js';
import type { StatsSummary } from '../metering/podUsage.js';
import { describeError } from '../../kube/describeError.js';
import type { EventRecorder } from '../runtime/eventRecorder.js';
import type { KubeApi } from '../../kube/kubeApi.js';
import { isKubeError } from '../../kube/kubeError.js';
import { RESOURCES, type Node, type Pod } from '../../kube/kubeObject.js';
import type { Logger } from '../runtime/logger.js';
import type { OperatorMetrics } from '../runtime/metrics.js';
import { HiddenPods, hiddenPodText, unknownIn, type HiddenPod, type KnownPods } from './hiddenPods.js';

export interface HiddenPodSources {
  api: Pick<KubeApi, 'get'>;
  journal: Pick<Journal, 'tell'>;
  events: Pick<EventRecorder, 'record'>;
  logger: Logger;
  metrics: Pick<OperatorMetrics, 'hiddenPods' | 'hiddenPodsRunning'>;
  running: KnownPods;
  node: (name: string) => Node | undefined;
}

export class HiddenPodWatch {
  readonly #pods: HiddenPods;
  /** Those that the API server itself did not know. */
  readonly #found = new Map<string, { node: string; uid: string }>();

  constructor(private readonly sources: HiddenPodSources) {
    this.#pods = new HiddenPods(sources.running);
  }

  /** Nodes to look at again soon. */
  suspects(): string[] {
    return this.#pods.suspects();
  }

  look(node: string, summary: StatsSummary): void {
    for (const pod of this.#pods.look(node, summary)) void this.#tell(node, pod);
    this.#count();
  }

  #count(): void {
    for (const [key, { node, uid }] of this.#found) if (!this.#pods.isThere(node, uid) || !this.sources.node(node)) this.#found.delete(key);
    this.sources.metrics.hiddenPodsRunning.set(this.#found.size);
  }

  /** Never rejects: one that could not be looked for is at the next look, and the journal sees to the receipt. */
  async #tell(node: string, pod: HiddenPod): Promise<void> {
    this.#pods.told(node, pod);
    const { journal, events, logger, metrics } = this.sources;
    const reason = hiddenPodText(node, pod);
    const failed = (what: string) => (error: unknown) => {
      const { code, message } = describeError(error);
      logger.warn(`a pod that seems to run past the API server ${what}: ${message}`, { code, node, reason });
      return undefined;
    };
    if ((await this.#isKnown(pod).catch(failed('could not be looked for'))) !== false) return this.#pods.untold(node, pod);
    this.#found.set(`${node} ${pod.uid}`, { node, uid: pod.uid });
    this.#count();
    // About the pod, and begun as the compliance report of its namespace looks for it.
    const receipt = await journal.tell({ object: { kind: 'Pod', ...pod }, generation: 0, outcome: 'failed', reason: `Guard/NotCertified: ${reason}`, actions: [`found on node ${node}`] }).catch(failed('has no receipt yet'));
    metrics.hiddenPods.inc();
    logger.error(reason, { code: 'HiddenPod', node, receiptId: receipt?.transactionId });
    const object = this.sources.node(node);
    if (object) await events.record(object, { type: 'Warning', reason: 'HiddenPod', note: receipt ? `${reason} (receipt ${receipt.transactionId})` : reason, action: 'Look' });
  }

  /** The copy of the cluster may be behind, as when its watch has died unseen: who is accused is looked for at the API server itself. */
  async #isKnown({ namespace, name, uid }: HiddenPod): Promise<boolean> {
    try {
      const pod = await this.sources.api.get<Pod>(RESOURCES.Pod.path(name, namespace));
      const known = { get: (of: string) => (of === pod.metadata.uid ? pod : undefined), all: () => [pod] };
      return unknownIn({ pods: [{ podRef: { namespace, name, uid } }] }, known).length === 0;
    } catch (error) {
      if (isKubeError(error, 'NotFound')) return false;
      throw error;
    }
  }
}
