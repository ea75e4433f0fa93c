// What a pod's PolicyReport is about: the Workload that it belongs to, else the controller that made it, else itself.
import { workloadKeyOf } from '../informers.js';
import type { Pod } from '../../kube/kubeObject.js';
import type { Subject } from './policyReport.js';

const CONTROLLERS = ['apps/v1/ReplicaSet', 'apps/v1/StatefulSet', 'apps/v1/DaemonSet', 'batch/v1/Job'];
/** Whoever makes a pod may write any owner into it. This leaves room for the rest of a report's name. */
const NAME = /^(?=.{1,230}$)[a-z0-9]([a-z0-9-]*[a-z0-9])?(\.[a-z0-9]([a-z0-9-]*[a-z0-9])?)*$/;

/** Of a pod without a Workload. One that is being moved names its ReplicaSet still, but not as its controller. */
export function subjectOf({ metadata }: Pod): Subject {
  const owner = metadata.ownerReferences?.find(({ apiVersion, kind, name }) => CONTROLLERS.includes(`${apiVersion}/${kind}`) && NAME.test(name));
  const { name, uid } = owner ?? metadata;
  return { apiVersion: owner?.apiVersion ?? 'v1', kind: owner?.kind ?? 'Pod', namespace: metadata.namespace, name, uid };
}

/** Of namespace/name. */
export const subjectKeyOfWorkload = (key: string): string => key.replace('/', '/Workload/');

/** namespace/kind/name. */
export function subjectKeyOf(pod: Pod): string {
  const workload = workloadKeyOf(pod);
  if (workload !== undefined) return subjectKeyOfWorkload(workload);
  const { namespace, kind, name } = subjectOf(pod);
  return `${namespace}/${kind}/${name}`;
}
