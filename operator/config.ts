// The operator's settings: flags only, checked before anything starts; what is wrong is one line and exit code 2.
import { Command, CommanderError, InvalidArgumentError, Option } from 'commander';
import { loadKeyFile, type AccountKey } from '../chain/client/keyFile.js';
import type { Genesis } from '../chain/types.js';
import { SYSTEM_NAMESPACE } from '../api/labels.js';
import { readJsonFile } from '../api/textFile.js';
import { VERSION } from '../api/version.js';
import { USUAL_DNS, type ClusterDns } from './enforcement/clusterDns.js';
import type { NodeAccounts } from './ledger/nodeAccounts.js';
import { LOG_LEVELS, type LogLevel } from './runtime/logger.js';

export class ConfigError extends Error {
  readonly code = 'BadConfig';
}
/** --help or --version was asked for and printed. */
export class HelpShown extends Error {}

export interface ChainSettings {
  /** Undefined: the pod's service account. */
  kubeconfig: string | undefined;
  endpoints: string[];
  genesis: Genesis;
  key: AccountKey;
  logLevel: LogLevel;
}
export interface OperatorConfig extends ChainSettings {
  leaseNamespace: string;
  leaseDurationMs: number;
  metricsHost: string;
  metricsPort: number;
  nodeAccounts: NodeAccounts;
  dns: ClusterDns;
}

export function portOf(text: string): number {
  const port = Number(text);
  if (!/^\d+$/.test(text) || port > 65_535) throw new InvalidArgumentError('It must be a port from 0 to 65535.');
  return port;
}

export function endpointsOf(text: string): string[] {
  const endpoints = text
    .split(',')
    .map((part) => part.trim())
    .filter(Boolean);
  for (const endpoint of endpoints) {
    if (!/^https?:\/\/[^/\s]+\/?$/.test(endpoint) || !URL.parse(endpoint))
      throw new InvalidArgumentError(`"${endpoint}" is no URL of a validator, as http://127.0.0.1:21001.`);
  }
  if (endpoints.length === 0) throw new InvalidArgumentError('Name at least one validator, as http://127.0.0.1:21001.');
  return endpoints;
}

function secondsOf(text: string): number {
  const seconds = Number(text);
  if (!Number.isInteger(seconds) || seconds < 3 || seconds > 300) throw new InvalidArgumentError('It must be whole seconds from 3 to 300.');
  return seconds;
}

export function readGenesis(file: string): Genesis {
  let genesis: Partial<Genesis>;
  try {
    genesis = readJsonFile(file) as Partial<Genesis>;
  } catch (cause) {
    throw new ConfigError(`--genesis ${file}: ${(cause as Error).message}: name the genesis.json that bpci init wrote`, { cause });
  }
  if (typeof genesis.chainId !== 'string' || !Array.isArray(genesis.validatorSet?.validators))
    throw new ConfigError(`--genesis ${file}: it has no chainId or validatorSet: name the genesis.json that bpci init wrote`);
  return genesis as Genesis;
}

function dnsOf(text: string): ClusterDns {
  try {
    const { namespace, cidrs, ports } = JSON.parse(text) as ClusterDns;
    if (typeof namespace === 'object' && Array.isArray(cidrs) && Array.isArray(ports)) return { namespace, cidrs, ports };
  } catch {
    // It is no JSON.
  }
  throw new InvalidArgumentError(`It must be as ${JSON.stringify(USUAL_DNS)}.`);
}

export const NODE_ACCOUNTS = new Option('--node-accounts <names>', 'accounts whose nodes are of this cluster, comma-separated, by name in the genesis or public key; all when absent');

/** Public keys. Throws ConfigError. */
export function accountsIn(names: string | undefined, { accounts }: Genesis): NodeAccounts {
  const keyOf = (name: string): string => {
    const key = /^[0-9a-f]{64}$/.test(name) ? name : accounts.find((account) => account.name === name)?.publicKey;
    if (key === undefined) throw new ConfigError(`--node-accounts: the genesis has no account "${name}"; give its public key`);
    return key;
  };
  return names === undefined ? undefined : new Set(names.split(',').map((name) => keyOf(name.trim())));
}

/** Adds the flags that every program which talks to the chain and to Kubernetes takes. */
export function withChainFlags(command: Command): Command {
  return command
    .option('--kubeconfig <file>', "kubeconfig of the account the program acts as; the pod's service account when absent")
    .requiredOption('--chain-endpoints <urls>', 'HTTP APIs of the validators, comma-separated', endpointsOf)
    .requiredOption('--genesis <file>', "genesis of the chain: where the validators' keys come from")
    .requiredOption('--key <file>', 'key of the account on the chain, mode 0600')
    .addOption(new Option('--log-level <level>', 'least level that is logged').choices([...LOG_LEVELS]).default('info'));
}

/** Throws ConfigError, in one line, or HelpShown. */
export function parseFlags<T extends object>(command: Command, arguments_: readonly string[]): T {
  command.version(VERSION).exitOverride().configureOutput({ writeErr: () => undefined });
  try {
    return command.parse(arguments_, { from: 'user' }).opts<T>();
  } catch (error) {
    if (!(error instanceof CommanderError)) throw error;
    if (error.exitCode === 0) throw new HelpShown();
    throw new ConfigError(error.message.replace(/^error: /, '').replaceAll('\n', ' '), { cause: error });
  }
}

export function chainSettings(flags: {
  kubeconfig?: string;
  chainEndpoints: string[];
  genesis: string;
  key: string;
  logLevel: LogLevel;
}): ChainSettings {
  return {
    kubeconfig: flags.kubeconfig,
    endpoints: flags.chainEndpoints,
    genesis: readGenesis(flags.genesis),
    key: loadKeyFile(flags.key),
    logLevel: flags.logLevel,
  };
}

export function readConfig(arguments_: readonly string[]): OperatorConfig {
  const command = withChainFlags(
    new Command('enc-operator').description('Reconciles the custom resources with the chain, and places and binds pods.'),
  )
    .option('--lease-namespace <name>', 'namespace of the lease by which one replica leads, and of its journal', SYSTEM_NAMESPACE)
    .option('--lease-duration <seconds>', 'how long others wait for a leader of which they cannot tell whether its process is gone', secondsOf, 5)
    .option('--metrics-host <address>', 'address of /healthz, /readyz and /metrics', '127.0.0.1')
    .option('--metrics-port <port>', 'port of /healthz, /readyz and /metrics', portOf, 21_145)
    .option('--cluster-dns <json>', 'who answers pods that ask for names: labels of their namespace, addresses, ports of the pods', dnsOf, USUAL_DNS)
    .addOption(NODE_ACCOUNTS);
  const flags = parseFlags<
    Parameters<typeof chainSettings>[0] & { leaseNamespace: string; leaseDuration: number; metricsHost: string; metricsPort: number; clusterDns: ClusterDns; nodeAccounts?: string }
  >(command, arguments_);
  const chain = chainSettings(flags);
  return {
    ...chain,
    nodeAccounts: accountsIn(flags.nodeAccounts, chain.genesis),
    dns: flags.clusterDns,
    leaseNamespace: flags.leaseNamespace,
    leaseDurationMs: flags.leaseDuration * 1_000,
    metricsHost: flags.metricsHost,
    metricsPort: flags.metricsPort,
  };
}
