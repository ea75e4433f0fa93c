// kubectl enc status: the chain, its validators, the nodes by region, what is in force, and the enc resources of the cluster.
import type { Command } from 'commander';
import { API_VERSION, KINDS, PLURALS, type Kind } from '../../api/labels.js';
import { validatorsAt } from '../../chain/client/validatorsAt.js';
import { governanceKeys, type ProtocolRecord } from '../../chain/governanceTypes.js';
import { MemoryState } from '../../chain/ledger/memoryState.js';
import { pendingUpgrade, protocolAt } from '../../chain/ledger/protocol/protocol.js';
import { Overlay } from '../../chain/ledger/state.js';
import { clusterEnd, END_KEYS, type ClusterEnd } from '../../chain/ledger/termination/clusterEnd.js';
import type { NodeRecord, WorkloadRecord } from '../../chain/types.js';
import { isCurrent } from '../../policy/exceptions.js';
import type { Named, PolicySet } from '../../policy/types.js';
import { facts, table, timeOf } from '../bpci/table.js';
import { openCluster } from './clusterReader.js';
import { kubeconfigFile } from './config.js';
import { chainOptions, clusterOptions, outputOption, type CommonFlags, type Print } from './options.js';
import { askValidators, type ValidatorView } from './validatorViews.js';
import { withChain, type OpenChain } from './withChain.js';

interface Resource {
  kind: string;
  name: string;
  uid: string;
  state: string;
  message: string;
}
export interface EncStatus {
  chain: { chainId: string; height: number; time: number; policyHeight: number };
  /** Of the ledger's rules; `next`: one that was voted for and is not in force yet. */
  protocol: ProtocolRecord;
  /** null: none is in sight. */
  end: ClusterEnd | null;
  validators: ValidatorView[];
  regions: { region: string; nodes: number; ready: number; cpuMillis: number; cpuMillisAllocated: number; pods: number }[];
  policies: string[];
  rules: string[];
  agreements: { name: string; state: string }[];
  /** Those that have not expired. */
  exceptions: { name: string; expiresAt: string }[];
  /** In force on the chain, but no object of the cluster; none where the cluster did not answer. */
  withoutObject: { kind: Kind; name: string }[];
  /** null: the cluster was not asked or did not answer; `clusterFault` says why. */
  resources: Resource[] | null;
  clusterFault?: string;
}

export function addStatusCommand(program: Command, print: Print): void {
  const command = program.command('status').description('the mainnet at a glance: chain, validators, nodes, what is in force, resources');
  outputOption(clusterOptions(chainOptions(command))).action(async (flags: CommonFlags) => {
    const status = await withChain(flags, (chain) => gather(chain, flags));
    print(flags.output === 'json' ? JSON.stringify(status, null, 2) : statusText(status));
  });
}

async function gather({ client, endpoints, genesis }: OpenChain, flags: CommonFlags): Promise<EncStatus> {
  const [validators, nodes, workloads, cluster, records] = await Promise.all([
    validatorsAt(client, client.head().height + 1).then((names) => askValidators(endpoints, names)),
    client.listState<NodeRecord>('node/'),
    client.listState<WorkloadRecord>('workload/'),
    resourcesOf(flags),
    Promise.all([...END_KEYS, governanceKeys.protocol].map(async (key) => ({ key, value: (await client.getState<object>(key)).value }))),
  ]);
  const set = client.policySet();
  const { policyHeight, policies, rules, agreements } = set;
  const { height, timestamp, chainId } = client.head();
  const state = new Overlay(new MemoryState());
  for (const { key, value } of records) if (value) state.write(key, value);
  return {
    chain: { chainId, height, time: timestamp, policyHeight },
    protocol: { version: protocolAt(state, height), next: pendingUpgrade(state, height) },
    end: clusterEnd(state, genesis) ?? null,
    validators,
    regions: byRegion(nodes.map(({ value }) => value)),
    policies: policies.map(({ name }) => name),
    rules: rules.map(({ name }) => name),
    agreements: agreements.map(({ name, state }) => ({ name, state })),
    exceptions: unexpired(set, timestamp).map(({ name, spec }) => ({ name, expiresAt: spec.expiresAt })),
    withoutObject: cluster.resources ? withoutObject(set, timestamp, cluster.resources, workloads.map(({ value }) => value)) : [],
    ...cluster,
  };
}

const unexpired = ({ exceptions = [] }: PolicySet, time: number) => exceptions.filter((exception) => isCurrent(exception, time));

/** By uid: another object of the same name does not stand for it. */
export function withoutObject(set: PolicySet, time: number, resources: readonly Pick<Resource, 'uid'>[], workloads: readonly WorkloadRecord[] = []): EncStatus['withoutObject'] {
  const uids = new Set(resources.map(({ uid }) => uid));
  const inForce: [Kind, Pick<Named<unknown>, 'name' | 'uid'>[]][] = [
    ['EncCluster', set.clusters],
    ['Agreement', set.agreements.filter(({ state }) => state === 'InForce')],
    ['BisoPolicy', set.policies],
    ['TrafficRule', set.rules],
    ['PolicyException', unexpired(set, time)],
    ['Workload', workloads.map(({ namespace, name, uid }) => ({ name: `${namespace}/${name}`, uid }))],
  ];
  return inForce.flatMap(([kind, members]) => members.filter(({ uid }) => !uids.has(uid)).map(({ name }) => ({ kind, name })));
}

