// What is registered and served is put right soon and told of, also where the API server or the files fail in between.
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { setImmediate } from 'node:timers/promises';
import { createSecureContext, type SecureContextOptions } from 'node:tls';
import { expect, it, onTestFinished, vi } from 'vitest';
import { KubeError } from '../kube/kubeError.js';
import { createMetrics } from './metrics.js';
import { CONFIGURATION } from './ownObjects.js';
import type { Hooked } from './tamperedHooks.js';
import { testContext } from './testing/samples.js';
import { makeAuthority, makeServing, type PemPair } from './tls/selfMade.js';
import { certificateFor, Upkeep, type UpkeepParts } from './upkeep.js';

const KIND = 'ValidatingWebhookConfiguration';
const SOON = { timeout: 15_000 };
const away = new KubeError('ServiceUnavailable', 503, 'later');

/** An API server whose watches tell what the test has them tell. */
function apiServer() {
  const objects = new Map<string, Hooked>();
  const watches = new Map<string, (line: unknown) => void>();
  const fails = { writes: 0, lists: false };
  const kindOf = (location: string) => (location.includes('/validatingwebhook') ? KIND : location.split('/')[4]!);
  const get = async (location: string, query?: object) => {
    const object = objects.get(kindOf(location));
    if (query && fails.lists) throw away;
    if (query) return { items: object ? [object] : [], metadata: { resourceVersion: '1' } };
    return object ?? Promise.reject(new KubeError('NotFound', 404, 'none'));
  };
  const patch = async (location: string, _type: string, object: Hooked) => {
    if (fails.writes-- > 0) throw away;
    objects.set(kindOf(location), object);
    return object;
  };
  const watch = (location: string, _query: object, onLine: (line: unknown) => void, signal: AbortSignal) => {
    watches.set(kindOf(location), onLine);
    return new Promise((resolve) => signal.addEventListener('abort', resolve));
  };
  return { api: { get, patch, watch, delete: async () => undefined }, objects, watches, fails };
}

async function stand(before: (server: ReturnType<typeof apiServer>) => void = () => undefined) {
  vi.useFakeTimers({ toFake: ['setInterval', 'clearInterval'] });
  const folder = mkdtempSync(path.join(tmpdir(), 'upkeep-'));
  const tls = { certificate: path.join(folder, 'tls.crt'), key: path.join(folder, 'tls.key'), authority: path.join(folder, 'ca.crt') };
  const issue = async (authority: PemPair) => {
    const pair = await makeServing(authority, '127.0.0.1', new Date());
    for (const [file, text] of [[tls.certificate, pair.certificate], [tls.key, pair.key], [tls.authority, authority.certificate]]) writeFileSync(file!, text!);
    return pair;
  };
  const authority = await makeAuthority(new Date());
  const first = await issue(authority);
  const on = apiServer();
  const trusted = () => Buffer.from((on.objects.get(KIND)!.webhooks![0]!['clientConfig'] as { caBundle: string }).caBundle, 'base64').toString();
  const served: { certificate: unknown; trusted: string }[] = [];
  const setSecureContext = (options: SecureContextOptions) => createSecureContext(options) && served.push({ certificate: options.cert, trusted: trusted() });
  const [context, logger] = [testContext(), { error: vi.fn(), warn: vi.fn(), info: vi.fn() }];
  Object.assign(context.client, { onPolicySet: () => undefined });
  const parts = { config: { tls, register: 'https://127.0.0.1:1' }, api: on.api, context, server: { setSecureContext }, metrics: createMetrics(), logger } as unknown as UpkeepParts;
  before(on);
  const upkeep = new Upkeep(parts, await certificateFor(parts.config));
  const stopping = new AbortController();
  onTestFinished(async () => {
    stopping.abort();
    await upkeep.stop();
    vi.useRealTimers();
    rmSync(folder, { recursive: true });
  });
  await upkeep.begin(stopping.signal);
  const told = () => context.client.verdicts.map(({ facts }) => facts.guards[0]!.message).filter((message) => !message.includes('before a webhook server started'));
  const open = () => on.objects.set(KIND, { ...on.objects.get(KIND)!, webhooks: [] }).get(KIND);
  const isRight = () => expect(on.objects.get(KIND)?.webhooks?.length).toBeGreaterThan(0);
  let version = 1;
  /** As somebody else writes it, and the watch tells. */
  const write = (webhooks: Hooked['webhooks'] = []) => {
    const object = { ...on.objects.get(KIND)!, metadata: { name: CONFIGURATION, resourceVersion: String(++version) }, webhooks };
    on.objects.set(KIND, object);
    on.watches.get(KIND)!({ type: 'MODIFIED', object });
  };
  return { ...on, write, stopping, tls, authority, first, issue, served, trusted, logger, told, open, isRight, aMinute: () => vi.advanceTimersByTime(60_000) };
}

