// Controllers of Kubernetes, and Argo's Rollouts, that make pods: the chain knows only the pods, and the cluster which these are.
import type { LabelSelector } from '../../api/index.js';
import { selectorText } from '../../policy/labelSelector.js';
import { CliError } from '../bpci/cliError.js';
import type { ClusterReader } from './clusterReader.js';
import { nameIn, showObject, type ObjectName } from './objectKinds.js';

const CONTROLLERS: Readonly<Record<string, { api: string; words: readonly string[] }>> = {
  Deployment: { api: 'apps/v1', words: ['deployments', 'deployment', 'deploy'] },
  StatefulSet: { api: 'apps/v1', words: ['statefulsets', 'statefulset', 'sts'] },
  DaemonSet: { api: 'apps/v1', words: ['daemonsets', 'daemonset', 'ds'] },
  ReplicaSet: { api: 'apps/v1', words: ['replicasets', 'replicaset', 'rs'] },
  Job: { api: 'batch/v1', words: ['jobs', 'job'] },
  CronJob: { api: 'batch/v1', words: ['cronjobs', 'cronjob', 'cj'] },
  Rollout: { api: 'argoproj.io/v1alpha1', words: ['rollouts', 'rollout', 'ro'] },
};
export const CONTROLLER_WORDS: readonly string[] = Object.values(CONTROLLERS).map(({ words }) => words[1]!);

/** The controller that KIND/NAME or KIND.GROUP/NAME means; undefined when it is another kind. Throws CliError when the name is none. */
export function controllerNamed(text: string): { kind: string; name: string } | undefined {
  const word = text.split('/')[0]!.toLowerCase();
  const found = Object.entries(CONTROLLERS).find(([, { api, words }]) => words.some((one) => word === one || word === `${one}.${api.split('/')[0]}`));
  return found && { kind: found[0], name: nameIn(text) };
}

/** What selects its pods, as the API takes it, and how many it wants where it says so. Throws CliError when the cluster has no such controller. */
export async function readController(cluster: ClusterReader, controller: ObjectName): Promise<{ selector: string; replicas?: number | undefined }> {
  const { api, words } = CONTROLLERS[controller.kind]!;
  const collection = (plural: string) => `/apis/${api}/namespaces/${encodeURIComponent(controller.namespace!)}/${plural}`;
  const found = await cluster.get<{ metadata: { uid: string }; spec: { selector?: LabelSelector; replicas?: number }; status?: { selector?: string } }>(`${collection(words[0]!)}/${encodeURIComponent(controller.name)}`);
  if (!found) throw new CliError(`there is no ${showObject(controller)} in the cluster ${cluster.server}`, 1);
  if (controller.kind !== 'CronJob') {
    // A Rollout with a workloadRef may have that Deployment's.
    const selector = found.spec.selector ? selectorText(found.spec.selector) : found.status?.selector;
    if (selector === undefined) throw new CliError(`${showObject(controller)} selects no pods yet; see its status`, 1);
    return { selector, replicas: found.spec.replicas };
  }
  const jobs = await cluster.get<{ items: { metadata: { name: string; ownerReferences?: { uid: string }[] } }[] }>(collection('jobs'));
  const own = (jobs?.items ?? []).filter(({ metadata: { ownerReferences = [] } }) => ownerReferences.some(({ uid }) => uid === found.metadata.uid));
  return { selector: selectorText({ matchExpressions: [{ key: 'batch.kubernetes.io/job-name', operator: 'In', values: own.map(({ metadata }) => metadata.name) }] }) };
}
