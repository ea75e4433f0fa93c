// What pods use, by the kubelet's own account: /metrics/resource, which is all that metrics-server and `kubectl top` know.
export interface PodUsage {
  /** Since the pod began. */
  cpuSeconds: number;
  /** When the kubelet read that; ms since the epoch. */
  atMs: number;
  /** Memory of its cgroup less the inactive file cache: what the kubelet evicts by. */
  workingSetBytes: number;
}

export interface Cost {
  /** Of one core. */
  percent: number;
  memoryMiB: number;
}

const SAMPLE = /^pod_(cpu_usage_seconds_total|memory_working_set_bytes)\{namespace="([^"]+)",pod="([^"]+)"\} (\S+) (\d+)$/gm;

/** By pod name, from the answers of one or more kubelets. */
export function podUsage(text: string, namespace: string): Map<string, Partial<PodUsage>> {
  const pods = new Map<string, Partial<PodUsage>>();
  for (const [, metric, its, pod, value, at] of text.matchAll(SAMPLE)) {
    const figures = metric === 'cpu_usage_seconds_total' ? { cpuSeconds: Number(value), atMs: Number(at) } : { workingSetBytes: Number(value) };
    if (its === namespace) pods.set(pod!, { ...pods.get(pod!), ...figures });
  }
  return pods;
}

/** Of these pods together: processor time between two readings, memory at the second. Throws where a pod was not measured twice: it would count as free. */
export function costOf(pods: readonly string[], before: ReturnType<typeof podUsage>, after: ReturnType<typeof podUsage>): Cost {
  const cost = { percent: 0, memoryMiB: 0 };
  for (const pod of pods) {
    const [first, second] = [before.get(pod), after.get(pod)] as [PodUsage | undefined, PodUsage | undefined];
    const percent = first && second ? (100_000 * (second.cpuSeconds - first.cpuSeconds)) / (second.atMs - first.atMs) : NaN;
    if (!(percent >= 0 && second!.workingSetBytes > 0)) throw new Error(`the kubelet has no two readings of one run of pod ${pod}`);
    cost.percent += percent;
    cost.memoryMiB += second!.workingSetBytes / 2 ** 20;
  }
  return cost;
}
