// The chart's way to commit nodes (ADR 18), as processes: each node's own agent holds its key and offers what it signed, and the agent with the account passes that on.
import { defaultNodes } from '../cluster/defaultNodes.js';
import type { Program } from '../stack/keeper.js';
import { must, type Kubectl } from '../stack/kubectl.js';
import type { Layout } from '../stack/layout.js';
import { nodeKeyFolder } from '../stack/programs.js';

export const OFFERS = 'enc-nodes';
export const simulatedNodes = () => defaultNodes().filter(({ kind }) => kind === 'kwok');
export const agentOf = (node: string): string => `offer-${node}`;

/** Where offers are made; the agent with the account may read them. */
export async function makeRoomForOffers(kubectl: Kubectl): Promise<void> {
  await must(kubectl, ['create', 'namespace', OFFERS]);
  await must(kubectl, ['-n', OFFERS, 'create', 'role', 'offers', '--resource=configmaps', '--verb=get,list,watch']);
  await must(kubectl, ['-n', OFFERS, 'create', 'rolebinding', 'offers', '--role=offers', '--serviceaccount=enc-system:enc-node-agent']);
}

/** As an administrator: that each may write only its own offer is tested with the chart's rights (operator/agent/offer.integration.test.ts). */
export function ownAgents(layout: Layout, { kubeconfig, chainId, nodesFile }: Record<'kubeconfig' | 'chainId' | 'nodesFile', string>): Program[] {
  const flags = ['--kubeconfig', kubeconfig, '--namespace', OFFERS, '--chain-id', chainId, '--nodes-file', nodesFile, '--node-keys', nodeKeyFolder(layout)];
  return simulatedNodes().map(({ name }) => ({ name: agentOf(name), log: layout.logFile(agentOf(name)), arguments: [layout.program('cli/enc-cluster.js'), 'offer', '--node', name, ...flags] }));
}
