// The machine's network for the real nodes: the pods' bridge, forwarding, the way out, and the way from pods to the API server on loopback. All of it can be undone.
import { existsSync, mkdirSync, readFileSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { network } from '../local/network.js';
import { runCommand, tryCommand } from '../shell/runCommand.js';
import { DROP_PINGS, FIREWALL_CHAINS, removeSets } from './networkPolicies.js';
import { removeChains } from './removeChains.js';

const { bridge, pods, nodeAddress, nodePrefix, apiServerService } = network;
const SYSCTLS: Record<string, string> = {
  '/proc/sys/net/ipv4/ip_forward': '1',
  '/proc/sys/net/bridge/bridge-nf-call-iptables': '1',
};
const CHAINS = { toApiServer: 'ENC-API', wayOut: 'ENC-OUT', forward: 'ENC-FORWARD', pings: 'ENC-PINGS' };

interface Rule {
  table: 'nat' | 'filter' | 'mangle';
  chain: string;
  /** Chains of the system from which ours is entered, each at its head, where only what enforces NetworkPolicies is before it. */
  from: string[];
  rules: string[][];
}

/** The iptables rules, each set in a chain of its own. */
export function hostRules(apiServerPort: number): Rule[] {
  return [
    {
      // kube-proxy would lead the service to the advertised address; the API server listens on loopback only.
      table: 'nat',
      chain: CHAINS.toApiServer,
      from: ['PREROUTING', 'OUTPUT'],
      rules: [['-d', apiServerService, '-p', 'tcp', '--dport', '443', '-j', 'DNAT', '--to-destination', `127.0.0.1:${apiServerPort}`]],
    },
    { table: 'nat', chain: CHAINS.wayOut, from: ['POSTROUTING'], rules: [['-s', pods, '!', '-o', bridge, '-j', 'MASQUERADE']] },
    {
      table: 'filter',
      chain: CHAINS.forward,
      from: ['FORWARD'],
      rules: [
        ['-i', bridge, '-j', 'ACCEPT'],
        ['-o', bridge, '-j', 'ACCEPT'],
      ],
    },
    { table: 'mangle', chain: CHAINS.pings, from: ['FORWARD'], rules: [['-i', bridge, ...DROP_PINGS.iptables]] },
  ];
}

const iptables = (...arguments_: string[]) => runCommand('iptables', ['-w', '10', ...arguments_]);

const isOurs = (chain: string) => Object.values(CHAINS).includes(chain);
/** Chains that kube-proxy, kube-router, the kubelet and CNI's portmap make and leave behind. */
const isTheNodes = (chain: string) => isOurs(chain) || chain.startsWith('KUBE-') || chain.startsWith('CNI-');

/** kube-proxy puts its chain in front of what is there; only then can ours be put in front of it. */
export const kubeProxyHasItsRules = async (): Promise<boolean> =>
  (await tryCommand('iptables', ['-w', '10', '-t', 'nat', '-S', 'PREROUTING'])).stdout.includes('-j KUBE-SERVICES');

/** Where a rule goes that is to be the first but for kube-router's. `saved` is what `iptables -S` prints of the chain. */
export function headOf(saved: string): number {
  const rules = saved.split('\n').filter((line) => line.startsWith('-A'));
  return rules[0]?.includes(`-j ${FIREWALL_CHAINS}`) ? 2 : 1;
}

/** To be called again after kube-proxy is ready; can be repeated. */
export async function applyRules(apiServerPort: number): Promise<void> {
  await removeChains(isOurs);
  for (const { table, chain, from, rules } of hostRules(apiServerPort)) {
    await iptables('-t', table, '-N', chain);
    for (const rule of rules) await iptables('-t', table, '-A', chain, ...rule);
    for (const entry of from) await iptables('-t', table, '-I', entry, `${headOf(await iptables('-t', table, '-S', entry))}`, '-j', chain);
  }
}

const savedFile = (nodeDir: string) => path.join(nodeDir, 'sysctls.json');

function setSysctls(nodeDir: string): void {
  const before: Record<string, string> = existsSync(savedFile(nodeDir))
    ? (JSON.parse(readFileSync(savedFile(nodeDir), 'utf8')) as Record<string, string>)
    : {};
  for (const [file, value] of Object.entries(SYSCTLS)) {
    if (!existsSync(file)) continue;
    const now = readFileSync(file, 'utf8').trim();
    if (now === value) continue;
    before[file] ??= now;
    writeFileSync(file, value);
  }
  mkdirSync(nodeDir, { recursive: true });
  writeFileSync(savedFile(nodeDir), JSON.stringify(before));
}

/** `ip netns add` mounts this folder on itself, if nobody has: with pods in it already, their networks could not be removed any more, nor the pods. */
const NETWORK_NAMESPACES = '/run/netns';

async function prepareNamespaces(): Promise<void> {
  mkdirSync(NETWORK_NAMESPACES, { recursive: true });
  if (readdirSync(NETWORK_NAMESPACES).length > 0 || (await tryCommand('mountpoint', ['-q', NETWORK_NAMESPACES])).code === 0) return;
  await runCommand('mount', ['--bind', '--make-shared', NETWORK_NAMESPACES, NETWORK_NAMESPACES]);
}

export async function setUpHostNetwork(nodeDir: string): Promise<void> {
  await tryCommand('modprobe', ['br_netfilter']); // built in, or not there: the sysctl below tells
  setSysctls(nodeDir);
  await prepareNamespaces();
  if ((await tryCommand('ip', ['link', 'show', bridge])).code !== 0) await runCommand('ip', ['link', 'add', bridge, 'type', 'bridge']);
  await runCommand('ip', ['address', 'replace', `${nodeAddress}/${nodePrefix}`, 'dev', bridge]);
  await runCommand('ip', ['link', 'set', bridge, 'up']);
  writeFileSync(`/proc/sys/net/ipv4/conf/${bridge}/route_localnet`, '1');
}

/** Removes the bridge and the node's chains, and gives the sysctls their earlier values. */
export async function tearDownHostNetwork(nodeDir: string): Promise<void> {
  await removeChains(isTheNodes);
  await removeSets();
  await tryCommand('ip', ['link', 'delete', bridge]);
  await tryCommand('umount', [NETWORK_NAMESPACES]); // busy while somebody else has one
  if (!existsSync(savedFile(nodeDir))) return;
  for (const [file, value] of Object.entries(JSON.parse(readFileSync(savedFile(nodeDir), 'utf8')) as Record<string, string>)) {
    if (existsSync(file)) writeFileSync(file, value);
  }
  rmSync(savedFile(nodeDir));
}
