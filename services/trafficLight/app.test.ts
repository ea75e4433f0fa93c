import { createServer, type Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import { afterAll, beforeAll, beforeEach, describe, expect, it, onTestFinished, vi } from 'vitest';
import { HeldBytes } from '../../api/heldBytes.js';
import { unendingPost } from '../../api/testing/unendingPost.js';
import { ChainError } from '../../chain/client/chainError.js';
import { isStaleAt } from '../../chain/client/isStaleAt.js';
import type { Submission } from '../../chain/client/types.js';
import { VerdictClock } from '../../chain/client/verdictClock.js';
import type { Payloads } from '../../chain/types.js';
import { evaluateFlow } from '../../policy/trafficLight/evaluateFlow.js';
import { aPolicy, aPolicySet, aRule, aTrafficRule } from '../../policy/testing/builders.js';
import { createApp, MAX_BODY_BYTES } from './app.js';
import { decide, type Decision } from './decide.js';
import { createMetrics } from './metrics.js';
import { MAX_BATCH, openApi } from './openApi.js';

const yellow = aTrafficRule('eu-us', { source: { regions: ['EU'] }, destination: { regions: ['US'] }, light: 'Yellow', obligations: [{ type: 'notify', parameters: { to: 'dpo' } }] });
let policies = aPolicySet({ rules: [yellow] });
const submitted: Payloads['flow.decision'][] = [];
let failures: unknown[] = [];
const faults: unknown[] = [];
let headAgeMs = 0;
const NOON = Date.UTC(2026, 5, 1, 12);
let aheadMs = 0;
const untimely: string[] = [];
const client = {
  head: () => ({ timestamp: NOON }),
  onBlock: () => undefined,
  policySet: () => policies,
  submit: (_type: string, payload: unknown): Promise<Submission> => {
    const { request } = payload as Payloads['flow.decision'];
    if (request.time !== NOON) untimely.push(request.decisionId);
    const failure = request.time === NOON ? failures.shift() : new ChainError('Refused', 'no', { refusal: { code: 'StaleVerdict', message: 'no' } });
    if (failure !== undefined) return Promise.reject(failure as Error);
    submitted.push(payload as Payloads['flow.decision']);
    return Promise.resolve({ receiptId: 'ab'.repeat(32), operationId: '', acknowledgements: [{}, {}] as never, finalised: () => Promise.reject(new Error('nobody waits')) });
  },
};
const took: number[] = [];
const now = () => NOON + aheadMs;
const clock = new VerdictClock({ client: client as never, logger: { warn: () => undefined }, own: now, uptime: () => 0 });
let server: Server;
let url = '';
beforeAll(async () => {
  const app = createApp({
    now,
    records: true,
    decide: (request, record, waits) => decide(request, record, { waits, client: client as never, clock, took: (ms) => took.push(ms), isStale: () => isStaleAt(0, 2_000, headAgeMs) }),
    ready: () => true,
    status: () => Promise.resolve({ mode: 'real-time' }),
    metrics: createMetrics(),
    failed: (error) => faults.push(error),
    held: new HeldBytes(2 * MAX_BODY_BYTES),
  });
  server = createServer(app).listen(0, '127.0.0.1');
  await new Promise((resolve) => server.once('listening', resolve));
  url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
});
afterAll(() => server.close());
beforeEach(() => {
  submitted.length = 0;
  failures = [];
  headAgeMs = 0;
  aheadMs = 0;
  policies = aPolicySet({ rules: [yellow] });
});

const flow = { data: { classification: 'Restricted' }, source: { region: 'EU' }, destination: { region: 'US' } };
async function post(body: unknown, path = '/v1/decisions', headers: Record<string, string> = { 'content-type': 'application/json' }) {
  const response = await fetch(`${url}${path}`, { method: 'POST', headers, body: typeof body === 'string' ? body : JSON.stringify(body) });
  return { status: response.status, retryAfter: response.headers.get('retry-after'), body: (await response.json()) as Decision & { decisions: Decision[]; error: { code: string; message: string } } };
}

describe('POST /v1/decisions', () => {
  it('decides, has it taken by validators, and says how to decide again', async () => {
    const { status, body } = await post(flow);
    expect(status).toBe(200);
    expect(body).toMatchObject({ state: 'Yellow', allowed: true, obligations: [{ type: 'notify', rule: 'eu-us' }], policyResult: { rule: 'eu-us' }, recorded: { receiptId: 'ab'.repeat(32), acknowledgements: 2 }, enforcementAction: null });
    expect(submitted).toEqual([{ request: body.request, verdict: evaluateFlow(policies, body.request) }]);
    expect(took.length).toBeGreaterThan(0);
  });

  it('decides nothing by itself when it has not seen a block for a minute: a rule may forbid the flow by now', async () => {
    onTestFinished(() => void (faults.length = 0));
    headAgeMs = 62_000;
    expect(await post({ ...flow, record: false })).toMatchObject({ status: 200, body: { allowed: true } });
    for (headAgeMs of [62_001, -60_001]) expect(await post({ ...flow, record: false })).toMatchObject({ status: 503, body: { error: { code: 'StalePolicies' } } });
    expect(await post(flow)).toMatchObject({ status: 200, body: { recorded: { acknowledgements: 2 } } });
  });

  it.each(['source', 'destination'] as const)('selects the namespace of the %s by its name, whatever its labels say', async (end) => {
    const named = (name: string) => ({ 'kubernetes.io/metadata.name': name });
    policies = aPolicySet({ rules: [yellow, aTrafficRule('shut', { light: 'Red', [end]: { namespaceSelector: { matchLabels: named('shop') } } })] });
    const light = async (namespace: object) => (await post({ ...flow, [end]: { ...flow[end], namespace } })).body.state;
    const namespaces = [{ name: 'shop' }, { name: 'shop', labels: named('lab') }, { labels: named('shop') }, { name: 'lab', labels: named('shop') }];
    expect(await Promise.all(namespaces.map(light))).toEqual(['Red', 'Red', 'Red', 'Yellow']);
  });

  it('answers Red as a decision, with what it leads to', async () => {
    policies = aPolicySet();
    expect(await post(flow)).toMatchObject({ status: 200, body: { state: 'Red', allowed: false, enforcementAction: 'reject_workload', message: expect.stringContaining('no TrafficRule permits') as string } });
    expect(submitted).toHaveLength(1);
  });

  it('believes what was measured, not a label that promises otherwise', async () => {
    const label = 'enc.metanode.io/encryption-in-transit';
    policies = aPolicySet({ policies: [aPolicy('encrypted', { rules: [aRule({ requirement: { expression: `"${label}" in pod.labels` } })] })] });
    const ask = async (encrypted?: boolean) => (await post({ ...flow, destination: { region: 'EU' }, source: { region: 'EU', labels: { [label]: 'required' } }, live: encrypted === undefined ? {} : { encrypted } })).body.state;
    expect([await ask(), await ask(true), await ask(false)]).toEqual(['Green', 'Green', 'Red']);
  });

  it('records nothing where it is asked not to', async () => {
    expect((await post({ ...flow, record: false })).body.recorded).toBeNull();
    expect(submitted).toHaveLength(0);
  });

  it('has no decision when it could not be recorded', async () => {
    failures = [new ChainError('Unreachable', '1 of 4 validators answered')];
    expect(await post(flow)).toMatchObject({ status: 503, body: { error: { code: 'Unreachable', message: expect.stringContaining('1 of 4') as string } } });
  });

  it.each([['InsufficientFunds', 'account-low.md'], ['NotPermitted', 'lost-keys.md']])('names the cure for %s', async (code, page) => {
    failures = [new ChainError('Refused', 'no', { refusal: { code, message: 'no' } })];
    expect(await post(flow)).toMatchObject({ status: 503, body: { error: { code, message: expect.stringContaining(page) as string } } });
  });

  it('decides again when the policies moved on meanwhile', async () => {
    failures = [new ChainError('Refused', 'stale', { refusal: { code: 'StalePolicyHeight', message: 'stale' } } as never)];
    expect((await post(flow)).status).toBe(200);
    expect(submitted).toHaveLength(1);
  });

  it("decides a whole batch again by the chain's time where validators refuse that of its clock, with what has not expired by that", async () => {
    aheadMs = 3_600_000;
    policies = aPolicySet({ protocol: 2, rules: [aTrafficRule('until', { ...yellow.spec, obligations: [{ type: 'expire', parameters: { at: new Date(NOON + 60_000).toISOString() } }] })] });
    const { body } = await post({ flows: [flow, flow, flow] }, '/v1/decisions/batch');
    expect(body.decisions.map(({ state, request }) => [state, request.time])).toEqual(Array.from({ length: 3 }, () => ['Yellow', NOON]));
    expect(submitted.map(({ request }) => request)).toEqual(body.decisions.map(({ request }) => request));
    expect([untimely.length > 0, body.decisions.filter(({ decisionId }) => untimely.includes(decisionId))]).toEqual([true, []]);
    // No validator checks this one.
    expect((await post({ ...flow, record: false })).body).toMatchObject({ state: 'Red', request: { time: NOON + aheadMs } });
  });

  it('lets others be heard between the decisions of a batch that takes long', async () => {
    const heardAfter: number[] = [];
    const slowly = vi.spyOn(client, 'policySet').mockImplementation(() => {
      Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 10);
      setImmediate(() => heardAfter.push(submitted.length));
      return policies;
    });
    await post({ flows: [flow, flow, flow] }, '/v1/decisions/batch').finally(() => slowly.mockRestore());
    await vi.waitFor(() => expect(heardAfter).toEqual([1, 2, 3]));
  });

  it('decides on a batch in its order', async () => {
    const { body } = await post({ flows: [flow, { ...flow, destination: { region: 'EU' } }] }, '/v1/decisions/batch');
    expect(body.decisions.map(({ state }) => state)).toEqual(['Yellow', 'Green']);
    expect(new Set(body.decisions.map(({ decisionId }) => decisionId)).size).toBe(2);
  });

  it.each<[name: string, body: unknown, status: number, says: RegExp, path?: string]>([
    ['nothing', '', 422, /expected an object/],
    ['no JSON', '{', 400, /no JSON object/],
    ['a list', [], 422, /\$ is an array/],
    ['null', 'null', 400, /no JSON/],
    ['an unknown member', { ...flow, admin: true }, 422, /\$\.admin is true, expected one of data, source/],
    ['a prototype', '{"__proto__":{"data":1},"constructor":2}', 422, /\$\.(__proto__|constructor)/],
    ['an unknown class', { ...flow, data: { classification: 'Secret' } }, 422, /\$\.data\.classification is "Secret", expected "Public" or "Internal" or "Confidential" or "Restricted"/],
    ['an unknown region', { ...flow, source: { region: 'MARS' } }, 422, /\$\.source\.region is "MARS", expected "US" or "EU" or "APAC" or "Global"/],
    ['an unknown operation', { ...flow, data: { classification: 'Public', operationType: 'Delete' } }, 422, /operationType is "Delete", expected "Process" or "Store"/],
    ['a region of another type', { ...flow, source: { region: { $ne: 1 } } }, 422, /\$\.source\.region is an object/],
    ['a rate below nothing', { ...flow, live: { requestsPerSecond: -1 } }, 422, /live\.requestsPerSecond/],
    ['a rate that is no whole number', { ...flow, live: { requestsPerSecond: 1.5 } }, 422, /live\.requestsPerSecond/],
    ['a rate beyond all numbers', `{"data":{"classification":"Public"},"source":{"region":"EU"},"destination":{"region":"EU"},"live":{"budget":1e999}}`, 422, /live\.budget/],
    ['a label that is no label', { ...flow, source: { region: 'EU', labels: { 'a b': 'c' } } }, 422, /labels\.a b/],
    ['too many labels', { ...flow, source: { region: 'EU', labels: Object.fromEntries(Array.from({ length: 65 }, (_, i) => [`l${i}`, ''])) } }, 422, /at most 64 labels/],
    ['an id of its own', { ...flow, decisionId: 'x' }, 422, /\$\.decisionId/],
    ['a time of its own', { ...flow, time: 0 }, 422, /\$\.time/],
    ['too much', { ...flow, requester: 'x'.repeat(MAX_BODY_BYTES) }, 413, /larger than/],
    ['deep nesting', `${'['.repeat(50_000)}${']'.repeat(50_000)}`, 422, /\$ is an array/],
    ['an empty batch', { flows: [] }, 422, /1 to 256 flows/, '/v1/decisions/batch'],
    ['a batch of too many', { flows: Array.from({ length: MAX_BATCH + 1 }, () => flow) }, 422, /1 to 256 flows/, '/v1/decisions/batch'],
    ['a batch with a fault', { flows: [flow, { ...flow, data: {} }] }, 422, /\$\.flows\[1\]\.data\.classification is missing/, '/v1/decisions/batch'],
  ])('refuses %s', async (_name, body, status, says, path) => {
    const answer = await post(body, path);
    expect([answer.status, answer.body.error.message]).toEqual([status, expect.stringMatching(says)]);
    expect(submitted).toHaveLength(0);
    expect(faults).toEqual(faults.filter((fault) => fault instanceof ChainError));
  });

  it.each([
    ['GET', '/v1/decisions', 405],
    ['GET', '/v1/nothing', 404],
    ['GET', '/healthz', 200],
    ['GET', '/readyz', 200],
    ['GET', '/metrics', 200],
    ['GET', '/v1/status', 200],
  ])('%s %s answers %i', async (method, path, status) => {
    expect((await fetch(`${url}${path}`, { method })).status).toBe(status);
  });

  it('holds so much of requests that do not end, and then cuts off the oldest', async () => {
    const slow = [];
    for (let i = 0; i < 3; i++) slow.push(await unendingPost(`${url}/v1/decisions`, 900_000));
    expect(await slow[0]!.closed).toBe(true);
    expect((await post(flow)).status).toBe(200);
    for (const { socket } of slow) socket.destroy();
  });

  it('refuses a compressed body rather than unpacking it', async () => {
    expect((await post('x', '/v1/decisions', { 'content-type': 'application/json', 'content-encoding': 'gzip' })).status).toBe(415);
  });

  it('describes itself', async () => {
    const served = (await (await fetch(`${url}/openapi.json`)).json()) as typeof openApi;
    expect(served).toEqual(JSON.parse(JSON.stringify(openApi)));
    expect(served.components.schemas.Flow.properties.source.properties.region.enum).toEqual(['US', 'EU', 'APAC', 'Global']);
  });
});

