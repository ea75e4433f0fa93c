// make bench-idle: what the chart's pods cost at rest, as `kubectl top` shows it: when they are new, and after work. node dist/bench/idle/main.js [minutes of rest].
import { setTimeout as sleep } from 'node:timers/promises';
import { MINUTE_MS } from '../../api/durations.js';
import { IDLE_AIM, ROUND_MS, STARTED_AFTER_MS, WORK_MS } from '../../e2e/faults/idle.js';
import { NAMESPACE } from '../../e2e/mainnet/chart.js';
import { AdmissionLoad } from '../../e2e/mainnet/load.js';
import { startMainnet, type RunningMainnet } from '../../e2e/mainnet/runningMainnet.js';
import { getJson, must } from '../../e2e/stack/kubectl.js';
import { withStory } from '../../e2e/story/context.js';
import { agreementIsDeployed, clusterRegisters, policiesBecomeActive } from '../../e2e/story/facts/foundations.js';
import { writeResults, type Row } from '../results.js';
import { costOf, podUsage } from './podUsage.js';

/** The pods of the load are deleted, and their ends reported. */
const WORK_ENDS_MS = MINUTE_MS;

const restMinutes = Number(process.argv[2] ?? 10);
if (!Number.isInteger(restMinutes) || restMinutes <= 0 || (restMinutes * MINUTE_MS) % ROUND_MS !== 0) {
  console.error(`bench-idle: give a multiple of ${ROUND_MS / MINUTE_MS} as MINUTES`);
  process.exit(2);
}

async function measure({ kubectl, cluster }: RunningMainnet, when: string, ms: number): Promise<Row[]> {
  const read = async () => podUsage((await Promise.all(cluster.realNodes.map((node) => must(kubectl, ['get', '--raw', `/api/v1/nodes/${node}/proxy/metrics/resource`])))).join('\n'), NAMESPACE);
  const { items } = (await getJson<{ items: { metadata: { name: string; labels: Record<string, string> } }[] }>(kubectl, ['pods', '-n', NAMESPACE, '--field-selector=status.phase=Running']))!;
  const components = new Map<string, string[]>();
  for (const { name, labels } of items.map(({ metadata }) => metadata)) {
    const component = labels['app.kubernetes.io/component']!;
    components.getOrInsert(component, []).push(name);
  }
  const before = await read();
  await sleep(ms);
  const after = await read();
  const told = (what: string, pods: string[]) => {
    const cost = costOf(pods, before, after);
    console.log(`${when}, ${pods.length} × ${what}: ${cost.percent.toFixed(2)} % of a core, ${Math.round(cost.memoryMiB)} MiB`);
    return cost;
  };
  for (const [component, pods] of components) told(component, pods);
  const { percent, memoryMiB } = told('any pod', [...components.values()].flat());
  const row = (metric: string, unit: string, ours: number, peer: number): Row => ({ metric: `${when}, ${items.length} pods, ${metric}`, unit, ours, peer, peerName: 'aimed at, at most', better: 'lower' });
  return [row('processor', '% of a core', percent, IDLE_AIM.percent), row('working set', 'MiB', memoryMiB, IDLE_AIM.memoryMiB)];
}

async function run(mainnet: RunningMainnet): Promise<Row[]> {
  await withStory(mainnet, async (story) => {
    for (const fact of [clusterRegisters, policiesBecomeActive, agreementIsDeployed]) if (!(await fact(story)).holds) throw new Error(`the mainnet does not work: ${fact.name} does not hold`);
  });
  await sleep(STARTED_AFTER_MS);
  const rows = await measure(mainnet, 'first minute', MINUTE_MS);
  const load = new AdmissionLoad(mainnet, 'dense');
  load.start();
  await sleep(WORK_MS);
  console.log(`${(await load.stop()).answers} pods were admitted or refused`);
  await sleep(WORK_ENDS_MS);
  for (let ms = 0; ms < restMinutes * MINUTE_MS; ms += ROUND_MS) rows.push(...(await measure(mainnet, `after work, minutes ${ms / MINUTE_MS + 1} to ${(ms + ROUND_MS) / MINUTE_MS}`, ROUND_MS)));
  return rows;
}

const mainnet = await startMainnet(4);
for (const signal of ['SIGINT', 'SIGTERM'] as const) process.once(signal, () => void mainnet.stop().finally(() => process.exit(130)));
try {
  writeResults('idle', 1, await run(mainnet));
} finally {
  await mainnet.stop();
}
