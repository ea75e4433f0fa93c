import { expect, it } from 'vitest';
import { costOf, podUsage } from './podUsage.js';

const lines = (pod: string, seconds: number, at: number, namespace = 'enc-system') => `
container_cpu_usage_seconds_total{container="main",namespace="${namespace}",pod="${pod}"} 99 ${at}
pod_cpu_usage_seconds_total{namespace="${namespace}",pod="${pod}"} ${seconds} ${at}
pod_memory_working_set_bytes{namespace="${namespace}",pod="${pod}"} 4.194304e+07 ${at}`;
const read = (...all: string[]) => podUsage(all.join(''), 'enc-system');
const before = read(lines('a', 1, 0), lines('b', 5, 10_000));

it("adds up the pods of one namespace, each over the time between the kubelet's own readings", () => {
  const after = read(lines('a', 2, 100_000), lines('b', 6, 60_000), lines('a', 50, 100_000, 'other'));
  expect(costOf(['a', 'b'], before, after)).toEqual({ percent: 3, memoryMiB: 80 });
});

it.each([
  ['is gone', read(lines('a', 2, 100_000))],
  ['began anew', read(lines('a', 2, 100_000), lines('b', 1, 60_000))],
  ['was not read again', read(lines('a', 2, 100_000), lines('b', 5, 10_000))],
])('does not count a pod as free that %s', (_, after) => {
  expect(() => costOf(['a', 'b'], before, after)).toThrow(/pod b/);
});
