// Where kubectl enc finds the chain and the cluster: flags, then the environment, then the nearest .enc/ above the current folder. The only place of the plugin that reads the environment.
import { existsSync, readdirSync } from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import { isHttpUrl } from '../../api/isHttpUrl.js';
import { hostAndPort, isWildcard } from '../../api/listen.js';
import type { Genesis } from '../../chain/types.js';
import type { SetStep } from '../../receipts/types.js';
import { CliError } from '../bpci/cliError.js';
import { readInput, readJsonInput } from '../readInput.js';
import { readSavedChanges } from '../savedChanges.js';

export interface ChainFlags {
  /** Comma-separated URLs. */
  endpoints?: string;
  genesis?: string;
  /** A file that is checked without a network. */
  offline?: string;
  validatorChanges?: string;
}
export interface ChainSettings {
  endpoints: string[];
  genesis: Genesis;
  changes: SetStep[];
}
export interface Surroundings {
  environment: Readonly<Record<string, string | undefined>>;
  cwd: string;
}
const here = (): Surroundings => ({ environment: process.env, cwd: process.cwd() });

const STATE = '.enc';
const LOCAL_API = 'http://127.0.0.1:21001';

/** The nearest .enc/ in the folder or above it. */
export function stateFolder(cwd: string): string | undefined {
  for (let folder = path.resolve(cwd); ; folder = path.dirname(folder)) {
    const candidate = path.join(folder, STATE);
    if (existsSync(candidate)) return candidate;
    if (folder === path.dirname(folder)) return undefined;
  }
}

const kubeconfigNamed = ({ environment }: Surroundings) => environment['KUBECONFIG']?.split(path.delimiter).find(Boolean);

/** That of the current folder, or of the stack whose cluster KUBECONFIG names. */
function networkFolder(surroundings: Surroundings): string | undefined {
  const kubeconfig = kubeconfigNamed(surroundings);
  const folder = stateFolder(surroundings.cwd) ?? (kubeconfig && stateFolder(path.resolve(surroundings.cwd, path.dirname(kubeconfig))));
  return folder && path.join(folder, 'mainnet');
}

/** The genesis document that is trusted; the flag it came by is named when it is bad. Its validator set is still to be checked. */
export function readGenesis(flags: ChainFlags, surroundings: Surroundings = here()): Genesis {
  const { environment, cwd } = surroundings;
  // Who is handed files to check may stand in a folder that came with them, and an .enc/ in there would vouch for whatever its maker liked.
  const folder = flags.offline === undefined ? networkFolder(surroundings) : undefined;
  const local = folder && path.join(folder, 'genesis.json');
  const [flag, file] = flags.genesis !== undefined
    ? ['--genesis', flags.genesis]
    : environment['ENC_GENESIS'] ? ['ENC_GENESIS', environment['ENC_GENESIS']] : ['genesis', local && existsSync(local) ? local : undefined];
  if (file === undefined) throw new CliError(`--genesis is missing: name the genesis.json of the chain you trust (or set ENC_GENESIS${flags.offline === undefined ? ', or run where .enc/mainnet is' : ''})`);
  const genesis = readJsonInput(flag!, file === '-' ? file : path.resolve(cwd, file)) as Partial<Genesis> | null;
  if (typeof genesis?.chainId !== 'string' || !Array.isArray(genesis.validatorSet?.validators))
    throw new CliError(`${flag} ${file}: is not a genesis document: it has no chainId or no validatorSet.validators`);
  return genesis as Genesis;
}

/** The changes of the validator set that are trusted; none where no file is named. */
export function trustedChanges({ validatorChanges }: ChainFlags, genesis: Genesis, { environment }: Surroundings = here()): SetStep[] {
  if (validatorChanges !== undefined) return readSavedChanges('--validator-changes', validatorChanges, genesis);
  return readSavedChanges('ENC_VALIDATOR_CHANGES', environment['ENC_VALIDATOR_CHANGES'] || undefined, genesis);
}

/** API addresses of the validators of a local network, from their homes. */
function localEndpoints(mainnet: string): string[] {
  if (!existsSync(mainnet)) return [];
  const homes = readdirSync(mainnet).filter((name) => /^validator-\d+$/.test(name)).toSorted((a, b) => Number(a.slice(10)) - Number(b.slice(10)));
  return homes.flatMap((home) => {
    const file = path.join(mainnet, home, 'node.json');
    if (!existsSync(file)) return [];
    const { api } = readJsonInput('node', file) as { api?: { host: string; port: number } };
    return api ? [`http://${hostAndPort(isWildcard(api.host) ? { ...api, host: '127.0.0.1' } : api)}`] : [];
  });
}

function endpointList(flag: string, text: string): string[] {
  return text.split(',').map((part) => part.trim()).filter(Boolean).map((part) => {
    if (!isHttpUrl(part)) throw new CliError(`${flag} ${part}: expected URLs such as ${LOCAL_API}, separated by commas`);
    return part.replace(/\/+$/, '');
  });
}

export function chainSettings(flags: ChainFlags, surroundings: Surroundings = here()): ChainSettings {
  const { environment } = surroundings;
  const folder = networkFolder(surroundings);
  const named = flags.endpoints !== undefined
    ? endpointList('--endpoints', flags.endpoints)
    : environment['ENC_ENDPOINTS'] ? endpointList('ENC_ENDPOINTS', environment['ENC_ENDPOINTS']) : folder ? localEndpoints(folder) : [];
  if (named.length === 0) throw new CliError('--endpoints is missing: name the validators\' APIs (or set ENC_ENDPOINTS, or run where .enc/mainnet is)');
  const genesis = readGenesis(flags, surroundings);
  return { endpoints: named, genesis, changes: trustedChanges(flags, genesis, surroundings) };
}

/** The kubeconfig to use: the flag, KUBECONFIG's first file, that of the local stack, the user's own; undefined when there is none. */
export function kubeconfigFile(flag: string | undefined, surroundings: Surroundings = here()): string | undefined {
  const { environment, cwd } = surroundings;
  if (flag !== undefined) {
    readInput('--kubeconfig', flag);
    return flag;
  }
  const named = kubeconfigNamed(surroundings);
  if (named !== undefined) return named;
  const folder = stateFolder(cwd);
  const stack = folder && path.join(folder, 'stack.json');
  if (stack && existsSync(stack)) {
    const { cluster } = readJsonInput('stack', stack) as { cluster?: { kubeconfig?: string } };
    if (cluster?.kubeconfig !== undefined && existsSync(cluster.kubeconfig)) return cluster.kubeconfig;
  }
  const own = path.join(environment['HOME'] ?? os.homedir(), '.kube', 'config');
  return existsSync(own) ? own : undefined;
}