it('has only so many decisions of an address under way, and takes batches again when they are over', async () => {
  const ends: (() => void)[] = [];
  const waiting = vi.spyOn(client, 'submit').mockImplementation(() => new Promise((resolve) => ends.push(() => resolve({ receiptId: '', acknowledgements: [], finalised: () => Promise.resolve() } as never))));
  onTestFinished(() => waiting.mockRestore());
  const batch = () => post({ flows: [...Array<object>(MAX_BATCH - 1).fill({ ...flow, record: false }), flow] }, '/v1/decisions/batch');
  const first = Array.from({ length: 16 }, batch);
  await vi.waitFor(() => expect(ends).toHaveLength(16), 20_000);
  expect(await batch()).toMatchObject({ status: 503, body: { error: { code: 'Busy', message: expect.stringContaining('are under way') as string } } });
  waiting.mockRestore();
  for (const end of ends) end();
  expect(new Set([...(await Promise.all(first)), await batch()].map(({ status }) => status))).toEqual(new Set([200]));
});

it.each([
  ['a block has them', () => undefined],
  ['no block is waited for any longer', () => Promise.reject(new ChainError('Timeout', 'not final'))],
])('begins no batch while many decisions of its address wait for a block, also of a batch that failed, until %s', async (_when, end) => {
  let settle = () => {};
  const inBlock = new Promise<void>((resolve) => (settle = resolve)).then(end);
  onTestFinished(settle);
  const submit = vi.spyOn(client, 'submit').mockResolvedValue({ receiptId: '', acknowledgements: [], finalised: () => inBlock } as never);
  onTestFinished(() => submit.mockRestore());
  const batch = () => post({ flows: Array<object>(MAX_BATCH).fill(flow) }, '/v1/decisions/batch');
  submit.mockRejectedValueOnce(new ChainError('Unreachable', 'no answer'));
  expect([await batch(), await batch(), await batch(), await batch()].map(({ status }) => status)).toEqual([503, 200, 200, 200]);

  expect(await batch()).toMatchObject({ status: 503, retryAfter: '1', body: { error: { code: 'Busy', message: expect.stringContaining('wait for a block') as string } } });
  expect((await post({ ...flow, record: false })).status).toBe(200);
  expect(submit).toHaveBeenCalledTimes(4 * MAX_BATCH);
  settle();
  expect((await batch()).status).toBe(200);
});
