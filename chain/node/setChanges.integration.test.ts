// Real validators whose set grows from 4 to 5 and shrinks to 4 again under load, by the commands of bpci: the chain never stops, and whoever trusts the genesis can check all of it.
import { spawn } from 'node:child_process';
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import type { ReceiptBundle, SetStep } from '../../receipts/types.js';
import { verifyReceipt } from '../../receipts/verify/verifyReceipt.js';
import { createChainClient } from '../client/chainClient.js';
import type { NewValidator } from '../types.js';
import type { NodeStatus } from './api/context.js';
import { homeFiles } from './config.js';
import { MempoolLog } from './storage/mempoolLog.js';
import { freePorts } from './testing/freePorts.js';
import { BPCI, bpci, bpciBeside, ProcessSet, until } from './testing/processSet.js';
import { ofOperator, report, submit, type TestTransaction } from './testing/testClient.js';

let set: ProcessSet;
let loading = true;
let load: Promise<void>;
let longestPauseMs = 0;
const acknowledged: TestTransaction[] = [];

beforeAll(async () => {
  set = await ProcessSet.create(4, '--block-time', '500ms');
  set.start(...set.all);
  await until('a first block', async () => (await set.status(0)).height > 0);
  load = offer();
});
afterAll(async () => {
  loading = false;
  await load?.catch(() => undefined);
  await set.destroy();
});

/** A few transactions at a time to validator 0, and how long the chain stood still at most. */
async function offer(): Promise<void> {
  let last = { height: 0, at: Date.now() };
  while (loading) {
    const { height } = await until('an answer', () => set.status(0));
    if (height > last.height) {
      longestPauseMs = Math.max(longestPauseMs, Date.now() - last.at);
      last = { height, at: Date.now() };
    }
    const transactions = Array.from({ length: 3 }, () => report(set, height + 500));
    await submit(set, 0, transactions);
    acknowledged.push(...transactions);
    await new Promise((resolve) => setTimeout(resolve, 40));
  }
}

async function run(...flags: string[]): Promise<string> {
  const { code, stdout, stderr } = await bpciBeside(...flags, '--endpoint', set.endpoint(0));
  expect([code, stderr]).toEqual([0, '']);
  return stdout;
}
async function change(flags: string[], signers: number[]): Promise<string> {
  const file = path.join(set.directory, `change-${flags.join('').replace(/\W/g, '')}.json`);
  expect(await run('validators', 'propose', ...flags, '--reason', 'a test', '--out', file)).toMatch(/counts +until 20/);
  const early = await bpciBeside('validators', 'submit', file, '--key', operatorKey(), '--endpoint', set.endpoint(0));
  expect([early.code, early.stderr]).toEqual([2, expect.stringMatching(/TooFewSignatures/)]);
  for (const index of signers) expect(await bpciBeside('validators', 'sign', file, '--home', set.home(index))).toMatchObject({ code: 0, stderr: '', stdout: expect.stringMatching(/^the change (?:adds|removes) \S.* \(key [0-9a-f]{64}\)/) as string });
  const done = await run('validators', 'submit', file, '--key', operatorKey());
  const again = await bpciBeside('validators', 'submit', file, '--key', operatorKey(), '--endpoint', set.endpoint(0));
  expect([again.code, again.stderr]).toEqual([2, expect.stringMatching(/that change is made already, and nothing was sent; from block \d+ on/)]);
  return done;
}
const operatorKey = () => path.join(set.dataDir, 'keys', 'operator.key');
const passes = (index: number, blocks: number) =>
  until(`validator ${index} to answer`, () => set.status(index)).then(({ height }) => until(`validator ${index} to go on`, async () => (await set.status(index)).height >= height + blocks));

