// The home of one pod of the mainnet, on its own volume: its key, made once and never shown, the genesis that it found itself in, and a validator's node.json.
import { existsSync, readFileSync } from 'node:fs';
import path from 'node:path';
import { EVERYWHERE, hostAndPort } from '../../../api/listen.js';
import { generateEd25519, type Ed25519KeyPair } from '../../../crypto/ed25519.js';
import { utf8 } from '../../../crypto/encoding.js';
import { open, statusAnswer, stepsAnswer, STEPS_PATH } from '../../../chain/client/answers.js';
import { KnownSets } from '../../../chain/client/knownSets.js';
import { homeFiles, type NodeFile } from '../../../chain/node/config.js';
import { createFile, disk, makeDirectory, replaceFile } from '../../../chain/node/storage/durableFile.js';
import { keepKeysPrivate, loadKeyFile, loadValidatorKeys, type ValidatorKeys } from '../../../chain/client/keyFile.js';
import { encodeKeyFile, generateValidatorKeys } from '../../../chain/node/validatorKeys.js';
import { stateKeys, type Genesis } from '../../../chain/types.js';
import { array, object, text, type Shape } from '../../../receipts/shape.js';
import type { SetStep } from '../../../receipts/types.js';
import { CliError } from '../cliError.js';
import { jsonBytes } from '../jsonFile.js';
import { askMember } from './askMember.js';
import { endpointsOf } from './check.js';
import { accountIdentity, validatorIdentity, type PublicIdentity } from './identity.js';
import { checkedGenesis } from './publication.js';
import type { ClusterSettings } from './settings.js';

export type MemberKind = 'validator' | 'account';
/** An empty file in the home of a validator whose name another key had in the set. */
const NAME_TAKEN = 'name-taken';
/** Where the chart has the node agent keep its nodes' keys. */
const NODE_KEYS = 'node-keys';

export interface Home {
  name: string;
  identity: PublicIdentity;
  /** The genesis of an earlier start, with this member's key in it; undefined before the ceremony. */
  genesis(): Genesis | undefined;
  /** Checks that this member's own key is in it, and keeps it. Throws CliError, naming the cure. */
  accept(genesis: Genesis): Promise<string>;
}

export async function openHome(directory: string, kind: MemberKind, name: string, settings: ClusterSettings): Promise<Home> {
  await makeDirectory(disk, directory);
  for (const folder of [directory, path.join(directory, NODE_KEYS)]) keepKeysPrivate(folder);
  const member = kind === 'validator' ? await validatorHome(directory, name, settings) : await accountHome(directory, name, settings);
  const file = homeFiles(directory).genesis;
  const keep = async (genesis: Genesis) => {
    if (!existsSync(file)) await replaceFile(disk, file, jsonBytes(genesis), 0o644);
  };
  return {
    name,
    identity: member.identity,
    genesis: () => (existsSync(file) ? checkedGenesis(readFileSync(file, 'utf8'), settings.chainId, file) : undefined),
    accept: async (genesis) => {
      const said = await member.accept(genesis);
      await keep(genesis);
      return said;
    },
  };
}

type Member = Pick<Home, 'identity' | 'accept'>;

async function keysIn<K extends ValidatorKeys | Ed25519KeyPair>(file: string, make: () => K, load: (file: string) => K): Promise<K> {
  if (!existsSync(file)) await createFile(disk, file, encodeKeyFile(make()));
  return load(file);
}

async function validatorHome(directory: string, name: string, settings: ClusterSettings): Promise<Member> {
  const files = homeFiles(directory);
  const keys = await keysIn(files.key, generateValidatorKeys, loadValidatorKeys);
  const own = ({ ed25519PublicKey, blsPublicKey }: { ed25519PublicKey: string; blsPublicKey: string }) =>
    ed25519PublicKey === keys.ed25519.publicKey && blsPublicKey === keys.bls.publicKey;
  /** Remembered, for nobody may answer the next time. */
  const isTakenSince = async (genesis: Genesis, isNew: boolean): Promise<boolean> => {
    const mark = path.join(directory, NAME_TAKEN);
    const holder = isNew && !existsSync(mark) ? await memberSince(settings, genesis, name) : undefined;
    if (holder && !own(holder)) await replaceFile(disk, mark, new Uint8Array(), 0o644);
    return existsSync(mark);
  };
  return {
    identity: validatorIdentity(settings.chainId, name, keys),
    accept: async (genesis) => {
      const { validators } = genesis.validatorSet;
      const { publicKey } = keys.ed25519;
      const listed = validators.find(({ address }) => address === name);
      // Once it was let in, it starts without the others.
      const isNew = !existsSync(files.config);
      const isReplaced = listed ? !own(listed) : await isTakenSince(genesis, isNew);
      if (isReplaced && isNew && !(await accountSince(settings, publicKey))) {
        throw new CliError(`${listed ? 'the genesis' : 'the validator set'} names another key for ${name} than this volume holds (${publicKey}); restore the volume that held its key before, or have this key taken in as a new validator (docs/operations/lost-keys.md#a-validators-key)`, 1);
      }
      // The name stays with the lost key.
      const called = isReplaced ? `${name}-${publicKey.slice(0, 8)}` : name;
      if (isNew && (isReplaced || !listed)) await replaceFile(disk, files.catchUp, utf8(`${whoAnswers(settings).join('\n')}\n`), 0o644);
      await replaceFile(disk, files.config, jsonBytes(nodeFile(called, genesis, settings)), 0o644);
      const left = validators.filter(({ address }) => !settings.validators.some((one) => one.name === address)).map(({ address }) => address);
      const said = listed && !isReplaced ? `${name} is validator ${validators.indexOf(listed)} of ${validators.length}` : `${called} is not in the genesis: it follows the chain until the validators take it into their set`;
      return left.length === 0 ? said : `${said}; ${left.join(', ')} of the genesis is not in the chart's values: add who is in the set still, with the host where it is reached`;
    },
  };
}

