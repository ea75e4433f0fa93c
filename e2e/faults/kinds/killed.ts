// kill -9 of every program in turn; a kubelet (here the keeper, or the cluster's provider) starts it again.
import { rmSync } from 'node:fs';
import path from 'node:path';
import { waitFor } from '../../stack/waitFor.js';
import { RELAYS, VALIDATORS, WEBHOOKS, validatorName } from '../bed.js';
import type { Fault, FaultContext } from '../fault.js';
import { leadingOperator } from '../leadingOperator.js';
import { agentOf, keyFolder, simulatedNodes } from '../nodesOwnAgents.js';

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

const someNode = ({ random }: FaultContext): string => simulatedNodes()[random(simulatedNodes().length)]!.name;

/** Its key lives as long as its pod (ADR 18). What runs on the node has to stay. */
const ownAgentReplaced: Fault = {
  kind: "node's own agent replaced",
  async inject(context) {
    const { bed, load } = context;
    const node = someNode(context);
    const before = await load.keyOfNode(node);
    await bed.keeper.hold(agentOf(node));
    rmSync(path.join(keyFolder(bed.layout), `${node}.key`));
    const began = performance.now();
    bed.keeper.release(agentOf(node));
    await waitFor(`${node} to be committed with a new key`, async () => ![before, undefined].includes(await load.keyOfNode(node)), { timeoutMs: 90_000, everyMs: 200 });
    return `${node} has a new key on the ledger after ${Math.round(performance.now() - began)} ms`;
  },
};

export const killed: Fault[] = [
  ...Array.from({ length: VALIDATORS }, (_, i) => kept(`validator ${i} killed`, () => validatorName(i))),
  kept('relay killed', ({ random }) => RELAYS[random(RELAYS.length)]!),
  kept('operator leader killed', ({ bed }) => leadingOperator(bed)),
  kept('webhook replica killed', ({ random }) => WEBHOOKS[random(WEBHOOKS.length)]!),
  kept('node agent killed', () => 'node-agent'),
  kept("node's own agent killed", (context) => agentOf(someNode(context))),
  ownAgentReplaced,
  kept('traffic light killed', () => 'traffic-light'),
  kept('resolver killed', () => 'resolver'),
  kept('court killed', () => 'court'),
  controlPlane('kube-apiserver'),
  controlPlane('etcd'),
];
