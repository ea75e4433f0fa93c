// A relay beside real validators: it catches up, serves what a verifying client accepts, leaves who lies or dies, and goes on after a restart.
import { spawn, type ChildProcess } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { createServer, type Server } from 'node:http';
import path from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { afterAll, beforeAll, expect, it, onTestFinished } from 'vitest';
import { createChainClient } from '../../client/chainClient.js';
import type { ChainClient } from '../../client/types.js';
import type { NodeStatus } from '../api/context.js';
import { freePorts } from '../testing/freePorts.js';
import { passOn } from '../testing/passOn.js';
import { BPCI, bpci, ProcessSet, until } from '../testing/processSet.js';

let set: ProcessSet;
let liar: Server;
let relay: ChildProcess;
let url: string;
let direct: ChainClient;
let ports: number[];
/** Of the validators, when the relay was started. */
let before: number;

const status = async (): Promise<NodeStatus> => (await fetch(`${url}/v1/status`)).json() as Promise<NodeStatus>;
const startRelay = (...from: string[]): ChildProcess => {
  const flags = ['--genesis', path.join(set.dataDir, 'genesis.json'), '--data-dir', path.join(set.directory, 'relay'), '--api-port', String(ports[0]), '--metrics-port', String(ports[1])];
  return spawn(process.execPath, [BPCI, 'relay', ...flags, ...from.flatMap((one) => ['--from', one])], { stdio: 'ignore' });
};
const stopRelay = (): Promise<number | null> => new Promise((resolve) => relay.once('exit', resolve).kill('SIGTERM'));
const report = (client: ChainClient, name: string) =>
  client.submit('reconcile.report', { object: { kind: 'Workload', namespace: 'n', name, uid: name }, generation: 1, outcome: 'applied', reason: 'x', actions: [] });
const reached = (height: number) => until(`the relay to have block ${height}`, async () => (await status()).height >= height);

beforeAll(async () => {
  set = await ProcessSet.create(4);
  set.start(...set.all);
  await until('the first block', async () => (await set.status(0)).height > 0);
  direct = createChainClient({ endpoints: set.all.map((index) => set.endpoint(index)), genesis: set.genesis, key: set.key('operator') });
  await direct.start();
  for (const name of ['a', 'b', 'c']) await (await report(direct, name)).finalised();
  liar = createServer((request, response) => {
    void fetch(set.endpoint(0) + request.url!).then(async (answer) => {
      response.writeHead(answer.status, { 'content-type': answer.headers.get('content-type') ?? '' });
      const decoder = new TextDecoder();
      for await (const chunk of answer.body!) response.write(decoder.decode(chunk as Uint8Array, { stream: true }).replaceAll('"stateRoot":"', '"stateRoot":"0'));
    }).catch(() => response.destroy());
  });
  await new Promise<void>((resolve) => liar.listen(0, '127.0.0.1', resolve));
  ports = await freePorts(2);
  url = `http://127.0.0.1:${ports[0]}`;
  before = direct.head().height;
  relay = startRelay(`http://127.0.0.1:${(liar.address() as { port: number }).port}`, set.endpoint(1), set.endpoint(2));
}, 60_000);

afterAll(async () => {
  relay.kill('SIGKILL');
  liar.closeAllConnections();
  liar.close();
  await direct.stop();
  await set.destroy();
});

it('catches up although the first that it asks lies, and a client that verifies everything can read from it alone', async () => {
  const early = await until('the relay to be in sync', async () => [await status()].find(({ syncing }) => !syncing));
  expect(early.height).toBeGreaterThanOrEqual(before);
  const client = createChainClient({ endpoints: [url], genesis: set.genesis, key: set.key('operator') });
  await client.start();
  try {
    const submission = await report(direct, 'through');
    const { height } = await submission.finalised();
    await until('the client to follow', async () => client.head().height >= height);
    expect(await client.receipt(submission.receiptId)).toMatchObject({ header: { height } });
    await expect(report(client, 'not-here')).rejects.toMatchObject({ message: expect.stringMatching(/NotAValidator|relay/) });
  } finally {
    await client.stop();
  }
});

it('says what it is, and its state is the validators\' own', async () => {
  const { index, height } = await status();
  expect(index).toBeNull();
  const block = (await (await fetch(`${url}/v1/blocks/${height}`)).json()) as { header: { stateRoot: string } };
  expect(block).toMatchObject({ header: (await set.get<{ header: object }>(3, `/v1/blocks/${height}`)).header });
});

it('keeps its chain so that it can be exported and replayed like a validator\'s', () => {
  const file = path.join(set.directory, 'relay.jsonl');
  expect(bpci('export', '--home', path.join(set.directory, 'relay'), '--out', file)).toMatchObject({ code: 0 });
  expect(bpci('replay', '--file', file, '--genesis', path.join(set.dataDir, 'genesis.json'))).toMatchObject({ code: 0 });
});

it('has routine blocks held back only while nobody follows it', async () => {
  const asked: unknown[] = [];
  const between = createServer((request, response) => {
    if (request.url!.startsWith('/v1/events')) asked.push(request.headers.prefer);
    passOn(set.endpoint(0), request, response);
  });
  await new Promise<void>((resolve) => between.listen(0, '127.0.0.1', resolve));
  await stopRelay();
  relay = startRelay(`http://127.0.0.1:${(between.address() as { port: number }).port}`);
  try {
    await until('the relay to ask', async () => asked.length > 0);
    await reached((await (await report(direct, 'not-held')).finalised()).height);
    const leave = new AbortController();
    await fetch(`${url}/v1/events`, { signal: leave.signal });
    await until('the relay to ask anew', async () => asked.length > 1);
    leave.abort();
    await until('the relay to ask as at first', async () => asked.length > 2);
    expect(asked).toEqual(['hold=9; beats', undefined, 'hold=9; beats']);
  } finally {
    await stopRelay();
    between.closeAllConnections();
    between.close();
    relay = startRelay(set.endpoint(1), set.endpoint(2));
    await until('the relay to follow', async () => !(await status()).syncing);
  }
});

