// The node agent's settings: flags, and the file that says in which region each node stands.
import { Command, InvalidArgumentError } from 'commander';
import { PLACES } from '../../api/labels.js';
import { readJsonFile } from '../../api/textFile.js';
import { OBJECT_NAME } from '../../api/validate/labelSyntax.js';
import { chainSettings, ConfigError, parseFlags, withChainFlags, type ChainSettings } from '../config.js';
import type { WantedEndpoint } from './endpointPlan.js';
import type { ConfigMapName } from './toSign.js';
import { isTcti } from './tpm.js';

/** A service on a node, to be announced and measured. */
export interface AnnouncedEndpoint {
  /** namespace/name */
  serviceId: string;
  /** http://host:port or tcp://host:port */
  endpointUrl: string;
  capabilities?: string[];
}
export interface NodePlace {
  name: string;
  region: 'US' | 'EU' | 'APAC';
  /** '' when none is committed. */
  zone: string;
  /** The kubelet's health address, as http://127.0.0.1:10248/healthz, where the agent can reach it; else its lease tells. */
  healthUrl?: string;
  /** Its TPM 2.0, as device:/dev/tpmrm0; left out, its commitment is not attested. */
  tpm?: string;
  endpoints?: AnnouncedEndpoint[];
}
export interface AgentConfig extends ChainSettings {
  nodes: NodePlace[];
  /** Undefined: every node's own agent signs, and offers what it signed here. */
  keyFolder: string | undefined;
  /** Namespace in which nodes' own agents offer commitments. */
  offers: string | undefined;
  /** With `offers`: where these agents are told which endpoints to sign. */
  toSign: ConfigMapName | undefined;
  /** Bits per second that each node commits. */
  networkBandwidth: number;
}

const MAX_BANDWIDTH = 2 ** 50;

export function bandwidthOf(text: string): number {
  const bandwidth = Number(text);
  if (!/^\d+$/.test(text) || bandwidth > MAX_BANDWIDTH) throw new InvalidArgumentError(`It must be whole bits per second, at most ${MAX_BANDWIDTH}.`);
  return bandwidth;
}

export function configMapOf(text: string): ConfigMapName {
  const [namespace, name, ...rest] = text.split('/');
  if (!namespace || !name || rest.length > 0) throw new InvalidArgumentError('It must be namespace/name of a ConfigMap.');
  return { namespace, name };
}

/** How the agent reaches the node's kubelet and TPM, where it can. */
function reachedOf({ healthUrl, tpm }: Partial<NodePlace>, at: string): Pick<NodePlace, 'healthUrl' | 'tpm'> {
  if (healthUrl !== undefined && !URL.parse(healthUrl))
    throw new ConfigError(`${at}.healthUrl is ${JSON.stringify(healthUrl)}: give the kubelet's http address, or leave it out`);
  if (tpm !== undefined && !isTcti(tpm))
    throw new ConfigError(`${at}.tpm is ${JSON.stringify(tpm)}: give device:/dev/tpmrm0 or swtpm:host=HOST,port=PORT, or leave it out`);
  return { ...(healthUrl === undefined ? {} : { healthUrl }), ...(tpm === undefined ? {} : { tpm }) };
}

function endpointsIn(endpoints: unknown, at: string): AnnouncedEndpoint[] {
  if (!Array.isArray(endpoints)) throw new ConfigError(`${at}.endpoints is no list: give {serviceId, endpointUrl, capabilities?} of each`);
  for (const [index, { serviceId, endpointUrl, capabilities = [] }] of (endpoints as Partial<AnnouncedEndpoint>[]).entries()) {
    const which = `${at}.endpoints[${index}]`;
    if (!/^[a-z0-9-]+\/[a-z0-9.-]+$/.test(serviceId ?? '')) throw new ConfigError(`${which}.serviceId is ${JSON.stringify(serviceId)}: give it as namespace/name`);
    if (!/^(https?|tcp):\/\/[^/]+:\d+$/.test(endpointUrl ?? '')) throw new ConfigError(`${which}.endpointUrl is ${JSON.stringify(endpointUrl)}: give it as http://10.0.0.1:8080`);
    if (!Array.isArray(capabilities)) throw new ConfigError(`${which}.capabilities is no list: give words, or leave it out`);
  }
  return endpoints as AnnouncedEndpoint[];
}

