// Which endpoints an agent with keys of its own takes off the ledger.
import { once } from 'node:events';
import { expect, it, onTestFinished, vi } from 'vitest';
import { createMetrics } from '../runtime/metrics.js';
import { silentLogger } from '../testing/silentLogger.js';
import { agentEndpoints, type AgentParts } from './agentEndpoints.js';

it.each([
  ['it has no key of that', []],
  ['its nodes file lists them', [{ name: 'gone', endpoints: [{ serviceId: 'gone', endpointUrl: 'http://127.0.0.1:1' }] }]],
])('those of its account on a node that has left the cluster, though %s', async (_, listed) => {
  const nodes = [{ name: 'gone', operator: 'own' }, { name: 'of-another-agent', operator: 'own' }, { name: 'of-a-party', operator: 'party' }];
  const endpoints = nodes.map(({ name }) => ({ serviceId: name, nodeId: name, endpointUrl: 'http://127.0.0.1:1' }));
  const removed = new Set<string>();
  const agent = agentEndpoints({
    config: { nodes: listed, key: { publicKey: 'own' } },
    api: { get: async () => ({ items: [], metadata: { resourceVersion: '1' } }), watch: (...given: unknown[]) => once(given[3] as AbortSignal, 'abort') },
    client: { listState: async (prefix: string, fits: (record: object) => boolean) => (prefix === 'node/' ? nodes : endpoints).filter(fits).map((value) => ({ value })) },
    chain: { send: async (type: string, { serviceId }: { serviceId: string }) => (type === 'endpoint.remove' && removed.add(serviceId), { outcome: 'applied' }) },
    logger: silentLogger(),
    metrics: createMetrics(),
    keys: new Map(),
    isCommitted: () => true,
    isInCluster: (name: string) => name === 'of-another-agent',
  } as unknown as AgentParts);
  agent.start();
  onTestFinished(() => agent.stop());
  await vi.waitFor(() => expect([...removed]).toEqual(['gone']), 20_000);
});
