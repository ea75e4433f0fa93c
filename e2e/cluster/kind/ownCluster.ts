// What a kind cluster of an own node image needs besides kind: its configuration, routes between the nodes' pods, a firewall for their pings, volumes, and a DNS that answers.
import { isIP } from 'node:net';
import type { AdminKubectl } from '../adminKubectl.js';
import { DROP_PINGS } from '../node/networkPolicies.js';
import type { IpFamily } from '../provider.js';
import { applyVolumes, volumeFolders } from '../services/volumes.js';
import { eventually } from '../shell/eventually.js';
import { runCommand } from '../shell/runCommand.js';

/** Apart from the local provider's, for both may be up on one machine; networkPolicies.yaml names the services' of IPv4 again. */
const IPV4 = { pods: '10.245.0.0/16', services: '10.97.0.0/16' };
const IPV6 = { pods: 'fd00:10:245::/56', services: 'fd00:10:97::/112' };
const SUBNETS = { ipv4: IPV4, ipv6: IPV6, dual: { pods: `${IPV4.pods},${IPV6.pods}`, services: `${IPV4.services},${IPV6.services}` } };
const DNS_WITHIN_MS = 180_000;
const VOLUMES = '/var/enc-volumes';

export const kindConfig = (workers: number, family: IpFamily): string => `kind: Cluster
apiVersion: kind.x-k8s.io/v1alpha4
networking: { ipFamily: ${family}, podSubnet: '${SUBNETS[family].pods}', serviceSubnet: '${SUBNETS[family].services}', kubeProxyMode: iptables }
kubeadmConfigPatches:
  - |
    kind: KubeletConfiguration
    apiVersion: kubelet.config.k8s.io/v1beta1
    failCgroupV1: false
nodes:
  - role: control-plane
${'  - role: worker\n'.repeat(workers)}`;

interface NodeAddress {
  metadata: { name: string };
  spec: { podCIDRs?: string[] };
  status: { addresses: { type: string; address: string }[] };
}

async function firewallForIpv6(kubectl: AdminKubectl, family: IpFamily): Promise<void> {
  const given = JSON.parse(await kubectl(['-n', 'kube-system', 'get', 'daemonset/kube-router', '-o', 'jsonpath={.spec.template.spec.containers[0].args}'])) as string[];
  const args = [...given.filter((one) => !/^--(service-cluster-ip-range|enable-ipv[46])=/.test(one)), `--service-cluster-ip-range=${SUBNETS[family].services}`, `--enable-ipv4=${family === 'dual'}`, '--enable-ipv6=true'];
  await kubectl(['-n', 'kube-system', 'patch', 'daemonset/kube-router', '-p', JSON.stringify({ spec: { template: { spec: { containers: [{ name: 'kube-router', args }] } } } })]);
}

function routesTo({ metadata, spec, status }: NodeAddress): string[] {
  return spec.podCIDRs!.map((cidr) => {
    const via = status.addresses.find(({ type, address }) => type === 'InternalIP' && isIP(address) === isIP(cidr.split('/')[0]!))?.address;
    if (!via) throw new Error(`${metadata.name} has no InternalIP that leads to ${cidr}`);
    return `ip route replace ${cidr} via ${via}`;
  });
}

/** Each replaces itself, as the routes do: `-` lets the removal fail. */
function pingRules(family: IpFamily): string[] {
  const programs = ({ ipv4: ['iptables'], ipv6: ['ip6tables'], dual: ['iptables', 'ip6tables'] } as const)[family];
  return programs.flatMap((program) => [`-${program} -w -t mangle -D`, `${program} -w -t mangle -A`].map((command) => `${command} FORWARD ${DROP_PINGS[program].join(' ')}`));
}

/** By a unit of the node, for a node that starts again has lost what they did. */
async function runAtEveryStart(on: string, commands: readonly string[], environment: NodeJS.ProcessEnv): Promise<void> {
  const unit = ['[Service]', 'Type=oneshot', ...commands.map((command) => `ExecStart=${command}`), '[Install]', 'WantedBy=multi-user.target'].join('\n');
  await runCommand('docker', ['exec', on, 'sh', '-c', 'echo "$1" > /etc/systemd/system/pod-network.service && systemctl enable --now pod-network', 'sh', unit], { environment });
}

export async function completeCluster(kubectl: AdminKubectl, environment: NodeJS.ProcessEnv, family: IpFamily): Promise<string[]> {
  if (family !== 'ipv4') await firewallForIpv6(kubectl, family);
  const nodes = await eventually(
    'every node to have a podCIDR',
    async () => {
      const { items } = JSON.parse(await kubectl(['get', 'nodes', '-o', 'json'])) as { items: NodeAddress[] };
      if (items.some(({ spec }) => !spec.podCIDRs)) throw new Error('a node has none yet');
      return items;
    },
    { timeoutMs: 60_000 },
  );
  const names = nodes.map(({ metadata }) => metadata.name);
  for (const on of names) await runAtEveryStart(on, [...pingRules(family), ...nodes.filter(({ metadata }) => metadata.name !== on).flatMap(routesTo)], environment);
  // One node is too few for a mainnet: the control plane takes pods as well.
  await kubectl(['taint', 'nodes', '--all', 'node-role.kubernetes.io/control-plane-']).catch(() => undefined);
  for (const node of names) await runCommand('docker', ['exec', node, 'mkdir', '-p', ...volumeFolders(VOLUMES)], { environment });
  await applyVolumes(kubectl, Object.fromEntries(names.map((node) => [node, VOLUMES])));
  await kubectl(['-n', 'kube-system', 'rollout', 'status', 'daemonset/kube-router', 'deployment/coredns', `--timeout=${DNS_WITHIN_MS / 1_000}s`], { timeoutMs: DNS_WITHIN_MS + 10_000 });
  return names;
}