it('tries again soon to put right what was opened, and tells of it once', async () => {
  const { watches, fails, open, isRight, told } = await stand();
  await expect.poll(() => watches.has(KIND)).toBe(true);
  fails.writes = 2;
  watches.get(KIND)!({ type: 'MODIFIED', object: open() });
  await expect.poll(() => fails.writes, SOON).toBeLessThan(0);
  await vi.waitFor(isRight);
  expect(told()).toEqual([expect.stringContaining('was changed by')]);
});

it('tells of what was opened soon after a repair, and closed again before the next', async () => {
  const { objects, watches, write, told } = await stand();
  await expect.poll(() => watches.has(KIND)).toBe(true);
  const right = objects.get(KIND)!.webhooks!;
  write(right.slice(0, -1));
  await expect.poll(() => objects.get(KIND)!.webhooks).toEqual(right);
  for (const webhooks of [right, [], right]) write(webhooks);
  await expect.poll(told).toEqual([expect.stringContaining('(evictions.enc.metanode.io)'), expect.stringContaining('(admission.enc.metanode.io, ')]);
});

it('neither writes nor leaves a receipt for each change of somebody who goes on and on, but tells of all, at the latest when it stops', async () => {
  const { objects, watches, fails, write, told, stopping } = await stand();
  await expect.poll(() => watches.has(KIND)).toBe(true);
  const right = objects.get(KIND)!.webhooks!;
  fails.writes = 0;
  for (let round = 1; round <= 200; round++) {
    write(round === 100 ? right.slice(1) : right.slice(0, -1));
    write(right);
    await setImmediate();
  }
  stopping.abort();
  const changes = () => told().reduce((sum, message) => sum + Number(/one of (\d+) changes/.exec(message)?.[1] ?? 1), 0);
  await expect.poll(changes).toBe(200);
  expect(told().filter((message) => message.includes('admission.enc.metanode.io'))).toHaveLength(1);
  expect(Math.max(told().length, -fails.writes)).toBeLessThan(20);
});

it('does not tell of the steps by which it is put right', async () => {
  const { objects, watches, write, told } = await stand();
  await expect.poll(() => watches.has(KIND)).toBe(true);
  const right = objects.get(KIND)!.webhooks!;
  for (const webhooks of [[], right.slice(1), right]) write(webhooks);
  await setImmediate();
  expect(told()).toHaveLength(1);
});

it('tells of what it puts right, though the watch said nothing', async () => {
  const { watches, open, isRight, told, aMinute } = await stand();
  await expect.poll(() => watches.has(KIND)).toBe(true);
  open();
  aMinute();
  await vi.waitFor(isRight);
  expect(new Set(told())).toEqual(new Set([expect.stringContaining('was changed by')]));
});

it('sees that one was deleted before the watch had its first list', async () => {
  const { objects, fails, isRight, told } = await stand((server) => (server.fails.lists = true));
  objects.delete(KIND);
  fails.lists = false;
  await vi.waitFor(isRight, SOON);
  expect(told()).toEqual([expect.stringContaining('was deleted')]);
});

it('serves a certificate whose key comes after it', async () => {
  const { tls, authority, first, issue, served, logger, aMinute } = await stand();
  const next = await issue(authority);
  writeFileSync(tls.key, first.key);
  aMinute();
  await vi.waitFor(() => expect(logger.error).toHaveBeenCalledWith(expect.anything(), expect.objectContaining({ code: 'UpkeepFailed' })));
  writeFileSync(tls.key, next.key);
  await expect.poll(() => served, SOON).toMatchObject([{ certificate: next.certificate }]);
});

it('has both authorities trusted before it serves by the new one, and then that alone', async () => {
  const { authority, issue, served, trusted, fails, told, aMinute } = await stand();
  const next = await makeAuthority(new Date());
  await issue(next);
  fails.writes = 1;
  aMinute();
  await expect.poll(() => served, SOON).toHaveLength(1);
  for (const { certificate } of [authority, next]) expect(served[0]!.trusted).toContain(certificate.trim());
  await expect.poll(trusted).toBe(next.certificate);
  expect(told()).toEqual([]);
});
