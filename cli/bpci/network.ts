// A new network on disk: keys, the signed genesis document and one home directory for each validator; made whole or not at all.
import path from 'node:path';
import { MICRO_PER_BPI as BPI } from '../../api/amounts.js';
import { hostAndPort, wildcardFor } from '../../api/listen.js';
import { generateEd25519 } from '../../crypto/ed25519.js';
import { validateGenesis } from '../../chain/ledger/genesis.js';
import { homeFiles, loadGenesis, loadNodeFile, type NodeFile } from '../../chain/node/config.js';
import { createFile, disk, makeDirectory, replaceFile } from '../../chain/node/storage/durableFile.js';
import type { ValidatorKeys } from '../../chain/client/keyFile.js';
import { encodeKeyFile, generateValidatorKeys, validatorOf } from '../../chain/node/validatorKeys.js';
import type { Genesis } from '../../chain/types.js';
import { CliError } from './cliError.js';
import { fillDirectory } from './fillDirectory.js';
import type { AccountFlag, HostPort } from './flags.js';
import { jsonBytes } from './jsonFile.js';
import { newGenesis } from './newGenesis.js';

const LOOPBACK = '127.0.0.1';

/** Amounts in µBPI (agreement: 500 BPI a node; 2000 BPI an operator). */
export const DEFAULT_ACCOUNTS: AccountFlag[] = [
  { name: 'operator', roles: ['operator'], balance: 1_000_000 * BPI, stake: 2_000 * BPI },
  { name: 'webhook', roles: ['webhook'], balance: 1_000_000 * BPI, stake: 2_000 * BPI },
  { name: 'node-operator', roles: ['node-operator'], balance: 100_000 * BPI, stake: 50_000 * BPI },
  { name: 'bank', roles: ['party'], balance: 10_000 * BPI, stake: 0 },
  { name: 'processor', roles: ['party'], balance: 10_000 * BPI, stake: 0 },
];

/** Those of a trial network: with the court's. */
export const TRIAL_ACCOUNTS: AccountFlag[] = [
  ...DEFAULT_ACCOUNTS,
  ...Array.from({ length: 9 }, (_, i): AccountFlag => ({ name: `arbitrator-${i}`, roles: [], balance: 1_000 * BPI, stake: 0 })),
];

export interface NetworkSettings {
  chainId: string;
  validators: number;
  blockTimeMs: number;
  finalityThreshold: number;
  /** Of a trial network, whose chain id begins with "trial-". */
  trialDayMs?: number;
}
export interface Ports {
  api: number;
  metrics: number;
  /** Validator i ≥ 1 has API port `apiOthers + i`. */
  apiOthers: number;
  peers: number;
}
export interface NewNetwork extends NetworkSettings {
  dataDir: string;
  accounts: AccountFlag[];
  ports: Ports;
  /** Where the peer links listen, by index; all on the loopback when empty. */
  peers: HostPort[];
  economy?: boolean;
}

/** The ports that belong to an API and a metrics port: the others keep the same distance to 21001 and 21101 as the plan's. */
export function portsOf(api: number, metrics: number): Ports {
  return { api, metrics, apiOthers: api + 199, peers: api + 299 };
}

/** Of a set on one machine. */
export function allPorts({ api, metrics, apiOthers, peers }: Ports, validators: number): [what: string, port: number][] {
  return Array.from({ length: validators }, (_, i): [string, number][] => [
    [i === 0 ? '--api-port' : `API port of validator ${i} (--api-port + ${199 + i})`, i === 0 ? api : apiOthers + i],
    [i === 0 ? '--metrics-port' : `metrics port of validator ${i} (--metrics-port + ${i})`, metrics + i],
    [`peer port of validator ${i} (--api-port + ${299 + i})`, peers + i],
  ]).flat();
}

/** Throws CliError naming the flag. */
export function mustNotCollide(ports: Ports, validators: number): void {
  mustDiffer(allPorts(ports, validators));
}

function mustDiffer(ofOneMachine: [what: string, port: number][]): void {
  const seen = new Map<number, string>();
  for (const [what, number] of ofOneMachine) {
    if (number > 65_535) throw new CliError(`${what} would be ${number}, above 65535; choose a lower one`);
    const other = seen.get(number);
    if (other !== undefined) throw new CliError(`${what} and ${other} would both be ${number}; choose ports further apart`);
    seen.set(number, what);
  }
}

export const homeOf = (dataDir: string, index: number): string => path.join(dataDir, `validator-${index}`);
export const genesisFile = (dataDir: string): string => path.join(dataDir, 'genesis.json');

/** Throws CliError when the directory holds something. */
export async function createNetwork(network: NewNetwork): Promise<Genesis> {
  const { dataDir, validators, ports, peers } = network;
  if (peers.length === 0) mustNotCollide(ports, validators);
  for (const peer of peers) mustDiffer([['--api-port', ports.api], ['--metrics-port', ports.metrics], [`the port of --peer ${hostAndPort(peer)}`, peer.port]]);
  return fillDirectory({ directory: dataDir, flag: '--data-dir', what: 'network' }, async (folder) => {
    await makeDirectory(disk, path.join(folder, 'keys'));
    const keys = Array.from({ length: validators }, generateValidatorKeys);
    const genesis = await writeGenesis(folder, network, keys);
    for (const [index, key] of keys.entries()) await writeHome(homeOf(folder, index), key, genesis, nodeFile(network, index));
    return genesis;
  });
}

