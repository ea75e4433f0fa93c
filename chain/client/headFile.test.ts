// A restarted client takes up the chain where it was, and cannot be led back before it.
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { testCertificate, testHeader, testValidators } from '../../receipts/testing/testValidators.js';
import { validatorsHash } from '../../receipts/validatorSet.js';
import { code } from './testing/errorCode.js';
import type { FakeChain } from './testing/fakeChain.js';
import { FakeNetwork } from './testing/network.js';
import { strangersChain } from './testing/strangers.js';

let network: FakeNetwork;
beforeEach(async () => {
  network = await new FakeNetwork().start();
});
afterEach(() => network.stop());

describe('a saved head', () => {
  let folder: string;
  let headFile: string;
  beforeEach(() => {
    folder = mkdtempSync(path.join(os.tmpdir(), 'enc-head-'));
    headFile = path.join(folder, 'deeper', 'head.json');
  });
  afterEach(async () => {
    await network.stop();
    rmSync(folder, { recursive: true, force: true });
  });
  const savedAt = async (height: number) => {
    const client = await network.startedClient({ headFile });
    while (network.chain.height < height) network.chain.commit();
    await expect.poll(() => client.head().height).toBe(height);
    await client.stop();
    return (JSON.parse(readFileSync(headFile, 'utf8')) as { header: { height: number } }).header.height;
  };

  it('is where a restarted client goes on, checking every header since', async () => {
    expect(await savedAt(3)).toBe(3);
    for (let i = 0; i < 20; i++) network.chain.commit();
    const client = await network.startedClient({ headFile });
    expect(client.head().height).toBe(23);
    expect(
      network.validators.flatMap(({ requests }) => requests).filter((request) => request.startsWith('GET /v1/headers?from=4&')).length,
    ).toBeGreaterThan(0);
  });

  it.each<[string, (headers: object[]) => object[], RegExp]>([
    ['none', () => [], /no header from 4 on/],
    ['some that do not follow it', (headers) => headers.slice(1), /block 5 does not follow block 3/],
  ])('has every validator asked for the headers since, while they give %s', async (_, lie, fault) => {
    await savedAt(3);
    for (let i = 0; i < 3; i++) network.chain.commit();
    for (const liar of network.validators) liar.tamper = (answer, where) => (where === '/v1/headers' ? lie(answer as object[]) : answer);
    const faults = Array(4).fill({ fault: expect.stringMatching(fault) as string }) as object[];
    await expect(network.startedClient({ headFile, timing: { callMs: 1_000 } })).rejects.toMatchObject({ code: 'Unverified', details: { faults } });
  });

  it('is left for the latest where no validator has the headers since', async () => {
    await savedAt(3);
    for (let i = 0; i < 20; i++) network.chain.commit();
    for (const validator of network.validators) validator.keptFrom = 20;
    expect((await network.startedClient({ headFile })).head().height).toBe(23);
  });

  it('is left for the latest after thousands of blocks', async () => {
    await savedAt(3);
    for (let i = 0; i < 5_001; i++) network.chain.commit();
    expect((await network.startedClient({ headFile })).head().height).toBe(5_004);
    expect(network.validators.flatMap(({ requests }) => requests).filter((request) => request.startsWith('GET /v1/headers?from=4&'))).toEqual([]);
  }, 120_000);

  it('cannot be gone back behind', async () => {
    await savedAt(5);
    for (const validator of network.validators) validator.frozenAt = 2;
    await expect(network.startedClient({ headFile, timing: { startMs: 300 } })).rejects.toThrow(code('Timeout', /before block 5/));
  });

  const written = (chain: FakeChain): string => {
    const { header, certificate } = chain.snapshots[1]!;
    const file = path.join(folder, 'head.json');
    writeFileSync(file, JSON.stringify({ header, certificate }));
    return file;
  };

  it('under later validators than those of the genesis is taken up when validators are there that know them', async () => {
    const first = testValidators(4, 67, 5);
    const { set } = network.chain.validators;
    const header = testHeader(first.set, { height: 1, nextValidatorsHash: validatorsHash(set) });
    const [behind, ...others] = network.validators;
    for (const validator of others) validator.steps = [{ header, certificate: testCertificate(first, header, [0, 1, 2]), set }];
    network.chain.commit();
    await Promise.all(others.map((validator) => validator.stop()));
    const client = network.client({ headFile: written(network.chain), genesis: { ...network.chain.genesis, validatorSet: first.set } });
    const started = client.start();
    await expect.poll(() => behind!.requests.length).toBeGreaterThan(2);
    await Promise.all(others.map((validator) => validator.start()));
    await started;
    expect(client.head().height).toBe(2);
  });

  it('of another chain is refused', async () => {
    await expect(network.startedClient({ headFile: written(strangersChain), timing: { startMs: 300 } })).rejects.toThrow(code('Timeout', /remove the file if the chain was made anew/));
  });

  it('that is cut off is refused, and its file named', async () => {
    const file = path.join(folder, 'head.json');
    writeFileSync(file, '{"header":');
    await expect(network.startedClient({ headFile: file })).rejects.toThrow(code('BadConfiguration', /head\.json is malformed/));
  });
});
