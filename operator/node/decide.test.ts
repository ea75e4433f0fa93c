import { describe, expect, it } from 'vitest';
import type { NodeRecord } from '../../chain/types.js';
import type { Node } from '../../kube/kubeObject.js';
import { decide, reportOf } from './decide.js';

const node = (ready: string, labels: Record<string, string> = {}, taints: Node['spec'] = {}): Node => ({
  metadata: { name: 'eu-1', labels: { type: 'kwok', ...labels } },
  spec: taints,
  status: { conditions: [{ type: 'Ready', status: ready }] },
});
const measuring = (cpu: string): Node => ({ ...node('True'), status: { ...node('True').status, allocatable: { cpu, memory: '1Ki', pods: '110' } } }) as Node;
const KNOWN = {
  'kubernetes.io/hostname': 'eu-1',
  type: 'kwok',
  'topology.kubernetes.io/region': 'EU',
  'topology.kubernetes.io/zone': 'eu-a',
  'enc.metanode.io/region': 'EU',
  'enc.metanode.io/zone': 'eu-a',
};
const record = (changes: Partial<NodeRecord> = {}): NodeRecord =>
  ({
    name: 'eu-1',
    region: 'EU',
    zone: 'eu-a',
    ready: true,
    labels: KNOWN,
    taints: [],
    ...changes,
  }) as NodeRecord;

describe('decide', () => {
  it.each<[string, Node | undefined, NodeRecord | undefined, string | undefined]>([
    ['not committed', node('True'), undefined, 'the node is not committed on the ledger'],
    ['known so', node('True'), record(), 'the ledger knows the node so'],
    ['a region of its own', node('True', { 'topology.kubernetes.io/region': 'eu-west-1' }), record(), undefined],
    [
      'a relabelled region is overruled by the commitment',
      node('True', { 'topology.kubernetes.io/region': 'US' }),
      record({ labels: { ...KNOWN, 'node/topology.kubernetes.io/region': '?' } }),
      'the ledger knows the node so',
    ],
    ['not ready any more', node('False'), record(), undefined],
    ['readiness unknown counts as not ready', node('Unknown'), record({ ready: false }), 'the ledger knows the node so'],
    ['a new label', node('True', { disk: 'ssd' }), record(), undefined],
    ['a taint', node('True', {}, { taints: [{ key: 'k', effect: 'NoSchedule' }] }), record(), undefined],
    ['cordoned, though it has no taint yet', node('True', {}, { unschedulable: true }), record(), undefined],
    ['cordoned, and has the taint by now', node('True', {}, { unschedulable: true, taints: [{ key: 'node.kubernetes.io/unschedulable', effect: 'NoSchedule' }] }), record({ taints: [{ key: 'node.kubernetes.io/unschedulable', effect: 'NoSchedule' }] }), 'the ledger knows the node so'],
    ['what it can give, where nobody told the ledger', measuring('8'), record(), undefined],
    ['what it can give, known so', measuring('8'), record({ measured: { cpuMillis: 8_000, memoryBytes: 1_024, storageBytes: 0, pods: 110 } }), 'the ledger knows the node so'],
    ['less than it was', measuring('4'), record({ measured: { cpuMillis: 8_000, memoryBytes: 1_024, storageBytes: 0, pods: 110 } }), undefined],
    ['what cannot be read', measuring('much'), record(), 'the ledger knows the node so'],
    ['gone from the cluster', undefined, record(), undefined],
    ['gone and reported', undefined, record({ ready: false }), 'the ledger knows the node so'],
  ])('%s', (_name, present, known, quiet) => {
    const decision = decide('eu-1', present, known);
    expect('quiet' in decision ? decision.quiet : undefined).toBe(quiet);
  });

  it('reports a node not ready on which nothing is to be placed', () => {
    expect(decide('eu-1', node('True'), record(), { isDoubted: true })).toMatchObject({ report: { ready: false } });
  });

  it('reports a node that is gone as not ready, and otherwise as it was', () => {
    expect(decide('eu-1', undefined, record())).toMatchObject({ report: { name: 'eu-1', ready: false, labels: record().labels, taints: [] } });
  });
});

describe('reportOf', () => {
  it('states what placement needs, within what the ledger takes', () => {
    const odd = node(
      'True',
      { 'bad key!': 'x' },
      {
        taints: [
          { key: 'k', value: 'v', effect: 'NoExecute' },
          { key: 'x', effect: 'Strange' },
        ],
      },
    );
    expect(reportOf(odd)).toEqual({ name: 'eu-1', ready: true, labels: { type: 'kwok' }, taints: [{ key: 'k', value: 'v', effect: 'NoExecute' }] });
  });
  it('keeps the cordon and the taints that keep pods away, where a node has more than the ledger takes', () => {
    const soft = Array.from({ length: 64 }, (_, index) => ({ key: `soft-${index}`, effect: 'PreferNoSchedule' }));
    const { taints } = reportOf(node('True', {}, { unschedulable: true, taints: [...soft, { key: 'keep-out', effect: 'NoSchedule' }] }));
    expect(taints.map(({ key }) => key)).toEqual(['node.kubernetes.io/unschedulable', 'keep-out', ...soft.slice(0, 62).map(({ key }) => key)]);
  });
  it('says not ready of a node that is being deleted', () => {
    const leaving = node('True');
    leaving.metadata.deletionTimestamp = 'now';
    expect(reportOf(leaving).ready).toBe(false);
  });
});

it('of more labels than the ledger takes, those that Kubernetes knows are kept', () => {
  const features = Object.fromEntries(Array.from({ length: 300 }, (_, index) => [`feature.node.kubernetes.io/f${index}`, 'true']));
  const { labels } = reportOf(node('True', { ...features, 'kubernetes.io/os': 'linux' }));
  expect([labels['kubernetes.io/os'], Object.keys(labels).length]).toEqual(['linux', 250]);
});