describe('a set that changes', () => {
  it('takes in a fifth, which needs stake and a quorum’s signatures, and then votes', async () => {
    const { index, file } = await set.addCandidate();
    set.start(index);
    await until('the candidate to answer', () => set.status(index));
    await expect(set.get(index, '/v1/validators/steps')).rejects.toThrow(/NotYet/);
    const { ed25519PublicKey } = JSON.parse(readFileSync(file, 'utf8')) as NewValidator;
    await run('stake', 'bond', '--key', operatorKey(), '--account', ed25519PublicKey, '--name', 'validator-4', '--amount', '2000');
    expect(await change(['--add', file], [0, 1, 2])).toMatch(/5 validators sign: validator-4 come/);
    await until('the newcomer to vote', async () => (await set.status(4)).index === 4 && !(await set.status(4)).syncing);
    expect(await run('validators')).toMatch(/4 of 5(.|\n)*validator-4(.|\n)*in force/);
    // Of five, four decide: now it takes the newcomer.
    await set.kill('SIGKILL', 3);
    await passes(0, 4);
    set.start(3);
    await passes(3, 2);
  });

  it('parts from one, which goes on following and gets its stake back', async () => {
    expect(await change(['--remove', 'validator-3'], [0, 1, 2, 3])).toMatch(/4 validators sign: validator-3 go/);
    await until('the one to be out', async () => (await set.status(3)).index === null);
    await passes(3, 4);
    expect(await run('stake', 'unbond', '--key', path.join(set.home(3), 'validator.key'), '--amount', '2000')).toMatch(/2000 BPI of account validator-3 are released at/);
    expect((await set.status(4)).validators.map(({ address }) => address)).toEqual(['validator-0', 'validator-1', 'validator-2', 'validator-4']);
  });

  it('has those say in their logs that they came or went, and nobody else', () => {
    const said = (index: number) => readFileSync(homeFiles(set.home(index)).log, 'utf8').match(/this node (?:votes|only follows) from now on/g) ?? [];
    expect([0, 1, 2, 3, 4].flatMap(said).toSorted()).toEqual(['this node only follows from now on', 'this node votes from now on']);
  });

  it('never stopped meanwhile, and lost nothing', async () => {
    loading = false;
    await load;
    expect(acknowledged.length).toBeGreaterThan(50);
    for (const index of set.all) for (const { id } of acknowledged.slice(-20)) await until(`${id} at ${index}`, () => set.get(index, `/v1/transactions/${id}`));
    for (const { id } of acknowledged) expect(await set.get(0, `/v1/transactions/${id}`)).toMatchObject({ result: { outcome: 'applied' } });
    // Not a speed: what a halt would be, in which the chain waits for somebody.
    expect(longestPauseMs).toBeLessThan(20_000);
  });

  it('gets from the one that left what it had acknowledged, though that is more than one answer holds', async () => {
    const validUntil = (await set.status(0)).height + 500;
    const backlog = Array.from({ length: 80 }, () => ofOperator(set, validUntil, 'evidence.transaction', { raw: 'x'.repeat(128 * 1024) }));
    await set.kill('SIGKILL', 3);
    const { log } = await MempoolLog.open(homeFiles(set.home(3)).mempool);
    await Promise.all(backlog.map(({ raw }) => log.append(raw)));
    await log.close();
    set.start(3);
    for (const { id } of backlog) expect(await until(`${id} in a block`, () => set.get(0, `/v1/transactions/${id}`))).toHaveProperty('result');
  });

  it('is followed from the genesis by a client and by receipts, across both changes', async () => {
    const client = createChainClient({ endpoints: [0, 1, 2, 4].map((i) => set.endpoint(i)), genesis: set.genesis });
    await client.start();
    const { height } = client.head();
    const changes = await client.validatorChanges();
    expect(changes.map(({ set: { validators } }) => validators.length)).toEqual([5, 4]);
    await until('the client to see new blocks', async () => client.head().height > height);
    await client.stop();
    const last = acknowledged.at(-1)!;
    const bundle = await set.get<ReceiptBundle>(4, `/v1/receipts/${last.id}`);
    expect(verifyReceipt(bundle, { chainId: 'test-net', validatorSet: set.genesis.validatorSet })).toMatchObject({ ok: true });
    const trust = { chainId: 'test-net', validatorSet: set.genesis.validatorSet, changes };
    for (const { id } of [acknowledged[0]!, acknowledged[acknowledged.length >> 1]!, last]) expect(verifyReceipt(await set.get<ReceiptBundle>(0, `/v1/receipts/${id}`), trust)).toMatchObject({ ok: true });
    expect(bpci('replay', '--home', set.home(4))).toMatchObject({ code: 0 });
  });

  it('is followed by a new relay that was given the changes, and a validator is not started with some that skip one', async () => {
    const { steps } = await set.get<{ steps: SetStep[] }>(0, '/v1/validators/steps');
    const saved = (changes: SetStep[]): string[] => {
      const file = path.join(set.directory, `changes-${changes.length}.json`);
      writeFileSync(file, JSON.stringify({ version: 1, chainId: 'test-net', changes }));
      return ['--validator-changes', file];
    };
    const [api, metrics] = (await freePorts(2)).map(String) as [string, string];
    const flags = ['--genesis', path.join(set.dataDir, 'genesis.json'), '--data-dir', path.join(set.directory, 'relay'), '--api-port', api, '--metrics-port', metrics, '--from', set.endpoint(0)];
    const relay = spawn(process.execPath, [BPCI, 'relay', ...flags, ...saved(steps)], { stdio: 'ignore' });
    onTestFinished(() => void relay.kill('SIGKILL'));
    const { height } = await until('the relay to be in sync', async () => [(await (await fetch(`http://127.0.0.1:${api}/v1/status`)).json()) as NodeStatus].find(({ syncing }) => !syncing));
    expect(height).toBeGreaterThanOrEqual(steps[1]!.header.height);
    expect(bpci('start', '--home', set.home(3), ...saved(steps.slice(1)))).toMatchObject({ code: 2, stderr: expect.stringMatching(/--validator-changes .*not the changes of chain "test-net" from its genesis on/) as string });
  });

  it('is known to a newcomer before it is a member, if that is told from whom to catch up', async () => {
    const { index } = await set.addCandidate();
    const [{ catchUp }, { height }] = [homeFiles(set.home(index)), await set.status(0)];
    writeFileSync(catchUp, `${set.endpoint(0)}\n${set.endpoint(1)}\n`);
    set.start(index);
    const first = await until('the newcomer to answer', () => set.status(index));
    expect([first.height >= height, first.index, existsSync(catchUp)]).toEqual([true, null, false]);
    expect(first.validators.map(({ address }) => address)).toEqual((await set.status(0)).validators.map(({ address }) => address));
  });
});
