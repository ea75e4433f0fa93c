// What only the cluster's events tell of a controller's pods: those that it could not make, and those that were moved and are gone.
import type { ClusterReader } from './clusterReader.js';
import type { ObjectName } from './objectKinds.js';

interface ClusterEvent {
  involvedObject: { kind: string; name: string };
  message?: string;
  lastTimestamp?: string | null;
  eventTime?: string | null;
}

export interface PodEvents {
  /** Ids of receipts that refusals name, newest first. */
  refused: string[];
  /** The newest failure, where no verdict refused: as for a quota. */
  failure?: { time: string; message: string };
  /** Names of pods, newest first. */
  moved: string[];
}

const MOST = 5;
/** Of the parts that Kubernetes adds to names: without vowels, so that web-admin is not taken for one of web. */
const GENERATED = /^(-[bcdfghj-np-tv-xz24-9]{1,10})?-[bcdfghj-np-tv-xz24-9]{5}$/;

const timeOf = ({ lastTimestamp, eventTime }: ClusterEvent) => lastTimestamp ?? eventTime ?? '';
const receiptOf = ({ message = '' }: ClusterEvent) => /receipt ([0-9a-f]{64})/.exec(message)?.[1];

export async function podEventsOf(cluster: ClusterReader, { kind: owner, namespace, name }: ObjectName): Promise<PodEvents> {
  const newestFirst = async (reason: string) => {
    const list = await cluster.get<{ items: ClusterEvent[] }>(`/api/v1/namespaces/${namespace}/events?fieldSelector=${encodeURIComponent(`reason=${reason}`)}`);
    return (list?.items ?? []).toSorted((a, b) => (timeOf(a) < timeOf(b) ? 1 : -1));
  };
  // A Deployment's ReplicaSets and a CronJob's Jobs have one more part in their names; web-admin-5d is not of web.
  const made = owner === 'CronJob' ? 'Job' : 'ReplicaSet';
  const failed = (await newestFirst('FailedCreate')).filter(({ involvedObject: { kind, name: maker } }) => maker === name || (kind === made && maker.slice(0, maker.lastIndexOf('-')) === name));
  const moves = ['Workload', 'Deployment', 'Rollout', 'ReplicaSet'].includes(owner) ? await newestFirst('Migrated') : [];
  const moved = moves.map(({ involvedObject }) => involvedObject.name).filter((pod) => pod.startsWith(name) && GENERATED.test(pod.slice(name.length)));
  const failure = failed.find((event) => receiptOf(event) === undefined);
  return {
    refused: [...new Set(failed.flatMap((event) => receiptOf(event) ?? []))].slice(0, MOST),
    ...(failure ? { failure: { time: timeOf(failure), message: failure.message ?? '' } } : {}),
    moved: [...new Set(moved)].slice(0, MOST),
  };
}
