// Real validators and a relay: who is far behind begins with a snapshot, old blocks are dropped where one replaces them, and a kill at any moment changes nothing.
import { spawn, type ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { cpSync, existsSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { createServer, type ServerResponse } from 'node:http';
import path from 'node:path';
import { afterAll, beforeAll, expect, it, onTestFinished, vi } from 'vitest';
import { homeFiles } from '../config.js';
import type { Logger } from '../logger.js';
import { Relay } from '../relay/relay.js';
import { freePorts } from '../testing/freePorts.js';
import { passOn } from '../testing/passOn.js';
import { BPCI, bpci, ProcessSet, until } from '../testing/processSet.js';
import { report, submit } from '../testing/testClient.js';

const LAST = 3;
const KEEP = { snapshotEvery: 5, snapshotSyncAbove: 10, retainBlocks: 10 };
let set: ProcessSet;
let relay: ChildProcess | undefined;

const files = (index: number) => homeFiles(set.home(index));
const height = async (index: number): Promise<number> => (await set.status(index)).height;
const configure = (index: number, settings: object): void => {
  const { config } = files(index);
  writeFileSync(config, JSON.stringify({ ...(JSON.parse(readFileSync(config, 'utf8')) as object), ...settings }));
};
/** Blocks with something in them. */
async function grow(by: number): Promise<number> {
  const target = (await until('the first validator', async () => (await height(0)) + 1)) - 1 + by;
  await until(`block ${target}`, async () => {
    await submit(set, 0, [report(set, target + 100)]);
    return (await height(0)) >= target;
  });
  return target;
}
const error = async (url: string): Promise<{ status: number; code: string; message: string }> => {
  const answer = await fetch(url);
  return { status: answer.status, ...((await answer.json()) as { error: { code: string; message: string } }).error };
};

beforeAll(async () => {
  set = await ProcessSet.create(4, '--block-time', '200ms');
  configure(0, KEEP);
  configure(1, KEEP);
  configure(2, { snapshotEvery: 5 });
  configure(LAST, { ...KEEP, retainBlocks: undefined });
  set.start(0, 1, 2);
  await grow(30);
}, 120_000);

afterAll(async () => {
  relay?.kill('SIGKILL');
  await set.destroy();
});

it('a validator that never ran begins with a snapshot of the others, votes, and is killed and started again like any other', async () => {
  set.start(LAST);
  await until('the newcomer to be there', async () => (await height(LAST)) >= 30 && !(await set.status(LAST)).syncing);
  expect(existsSync(files(LAST).incoming)).toBe(false);
  const refused = await error(`${set.endpoint(LAST)}/v1/blocks/1`);
  expect(refused).toMatchObject({ status: 410, code: 'Pruned', message: expect.stringContaining('archive node') });
  expect(await Promise.all([LAST, 2].map(async (index) => (await error(`${set.endpoint(index)}/v1/receipts/${'ab'.repeat(32)}`)).code))).toEqual(['Pruned', 'NotFound']);
  await set.kill('SIGKILL', 2);
  const target = await grow(3);
  await until('it to go on with two others', async () => (await height(LAST)) >= target);
  await set.kill('SIGKILL', LAST);
  set.start(2, LAST);
  await until('both to be back', async () => (await height(LAST)) >= target && (await height(2)) >= target);
  const [own, theirs] = await Promise.all([LAST, 2].map((index) => set.get<{ header: object }>(index, `/v1/blocks/${target}`)));
  expect(own!.header).toEqual(theirs!.header);
}, 120_000);

it('goes on with the parts that it has after a kill while it fetches', async () => {
  await set.kill('SIGKILL', LAST);
  rmSync(files(LAST).blocks, { recursive: true });
  rmSync(files(LAST).votes, { force: true });
  // Half of a snapshot, as a kill leaves it.
  const { snapshots } = files(2);
  const newest = (await set.get<{ header: { height: number } }>(2, '/v1/snapshot')).header.height;
  cpSync(path.join(snapshots, String(newest), 'manifest.json'), path.join(files(LAST).incoming, 'manifest.json'));
  set.start(LAST);
  const target = await grow(3);
  await until('it to be there again', async () => (await height(LAST)) >= target);
  expect((await error(`${set.endpoint(LAST)}/v1/blocks/1`)).status).toBe(410);
}, 120_000);

it('drops what a snapshot replaces where that was asked for, and nothing elsewhere', async () => {
  const target = await grow(15);
  await until('old blocks to be dropped', async () => (await fetch(`${set.endpoint(0)}/v1/blocks/5`)).status === 410);
  expect((await fetch(`${set.endpoint(0)}/v1/headers?from=1&limit=1`)).status).toBe(200);
  expect((await fetch(`${set.endpoint(0)}/v1/blocks/${target}`)).status).toBe(200);
  expect((await fetch(`${set.endpoint(2)}/v1/blocks/5`)).status).toBe(200);
  expect(await error(`${set.endpoint(0)}/v1/events?from=1`)).toMatchObject({ status: 410, code: 'Pruned' });
  const replay = bpci('replay', '--home', set.home(0));
  expect([replay.code, replay.stderr.trim().split('\n').length]).toEqual([2, 1]);
  expect(replay.stderr).toMatch(/block 1 .*archive/);
  expect(bpci('replay', '--home', set.home(2)).code).toBe(0);
}, 120_000);

it('a validator that keeps all blocks loses none by being away for long', async () => {
  await set.kill('SIGKILL', 2);
  configure(2, { snapshotSyncAbove: 10 });
  // Of the others, the last keeps what it misses.
  const target = await grow(25);
  set.start(2);
  await until('it to be back', async () => (await height(2)) >= target);
  expect((await fetch(`${set.endpoint(2)}/v1/blocks/1`)).status).toBe(200);
}, 120_000);

it.each([
  ['starts far behind begins with a snapshot too', '10'],
  ['is less far behind does so where the blocks that it lacks were dropped', '1000'],
])('a relay that %s', async (_, above) => {
  relay?.kill('SIGKILL');
  const [api, metrics] = await freePorts(2);
  const flags = ['--genesis', path.join(set.dataDir, 'genesis.json'), '--data-dir', path.join(set.directory, `relay-${above}`), '--api-port', String(api), '--metrics-port', String(metrics), '--snapshot-sync-above', above];
  relay = spawn(process.execPath, [BPCI, 'relay', ...flags, '--from', set.endpoint(0), '--from', set.endpoint(1)], { stdio: 'ignore' });
  const target = await grow(2);
  await until('the relay to follow', async () => ((await (await fetch(`http://127.0.0.1:${api}/v1/status`)).json()) as { height: number }).height >= target);
  expect((await error(`http://127.0.0.1:${api}/v1/blocks/1`)).status).toBe(410);
  expect(Number(/^bpci_oldest_block (\d+)$/m.exec(await (await fetch(`http://127.0.0.1:${metrics}/metrics`)).text())![1])).toBeGreaterThan(1);
}, 60_000);

/** A new relay that follows a validator with all blocks, by a proxy. `meddle`: true where it has answered the request itself. */
async function relayBehind(name: string, meddle: (url: string, response: ServerResponse) => boolean): Promise<{ probe: (name: string) => Promise<number>; firstBlock: () => Promise<number> }> {
  relay?.kill('SIGKILL');
  const [api, metrics, port] = await freePorts(3);
  const between = createServer((request, response) => {
    if (meddle(request.url!, response)) return;
    passOn(set.endpoint(2), request, response);
  }).listen(port, '127.0.0.1');
  onTestFinished(() => void between.close().closeAllConnections());
  const flags = ['--genesis', path.join(set.dataDir, 'genesis.json'), '--data-dir', path.join(set.directory, name), '--api-port', String(api), '--metrics-port', String(metrics), '--snapshot-sync-above', '10'];
  relay = spawn(process.execPath, [BPCI, 'relay', ...flags, '--from', `http://127.0.0.1:${port}`], { stdio: 'ignore' });
  return { probe: async (what) => (await fetch(`http://127.0.0.1:${metrics}/${what}`)).status, firstBlock: async () => (await fetch(`http://127.0.0.1:${api}/v1/blocks/1`)).status };
}

it.each<[string, string, number, (response: ServerResponse) => void]>([
  ['does not answer whether it has a snapshot', '/v1/snapshot', 1, (response) => response.destroy()],
  ['stops giving its parts', '/v1/snapshot/', 3, (response) => response.destroy()],
  ['drops the snapshot meanwhile', '/v1/snapshot/', 1, (response) => response.writeHead(404).end('{}')],
  ['is catching up itself', '/v1/status', 3, (response) => response.end('{"height":0,"syncing":true}')],
])('a relay whose only source %s is alive meanwhile, and takes a snapshot then', async (name, asked, times, answer) => {
  let health: Promise<number[]> | undefined;
  let left = times;
  const { probe, firstBlock } = await relayBehind(name.replaceAll(' ', '-'), (url, response) => {
    if (!url.startsWith(asked) || left-- <= 0) return false;
    void (health ??= Promise.all(['healthz', 'readyz'].map(probe))).finally(() => answer(response));
    return true;
  });
  await until('the relay to be ready', async () => (await probe('readyz')) === 200);
  expect([await health, await firstBlock()]).toEqual([[200, 503], 410]);
}, 60_000);

it('a relay that is told to stop while its snapshot comes does not start again for it', async () => {
  await relayBehind('stopped', (url) => {
    if (url.startsWith('/v1/snapshot/')) relay!.kill('SIGTERM');
    return false;
  });
  expect(await once(relay!, 'exit')).toEqual([0, null]);
}, 60_000);

it('a relay that keeps all blocks sets them aside only when for a minute nobody has had the next, and another can serve them', async () => {
  relay?.kill('SIGKILL');
  const [api, metrics, nobody] = (await freePorts(3)) as [number, number, number];
  const [warn, restart] = [vi.fn(), vi.fn()];
  const started = async (snapshotSyncAbove: number, from: string[], dataDir = path.join(set.directory, 'archive')): Promise<Relay> => {
    const config = { genesis: set.genesis, dataDir, name: 'archive', api: { host: '127.0.0.1', port: api }, metrics: { host: '127.0.0.1', port: metrics } };
    const made = new Relay({ ...config, from, snapshotSyncAbove }, { logger: { warn, info: vi.fn() } as unknown as Logger, listening: vi.fn(), fatal: vi.fn(), restart });
    await made.start();
    return made;
  };
  const first = await started(0, [set.endpoint(2)]);
  await until('the relay to have a history', async () => first.status().height > 20).finally(() => first.stop());
  await grow(20);
  const second = await started(10, [set.endpoint(0), set.endpoint(1), `http://127.0.0.1:${nobody}`]);
  onTestFinished(() => second.stop());
  const own = second.status().height;
  const saidGone = () => warn.mock.calls.filter(([, { code }]) => code === 'Gone').length;
  await until('all to be asked several times', async () => saidGone() >= 6 || restart.mock.calls.length > 0);
  expect(restart).not.toHaveBeenCalled();
  const now = performance.now.bind(performance);
  const aMinuteLater = vi.spyOn(performance, 'now').mockImplementation(() => now() + 60_000);
  onTestFinished(() => aMinuteLater.mockRestore());
  await until('the relay to take a snapshot', async () => restart.mock.calls.length > 0);
  const { keptIn } = warn.mock.calls.find(([, { code }]) => code === 'HistorySetAside')![1] as { keptIn: string };
  await second.stop();
  const third = await started(10, [set.endpoint(0)]);
  const { height: taken } = third.status();
  await third.stop();
  const former = await started(0, [set.endpoint(0)], keptIn);
  onTestFinished(() => former.stop());
  expect([taken > own, former.status().height, (await fetch(`http://127.0.0.1:${api}/v1/blocks/1`)).status]).toEqual([true, own, 200]);
}, 120_000);
