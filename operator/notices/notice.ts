// What the obligation `notify` tells its recipient: that a workload's data may flow from one region to another under a rule. Pure.
import { createHash } from 'node:crypto';
import { controllerOf, type Pod } from '../../kube/kubeObject.js';
import { workloadKeyOf } from '../informers.js';
import { rolledOutBy } from '../rolledOutBy.js';

export interface Sender {
  namespace: string;
  /** Workload, or what made the pods: Deployment, StatefulSet, Job… */
  kind: string;
  name: string;
  /** The one that stands for its replicas: of those that are there, the first that was admitted. */
  podUid: string;
  /** When it was, ms since the epoch. */
  admitted: number;
}

export interface Notice {
  /** The same for all replicas of a workload, and whichever pod stands for them. */
  key: string;
  /** As the rule's parameter `to` says it. */
  to: string;
  rule: string;
  sender: Sender;
  classification: string;
  sourceRegion: string;
  destinationRegion: string;
}

export function senderOf(pod: Pod, admitted: number): Sender {
  const { namespace, name, uid: podUid } = pod.metadata;
  const its = { namespace, podUid, admitted };
  const workload = workloadKeyOf(pod)?.slice(namespace.length + 1);
  if (workload !== undefined) return { ...its, kind: 'Workload', name: workload };
  const owner = controllerOf(pod);
  return { ...its, kind: owner?.kind ?? 'Pod', name: owner?.name ?? name, ...rolledOutBy(pod) };
}

export function noticeOf(told: Omit<Notice, 'key'>): Notice {
  const { to, rule, sender, classification, sourceRegion, destinationRegion } = told;
  const identity = [to, rule, sender.namespace, sender.kind, sender.name, classification, sourceRegion, destinationRegion];
  return { ...told, key: createHash('sha256').update(JSON.stringify(identity)).digest('hex').slice(0, 24) };
}

/** Where and by what the flow was permitted. */
export interface Permission {
  chainId: string;
  cluster: string;
  /** Of the receipt that admitted the pod. */
  receiptId: string;
  /** ms since the epoch */
  time: number;
}

/** A CloudEvent 1.0 in structured mode. One that is sent again, as after a lost answer, has the same id. */
export function cloudEventOf({ key, rule, sender, classification, sourceRegion, destinationRegion }: Notice, { chainId, cluster, receiptId, time }: Permission) {
  const { namespace, kind, name, podUid } = sender;
  return {
    specversion: '1.0',
    id: `${key}.${podUid}`,
    source: `//enc.metanode.io/${encodeURIComponent(chainId)}/${encodeURIComponent(cluster)}`,
    type: 'io.metanode.enc.flow.permitted',
    subject: `${namespace}/${kind}/${name}`,
    time: new Date(time).toISOString(),
    datacontenttype: 'application/json',
    data: { rule, workload: { namespace, kind, name }, classification, sourceRegion, destinationRegion, receiptId },
  };
}
