// A pod hangs, and callers of its Service go on: found by the agent, decided by the chain, followed by kube-proxy and the resolver (agreement 6.2: failover).
import { spawn, type ChildProcess } from 'node:child_process';
import { readFileSync } from 'node:fs';
import http from 'node:http';
import { afterAll, beforeAll, beforeEach, describe, expect, it } from 'vitest';
import { createChainClient } from '../../chain/client/chainClient.js';
import { stateKeys, type Genesis, type LoadBalancingDecision } from '../../chain/types.js';
import { getJson, kubectlFor, must, type Kubectl } from '../stack/kubectl.js';
import { waitFor } from '../stack/waitFor.js';
import { pidOf } from './pidOf.js';
import { NO_REAL_NODE, startStack, type RunningStack } from './runningStack.js';

const SERVICE = 'shop/api';
const RESOLVER = { dns: 23_153, http: 23_154 };

interface Pod {
  metadata: { name: string; uid: string; deletionTimestamp?: string };
  status: { podIP?: string; conditions?: { type: string; status: string }[] };
}
interface Slices {
  items: { endpoints: { addresses: string[] }[] | null }[];
}

let stack: RunningStack;
let kubectl: Kubectl;
let resolver: ChildProcess | undefined;
let clusterIp: string;
let hung: number | undefined;

/** Every call has a connection of its own, as callers have that come and go. */
const call = (url: string, timeout: number): Promise<string> =>
  new Promise((resolve, reject) => {
    const request = http.get(url, { agent: false, timeout }, (answer) => {
      let text = '';
      answer.on('data', (part: Buffer) => (text += part.toString()));
      answer.on('end', () => (answer.statusCode === 200 ? resolve(text) : reject(new Error(`${answer.statusCode}`))));
    });
    request.on('timeout', () => request.destroy(new Error(`nothing within ${timeout} ms`)));
    request.on('error', reject);
  });

/** Calls the Service ten times a second until stopped; gives back how many calls there were, and when one failed last. */
function keepCalling(): () => Promise<{ calls: number; failed: number; lastFailure: number }> {
  const seen = { calls: 0, failed: 0, lastFailure: 0 };
  const running = new Set<Promise<void>>();
  const timer = setInterval(() => {
    seen.calls += 1;
    const one = call(`http://${clusterIp}/`, 500).then(
      () => undefined,
      () => {
        seen.failed += 1;
        seen.lastFailure = performance.now();
      },
    );
    running.add(one);
    void one.then(() => running.delete(one));
  }, 100);
  return async () => {
    clearInterval(timer);
    await Promise.all(running);
    return seen;
  };
}

async function readyPods(): Promise<Pod[]> {
  const pods = await getJson<{ items: Pod[] }>(kubectl, ['pods', '-n', 'shop', '-l', 'app=api']);
  return (pods?.items ?? []).filter(({ metadata, status }) => metadata.deletionTimestamp === undefined && status.conditions?.some(({ type, status: is }) => type === 'Ready' && is === 'True'));
}
async function served(): Promise<string[]> {
  const slices = await getJson<Slices>(kubectl, ['endpointslices', '-n', 'shop', '-l', 'kubernetes.io/service-name=api']);
  return (slices?.items ?? []).flatMap(({ endpoints }) => (endpoints ?? []).flatMap(({ addresses }) => addresses)).toSorted();
}
const addresses = (pods: readonly Pod[]) => pods.map(({ status }) => status.podIP!).toSorted();
const resolved = async () => (JSON.parse(await call(`http://127.0.0.1:${RESOLVER.http}/v1/services/${SERVICE}`, 1_000)) as { targets: { url: string }[] }).targets.map(({ url }) => new URL(url).hostname).toSorted();
const isServedBy = (pods: readonly Pod[]) => async () => JSON.stringify(await served()) === JSON.stringify(addresses(pods));

async function decision(): Promise<LoadBalancingDecision> {
  const { layout } = stack;
  const client = createChainClient({ endpoints: layout.endpoints, genesis: JSON.parse(readFileSync(layout.genesis, 'utf8')) as Genesis });
  await client.start();
  try {
    return (await client.getState<LoadBalancingDecision>(stateKeys.balancing(SERVICE))).value!;
  } finally {
    await client.stop();
  }
}