export function byRegion(nodes: readonly NodeRecord[]): EncStatus['regions'] {
  const regions = [...new Set(nodes.map(({ region }) => region))].toSorted();
  return regions.map((region) => {
    const here = nodes.filter((node) => node.region === region);
    const sum = (of: (node: NodeRecord) => number) => here.reduce((total, node) => total + of(node), 0);
    return {
      region,
      nodes: here.length,
      ready: here.filter(({ ready, lost }) => ready && lost === undefined).length,
      cpuMillis: sum(({ capacity }) => capacity.cpuMillis),
      cpuMillisAllocated: sum(({ allocated }) => allocated.cpuMillis),
      pods: sum(({ allocated }) => allocated.pods),
    };
  });
}

interface Listed {
  items: {
    metadata: { name: string; uid: string; namespace?: string };
    status?: { state?: string; phase?: string; message?: string; conditions?: { status: string; reason: string; message: string }[] };
  }[];
}

/** The chain's part of the status is worth showing without the cluster, so a cluster that does not answer is said, not thrown. */
async function resourcesOf(flags: CommonFlags): Promise<Pick<EncStatus, 'resources' | 'clusterFault'>> {
  const file = kubeconfigFile(flags.kubeconfig);
  if (file === undefined) return { resources: null, clusterFault: 'no kubeconfig was found; name one with --kubeconfig' };
  try {
    const cluster = openCluster(file, flags.context);
    const lists = await Promise.all(KINDS.map(async (kind) => ({ kind, list: await cluster.get<Listed>(`/apis/${API_VERSION}/${PLURALS[kind]}`) })));
    return { resources: lists.flatMap(({ kind, list }) => (list?.items ?? []).map((item) => resourceOf(kind, item))) };
  } catch (error) {
    return { resources: null, clusterFault: (error as Error).message };
  }
}

function resourceOf(kind: string, { metadata, status = {} }: Listed['items'][number]): Resource {
  const unmet = status.conditions?.find((condition) => condition.status === 'False');
  return {
    kind,
    name: [metadata.namespace, metadata.name].filter(Boolean).join('/'),
    uid: metadata.uid,
    state: status.state ?? status.phase ?? 'not reconciled yet',
    message: status.message ?? (unmet ? `${unmet.reason}: ${unmet.message}` : ''),
  };
}

const listOr = (names: readonly string[], none: string) => (names.length === 0 ? none : names.join(', '));

function endText({ state, cause, at }: ClusterEnd): string {
  const time = timeOf(at);
  const said = { Countdown: `ends for good at ${time} unless this stops`, Notice: `ends at ${time}`, Terminated: `ended at ${time}, and places nothing any more` };
  return `the cluster ${said[state]}: ${cause}`;
}

export function statusText({ chain, protocol: { version, next }, end, validators, regions, policies, rules, agreements, exceptions, withoutObject: strays, resources, clusterFault }: EncStatus): string {
  const missing = validators.filter(({ state }) => state !== 'running');
  const halted = validators.find(({ haltedSince }) => haltedSince !== null)?.haltedSince;
  const inForce = agreements.filter(({ state }) => state === 'InForce').map(({ name }) => name);
  const ended = agreements.filter(({ state }) => state !== 'InForce').map(({ name, state }) => `${name} (${state})`);
  const overview = facts([
    ['chain', `${chain.chainId}, block ${chain.height} of ${timeOf(chain.time)}, verified${halted ? `; halted since ${timeOf(halted)}` : ''}`],
    ['protocol', `version ${version}${next ? `; ${next.version} from block ${next.height} on` : ''}`],
    ...(end ? [['end', endText(end)] as [string, string]] : []),
    ['validators', `${validators.length - missing.length} of ${validators.length} running${missing.length > 0 ? `; ${missing.map(({ address, state }) => `${address} ${state}`).join(', ')}` : ''}`],
    ['policies', `${listOr(policies, 'none')} (set of block ${chain.policyHeight})`],
    ['traffic rules', listOr(rules, 'none: the defaults decide')],
    ['agreements', `${listOr(inForce, 'none in force')}${ended.length > 0 ? `; ended: ${ended.join(', ')}` : ''}`],
    ['exceptions', listOr(exceptions.map(({ name, expiresAt }) => `${name} (until ${expiresAt})`), 'none')],
  ]);
  const nodes = regions.length === 0
    ? 'no node has committed resources yet'
    : table([['REGION', 'NODES', 'READY', 'CPU', 'PODS'], ...regions.map(({ region, nodes: all, ready, cpuMillis, cpuMillisAllocated, pods }) => [region, all, ready, `${cpuMillisAllocated}m of ${cpuMillis}m`, pods])]);
  const objects = resources === null
    ? `resources: ${clusterFault}`
    : resources.length === 0 ? 'no enc resources in the cluster' : table([['KIND', 'NAME', 'STATE', 'MESSAGE'], ...resources.map(({ kind, name, state, message }) => [kind, name, state, message])]);
  const warning = strays.length === 0 ? [] : [`In force on the chain without an object in this cluster: ${strays.map(({ kind, name }) => `${kind} ${name}`).join(', ')}`];
  return [overview, nodes, objects, ...warning].join('\n\n');
}
