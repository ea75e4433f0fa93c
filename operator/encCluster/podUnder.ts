// Finds a pod that runs under an EncCluster and belongs to none of its Workloads: the ledger knows of these alone when it lets a cluster go. Pure.
import type { Pod } from '../../kube/kubeObject.js';
import { enforcingCluster } from '../../policy/enforcingCluster.js';
import type { PolicySet } from '../../policy/types.js';
import type { RunningPods } from '../enforcement/runningPods.js';
import { isOver } from '../scheduler/decide.js';

interface Sources {
  set: PolicySet;
  running: Pick<RunningPods, 'namespaces' | 'inNamespace'>;
  namespaceLabels: (name: string) => Record<string, string> | undefined;
  /** Of the Workload that a pod belongs to. */
  clusterRef: (pod: Pod) => string | undefined;
}

/** namespace/name. */
export function podUnder(cluster: string, { set, running, namespaceLabels, clusterRef }: Sources): string | undefined {
  for (const name of running.namespaces()) {
    if (enforcingCluster(set, { name, labels: namespaceLabels(name) ?? {} }) !== cluster) continue;
    const pod = running.inNamespace(name).find((one) => one.spec.nodeName !== undefined && !isOver(one) && clusterRef(one) !== cluster);
    if (pod) return `${name}/${pod.metadata.name}`;
  }
  return undefined;
}