function placeOf(value: unknown, file: string, index: number): NodePlace {
  const { name, region, zone = '', healthUrl, tpm, endpoints } = (value ?? {}) as Partial<NodePlace>;
  const at = `--nodes-file ${file}: [${index}]`;
  if (typeof name !== 'string' || !OBJECT_NAME.test(name))
    throw new ConfigError(`${at}.name is ${JSON.stringify(name)}: give the name of a Node`);
  if (typeof region !== 'string' || !PLACES.includes(region))
    throw new ConfigError(`${at}.region is ${JSON.stringify(region)}: use one of ${PLACES.join(', ')}`);
  if (typeof zone !== 'string' || zone.length > 63)
    throw new ConfigError(`${at}.zone is ${JSON.stringify(zone)}: give at most 63 characters, or leave it out`);
  return { name, region, zone, ...reachedOf({ healthUrl, tpm }, at), ...(endpoints === undefined ? {} : { endpoints: endpointsIn(endpoints, at) }) };
}

/** Throws ConfigError naming the entry, its value and what is allowed. */
export function readNodePlaces(file: string): NodePlace[] {
  let list: unknown;
  try {
    list = readJsonFile(file);
  } catch (cause) {
    throw new ConfigError(`--nodes-file ${file}: ${(cause as Error).message}: give a JSON list of {name, region, zone?, healthUrl?, tpm?, endpoints?}`, { cause });
  }
  if (!Array.isArray(list)) throw new ConfigError(`--nodes-file ${file}: it is no list: give a JSON list of {name, region, zone?, healthUrl?, tpm?, endpoints?}`);
  const places = list.map((value, index) => placeOf(value, file, index));
  const twice = places.find(({ name }, index) => places.findIndex((other) => other.name === name) !== index);
  if (twice) throw new ConfigError(`--nodes-file ${file}: node ${twice.name} is there twice: keep one entry`);
  return places;
}

/** What the file says of endpoints, as they are wanted on the ledger. */
export const announcedIn = (places: readonly NodePlace[]): WantedEndpoint[] =>
  places.flatMap(({ name, endpoints = [] }) => endpoints.map(({ serviceId, endpointUrl, capabilities = [] }) => ({ serviceId, nodeId: name, endpointUrl, capabilities })));

export function readConfig(arguments_: readonly string[]): AgentConfig {
  const command = withChainFlags(new Command('enc-cluster agent').description('Commits nodes, with their resources and region, to the chain.'))
    .requiredOption('--nodes-file <file>', 'JSON list of {name, region, zone?, healthUrl?, tpm?, endpoints?}: the nodes to commit and where they stand')
    .option('--node-keys <folder>', "folder of the nodes' BLS keys, <name>.key; those missing are made")
    .option('--offers <namespace>', "instead of --node-keys: the namespace in which nodes' own agents (enc-cluster offer) offer what they signed")
    .option('--to-sign <namespace/name>', "with --offers: the ConfigMap that tells nodes' own agents which service endpoints to sign", configMapOf)
    .option('--network-bandwidth <bits>', 'bits per second that each node commits', bandwidthOf, 1_000_000_000);
  const flags = parseFlags<Parameters<typeof chainSettings>[0] & { nodesFile: string; nodeKeys?: string; offers?: string; toSign?: ConfigMapName; networkBandwidth: number }>(
    command,
    arguments_,
  );
  if ((flags.nodeKeys === undefined) === (flags.offers === undefined))
    throw new ConfigError("give either --node-keys, for nodes that this agent signs for, or --offers, for nodes with an agent of their own");
  return { ...chainSettings(flags), nodes: readNodePlaces(flags.nodesFile), keyFolder: flags.nodeKeys, offers: flags.offers, toSign: flags.toSign, networkBandwidth: flags.networkBandwidth };
}