it.each([
  ['an old block', 'block', 'block 1 was sent where block'],
  ['what is no block', 'other', 'it has given no block for'],
])('leaves one that sends %s again and again', async (_, name, why) => {
  const event = `event: ${name}\ndata: ${JSON.stringify(await set.get(0, '/v1/blocks/1'))}\n\n`;
  const repeating = createServer((request, response) => {
    if (!request.url!.startsWith('/v1/events')) return void response.writeHead(404).end('{}');
    const timer = setInterval(() => response.write(event), 500);
    response.once('close', () => clearInterval(timer));
  });
  await new Promise<void>((resolve) => repeating.listen(0, '127.0.0.1', resolve));
  onTestFinished(() => void repeating.close().closeAllConnections());
  await stopRelay();
  relay = startRelay(`http://127.0.0.1:${(repeating.address() as { port: number }).port}`, set.endpoint(1), set.endpoint(2));
  await reached((await (await report(direct, 'new')).finalised()).height);
  expect(readFileSync(path.join(set.directory, 'relay', 'node.log'), 'utf8')).toContain(why);
});

it('is in sync in the end although the only one that answered at its start told too great a height', async () => {
  let areSilent = true;
  const sources = [0, 1, 2].map((index) =>
    createServer((request, response) => {
      if (index > 0 && areSilent) return void response.destroy();
      if (index > 0 || request.url !== '/v1/status') return passOn(set.endpoint(index), request, response);
      void set.status(0).then((told) => response.writeHead(200, { 'content-type': 'application/json' }).end(JSON.stringify({ ...told, height: told.height + 500 })));
    }),
  );
  onTestFinished(() => sources.forEach((source) => source.close().closeAllConnections()));
  for (const source of sources) await new Promise<void>((resolve) => source.listen(0, '127.0.0.1', resolve));
  await stopRelay();
  relay = startRelay(...sources.map((source) => `http://127.0.0.1:${(source.address() as { port: number }).port}`));
  await reached((await (await report(direct, 'misled')).finalised()).height);
  expect(await status()).toMatchObject({ syncing: true });
  areSilent = false;
  await until('the relay to be in sync', async () => !(await status()).syncing);
  await stopRelay();
  relay = startRelay(set.endpoint(1), set.endpoint(2));
  await until('the relay to follow', async () => !(await status()).syncing);
});

it('follows another when the one that it follows dies, and goes on where it was after a restart', async () => {
  await set.kill('SIGKILL', 1);
  const { height } = await (await report(direct, 'after')).finalised();
  await reached(height);
  expect(await stopRelay()).toBe(0);
  relay = startRelay(set.endpoint(2));
  await until('the relay to listen again', async () => (await status()).height >= height);
  await reached((await (await report(direct, 'again')).finalised()).height);
});

it('shows who is missing while the chain is halted, signed by a validator', async () => {
  await set.kill('SIGKILL', 3);
  const said = await until('the halt to be noticed', async () => [bpci('why-halted', '--endpoint', url).stdout].find((text) => text.includes('missing')));
  expect(said).toMatch(/missing +validator-1, (.|\n)*missing +validator-3, (.|\n)*stated by +validator-2 at .*, signature valid/);
});

it('stays ready in the halt, for it has all that there is, and not once nobody tells it so', async () => {
  const readyz = async () => (await fetch(`http://127.0.0.1:${ports[1]}/readyz`)).status;
  await until('the relay to see the halt', async () => (await status()).halted !== null);
  // It asks its sources every 19 s.
  for (let second = 0; second < 21; second++) {
    expect(await readyz()).toBe(200);
    await sleep(1_000);
  }
  await set.kill('SIGKILL', 2);
  await until('the relay to miss its only source', async () => (await readyz()) === 503);
});

it('with the genesis of another chain, says so and is never in sync', async () => {
  const former = path.join(set.directory, 'former');
  expect(bpci('init', '--data-dir', former, '--validator-set-size', '1', '--chain-id', set.genesis.chainId)).toMatchObject({ code: 0 });
  const [api, metrics] = (await freePorts(2)).map(String);
  const flags = ['--genesis', path.join(former, 'genesis.json'), '--data-dir', path.join(former, 'relay'), '--api-port', api!, '--metrics-port', metrics!];
  const kept = spawn(process.execPath, [BPCI, 'relay', ...flags, '--from', set.endpoint(0)]);
  onTestFinished(() => void kept.kill('SIGKILL'));
  let log = '';
  for (const stream of [kept.stdout, kept.stderr]) stream.on('data', (text: Buffer) => (log += text.toString()));
  await until('it to leave its source', async () => log.includes('leaving a validator'));
  expect(log).toMatch(/has another genesis than .*former\/relay/);
  expect(await (await fetch(`http://127.0.0.1:${api}/v1/status`)).json()).toMatchObject({ syncing: true });
});

it.each([
  [['--genesis', '/nowhere.json', '--from', 'http://127.0.0.1:1'], /nowhere\.json cannot be read/],
  [['--genesis', 'x', '--from', 'nonsense'], /nonsense/],
  [['--genesis', 'x'], /--from/],
])('%j ends with code 2 and one line', (flags, message) => {
  const { code, stderr } = bpci('relay', '--data-dir', path.join(set.directory, 'other'), ...flags);
  expect([code, stderr.trim().split('\n').length]).toEqual([2, 1]);
  expect(stderr).toMatch(message);
});
