// kubectl enc and a relay that has what the validators have dropped, also when there is no validator any more.
import { spawn, spawnSync, type ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { homeFiles } from '../../chain/node/config.js';
import { freePorts } from '../../chain/node/testing/freePorts.js';
import { BPCI, ProcessSet, until } from '../../chain/node/testing/processSet.js';
import { report, submit } from '../../chain/node/testing/testClient.js';

let set: ProcessSet;
let relay: ChildProcess;
let ports: number[];
const follower = new AbortController();
let [old, recent] = ['', ''];

const archive = () => `http://127.0.0.1:${ports[0]}`;
const genesis = () => path.join(set.dataDir, 'genesis.json');
const enc = (endpoint: string, ...flags: string[]) =>
  spawnSync(process.execPath, [path.join(path.dirname(BPCI), 'kubectl-enc.js'), ...flags, '--endpoints', endpoint, '--genesis', genesis()], { encoding: 'utf8', timeout: 60_000 });
const listed = (endpoint: string) => {
  const { stdout, stderr } = enc(endpoint, 'receipts', '--for', 'workload/cart', '-n', 'shop', '-o', 'json');
  return { ids: (JSON.parse(stdout) as { receiptId: string }[]).map(({ receiptId }) => receiptId), isWarned: stderr.includes('may be more receipts') };
};

async function startRelay(): Promise<void> {
  const flags = ['--genesis', genesis(), '--data-dir', path.join(set.directory, 'relay'), '--api-port', String(ports[0]), '--metrics-port', String(ports[1]), '--snapshot-sync-above', '0'];
  relay = spawn(process.execPath, [BPCI, 'relay', ...flags, '--from', set.endpoint(0)], { stdio: 'ignore' });
  await until('the relay to listen', async () => (await fetch(`${archive()}/v1/status`)).ok);
}

/** The id of a new receipt that the relay has too. */
async function newReceipt(): Promise<string> {
  const transaction = report(set, (await set.status(0)).height + 100);
  await submit(set, 0, [transaction]);
  await until('the relay to have it', async () => (await fetch(`${archive()}/v1/transactions/${transaction.id}`)).ok);
  return transaction.id;
}

beforeAll(async () => {
  set = await ProcessSet.create(1, '--block-time', '100ms');
  const { config } = homeFiles(set.home(0));
  writeFileSync(config, JSON.stringify({ ...(JSON.parse(readFileSync(config, 'utf8')) as object), snapshotEvery: 10, snapshotSyncAbove: 10, retainBlocks: 200 }));
  ports = await freePorts(2);
  set.start(0);
  await startRelay();
  // With a follower, the relay has no blocks held back.
  await fetch(`${archive()}/v1/events`, { signal: follower.signal }).then(({ body }) => void body!.pipeTo(new WritableStream()).catch(() => undefined));
  await until('the first block', async () => (await set.status(0)).height > 0);
  old = await newReceipt();
  await until('it to be dropped', async () => (await fetch(`${set.endpoint(0)}/v1/receipts/${old}`)).status === 410);
  recent = await newReceipt();
  follower.abort();
}, 120_000);

afterAll(async () => {
  relay.kill('SIGKILL');
  await set.destroy();
});

it("gives a validator's copy of a receipt where there is one, and else its own", () => {
  expect(enc(archive(), 'verify', recent)).toMatchObject({ status: 0, stdout: expect.stringContaining('signed by validator-0') });
  expect(enc(archive(), 'verify', old)).toMatchObject({ status: 0, stdout: expect.stringContaining("an archive's copy") });
});

it('lists all receipts of an object, where the validator warns', () => {
  const [own, theirs] = [listed(archive()), listed(set.endpoint(0))];
  expect([own, theirs.ids.includes(old), theirs.isWarned]).toEqual([{ ids: [recent, old], isWarned: false }, false, true]);
});

it.each([[[]], [['--to', '100']]])('proves a history beside the validator, although it rests behind that: %j', (flags) => {
  expect(enc(`${set.endpoint(0)},${archive()}`, 'history', '--in', 'shop', ...flags)).toMatchObject({ status: 0, stdout: expect.stringContaining(old) });
});

it('is what the validator refers to, which does not say that there is no receipt', () => {
  expect(enc(set.endpoint(0), 'verify', old)).toMatchObject({ status: 2, stderr: expect.stringContaining('archive') });
});

it('outlives the validators: what is saved from it verifies offline', async () => {
  await set.kill('SIGKILL', 0);
  relay.kill('SIGTERM');
  await once(relay, 'exit');
  await startRelay();
  const folder = path.join(set.directory, 'saved');
  expect(enc(archive(), 'receipts', '--for', 'workload/cart', '-n', 'shop', '--save', folder)).toMatchObject({ status: 0, stdout: expect.stringContaining('2 saved') });
  for (const id of [old, recent]) expect(enc('http://127.0.0.1:1', 'verify', '--offline', path.join(folder, `${id}.json`))).toMatchObject({ status: 0 });
  // It may be behind, so it does not say that there is none.
  expect(enc(archive(), 'verify', 'ab'.repeat(32))).toMatchObject({ status: 2, stderr: expect.stringContaining('no validator answers this relay') });
  expect(enc(archive(), 'receipts', '--for', 'workload/other', '-n', 'shop')).toMatchObject({ status: 2, stderr: expect.stringContaining('it may be behind') });
}, 60_000);
