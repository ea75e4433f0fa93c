// A network is made in a directory that is not there yet, or in an empty one, which may be a volume that nothing can replace.
import { existsSync, mkdirSync, readdirSync, statSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { expect, it } from 'vitest';
import { homeFiles, loadNodeFile } from '../../chain/node/config.js';
import { temporaryDirectory } from '../../chain/node/testing/temporaryDirectory.js';
import { createNetwork, homeOf, movePorts, openNetwork, portsOf } from './network.js';

const settings = { chainId: 'test-chain', validators: 1, blockTimeMs: 1_000, finalityThreshold: 67 };

it.each([true, false])('makes a network where the directory is there already: %s', async (isThere) => {
  const parent = temporaryDirectory();
  const dataDir = path.join(parent, 'network');
  if (isThere) mkdirSync(path.join(dataDir, 'lost+found'), { recursive: true });
  const before = isThere ? statSync(dataDir).ino : undefined;
  await createNetwork({ ...settings, dataDir, accounts: [], ports: portsOf(21_001, 21_101), peers: [] });
  expect(openNetwork(dataDir, settings).chainId).toBe('test-chain');
  expect([readdirSync(parent), readdirSync(dataDir)]).toEqual([['network'], ['genesis.json', 'keys', ...(isThere ? ['lost+found'] : []), 'validator-0']]);
  if (isThere) expect(statSync(dataDir).ino).toBe(before);
});

it('makes none where one is, and says so', async () => {
  const network = { ...settings, dataDir: path.join(temporaryDirectory(), 'network'), accounts: [], ports: portsOf(21_001, 21_101), peers: [] };
  await createNetwork(network);
  await expect(createNetwork(network)).rejects.toThrow('holds a network already; nothing was overwritten');
});

it('names the hidden folder that a killed run has left, and leaves it there', async () => {
  const dataDir = temporaryDirectory();
  mkdirSync(path.join(dataDir, '.4711.tmp'));
  await expect(createNetwork({ ...settings, dataDir, accounts: [], ports: portsOf(21_001, 21_101), peers: [] })).rejects.toThrow('holds .4711.tmp, a network that was begun and not finished; empty the directory');
  expect(readdirSync(dataDir)).toEqual(['.4711.tmp']);
});

it('makes none whose validators could not listen', async () => {
  const network = { ...settings, validators: 4, dataDir: path.join(temporaryDirectory(), 'network'), accounts: [], peers: [] };
  await expect(createNetwork({ ...network, ports: portsOf(65_500, 21_101) })).rejects.toThrow('above 65535; choose a lower one');
  await expect(createNetwork({ ...network, ports: portsOf(21_001, 21_001) })).rejects.toThrow('choose ports further apart');
  expect(existsSync(network.dataDir)).toBe(false);
});

const rich = (name: string) => ({ name, roles: [], balance: 999_999_999e6, stake: 999_999_999e6 });

it.each([
  [{ accounts: ['a', 'b', 'c', 'd', 'e'].map(rich) }, /accounts: add up to more than .*; lower balances or stakes/],
  [{ accounts: [rich('creator')] }, '--account creator: that name is taken'],
  [{ peers: [{ host: 'h', port: 21_001 }] }, 'the port of --peer h:21001 and --api-port would both be 21001'],
  [{ peers: [{ host: 'h', port: 21_300 }], ports: portsOf(21_001, 21_001) }, '--metrics-port and --api-port would both be 21001'],
])('makes none that could not start, and leaves nothing behind: %#', async (given, message) => {
  const dataDir = temporaryDirectory();
  await expect(createNetwork({ ...settings, dataDir, accounts: [], ports: portsOf(21_001, 21_101), peers: [], ...given })).rejects.toThrow(message);
  expect(readdirSync(dataDir)).toEqual([]);
});

it('makes none where no folder can be made, and says so', async () => {
  const network = { ...settings, accounts: [], ports: portsOf(21_001, 21_101), peers: [] };
  await expect(createNetwork({ ...network, dataDir: '/proc/enc' })).rejects.toThrow('--data-dir /proc/enc: no folder can be made there (ENOENT)');
});

it('moves the ports of a local network, and keeps all else that its node.json says', async () => {
  const dataDir = temporaryDirectory();
  await createNetwork({ ...settings, validators: 3, dataDir, accounts: [], ports: portsOf(21_001, 21_101), peers: [] });
  const [home, local, far] = [homeOf(dataDir, 1), (port: number) => ({ host: '127.0.0.1', port }), { host: 'far', port: 7 }];
  const own = { retainBlocks: 300_000, logLevel: 'debug' };
  writeFileSync(homeFiles(home).config, JSON.stringify({ ...loadNodeFile(home), ...own, api: { host: '0.0.0.0', port: 21_201 }, peers: [local(21_300), local(21_301), far] }));
  await movePorts(dataDir, 3, portsOf(28_001, 28_101));
  expect(loadNodeFile(home)).toEqual({ ...own, api: { host: '0.0.0.0', port: 28_201 }, metrics: local(28_102), peer: local(28_301), peers: [local(28_300), local(28_301), far] });
});

it('moves nothing of a network that was made with --peer', async () => {
  const dataDir = temporaryDirectory();
  await createNetwork({ ...settings, dataDir, accounts: [], ports: portsOf(21_001, 21_101), peers: [{ host: '127.0.0.1', port: 21_300 }] });
  const before = loadNodeFile(homeOf(dataDir, 0));
  await expect(movePorts(dataDir, 1, portsOf(28_001, 28_101))).rejects.toThrow('start each with "bpci start --home');
  expect(loadNodeFile(homeOf(dataDir, 0))).toEqual(before);
});