async function writeGenesis(directory: string, network: NewNetwork, keys: ValidatorKeys[]): Promise<Genesis> {
  const accounts: Genesis['accounts'] = [];
  const validators = keys.map((key, index) => validatorOf(`validator-${index}`, key));
  const taken = network.accounts.find(({ name }) => validators.some(({ address }) => address === name));
  if (taken) throw new CliError(`--account ${taken.name}: that name is a validator's, whose account is made with it; choose another`);
  if (network.accounts.some(({ name }) => name === 'creator')) throw new CliError('--account creator: that name is taken by the key that signs the genesis; choose another');
  for (const account of network.accounts) {
    const pair = generateEd25519();
    await createFile(disk, path.join(directory, 'keys', `${account.name}.key`), encodeKeyFile(pair));
    accounts.push({ publicKey: pair.publicKey, ...account });
  }
  const creator = generateEd25519();
  await createFile(disk, path.join(directory, 'keys', 'creator.key'), encodeKeyFile(creator));
  const { chainId, blockTimeMs, finalityThreshold, economy, trialDayMs } = network;
  const genesis = newGenesis({ chainId, agreementHash: '', blockTimeMs, finalityThreshold, validators, accounts, economy, trialDayMs }, creator);
  const [fault] = validateGenesis(genesis);
  if (fault) throw new CliError(`no validator would start with this genesis: ${fault.path}: ${fault.message}; ${fault.cure}`);
  await createFile(disk, genesisFile(directory), jsonBytes(genesis), 0o644);
  return genesis;
}

/** A validator's, or that of a node that may join. */
export async function writeHome(home: string, keys: ValidatorKeys, genesis: Genesis, file: NodeFile): Promise<void> {
  const files = homeFiles(home);
  await makeDirectory(disk, home);
  await createFile(disk, files.key, encodeKeyFile(keys));
  await createFile(disk, files.genesis, jsonBytes(genesis), 0o644);
  await createFile(disk, files.config, jsonBytes(file), 0o644);
}

function nodeFile({ ports, peers, validators }: Pick<NewNetwork, 'ports' | 'peers' | 'validators'>, index: number): NodeFile {
  const host = peers.length === 0 ? LOOPBACK : wildcardFor(peers[index]!.host);
  const addresses = peers.length === 0 ? Array.from({ length: validators }, (_, i) => ({ host: LOOPBACK, port: ports.peers + i })) : peers;
  return {
    api: { host, port: index === 0 || peers.length > 0 ? ports.api : ports.apiOthers + index },
    metrics: { host, port: peers.length > 0 ? ports.metrics : ports.metrics + index },
    peer: { host, port: addresses[index]!.port },
    peers: addresses,
    logLevel: 'info',
  };
}

/** Says where the validators of an existing local network listen from now on; nothing else of it changes. Throws CliError or NodeError. */
export async function movePorts(dataDir: string, validators: number, ports: Ports): Promise<void> {
  const files = Array.from({ length: validators }, (_, index) => loadNodeFile(homeOf(dataDir, index)));
  if (files.every(({ peer }) => peer.host !== LOOPBACK)) {
    throw new CliError(`--data-dir ${dataDir}: its validators are set up for machines of their own, as by "bpci init --peer"; start each with "bpci start --home ${homeOf(dataDir, 0)}" and so on`);
  }
  for (const [index, file] of files.entries()) {
    const local = nodeFile({ ports, peers: [], validators }, index);
    const moved = (name: 'api' | 'metrics' | 'peer') => ({ ...file[name], port: local[name].port });
    const peers = file.peers.map((peer, i) => (peer.host === LOOPBACK ? { ...peer, port: ports.peers + i } : peer));
    await replaceFile(disk, homeFiles(homeOf(dataDir, index)).config, jsonBytes({ ...file, api: moved('api'), metrics: moved('metrics'), peer: moved('peer'), peers }), 0o644);
  }
}

/** The network in a directory, which must be the one that the flags describe. Throws CliError or NodeError naming flag, value and cure. */
export function openNetwork(dataDir: string, settings: NetworkSettings): Genesis {
  const genesis = loadGenesis(genesisFile(dataDir));
  const { consensus, validatorSet, chainId } = genesis;
  const compare: [flag: string, given: string | number, there: string | number][] = [
    ['--chain-id', settings.chainId, chainId],
    ['--validator-set-size', settings.validators, validatorSet.validators.length],
    ['--block-time', `${settings.blockTimeMs}ms`, `${consensus.blockTimeMs}ms`],
    ['--finality-threshold', settings.finalityThreshold, validatorSet.quorumPercent],
  ];
  const differs = compare.find(([, given, there]) => given !== there);
  if (differs) {
    const [flag, given, there] = differs;
    throw new CliError(`${flag} ${given}: the network in --data-dir ${dataDir} was made with ${there}; use that, or name another data directory`);
  }
  return genesis;
}
