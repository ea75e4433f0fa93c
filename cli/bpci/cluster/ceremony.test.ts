// The ceremony's rules: whose identity is believed, which genesis comes of them, and which genesis a member takes.
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { chmodSync, copyFileSync, existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { generateEd25519 } from '../../../crypto/ed25519.js';
import { loadValidatorKeys } from '../../../chain/client/keyFile.js';
import { homeFiles, loadNodeConfig } from '../../../chain/node/config.js';
import type { KubeApi } from '../../../kube/kubeApi.js';
import { testStep } from '../../../receipts/testing/testValidators.js';
import { assembleGenesis, missingMembers } from './assembleGenesis.js';
import { conduct } from './conduct.js';
import { awaitFirstBlock } from './firstBlock.js';
import { openHome, type Home } from './home.js';
import { accountIdentity, readIdentity, type PublicIdentity } from './identity.js';
import { parseSettings, type ClusterSettings } from './settings.js';

const CHAIN = 'test-chain';
const settings: ClusterSettings = parseSettings(
  {
    chainId: CHAIN,
    agreementHash: 'ab'.repeat(32),
    blockTimeMs: 2_000,
    finalityThreshold: 67,
    ports: { api: 21_001, metrics: 21_101, peer: 21_300, ceremony: 21_500 },
    validators: ['v-0', 'v-1', 'v-2'].map((name) => ({ name, host: `${name}.peers` })),
    accounts: [
      { name: 'operator-0', roles: ['operator'], balance: 10, stake: 0, host: 'operator-0.peers' },
      { name: 'bank', roles: ['party'], balance: 10, stake: 0, publicKey: generateEd25519().publicKey },
    ],
  },
  'test',
);

let folder: string;
let homes: Map<string, Home>;
let identities: Map<string, PublicIdentity>;
beforeAll(async () => {
  folder = mkdtempSync(path.join(os.tmpdir(), 'enc-ceremony-'));
  homes = new Map();
  for (const name of ['v-0', 'v-1', 'v-2']) homes.set(name, await openHome(path.join(folder, name), 'validator', name, settings));
  homes.set('operator-0', await openHome(path.join(folder, 'operator-0'), 'account', 'operator-0', settings));
  identities = new Map([...homes].map(([name, { identity }]) => [name, identity]));
});
afterAll(() => rmSync(folder, { recursive: true, force: true }));

/** A validator's API that gives this answer to everything. */
async function answering(answer: (path?: string, host?: string) => unknown): Promise<{ port: number; close: () => void }> {
  const server = createServer(({ url, headers }, response) => response.end(JSON.stringify(answer(url, headers.host))));
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  const close = () => {
    server.closeAllConnections();
    server.close();
  };
  return { port: (server.address() as AddressInfo).port, close };
}

describe('an identity', () => {
  const identity = accountIdentity(CHAIN, 'operator-0', generateEd25519());
  it('is believed as it was signed', () => expect(readIdentity(JSON.parse(JSON.stringify(identity)), CHAIN, 'operator-0')).toEqual(identity));
  it.each<[string, unknown, RegExp]>([
    ['of another name', { ...identity, name: 'operator-1' }, /calls itself operator-1/],
    ['of another chain', { ...identity, chainId: 'other' }, /is of chain other/],
    ['with an exchanged key', { ...identity, ed25519PublicKey: generateEd25519().publicKey }, /signature does not fit/],
    ['with a member more', { ...identity, privateKey: '00' }, /no such member/],
    ['that is nothing', null, /an object/],
  ])('%s is not', (_, answer, why) => expect(readIdentity(answer, CHAIN, 'operator-0')).toMatch(why));
});

describe('the genesis', () => {
  it('waits for everyone, by name', () => {
    expect(missingMembers(settings, new Map())).toEqual(['v-0', 'v-1', 'v-2', 'operator-0']);
    expect(() => assembleGenesis(settings, new Map(), generateEd25519())).toThrow(/without v-0, v-1, v-2, operator-0/);
  });

  it('has everyone in the order of the settings, the agreement, and no private key', () => {
    const genesis = assembleGenesis(settings, identities, generateEd25519());
    expect(genesis.validatorSet.validators.map(({ address }) => address)).toEqual(['v-0', 'v-1', 'v-2']);
    expect(genesis.agreementHash).toBe('ab'.repeat(32));
    const privateKeys = [...homes.keys()].flatMap((name) => {
      const file = path.join(folder, name, name.startsWith('v') ? 'validator.key' : 'account.key');
      expect(statSync(file).mode & 0o077).toBe(0);
      return [...readFileSync(file, 'utf8').matchAll(/"privateKey": "(\w+)"/g)].map(([, key]) => key!);
    });
    expect(privateKeys).toHaveLength(7);
    const shown = JSON.stringify([genesis, ...identities.values()]);
    expect(privateKeys.filter((key) => shown.includes(key))).toEqual([]);
  });

  it('is not made of a proof that is somebody else’s', () => {
    const stolen = { ...identities.get('v-1')!, bls: identities.get('v-0')!.bls! };
    expect(() => assembleGenesis(settings, new Map(identities).set('v-1', stolen), generateEd25519())).toThrow(/the genesis would not be good: validatorSet/);
  });

  it('is not taken from another party, whose validator may hold any', async () => {
    const { identity } = await openHome(path.join(folder, 'partner-0'), 'validator', 'partner-0', settings);
    const theirs = assembleGenesis({ ...settings, validators: [{ name: 'partner-0', host: 'partner' }] }, new Map(identities).set('partner-0', identity), generateEd25519());
    const { port, close } = await answering(() => theirs);
    const keys = { ed25519PublicKey: identity.ed25519PublicKey, blsPublicKey: identity.bls!.publicKey, blsProofOfPossession: identity.bls!.proofOfPossession };
    const here = { ...settings, ports: { ...settings.ports, api: port }, validators: [...settings.validators, { name: 'partner-0', host: '127.0.0.1', keys }] };
    const published: unknown[] = [];
    const api = { get: () => Promise.resolve({ metadata: { resourceVersion: '1' } }), patch: (...patch: unknown[]) => Promise.resolve(published.push(patch)) } as unknown as KubeApi;
    const ceremony = conduct({ settings: here, api, place: { namespace: 'enc', name: 'genesis' }, print: () => undefined, timeoutMs: 1 });
    await expect(ceremony).rejects.toThrow(/was left by v-0, v-1, v-2, operator-0/);
    expect(published).toEqual([]);
    close();
  });

  it('has the key that a member shows when the last has come, not that of a volume which it has lost since', async () => {
    const [lost, present] = [generateEd25519(), generateEd25519()];
    const [ofAccount, ofValidator] = [[lost, present].map((key) => accountIdentity(CHAIN, 'operator-0', key)), [null, identities.get('v-0')]];
    const { port, close } = await answering((_, host) => (host!.startsWith('localhost') ? ofAccount : ofValidator).shift());
    const here = { ...settings, ports: { ...settings.ports, api: 1, ceremony: port }, validators: [{ name: 'v-0', host: '127.0.0.1' }], accounts: [{ ...settings.accounts[0]!, host: 'localhost' }] };
    const published: unknown[] = [];
    const api = { get: () => Promise.resolve({ metadata: { resourceVersion: '1' } }), patch: (...patch: unknown[]) => Promise.resolve(published.push(patch)) } as unknown as KubeApi;
    await conduct({ settings: here, api, place: { namespace: 'enc', name: 'genesis' }, print: () => undefined, timeoutMs: 10_000 }).finally(close);
    expect([lost, present].map(({ publicKey }) => JSON.stringify(published).includes(publicKey))).toEqual([false, true]);
  });

  it('of kept volumes is published again only under the values that it began with', async () => {
    const kept = assembleGenesis(settings, identities, generateEd25519());
    const { port, close } = await answering((asked) => (asked === '/v1/genesis' ? kept : {}));
    const here = { ...settings, ports: { ...settings.ports, api: port }, validators: [{ name: 'v-0', host: '127.0.0.1' }] };
    const published: unknown[] = [];
    const api = { get: () => Promise.resolve({ metadata: { resourceVersion: '1' } }), patch: (...patch: unknown[]) => Promise.resolve(published.push(patch)) } as unknown as KubeApi;
    const install = (change: object) => conduct({ settings: { ...here, ...change }, api, place: { namespace: 'enc', name: 'genesis' }, print: () => undefined, timeoutMs: 1 });
    await expect(install({ agreementHash: '' })).rejects.toThrow(`chain.agreementHash is '', but the chain on the kept volumes began with '${settings.agreementHash}'`);
    await expect(install({ blockTimeMs: 500, finalityThreshold: 80 })).rejects.toThrow(/blockTimeMs is '500', .* '2000'; chain.finalityThreshold is '80', .* '67'.*or begin a new chain/);
    expect(published).toEqual([]);
    await install({});
    expect(published).toHaveLength(1);
    close();
  });
});

describe('a member', () => {
  const reopened = (name: string) => openHome(path.join(folder, name), name.startsWith('v') ? 'validator' : 'account', name, settings);

  it('refuses a genesis with another key under its name, and keeps none', async () => {
    const impostor = await openHome(path.join(folder, 'impostor'), 'validator', 'v-0', settings);
    const genesis = assembleGenesis(settings, new Map(identities).set('v-0', impostor.identity), generateEd25519());
    await expect(homes.get('v-0')!.accept(genesis)).rejects.toThrow(/names another key for v-0/);
    expect(homes.get('v-0')!.genesis()).toBeUndefined();
  });

  it('whose key is new starts once the validators have given it the role of the lost one', async () => {
    const genesis = assembleGenesis(settings, identities, generateEd25519());
    const roles: string[] = [];
    const { port, close } = await answering(() => ({ height: 1, value: JSON.stringify({ name: 'operator-0', roles }) }));
    const here = { ...settings, ports: { ...settings.ports, api: port }, validators: [{ name: 'v-0', host: '127.0.0.1' }] };
    const home = await openHome(path.join(folder, 'new-volume'), 'account', 'operator-0', here);
    await expect(home.accept(genesis)).rejects.toThrow(`the key of operator-0 (${home.identity.ed25519PublicKey}) has no account with the role operator`);
    roles.push('operator');
    expect(await home.accept(genesis)).toBe('operator-0 holds account operator-0 (operator)');
    close();
    const silent = await openHome(path.join(folder, 'stranger'), 'account', 'operator-0', here);
    await expect(silent.accept(genesis)).rejects.toThrow(/no validator answers .* keep this volume/);
  });

  it('whose volume was lost starts as a new validator once its new key has an account, from then on without the others', async () => {
    const genesis = assembleGenesis(settings, identities, generateEd25519());
    let value: string | null = null;
    const { port, close } = await answering(() => ({ value }));
    const here = { ...settings, ports: { ...settings.ports, api: port }, validators: settings.validators.map(({ name }) => ({ name, host: '127.0.0.1' })) };
    const home = await openHome(path.join(folder, 'lost'), 'validator', 'v-0', here);
    const { ed25519PublicKey: key } = home.identity;
    await expect(home.accept(genesis)).rejects.toThrow(new RegExp(`names another key for v-0 than this volume holds \\(${key}\\).*lost-keys`));
    value = JSON.stringify({ name: 'any', roles: ['validator'] });
    expect(await home.accept(genesis)).toBe(`v-0-${key.slice(0, 8)} is not in the genesis: it follows the chain until the validators take it into their set`);
    const { catchUp } = homeFiles(path.join(folder, 'lost'));
    expect(readFileSync(catchUp, 'utf8')).toBe(`http://127.0.0.1:${port}\n`.repeat(3));
    rmSync(catchUp);
    await home.accept(genesis);
    expect(existsSync(catchUp)).toBe(false);
    close();
    await home.accept(genesis);
    expect(loadNodeConfig(path.join(folder, 'lost')).name).toBe(`v-0-${key.slice(0, 8)}`);
  });

  it('whose volume was lost asks the validators of other parties, too: it may be the only one here', async () => {
    const genesis = assembleGenesis(settings, identities, generateEd25519());
    const { port, close } = await answering(() => ({ value: JSON.stringify({ name: 'any', roles: ['validator'] }) }));
    const partner = { name: 'v-1', host: '127.0.0.1', apiPort: port, keys: genesis.validatorSet.validators[1]! };
    const home = await openHome(path.join(folder, 'lost-alone'), 'validator', 'v-0', { ...settings, ports: { ...settings.ports, api: 1 }, validators: [{ name: 'v-0', host: '127.0.0.1' }, partner] });
    expect(await home.accept(genesis).finally(close)).toMatch(/^v-0-[0-9a-f]{8} is not in the genesis/);
  });

  it('whose volume was lost does so too if it came after the genesis; one whose name is free starts at once, whatever steps are made up', async () => {
    const genesis = assembleGenesis(settings, identities, generateEd25519());
    let value: string | null = null;
    const set = genesis.validatorSet;
    const blsKeys = set.validators.map(({ address }) => loadValidatorKeys(homeFiles(path.join(folder, address)).key).bls.privateKey);
    const step = testStep({ set, blsKeys, ed25519Keys: [] }, { ...set, validators: [{ ...set.validators[0]!, address: 'v-7' }] }, { chainId: CHAIN });
    let steps: (typeof step)[] = [];
    const lies = [[{ ...step, set: { ...set, validators: [{ ...set.validators[0]!, address: 'v-8' }] } }]];
    const { port, close } = await answering(() => ({ value, steps: lies.pop() ?? steps }));
    const here = { ...settings, ports: { ...settings.ports, api: port }, validators: settings.validators.map(({ name }) => ({ name, host: '127.0.0.1' })) };
    expect(await (await openHome(path.join(folder, 'newcomer'), 'validator', 'v-8', here)).accept(genesis)).toMatch(/^v-8 is not in the genesis/);
    steps = [step];
    const home = await openHome(path.join(folder, 'lost-later'), 'validator', 'v-7', here);
    await expect(home.accept(genesis)).rejects.toThrow('the validator set names another key for v-7');
    const unanswered = await openHome(path.join(folder, 'lost-later'), 'validator', 'v-7', { ...here, ports: { ...here.ports, api: 1 } });
    await expect(unanswered.accept(genesis)).rejects.toThrow('the validator set names another key for v-7');
    value = JSON.stringify({ name: 'any', roles: ['validator'] });
    await home.accept(genesis);
    close();
    await home.accept(genesis);
    expect(loadNodeConfig(path.join(folder, 'lost-later')).name).toBe(`v-7-${home.identity.ed25519PublicKey.slice(0, 8)}`);
  });

  it('takes its own, with the same key at every start, and can start from it', async () => {
    const genesis = assembleGenesis(settings, identities, generateEd25519());
    for (const home of homes.values()) await home.accept(genesis);
    for (const name of homes.keys()) {
      const again = await reopened(name);
      expect(again.identity).toEqual(identities.get(name));
      expect(again.genesis()).toEqual(genesis);
    }
    const config = loadNodeConfig(path.join(folder, 'v-1'));
    expect([config.name, config.peers[2]]).toEqual(['v-1', { host: 'v-2.peers', port: 21_300 }]);
  });

  it('starts from a genesis with one that has left the set, and the settings with it', async () => {
    const genesis = assembleGenesis(settings, identities, generateEd25519());
    const fewer = { ...settings, validators: settings.validators.filter(({ name }) => name !== 'v-2') };
    const home = await openHome(path.join(folder, 'v-1'), 'validator', 'v-1', fewer);
    expect(await home.accept(genesis)).toMatch(/v-1 is validator 1 of 3; v-2 of the genesis is not in the chart's values/);
    expect(loadNodeConfig(path.join(folder, 'v-1')).peers).toHaveLength(3);
  });

  it('that is new follows the chain under its own name, once a validator has said that this is free', async () => {
    const genesis = assembleGenesis(settings, identities, generateEd25519());
    const { port, close } = await answering(() => ({ steps: [] }));
    const late = (api: number) => openHome(path.join(folder, 'v-3'), 'validator', 'v-3', { ...settings, ports: { ...settings.ports, api }, validators: [{ name: 'v-0', host: '127.0.0.1' }] });
    await expect((await late(1)).accept(genesis)).rejects.toThrow('no validator answers whether another key has the name v-3');
    expect(await (await late(port)).accept(genesis).finally(close)).toMatch(/follows the chain/);
    expect(loadNodeConfig(path.join(folder, 'v-3')).name).toBe('v-3');
  });
});

describe('who only uses the chain', () => {
  it('starts after a validator has the first block, and not never', async () => {
    let height = 0;
    const { port, close } = await answering(() => ({ height }));
    const here = { ...settings, ports: { ...settings.ports, api: port }, validators: [{ name: 'v-0', host: '127.0.0.1' }] };
    let waits = true;
    const waiting = awaitFirstBlock(here).then(() => (waits = false));
    await new Promise((resolve) => setTimeout(resolve, 700));
    expect(waits).toBe(true);
    height = 1;
    await waiting;
    height = 0;
    await awaitFirstBlock(here, 10);
    close();
  });
});

describe('settings', () => {
  it.each<[string, object, RegExp]>([
    ['a name twice', { accounts: [...settings.accounts, settings.accounts[0]!] }, /operator-0 is there twice/],
    ['an account that nobody shows', { accounts: [{ name: 'x', roles: [], balance: 0, stake: 0 }] }, /account x needs either a publicKey, or a host/],
    ['a threshold below two thirds', { finalityThreshold: 50 }, /finalityThreshold/],
    ['a hash that is none', { agreementHash: 'ab' }, /agreementHash/],
  ])('with %s are refused by name', (_, change, why) => expect(() => parseSettings({ ...settings, ...change }, 'values')).toThrow(why));
});

it('keeps the keys of a restored volume, and makes them private again', async () => {
  const home = path.join(folder, 'restored');
  const { identity } = await openHome(home, 'account', 'operator-0', settings);
  mkdirSync(path.join(home, 'node-keys'));
  const files = ['account.key', 'node-keys/eu-1.key'].map((name) => path.join(home, name));
  writeFileSync(files[1]!, 'of a node');
  for (const file of files) chmodSync(file, 0o660);
  const leftByKill = path.join(home, 'account.key.1.0.tmp');
  copyFileSync(files[0]!, leftByKill);
  expect((await openHome(home, 'account', 'operator-0', settings)).identity).toEqual(identity);
  expect([...files.map((file) => statSync(file).mode & 0o777), readFileSync(files[1]!, 'utf8')]).toEqual([0o600, 0o600, 'of a node']);
  expect(existsSync(leftByKill)).toBe(false);
});
