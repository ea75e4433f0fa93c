// What a kubelet's /stats/summary says that each pod has used; what it does not say stays unsaid. Pure.
import type { ResourceUsage } from '../../receipts/types.js';

/** Of the Kubelet's Summary API (k8s.io/kubelet/pkg/apis/stats/v1alpha1), as far as it is read. */
export interface StatsSummary {
  pods?: {
    podRef?: { uid?: string; name?: string; namespace?: string };
    cpu?: { usageCoreNanoSeconds?: number };
    memory?: { workingSetBytes?: number };
    network?: { interfaces?: { rxBytes?: number; txBytes?: number }[]; rxBytes?: number; txBytes?: number };
    containers?: { cpu?: { usageCoreNanoSeconds?: number }; memory?: { workingSetBytes?: number } }[];
  }[];
}
type PodStats = NonNullable<StatsSummary['pods']>[number];

const whole = (value: number | undefined): number | undefined =>
  typeof value === 'number' && Number.isFinite(value) && value >= 0 && value <= Number.MAX_SAFE_INTEGER ? Math.floor(value) : undefined;
const sumOf = (parts: readonly number[]) => whole(parts.reduce((a, b) => a + b, 0));

/** The pod's own figure, else the sum of its containers'. What runs uses some of both: a zero is what a kubelet says of a cgroup that it does not read. */
function ofPod(pod: PodStats, figure: (part: Pick<PodStats, 'cpu' | 'memory'>) => number | undefined): number | undefined {
  const own = whole(figure(pod));
  if (own) return own;
  const parts = (pod.containers ?? []).flatMap((container) => whole(figure(container)) ?? []);
  return sumOf(parts) || undefined;
}

function networkBytes({ network }: PodStats): number | undefined {
  if (!network) return undefined;
  const interfaces = network.interfaces ?? [network];
  const parts = interfaces.flatMap(({ rxBytes, txBytes }) => [whole(rxBytes), whole(txBytes)]).filter((bytes) => bytes !== undefined);
  return parts.length > 0 ? sumOf(parts) : undefined;
}

/** By pod uid. Storage operations are not in the summary (see storageOperations.ts); memory is of the moment, not the peak. */
export function usageIn({ pods = [] }: StatsSummary): Map<string, ResourceUsage> {
  const found = new Map<string, ResourceUsage>();
  for (const pod of pods) {
    const uid = pod.podRef?.uid;
    if (!uid) continue;
    // In microseconds: nanoseconds are no safe integer after 104 days of one core.
    const micros = ofPod(pod, ({ cpu }) => cpu?.usageCoreNanoSeconds && cpu.usageCoreNanoSeconds / 1_000);
    const memory = ofPod(pod, ({ memory: used }) => used?.workingSetBytes);
    const network = networkBytes(pod);
    const usage: ResourceUsage = {
      ...(micros === undefined ? {} : { cpuTimeUsed: Math.floor(micros / 1_000) }),
      ...(memory === undefined ? {} : { memoryPeak: memory }),
      ...(network === undefined ? {} : { networkBytes: network }),
    };
    if (Object.keys(usage).length > 0) found.set(uid, usage);
  }
  return found;
}

/** The largest figure seen of each: memory's is of the moment, and counters begin anew with a container that was restarted. */
export function laterUsage(before: ResourceUsage = {}, now: ResourceUsage): ResourceUsage {
  const names = [...new Set([...Object.keys(before), ...Object.keys(now)])] as (keyof ResourceUsage)[];
  return Object.fromEntries(names.map((name) => [name, Math.max(before[name] ?? 0, now[name] ?? 0)]));
}
