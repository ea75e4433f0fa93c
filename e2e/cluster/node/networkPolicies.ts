// Enforces NetworkPolicies on the real nodes' pods: kube-router on this machine, as a firewall only. All pods hang on one bridge, so one program does it for every node.
import { existsSync, readFileSync } from 'node:fs';
import { ClusterError } from '../clusterError.js';
import { flags } from '../local/controlPlaneArguments.js';
import { network } from '../local/network.js';
import type { Component } from '../processes/ensureRunning.js';
import { runCommand, tryCommand } from '../shell/runCommand.js';

const BRIDGED = '/proc/sys/net/bridge/bridge-nf-call-iptables';
export const FIREWALL_CHAINS = 'KUBE-ROUTER-';
/** What it calls an ipset, one that is being filled included: a hash in base 32. */
const SETS = /^(?:KUBE-SRC|KUBE-DST|TMP)-[A-Z2-7]{16}$/;

/** kube-router lets every ping pass, with whatever it carries. These rules, for FORWARD of the table mangle, come before its own. */
export const DROP_PINGS = {
  iptables: ['-p', 'icmp', '--icmp-type', 'echo-request', '-j', 'DROP'],
  ip6tables: ['-p', 'icmpv6', '--icmpv6-type', 'echo-request', '-j', 'DROP'],
};

export interface FirewallSettings {
  command: string;
  kubeconfig: string;
  /** One real node's name; the others have its address. */
  node: string;
}

export function kubeRouter({ command, kubeconfig, node }: FirewallSettings): Component {
  const arguments_ = flags({
    kubeconfig,
    'service-cluster-ip-range': network.services,
    // Changes of pods and policies are followed at once; this is for rules that somebody else removed.
    'iptables-sync-period': '1m',
  });
  return { program: { name: 'kube-router', command, arguments: arguments_, inputs: [kubeconfig], environment: { NODE_NAME: node } }, ready: isEnforcing };
}

/** Throws ClusterError 'real-node-impossible' where iptables sees nothing of what pods on one bridge send one another. */
export function checkBridge(): void {
  if (existsSync(BRIDGED) && readFileSync(BRIDGED, 'utf8').trim() === '1') return;
  throw new ClusterError('real-node-impossible', `${BRIDGED} is not 1, so iptables sees nothing of what pods on one bridge send one another`);
}

/** Every packet of a pod passes kube-router's chain first; its last step at the start is to fill that. */
async function isEnforcing(): Promise<boolean> {
  const rules = async (chain: string) => (await runCommand('iptables', ['-w', '10', '-S', chain])).split('\n').filter((line) => line.startsWith('-A'));
  const [first = ''] = await rules('FORWARD');
  return first.includes(`-j ${FIREWALL_CHAINS}FORWARD`) && (await rules(`${FIREWALL_CHAINS}FORWARD`)).length > 0;
}

/** To be called when its chains are gone: a set that a rule names cannot be removed. */
export async function removeSets(): Promise<void> {
  const { code, stdout } = await tryCommand('ipset', ['list', '-name']);
  if (code !== 0) return;
  for (const name of stdout.split('\n').filter((one) => SETS.test(one))) await tryCommand('ipset', ['destroy', name]);
}
