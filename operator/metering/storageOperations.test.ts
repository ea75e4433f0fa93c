// What the kernel counted of a pod is added up once, whatever cgroups the kubelet shows of it.
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { countsOperations, storageOperationsIn } from './storageOperations.js';

const WEB = '0b7c1e4a-52f3-4c0e-9a51-6f0d2f6c7a11';
const BATCH = 'f2a90d3c-7e1b-4d55-8c02-1b9e6a4d3f70';
const slice = (uid: string) => `/kubepods.slice/kubepods-burstable.slice/kubepods-burstable-pod${uid.replaceAll('-', '_')}.slice`;

/** As a kubelet of Kubernetes 1.37 with containerd and systemd's cgroups writes it: the machine, a pod, its sandbox, its container; then a pod that only writes. */
const METRICS = `# HELP container_fs_reads_bytes_total Cumulative count of bytes read
# TYPE container_fs_reads_bytes_total counter
container_fs_reads_bytes_total{container="web",device="/dev/vda",id="${slice(WEB)}/cri-containerd-9f31.scope",image="registry.example/web:1",name="9f31",namespace="payments",pod="web-0"} 1.2e+06 1766520000123
# HELP container_fs_reads_total Cumulative count of reads completed
# TYPE container_fs_reads_total counter
container_fs_reads_total{container="",device="/dev/vda",id="/",image="",name="",namespace="",pod=""} 2.0545587e+07 1766520000100
container_fs_reads_total{container="",device="/dev/vda1",id="/",image="",name="",namespace="",pod=""} 2.0545e+07 1766520000100
container_fs_reads_total{container="",device="/dev/vda",id="/kubepods.slice",image="",name="",namespace="",pod=""} 5000 1766520000100
container_fs_reads_total{container="",device="/dev/vda",id="${slice(WEB)}",image="",name="",namespace="payments",pod="web-0"} 310 1766520000120
container_fs_reads_total{container="",device="/dev/vdb",id="${slice(WEB)}",image="",name="",namespace="payments",pod="web-0"} 20 1766520000120
container_fs_reads_total{container="",device="/dev/vda",id="${slice(WEB)}/cri-containerd-77aa.scope",image="registry.k8s.io/pause:3.10",name="77aa",namespace="payments",pod="web-0"} 10 1766520000121
container_fs_reads_total{container="web",device="/dev/vda",id="${slice(WEB)}/cri-containerd-9f31.scope",image="registry.example/web:1",name="9f31",namespace="payments",pod="web-0"} 300 1766520000123
container_fs_reads_total{container="",device="/dev/vda",id="${slice(BATCH)}",image="",name="",namespace="payments",pod="batch-x"} 0 1766520000130
# HELP container_fs_writes_total Cumulative count of writes completed
# TYPE container_fs_writes_total counter
container_fs_writes_total{container="",device="/dev/vda",id="${slice(WEB)}",image="",name="",namespace="payments",pod="web-0"} 1.5e+03 1766520000120
container_fs_writes_total{container="web",device="/dev/vda",id="${slice(WEB)}/cri-containerd-9f31.scope",image="registry.example/web:1",name="9f31",namespace="payments",pod="web-0"} 1500 1766520000123
container_fs_writes_total{container="",device="/dev/vda",id="${slice(BATCH)}",image="",name="",namespace="payments",pod="batch-x"} 7 1766520000130
# HELP container_memory_rss Size of RSS in bytes.
container_memory_rss{container="web",id="${slice(WEB)}/cri-containerd-9f31.scope",image="registry.example/web:1",name="9f31",namespace="payments",pod="web-0"} 4096 1766520000123
`;

const read = (id: string, count: string | number, image = '') => `container_fs_reads_total{container="",device="/dev/vda",id="${id}",image="${image}",name="",namespace="n",pod="p"} ${count}`;

describe('storageOperationsIn', () => {
  it('adds up the reads and writes of all devices', () => {
    const lines = METRICS.split('\n').filter(countsOperations);
    expect(lines).toHaveLength(11);
    expect(storageOperationsIn(lines)).toEqual(new Map([[WEB, { storageOperations: 310 + 20 + 1_500 }], [BATCH, { storageOperations: 7 }]]));
  });

  const pod = `/kubepods/besteffort/pod${WEB}`;
  it.each<[string, string[], number | undefined]>([
    ['cgroups that the kubelet names itself', [read(pod, 4), read(`${pod}/9f31`, 4)], 4],
    ['the containers, where the pod’s cgroup counts nothing', [read(pod, 0), read(`${pod}/9f31`, 4), read(`${pod}/77aa`, 1)], 5],
    ['a cgroup within a container as part of it', [read(`${pod}/9f31`, 4), read(`${pod}/9f31/system.slice`, 3)], 4],
    ['another cluster’s pod within a container as part of it', [read(`/kubepods/pod${BATCH}/9f31/kubepods/pod${WEB}`, 3)], undefined],
    ['a pod under a cgroup root of its own', [read(`/node-1/kubepods/pod${WEB}`, 4)], 4],
    ['zeros as nothing, for nobody may have counted', [read(pod, 0), read(`${pod}/9f31`, 0)], undefined],
    ['no count that is none', [read(pod, 'NaN'), read(pod, -1), read(pod, '+Inf'), read(pod, '')], undefined],
    ['no cgroup out of another label', [read('/', 4, String.raw`x,id=\"${pod}\"`)], undefined],
    ['no container whose cgroup is not told', [read('9f31', 4), 'container_fs_reads_total{} 4'], undefined],
  ])('takes %s', (_, lines, storageOperations) => expect(storageOperationsIn(lines).get(WEB)).toEqual(storageOperations && { storageOperations }));

  it('reads a line of a megabyte that is made to be tried from everywhere', () => {
    expect(storageOperationsIn([read(`${`/pod${WEB}`.repeat(25_000)}\rx`, 1)]).size).toBe(0);
  });

  it('gives whole numbers or nothing, whatever it is told', async () => {
    await fc.assert(
      fc.property(fc.array(fc.oneof(fc.string(), fc.double().map((count) => read(pod, count)))), (lines) => {
        for (const { storageOperations } of storageOperationsIn(lines).values()) expect(Number.isSafeInteger(storageOperations) && storageOperations! > 0).toBe(true);
      }),
    );
  });
});
