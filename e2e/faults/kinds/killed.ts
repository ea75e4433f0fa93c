// kill -9 of every program in turn; a kubelet (here the keeper, or the cluster's provider) starts it again.
import { rmSync } from 'node:fs';
import path from 'node:path';
import { ifThere } from '../../../kube/kubeError.js';
import { RESOURCES } from '../../../kube/kubeObject.js';
import { nodeKeyFolder } from '../../stack/programs.js';
import { waitFor } from '../../stack/waitFor.js';
import { RELAYS, VALIDATORS, WEBHOOKS, validatorName } from '../bed.js';
import type { Fault, FaultContext } from '../fault.js';
import { leadingOperator } from '../leadingOperator.js';
import { agentOf, OFFERS } from '../nodesOwnAgents.js';

const kept = (kind: string, name: (context: FaultContext) => string | Promise<string>): Fault => ({
  kind,
  async inject(context) {
    const program = await name(context);
    await context.bed.keeper.kill(program);
    return program;
  },
});

const controlPlane = (program: 'etcd' | 'kube-apiserver'): Fault => ({
  kind: `${program} killed`,
  async inject({ bed }) {
    process.kill(bed.controlPlanePid(program), 'SIGKILL');
    const began = performance.now();
    await bed.restoreCluster();
    return `API server answers again after ${Math.round(performance.now() - began)} ms`;
  },
});

const WITHIN = { timeoutMs: 90_000, everyMs: 200 };

async function nodeWithPods({ load, random }: FaultContext): Promise<string> {
  const nodes = await load.nodesOfStaying();
  return nodes[random(nodes.length)]!;
}

/** It has no port that says that it is back; that it makes its offer anew does. */
const ownAgentKilled: Fault = {
  kind: "node's own agent killed",
  async inject(context) {
    const { api, keeper } = context.bed;
    const node = await nodeWithPods(context);
    const offer = RESOURCES.ConfigMap.path(node, OFFERS);
    await keeper.hold(agentOf(node));
    await api.delete(offer);
    keeper.release(agentOf(node));
    await waitFor(`${node} to be offered again`, async () => (await ifThere(api.get(offer))) !== undefined, WITHIN);
    return agentOf(node);
  },
};

/** Its key lives as long as its pod (ADR 18). What runs on the node has to stay. */
const ownAgentReplaced: Fault = {
  kind: "node's own agent replaced",
  async inject(context) {
    const { bed, load } = context;
    const node = await nodeWithPods(context);
    const before = await load.keyOfNode(node);
    await bed.keeper.hold(agentOf(node));
    rmSync(path.join(nodeKeyFolder(bed.layout), `${node}.key`));
    const began = performance.now();
    bed.keeper.release(agentOf(node));
    await waitFor(`${node} to be committed with a new key`, async () => ![before, undefined].includes(await load.keyOfNode(node)), WITHIN);
    return `${node} has a new key on the ledger after ${Math.round(performance.now() - began)} ms`;
  },
};

export const killed: Fault[] = [
  ...Array.from({ length: VALIDATORS }, (_, i) => kept(`validator ${i} killed`, () => validatorName(i))),
  kept('relay killed', ({ random }) => RELAYS[random(RELAYS.length)]!),
  kept('operator leader killed', ({ bed }) => leadingOperator(bed)),
  kept('webhook replica killed', ({ random }) => WEBHOOKS[random(WEBHOOKS.length)]!),
  kept('node agent killed', () => 'node-agent'),
  ownAgentKilled,
  ownAgentReplaced,
  kept('traffic light killed', () => 'traffic-light'),
  kept('resolver killed', () => 'resolver'),
  kept('court killed', () => 'court'),
  controlPlane('kube-apiserver'),
  controlPlane('etcd'),
];