beforeAll(async () => {
  stack = await startStack();
  kubectl = kubectlFor(stack.cluster.kubeconfig, stack.cluster.binDir);
  if (stack.cluster.realNodes.length === 0) return;
  const { layout } = stack;
  const flags = ['--chain-endpoints', layout.endpoints.join(','), '--genesis', layout.genesis, '--dns-port', String(RESOLVER.dns), '--http-port', String(RESOLVER.http), '--log-level', 'warn'];
  resolver = spawn(process.execPath, [layout.program('cli/enc-cluster.js'), 'resolver', ...flags], { stdio: 'inherit' });
  await must(kubectl, ['apply', '-f', 'examples/services/shop.yaml']);
  clusterIp = await must(kubectl, ['get', 'service', 'api', '-n', 'shop', '-o', 'jsonpath={.spec.clusterIP}']);
});
afterAll(async () => {
  if (hung !== undefined) process.kill(hung, 'SIGCONT');
  resolver?.kill();
  await stack?.stop();
});

describe('a Service whose calls the chain shares', () => {
  beforeEach(({ skip }) => skip(stack.cluster.realNodes.length === 0, NO_REAL_NODE));

  it('is served by its pods at its cluster address, with no address typed anywhere', async () => {
    const pods = await waitFor('two pods of the Service to be ready', async () => {
      const ready = await readyPods();
      return ready.length === 2 && ready;
    }, { timeoutMs: 120_000 });
    const began = performance.now();
    await waitFor('both pods to get calls', isServedBy(pods), { timeoutMs: 60_000, everyMs: 50 });
    console.log(`two pods get calls ${seconds(began)} s after they were ready`);
    await waitFor('the Service to answer', async () => (await call(`http://${clusterIp}/`, 1_000)).includes('"node"'), { timeoutMs: 30_000 });
    await waitFor('the resolver to know them', async () => JSON.stringify(await resolved()) === JSON.stringify(addresses(pods)), { timeoutMs: 30_000 });
  });

  it('loses no caller for long when a pod hangs, and has it back when it answers', async () => {
    const [first, ...others] = await readyPods();
    const stopCalling = keepCalling();
    hung = pidOf(first!);
    const began = performance.now();
    process.kill(hung, 'SIGSTOP');
    const told = waitFor('the resolver to know it', async () => JSON.stringify(await resolved()) === JSON.stringify(addresses(others)), { timeoutMs: 60_000, everyMs: 20 }).then(() => Date.now());
    await waitFor('the pod that hangs to get no calls', isServedBy(others), { timeoutMs: 60_000, everyMs: 50 });
    const followed = seconds(began);
    const { time } = await decision();
    const heard = (await told) - time;
    await new Promise((resolve) => setTimeout(resolve, 5_000));
    const { calls, failed, lastFailure } = await stopCalling();
    expect(performance.now() - lastFailure, 'calls succeed again').toBeGreaterThan(1_000);
    console.log(`a pod hangs: its EndpointSlice followed after ${followed} s, the resolver ${heard} ms after the block that decided it; ${failed} of ${calls} calls failed, the last after ${((lastFailure - began) / 1_000).toFixed(1)} s`);
    process.kill(hung, 'SIGCONT');
    hung = undefined;
    await waitFor('the pod to get calls again', isServedBy([first!, ...others]), { timeoutMs: 60_000 });
  });

  it('follows its pods when one is deleted', async () => {
    const [first, ...others] = await readyPods();
    const began = performance.now();
    await must(kubectl, ['delete', 'pod', first!.metadata.name, '-n', 'shop', '--wait=false']);
    await waitFor('the deleted pod to get no calls', async () => !(await served()).includes(first!.status.podIP!), { timeoutMs: 60_000, everyMs: 50 });
    const gone = seconds(began);
    await waitFor('the pod in its place to get calls', async () => {
      const pods = await readyPods();
      return pods.length === 2 && pods.some(({ metadata }) => metadata.uid === others[0]!.metadata.uid) && isServedBy(pods)();
    }, { timeoutMs: 60_000 });
    console.log(`a pod deleted: no calls after ${gone} s, another one in its place after ${seconds(began)} s`);
  });
});

const seconds = (since: number): string => ((performance.now() - since) / 1_000).toFixed(1);