async function accountHome(directory: string, name: string, settings: ClusterSettings): Promise<Member> {
  const file = path.join(directory, 'account.key');
  const keys = await keysIn(file, generateEd25519, loadKeyFile);
  return {
    identity: accountIdentity(settings.chainId, name, keys),
    accept: async ({ accounts }) => {
      const needed = settings.accounts.find((one) => one.name === name)?.roles ?? [];
      const account = accounts.find(({ publicKey }) => publicKey === keys.publicKey) ?? (await accountSince(settings, keys.publicKey, needed));
      if (account && needed.every((role) => account.roles.includes(role))) return `${name} holds account ${account.name} (${account.roles.join(', ')})`;
      if (!(await isAnyInSync(settings))) throw new CliError(`no validator answers whether the key of ${name} (${keys.publicKey}), which is not in the genesis, has an account; keep this volume, and start it again when one does, as the kubelet will`, 1);
      const lost = accounts.find((one) => one.name === name);
      const cure = `restore the volume that held its key before, or have the validators vote for this one${lost ? ` in place of ${lost.publicKey}` : ''} (docs/operations/lost-keys.md)`;
      throw new CliError(`the key of ${name} (${keys.publicKey}) has no account with the role ${needed.join(', ')}, neither in the genesis nor by a vote that a validator knows of; ${cure}`, 1);
    },
  };
}

/** Those of other parties too: the only one here may be the one that has lost its volume. */
const whoAnswers = (settings: ClusterSettings): string[] => [
  ...endpointsOf(settings).map(({ url }) => url),
  ...settings.validators.flatMap(({ host, apiPort }) => (apiPort === undefined ? [] : `http://${hostAndPort({ host, port: apiPort })}`)),
];

async function isAnyInSync(settings: ClusterSettings): Promise<boolean> {
  const answers = await Promise.all(whoAnswers(settings).map((url) => askMember(url, '/v1/status', statusAnswer)));
  return answers.some((status) => status && !status.syncing);
}

type Holder = { name: string; roles: readonly string[] };
const holderShape = open(object({ name: text(0, 512), roles: array(text(1, 64), 0, 64) }), ['name', 'roles']);
const holderIn: Shape<Holder> = (body, at) => holderShape(JSON.parse(text(2, 65_536)((body as { value?: unknown }).value, at)), at);

/** One with these roles that the genesis does not have: the validators can give a role to a new key. Who only claims it is refused by the chain. */
async function accountSince(settings: ClusterSettings, publicKey: string, needed: readonly string[] = []): Promise<Holder | undefined> {
  const answers = await Promise.all(whoAnswers(settings).map((url) => askMember(url, `/v1/state?key=${stateKeys.account(publicKey)}`, holderIn)));
  return answers.find((account) => account && needed.every((role) => account.roles.includes(role)));
}

/** Who has this name in the last set that certified steps lead to, if any came after that of the genesis. Rejects with CliError when nobody answers. */
async function memberSince(settings: ClusterSettings, { chainId, validatorSet }: Genesis, name: string): Promise<SetStep['set']['validators'][number] | undefined> {
  const proved: Shape<SetStep[]> = (body, at) => new KnownSets(chainId, validatorSet, stepsAnswer(body, at).steps).steps;
  const answers = await Promise.all(whoAnswers(settings).map((url) => askMember(url, STEPS_PATH, proved, { most: undefined })));
  const [longest] = answers.filter((steps) => steps !== undefined).toSorted((a, b) => b.length - a.length);
  if (!longest) throw new CliError(`no validator answers whether another key has the name ${name}, which is not in the genesis; start it again when one does, as the kubelet will`, 1);
  return longest.at(-1)?.set.validators.find(({ address }) => address === name);
}

/** Where the validators of the genesis are reached is the settings' to say, at every start: an address is no identity. One that they leave out has left the set, and nobody dials it. */
function nodeFile(name: string, { validatorSet }: Genesis, { ports, validators }: ClusterSettings): NodeFile {
  const peers = validatorSet.validators.map(({ address }) => {
    const { host = address, peerPort = ports.peer } = validators.find((one) => one.name === address) ?? {};
    return { host, port: peerPort };
  });
  const at = (port: number) => ({ host: EVERYWHERE, port });
  const listed = validatorSet.validators.some(({ address }) => address === name);
  return { api: at(ports.api), metrics: at(ports.metrics), peer: at(ports.peer), peers, logLevel: 'info', ...(listed ? {} : { name }) };
}
