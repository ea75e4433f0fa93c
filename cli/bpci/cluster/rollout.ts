// Brings the validators to their StatefulSet's newest template one at a time, so that a quorum stays.
// Kubernetes would replace all at once that are not ready (Parallel, from 1.37 on), also those that only wait for the others.
import { setTimeout as sleep } from 'node:timers/promises';
import type { KubeApi } from '../../../kube/kubeApi.js';
import { isDeclined, isKubeError } from '../../../kube/kubeError.js';
import { isReady, RESOURCES, type KubeList, type KubeObject, type Pod } from '../../../kube/kubeObject.js';
import { CliError } from '../cliError.js';
import type { Place } from './publication.js';
import { beforeEnding, beforeReplacing, beforeReplacingUnready, type StandingOf } from './quorumGuard.js';
import { untilAnswered } from './untilAnswered.js';

const LOOK_EVERY_MS = 1_000;

export interface StatefulSet extends KubeObject {
  spec: { replicas: number; selector: { matchLabels: Record<string, string> } };
  /** `availableReplicas`: ready for minReadySeconds. */
  status: { observedGeneration?: number; updateRevision?: string; availableReplicas?: number };
}

export type RolloutStep = { replace: Pod } | { waitFor: string } | 'done';

const ordinalOf = ({ metadata }: Pod) => Number(/\d+$/.exec(metadata.name));

/** `last`: name of the pod that was replaced last. */
export function nextStep({ metadata, spec, status }: StatefulSet, pods: readonly Pod[], last?: string): RolloutStep {
  const isOld = (pod: Pod) => pod.metadata.labels?.['controller-revision-hash'] !== status.updateRevision;
  const leaving = pods.find((pod) => pod.metadata.deletionTimestamp !== undefined);
  if ((status.observedGeneration ?? 0) < (metadata.generation ?? 0)) return { waitFor: 'the controller of StatefulSets' };
  if (leaving) return { waitFor: `${leaving.metadata.name} to end` };
  if (pods.length < spec.replicas) return { waitFor: `${spec.replicas} pods; there are ${pods.length}` };
  const old = pods.filter(isOld).toSorted((a, b) => ordinalOf(b) - ordinalOf(a));
  // One that is not ready goes first: the new template may be its cure.
  const next = old.find((pod) => !isReady(pod)) ?? old[0];
  const replaced = (pod: Pod) => (next ? !isOld(pod) : pod.metadata.name === last);
  const needed = next && isReady(next) ? pods : pods.filter(replaced);
  const missing = needed.filter((pod) => !isReady(pod)).map((pod) => pod.metadata.name);
  if (missing.length > 0) return { waitFor: `${missing.join(', ')} to be ready` };
  if (!next) return 'done';
  return isReady(next) && (status.availableReplicas ?? 0) < spec.replicas ? { waitFor: 'all to stay ready for a while' } : { replace: next };
}

/** The step, unless the validators say something against it. */
async function guarded(step: RolloutStep, pods: readonly Pod[], standingOf: StandingOf): Promise<RolloutStep> {
  let waitFor: string | undefined;
  if (step === 'done') waitFor = beforeEnding(await Promise.all(pods.map(({ metadata }) => standingOf(metadata.name))));
  else if ('replace' in step) {
    const { name } = step.replace.metadata;
    waitFor = (isReady(step.replace) ? beforeReplacing : beforeReplacingUnready)(name, await standingOf(name));
  }
  return waitFor === undefined ? step : { waitFor };
}

/** False for what the next look at the pods puts right; anything else is thrown. */
function passing(error: unknown): false {
  if (isDeclined(error) && !isKubeError(error, 'NotFound', 'Conflict')) throw error;
  return false;
}

interface RolloutOptions {
  standingOf: StandingOf;
  timeoutMs: number;
  print: (line: string) => void;
}

/** Resolves when every pod is of the newest template and the chain is not halted; can be repeated. Rejects with CliError when it gets no further for `timeoutMs`: with exit code 2, for a Job that was started again would not know whom it waited for. */
export async function rollOut(api: KubeApi, { namespace, name }: Place, { standingOf, timeoutMs, print }: RolloutOptions): Promise<void> {
  let deadline = Date.now() + timeoutMs;
  let last: string | undefined;
  let said = '';
  for (;;) {
    const set = await untilAnswered(() => api.get<StatefulSet>(`/apis/apps/v1/namespaces/${namespace}/statefulsets/${name}`), print);
    const labelSelector = Object.entries(set.spec.selector.matchLabels).map(([key, value]) => `${key}=${value}`).join();
    const { items } = await untilAnswered(() => api.get<KubeList<Pod>>(`/api/v1/namespaces/${namespace}/pods`, { labelSelector }), print);
    const step = await guarded(nextStep(set, items, last), items, standingOf);
    if (step === 'done') return print(`every pod of ${name} is up to date`);
    if ('replace' in step) {
      const { name: pod, uid } = step.replace.metadata;
      // Not tried again as it is: by then another may be missing.
      const isDeleted = await api.delete(RESOURCES.Pod.path(pod, namespace), { preconditions: { uid } }).then(() => true, passing);
      last = pod;
      if (isDeleted) {
        deadline = Date.now() + timeoutMs;
        print(`${pod} is replaced`);
      } else if (Date.now() > deadline) throw new CliError(`the API server does not delete pod ${pod}; the update of ${name} goes on with the next helm upgrade`, 1);
    } else if (Date.now() > deadline) {
      throw new CliError(`the update of ${name} waits for ${step.waitFor}: see kubectl -n ${namespace} describe pod; it goes on with the next helm upgrade`, 2);
    } else if (step.waitFor !== said) print(`waiting for ${(said = step.waitFor)}`);
    await sleep(LOOK_EVERY_MS);
  }
}
