// Admission load on a mainnet: pods that must be let through and pods that must not, one after the other, each answer judged.
import { setTimeout as sleep } from 'node:timers/promises';
import type { KubeApi } from '../../kube/kubeApi.js';
import { kubeApiFromFile } from '../../kube/kubeApiFromFile.js';
import type { KubeError } from '../../kube/kubeError.js';
import { DEMO_IMAGE } from '../cluster/images/ensureImages.js';
import { receiptIdIn } from '../story/resources.js';
import type { RunningMainnet } from './runningMainnet.js';

export interface LoadResult {
  answers: number;
  /** Answers that should have been the other way. */
  wrong: string[];
  /** Of refusals that were acknowledged. */
  receipts: string[];
  /** When and why the API server refused, for no webhook could decide: that is right. */
  unanswered: string[];
}

const NOBODY = /validators could not be asked|webhook has just started|failed calling webhook|no quorum|not acknowledged|connection refused|Unavailable|timed? ?out|nobody|InternalError/i;
const LABELS = { 'enc.metanode.io/data-classification': 'Restricted', 'enc.metanode.io/data-region': 'EU' };
const ANNOTATIONS = { 'enc.metanode.io/agreements': 'payments-agreement' };
const PODS = '/api/v1/namespaces/payments/pods';
const WORKERS = 3;
/**
 * Of each between two creates. `dense` finds a short gap in the answers. Under it, cluster and mainnet kept two slow cores busy,
 * so `light` is for what lasts minutes and needs these itself.
 */
const PAUSE_MS = { dense: 400, light: 2_000 };
export type Pace = keyof typeof PAUSE_MS;
/** Hundreds that wait for a node would be asked about again and again. Not one by one: for each that goes, kube-router writes all rules of every node anew. */
const DELETE_EVERY_MS = 15_000;

function pod(name: string, nodeName?: string): object {
  const container = { name: 'main', image: DEMO_IMAGE, imagePullPolicy: 'Never', resources: { requests: { cpu: '1m', memory: '8Mi' } } };
  return {
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: { name, namespace: 'payments', labels: LABELS, annotations: ANNOTATIONS },
    // Let through, and then waiting for a node that never comes.
    spec: { containers: [container], ...(nodeName === undefined ? { nodeSelector: { 'enc.metanode.io/runtime': 'none-such' } } : { nodeName }) },
  };
}

const refusalOf = (asked: Promise<unknown>): Promise<KubeError | undefined> =>
  asked.then(
    () => undefined,
    (error: KubeError) => error,
  );

export class AdmissionLoad {
  #running = false;
  #workers: Promise<void>[] = [];
  #deleting: NodeJS.Timeout | undefined;
  readonly #admitted: string[] = [];
  readonly #result: LoadResult = { answers: 0, wrong: [], receipts: [], unanswered: [] };

  readonly #api: KubeApi;

  constructor(
    private readonly mainnet: RunningMainnet,
    private readonly pace: Pace,
  ) {
    this.#api = kubeApiFromFile(mainnet.cluster.kubeconfig);
  }

  start(): void {
    this.#running = true;
    this.#workers = Array.from({ length: WORKERS }, (_, worker) => this.#work(worker));
    this.#deleting = setInterval(() => this.#admitted.splice(0).forEach((name) => void refusalOf(this.#api.delete(`${PODS}/${name}`))), DELETE_EVERY_MS);
  }

  async stop(): Promise<LoadResult> {
    this.#running = false;
    clearInterval(this.#deleting);
    await Promise.all(this.#workers);
    await this.mainnet.kubectl(['delete', 'pods', '-n', 'payments', '-l', 'enc.metanode.io/data-classification=Restricted', '--field-selector=status.phase=Pending', '--wait=false']);
    this.#api.close();
    return this.#result;
  }

  async #work(worker: number): Promise<void> {
    const pauseMs = PAUSE_MS[this.pace];
    await sleep((pauseMs * worker) / WORKERS);
    for (let turn = 0; this.#running; turn++) {
      const bad = turn % 2 === 1;
      const name = `load-${worker}-${turn}`;
      const refusal = await refusalOf(this.#api.create(PODS, pod(name, bad ? this.mainnet.cluster.realNodes[0] : undefined)));
      this.#judge(name, bad, refusal);
      if (!refusal) this.#admitted.push(name);
      await sleep(pauseMs);
    }
  }

  #judge(name: string, bad: boolean, refusal: KubeError | undefined): void {
    this.#result.answers++;
    const said = refusal?.message ?? '';
    if (!refusal) {
      if (bad) this.#result.wrong.push(`${name} was let through`);
    } else if (/denied the request/.test(said) && !NOBODY.test(said)) {
      if (!bad) this.#result.wrong.push(`${name} was refused: ${said.trim()}`);
      else this.#result.receipts.push(receiptIdIn(said));
    } else if (refusal.status === 0 || NOBODY.test(said)) this.#result.unanswered.push(`${new Date().toISOString()} ${said.trim()}`);
    else this.#result.wrong.push(`${name}: ${said.trim()}`);
  }
}
