// A candidate's home, and what its holder says of itself later on: the same as was written when the home was made.
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { loadNodeConfig, loadNodeFile } from '../../chain/node/config.js';
import { introduction, makeCandidate } from './candidate.js';
import { createNetwork, portsOf } from './network.js';

const PEER = { host: 'candidate.example', port: 21_304 };
let folder: string;
const at = (name: string) => path.join(folder, name);

beforeAll(async () => {
  folder = mkdtempSync(path.join(os.tmpdir(), 'enc-candidate-'));
  await createNetwork({ dataDir: at('network'), chainId: 'test-chain', validators: 1, blockTimeMs: 1_000, finalityThreshold: 67, accounts: [], ports: portsOf(21_001, 21_101), peers: [] });
  await makeCandidate({ from: at('network/validator-0'), home: at('home'), name: 'newcomer', peerAddress: PEER, apiPort: 21_001, metricsPort: 21_101, out: at('newcomer.json') });
});
afterAll(() => rmSync(folder, { recursive: true }));

describe('a candidate', () => {
  it('of another party, which has nobody’s home directory, needs the genesis document alone, and is reached from elsewhere', async () => {
    const made = { home: at('elsewhere'), name: 'partner', peerAddress: PEER, apiPort: 21_001, metricsPort: 21_101, out: at('partner.json') };
    await makeCandidate({ from: at('network/genesis.json'), ...made });
    expect(loadNodeConfig(at('elsewhere'))).toMatchObject({ name: 'partner', peer: { host: '0.0.0.0', port: 21_304 }, peers: [] });
    await expect(makeCandidate({ ...made, from: at('nowhere'), home: at('third'), out: at('third.json') })).rejects.toThrow(/nowhere/);
  });
  it('is made on a new volume, and its home stays where its file cannot be written', async () => {
    mkdirSync(at('volume/lost+found'), { recursive: true });
    const made = { from: at('network/genesis.json'), home: at('volume'), name: 'late', peerAddress: PEER, apiPort: 21_001, metricsPort: 21_101 };
    await expect(makeCandidate({ ...made, out: '/proc/none/late.json' })).rejects.toThrow(`the home is whole, and "bpci validators introduce --home ${at('volume')}`);
    await expect(makeCandidate({ ...made, out: at('late.json') })).rejects.toThrow('holds a home already');
    expect(introduction(at('volume'), PEER)).toMatchObject({ address: 'late' });
  });
  it('at an address of IPv6 listens there, as a founder does', async () => {
    const peerAddress = { host: '2001:db8::1', port: 21_304 };
    await makeCandidate({ from: at('network/genesis.json'), home: at('six'), name: 'six', peerAddress, apiPort: 21_001, metricsPort: 21_101, out: at('six.json') });
    await createNetwork({ dataDir: at('founded'), chainId: 'test-chain', validators: 1, blockTimeMs: 1_000, finalityThreshold: 67, accounts: [], ports: portsOf(21_001, 21_101), peers: [peerAddress] });
    for (const home of ['six', 'founded/validator-0']) expect(loadNodeConfig(at(home)).peer).toEqual({ host: '::', port: 21_304 });
  });
  it('listens for links where the home does that it is made from, and keeps as much', async () => {
    const from = at('network/validator-0');
    writeFileSync(path.join(from, 'node.json'), JSON.stringify({ ...loadNodeFile(from), peer: { host: '::', port: 21_300 }, retainBlocks: 9_000 }));
    await makeCandidate({ from, home: at('like'), name: 'like', peerAddress: PEER, apiPort: 21_001, metricsPort: 21_101, out: at('like.json') });
    expect(loadNodeFile(at('like'))).toMatchObject({ api: { host: '127.0.0.1' }, peer: { host: '::', port: 21_304 }, retainBlocks: 9_000 });
  });
});

describe('introduction', () => {
  it('says of a home what was written when it was made', () => {
    expect(introduction(at('home'), PEER)).toEqual(JSON.parse(readFileSync(at('newcomer.json'), 'utf8')));
  });
  it('calls a member of the genesis, which may come back, by its name there', () => {
    expect(introduction(at('network/validator-0'), PEER)).toMatchObject({ address: 'validator-0', endpoint: 'candidate.example:21304' });
  });
  it('refuses a home that nothing names', () => {
    const file = at('home/node.json');
    const { name: _, ...nameless } = JSON.parse(readFileSync(file, 'utf8')) as { name: string };
    writeFileSync(file, JSON.stringify(nameless));
    expect(() => introduction(at('home'), PEER)).toThrow(/neither its genesis nor its node.json names it/);
  });
});
