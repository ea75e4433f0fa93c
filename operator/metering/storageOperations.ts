// What a kubelet's /metrics/cadvisor says that each pod has read from and written to disks; what it does not say stays unsaid. Pure.
import type { ResourceUsage } from '../../receipts/types.js';

/** Completed reads and writes, each with a line for every cgroup and device. */
const COUNTERS = ['container_fs_reads_total{', 'container_fs_writes_total{'];
/** After other labels, for they are sorted; a quote within a value is written \". */
const CGROUP = ',id="';
/** As /kubepods/burstable/podUID/CONTAINER, or /kubepods.slice/kubepods-podUID.slice/cri-containerd-CONTAINER.scope with _ for - in the uid. Static pods have no such uid. Without the flag s, a \r would have it try again from every uid before. */
const POD = /[/-]pod([\da-f]{8}(?:[-_][\da-f]{4}){3}[-_][\da-f]{12})(?:\.slice)?(\/.*)?$/s;

/** Whether a line of the metrics is one that `storageOperationsIn` reads. */
export const countsOperations = (line: string): boolean => COUNTERS.some((counter) => line.startsWith(counter));

function cgroupOf(line: string): string {
  const start = line.indexOf(CGROUP);
  return start < 0 ? '' : line.slice(start + CGROUP.length, line.indexOf('"', start + CGROUP.length));
}

/** NaN if there is none; a time may follow it. */
const countOf = (line: string): number => Number(line.slice(line.lastIndexOf('} ') + 2).split(' ', 1)[0] || NaN);

/** By pod uid. The cgroup of a pod counts what those in it do; only where it counts nothing, as with old kernels, its containers are added up. */
export function storageOperationsIn(lines: Iterable<string>): Map<string, ResourceUsage> {
  const pods = new Map<string, { own: number; containers: number }>();
  for (const line of lines) {
    const [, uid, within = ''] = POD.exec(cgroupOf(line)) ?? [];
    const count = countOf(line);
    // What a container has made within its own cgroup is counted there.
    if (!uid || !(count >= 0) || within.lastIndexOf('/') > 0) continue;
    const key = uid.replaceAll('_', '-');
    const pod = pods.get(key) ?? { own: 0, containers: 0 };
    pod[within ? 'containers' : 'own'] += count;
    pods.set(key, pod);
  }
  const sums = [...pods].map(([uid, { own, containers }]) => [uid, own || containers] as const);
  // A zero is also what is said of a cgroup where nobody counts.
  return new Map(sums.flatMap(([uid, storageOperations]) => (storageOperations > 0 && Number.isSafeInteger(storageOperations) ? [[uid, { storageOperations }]] : [])));
}
