// The story's facts as assertions, and the story once more while validators, operator and webhooks are killed.
import { readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { parse } from 'yaml';
import type { BisoPolicy, Workload } from '../../api/index.js';
import { COMMITTED_LABELS, LABELS, PLACE_LABELS } from '../../api/labels.js';
import { countsOperations, storageOperationsIn } from '../../operator/metering/storageOperations.js';
import { withStory } from '../story/context.js';
import type { Fact } from '../story/fact.js';
import { runStory } from '../story/story.js';
import { kubectlAccess } from '../story/kubectlAccess.js';
import { patient } from '../story/patientKubectl.js';
import { tell } from '../story/tell.js';
import { answersOk } from '../cluster/shell/answersOk.js';
import { getJson, must } from '../stack/kubectl.js';
import { programPid } from '../stack/supervise.js';
import { validatorPids } from '../stack/validatorPids.js';
import { waitFor } from '../stack/waitFor.js';
import { startStack, VALIDATORS, type RunningStack } from './runningStack.js';

let stack: RunningStack;
let facts: Fact[];

beforeAll(async () => {
  stack = await startStack();
  facts = await withStory(stack, (story) => runStory(story, (number, fact) => console.log(tell(number, fact))));
});
afterAll(async () => stack?.stop());

const QUORUM = 3;
/** The operator asks kubelets every 15 s for figures that are up to 15 s old, and every minute for storage operations. */
const SAMPLED_MS = 90_000;

interface RunningPod {
  metadata: { name: string; uid: string };
  spec: { nodeName: string };
  status: { startTime: string };
}

describe('the story', () => {
  const factNamed = (title: string): Fact => {
    const fact = facts.find((one) => one.title.includes(title));
    if (!fact) throw new Error(`the story has no fact "${title}"; it has ${facts.map((one) => one.title).join('; ')}`);
    return fact;
  };

  it.each([
    ['An EncCluster registers', 'applied'],
    ['BisoPolicies and TrafficRules become active', 'applied'],
    ['An Agreement, signed by its parties', 'applied'],
    ['Restricted EU data: admitted, placed', 'applied'],
    ['Restricted EU data that asks for a US node: refused', 'refused'],
    ['A pod that names its own node: refused', 'refused'],
    ['A Binding made by hand', 'refused'],
    ['Internal EU data sent to the US: Yellow', 'applied'],
    ['A policy changes while its workload runs: placed again', 'applied'],
    ['A flow that is no longer allowed is cut by NetworkPolicy', 'applied'],
    ["The refusal's receipt is verified offline", 'refused'],
    ['A validator signs two votes at one height and loses 5 % of its stake; the court', 'applied'],
    ['A Proposal, voted on by the validators, changes a fee after its timelock', 'applied'],
  ])('%s, with a certified receipt', (title, outcome) => {
    const fact = factNamed(title);
    expect(fact.holds, fact.reason).toBe(true);
    expect(fact.receipt?.outcome).toBe(outcome);
    expect(fact.receipt!.height).toBeGreaterThan(0);
    expect(new Set(fact.receipt!.signers).size).toBeGreaterThanOrEqual(QUORUM);
    expect(fact.receipt!.signers.length).toBeLessThanOrEqual(VALIDATORS);
  });

  it.each(['one byte changed: does not verify', 'Why it runs where it does', 'decided again from its recorded inputs', 'compliance under its agreement'])('accounts for itself: %s', (title) => {
    const fact = factNamed(title);
    expect(fact.holds, fact.reason).toBe(true);
  });

  it('has no fact that is not asserted here', () => {
    expect(facts).toHaveLength(17);
  });
});

describe('on the live cluster', () => {
  const asked = (arguments_: string[]) => withStory(stack, (story) => story.enc(arguments_));

  it('kubectl enc status finds the object of everything that is in force', async () => {
    const { stdout } = await asked(['status', '-o', 'json']);
    expect(JSON.parse(stdout)).toMatchObject({ policies: expect.arrayContaining(['geographic-data-sovereignty']) as unknown, resources: expect.any(Array) as unknown, withoutObject: [] });
  });

  it('kubectl enc test says of manifests what admission said, and exits 1 on a refusal', async () => {
    expect(await asked(['test', 'examples/50-eu-payments.yaml'])).toMatchObject({ code: 0 });
    const refused = await asked(['test', 'examples/60-us-export.yaml']);
    expect({ code: refused.code, stdout: refused.stdout }).toEqual({ code: 1, stdout: expect.stringContaining('geographic-data-sovereignty/eu-data-stays-in-eu') as string });
  });

  it('kubectl enc diff-policy says which running workloads would turn Red', async () => {
    const policy = path.join(stack.layout.storyDir, 'stricter.yaml');
    const stricter = parse(readFileSync('examples/21-geographic-data-sovereignty.yaml', 'utf8')) as BisoPolicy;
    const rules = [{ ...stricter.spec.rules[0]!, match: {}, requirement: { regions: ['APAC'] } }];
    writeFileSync(policy, JSON.stringify({ ...stricter, spec: { ...stricter.spec, regions: undefined, rules } }));
    const { code, stdout, stderr } = await asked(['diff-policy', policy]);
    expect({ code, stdout, stderr }).toEqual({ code: 1, stderr: expect.stringMatching(/would turn Red/) as string, stdout: expect.stringMatching(/payments\/eu-payments-\S+ +eu-payments +\S+ +Green +Red/) as string });
    expect(await asked(['diff-policy', 'examples/21-geographic-data-sovereignty.yaml'])).toMatchObject({ code: 0, stdout: expect.stringContaining('no light changes') as string });
  });

  it('the traffic light decides what the policies in force say, with a receipt', async () => {
    const body = JSON.stringify({ data: { classification: 'Restricted' }, source: { region: 'EU' }, destination: { region: 'US' } });
    const response = await fetch(`http://127.0.0.1:${stack.layout.ports.trafficLight}/v1/decisions`, { method: 'POST', headers: { 'content-type': 'application/json' }, body });
    const decision = (await response.json()) as { state: string; policyResult: { rule: string }; recorded: { receiptId: string } };
    expect(decision).toMatchObject({ state: 'Red', policyResult: { rule: 'restricted-to-us' } });
    expect(await withStory(stack, (story) => story.certified(decision.recorded.receiptId))).toMatchObject({ id: decision.recorded.receiptId });
  });

  it("an event on a pod tells that a controller's edit of it was refused", () => withStory(stack, async ({ kubectl }) => {
    const { name } = (await getJson<{ items: RunningPod[] }>(kubectl, ['pods', '-n', 'payments', '--field-selector=status.phase=Running']))!.items[0]!.metadata;
    const controller = 'system:serviceaccount:payments:editor';
    expect(await kubectl(['annotate', 'pod', name, '-n', 'payments', 'enc.metanode.io/other=1', `--as=${controller}`, '--as-group=system:masters'])).toMatchObject({ code: 1 });
    const told = () => must(kubectl, ['events', '-n', 'payments', `--for=pod/${name}`, '--types=Warning']);
    await expect.poll(told, { timeout: 30_000 }).toMatch(new RegExp(`RequestRefused .*UPDATE by ${controller}: .*annotation enc.metanode.io/other was changed`));
  }));

  it('the receipt of a pod that ends says what its kubelet measured of it, and nothing that it did not', () => withStory(stack, async ({ kubectl, enc }) => {
    const pods = await getJson<{ items: RunningPod[] }>(kubectl, ['pods', '-n', 'payments', '--field-selector=status.phase=Running']);
    const receiptsOf = async ({ metadata }: RunningPod) =>
      JSON.parse((await enc(['receipts', '--for', `pod/${metadata.name}`, '-n', 'payments', '-o', 'json'])).stdout) as { code: string; resourceUsage: Record<string, number> | null }[];
    // As beside the cluster of `make up`, which has the machine's one real node: no kubelet measures anything.
    if (stack.cluster.realNodes.length === 0) {
      const simulated = pods!.items[0]!;
      await must(kubectl, ['delete', 'pod', simulated.metadata.name, '-n', 'payments', '--timeout=60s']);
      const end = await waitFor('the receipt of its end', async () => (await receiptsOf(simulated)).find(({ code }) => ['Released', 'Completed', 'Failed'].includes(code)));
      expect(end.resourceUsage).toBeNull();
      return;
    }
    const oldest = pods!.items.filter(({ spec }) => stack.cluster.realNodes.includes(spec.nodeName)).toSorted((a, b) => a.status.startTime.localeCompare(b.status.startTime))[0]!;
    await waitFor('a few samples of it', () => Promise.resolve(Date.now() - Date.parse(oldest.status.startTime) > SAMPLED_MS));
    const metrics = await must(kubectl, ['get', '--raw', `/api/v1/nodes/${oldest.spec.nodeName}/proxy/metrics/cadvisor`]);
    const counted = storageOperationsIn(metrics.split('\n').filter(countsOperations)).has(oldest.metadata.uid);
    await must(kubectl, ['delete', 'pod', oldest.metadata.name, '-n', 'payments', '--timeout=60s']);
    const used = await waitFor('the receipt of its end', async () => (await receiptsOf(oldest)).find(({ resourceUsage }) => resourceUsage !== null)?.resourceUsage);
    expect(used).toMatchObject({ cpuTimeUsed: expect.any(Number) as number, memoryPeak: expect.any(Number) as number });
    expect(used!.cpuTimeUsed).toBeGreaterThan(0);
    expect(used!.memoryPeak).toBeGreaterThan(1024 * 1024);
    // Not every kernel counts them, as Linux 6.18 under cgroup v1.
    expect('storageOperations' in used!).toBe(counted);
  }));

  it("a node that its cloud says is in eu-west-1 takes pods by that name and by the region that it committed, and its kubelet sends none back", () => withStory(stack, async ({ kubectl, enc }) => {
    const node = stack.cluster.realNodes[0] ?? 'eu-1';
    const pins = { 'by-cloud': { [LABELS.region]: 'eu-west-1' }, 'by-commitment': { [COMMITTED_LABELS.region]: 'EU' }, 'mixed-up': { [LABELS.region]: 'EU' } };
    const podsOf = async () =>
      (await getJson<{ items: { metadata: { labels: Record<string, string> }; status: { phase: string } }[] }>(kubectl, ['pods', '-n', 'payments', '-l', `${LABELS.workload} in (${Object.keys(pins).join()})`]))!.items
        .map(({ metadata: { labels }, status: { phase } }) => `${labels[LABELS.workload]} ${phase}`)
        .toSorted();
    try {
      await must(kubectl, ['label', 'node', node, `${LABELS.region}=eu-west-1`, '--overwrite']);
      for (const [name, pin] of Object.entries(pins)) {
        const workload = parse(readFileSync('examples/50-eu-payments.yaml', 'utf8')) as Workload;
        workload.metadata.name = name;
        workload.spec.template.spec = { ...workload.spec.template.spec, nodeSelector: { 'kubernetes.io/hostname': node, ...pin } };
        await must(kubectl, ['apply', '-f', '-'], JSON.stringify(workload));
      }
      await waitFor('what was placed to run', async () => (await podsOf()).filter((pod) => pod.endsWith('Running')).length === 2);
      const explained = await waitFor('what helps the one that waits', async () => {
        const { stdout } = await enc(['explain', 'workload/mixed-up', '-n', 'payments']);
        return /cure/.test(stdout) && stdout;
      });
      expect(explained).toContain(`nodes of EU say eu-west-1 in their label ${LABELS.region}: pin by ${COMMITTED_LABELS.region}: EU`);
      expect(await podsOf()).toEqual(['by-cloud Running', 'by-commitment Running', 'mixed-up Pending']);
    } finally {
      await kubectl(['delete', 'workload', ...Object.keys(pins), '-n', 'payments', '--timeout=60s']);
      await must(kubectl, ['label', 'node', node, `${LABELS.region}=EU`, '--overwrite']);
    }
  }));

  it.each([
    [LABELS.region, '=US', /us-1[^\n]*(US|geographic-data-sovereignty)/],
    // It is taken out until label and commitment agree, which the ledger may hear of after the pod.
    [PLACE_LABELS.region, '-', /us-1[^\n]*(not ready|geographic-data-sovereignty)/],
  ])("a node's region is what its commitment attests: relabelling it by %s leads no Restricted EU data there", (label, restored, reason) => withStory(stack, async ({ kubectl, enc }) => {
    const name = `lured-by-${label.split('.')[0]}`;
    try {
      await must(kubectl, ['label', 'node', 'us-1', `${label}=EU`, '--overwrite']);
      const workload = parse(readFileSync('examples/50-eu-payments.yaml', 'utf8')) as Workload;
      workload.metadata.name = name;
      workload.spec.template.spec = { ...workload.spec.template.spec, nodeSelector: { 'kubernetes.io/hostname': 'us-1' } };
      await must(kubectl, ['apply', '-f', '-'], JSON.stringify(workload));
      const explained = await waitFor('the reason why it waits', async () => {
        const { stdout } = await enc(['explain', `workload/${name}`, '-n', 'payments']);
        return /us-1/.test(stdout) && stdout;
      });
      expect(explained).toMatch(reason);
      const pods = await getJson<{ items: { spec: { nodeName?: string } }[] }>(kubectl, ['pods', '-n', 'payments', '-l', `${LABELS.workload}=${name}`]);
      expect(pods!.items.map(({ spec }) => spec.nodeName)).toEqual([undefined]);
    } finally {
      await kubectl(['delete', 'workload', name, '-n', 'payments', '--timeout=60s']);
      await must(kubectl, ['label', 'node', 'us-1', `${label}${restored}`, '--overwrite']);
    }
  }));
});

interface Victim {
  pid(): number | undefined;
  /** Where it says that it is ready. */
  url: string;
}

/** Kills them with SIGKILL in turn, each `pauseMs` after the one before is ready again, until stopped; stopping resolves with how many it killed. */
function killInTurn(victims: Victim[], pauseMs: number): () => Promise<number> {
  const stopping = new AbortController();
  const killing = (async () => {
    for (let killed = 0; ; killed++) {
      const { pid, url } = victims[killed % victims.length]!;
      await sleep(pauseMs);
      if (stopping.signal.aborted) return killed;
      process.kill((await waitFor(`a process that serves ${url}`, () => Promise.resolve(pid())))!, 'SIGKILL');
      await waitFor(`${url} to be ready again`, () => answersOk(`${url}/readyz`));
    }
  })();
  killing.catch(() => undefined);
  return () => {
    stopping.abort();
    return killing;
  };
}

const validators = (): Victim[] => stack.layout.endpoints.map((url, index) => ({ url, pid: () => validatorPids(stack.layout)[index] }));
const program = (name: string, port: number): Victim => ({ url: `http://127.0.0.1:${port}`, pid: () => programPid(stack.layout, name) });

it.each([
  ['view', ['get workloads', 'list policyreports']],
  ['edit', ['get workloads', 'list policyreports', 'create workloads', 'patch workloads --subresource=scale']],
  ['admin', ['get workloads', 'list policyreports', 'create workloads', 'patch workloads --subresource=scale']],
])('whoever has Kubernetes’ role %s in a namespace may %j there, and change no status, report or policy', (role, allowed) => withStory(stack, async ({ kubectl, namespace }) => {
  await must(kubectl, ['create', 'rolebinding', role, '-n', namespace, `--clusterrole=${role}`, `--user=a-${role}`]);
  const asked = ['get workloads', 'list policyreports', 'create workloads', 'patch workloads --subresource=scale', 'patch workloads --subresource=status', 'patch policyreports', 'create bisopolicies'];
  const may = (what: string) => kubectl(['auth', 'can-i', ...what.split(' '), '-n', namespace, `--as=a-${role}`]).then(({ code }) => (code === 0 ? [what] : []));
  await expect.poll(async () => (await Promise.all(asked.map(may))).flat(), { timeout: 30_000 }).toEqual(allowed);
}));

describe('the story goes on while', () => {
  it.each([
    ['validators are killed, one at a time', 5_000, validators],
    // The operator that comes back leads when its former lease is over.
    ['operator and webhooks are killed', 9_000, () => [program('operator', stack.layout.ports.operatorMetrics), program('webhooks', stack.layout.ports.webhookMetrics)]],
  ])('%s', (_name, pauseMs, victims) => withStory(stack, async (story) => {
    const stop = killInTurn(victims(), pauseMs);
    try {
      // An appeal has fourteen seconds here, a vote 21: what came too late is told again.
      const told = await runStory({ ...story, access: kubectlAccess(patient(story.kubectl), story.namespace) }, (number, fact) => console.log(tell(number, fact)), { attempts: 4 });
      expect(await stop()).toBeGreaterThan(0);
      expect(told.filter(({ holds }) => !holds)).toEqual([]);
      expect(told.map(({ title }) => title)).toEqual(facts.map(({ title }) => title));
    } finally {
      await stop().catch(() => 0);
    }
  }));
});

it('while two validators hang, a Workload and the EncCluster name them; afterwards all goes on', () => withStory(stack, async ({ kubectl }) => {
  const workload = parse(readFileSync('examples/50-eu-payments.yaml', 'utf8')) as Workload;
  const condition = (type: string, ...object: string[]) => () => must(kubectl, ['get', ...object, '-o', `jsonpath={.status.conditions[?(@.type=="${type}")].message}`]);
  const [synced, healthy] = [condition('Synced', 'wl/halted', '-n', 'payments'), condition('Healthy', 'enccluster/eu-cluster')];
  const patiently = { timeout: 120_000, interval: 1_000 };
  const hanging = validatorPids(stack.layout).slice(2) as number[];
  for (const pid of hanging) process.kill(pid, 'SIGSTOP');
  try {
    await must(patient(kubectl), ['apply', '-f', '-'], JSON.stringify({ ...workload, metadata: { ...workload.metadata, name: 'halted' } }));
    for (const told of [synced, healthy]) await expect.poll(told, patiently).toMatch(/^the chain has made no block since \S+Z: other validators do not hear validator-2, validator-3(;|$)/);
  } finally {
    for (const pid of hanging) process.kill(pid, 'SIGCONT');
  }
  await expect.poll(synced, patiently).toBe('the last pass did what it had to');
  await expect.poll(healthy, patiently).toBe(`${VALIDATORS} validators take part`);
}));
