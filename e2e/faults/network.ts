// Hosts on one machine, each a network namespace, joined by a switch that can drop and delay their packets. Nobody is told of a fault: TCP finds it out as on a real network.
import { spawn } from 'node:child_process';
import { existsSync } from 'node:fs';
import path from 'node:path';
import { aptInstall } from '../cluster/shell/aptInstall.js';
import { eventually } from '../cluster/shell/eventually.js';
import { runCommand, tryCommand } from '../cluster/shell/runCommand.js';

/** Debian's, by a program of each. wirefilter delays where netem would, which many kernels lack. */
const PACKAGES = { '/usr/sbin/ip': 'iproute2', '/usr/sbin/nft': 'nftables', '/usr/bin/vde_switch': 'vde-switch', '/usr/bin/wirefilter': 'vde-wirefilter' };
/** Within the loopback range, so that nothing for a host leaves the machine when the hosts are gone. */
const SUBNET = '127.77.0';
const NAME = 'enc-faults';
const SWITCH = `${NAME}-switch`;
/** Of a host that is slowed, in each direction; milliseconds. */
export const DELAY = { ms: 150, jitterMs: 20 };

/** A host's number, or the machine itself, where all clients are. */
export type Party = number | 'clients';

const namespaceOf = (host: number) => `${NAME}-${host}`;
const portOf = (party: Party) => `port-${party}`;
const enter = (namespace: string) => ['nsenter', `--net=/run/netns/${namespace}`];
const within = (namespace: string, command: string[], input = '') => runCommand('nsenter', [...enter(namespace).slice(1), ...command], { input });
const ip = (namespace: string, ...lines: string[]) => within(namespace, ['ip', '-batch', '-'], `${lines.join('\n')}\n`);
const routeLoopback = ['sh', '-c', `echo 1 > /proc/sys/net/ipv4/conf/${NAME}/route_localnet`];

export class Network {
  readonly hosts: number[];
  readonly #slowed = new Set<number>();

  constructor(hosts: number) {
    this.hosts = Array.from({ length: hosts }, (_, host) => host);
  }

  /** Installs what it needs. Undefined where this process may make no network namespace, or nothing can be installed. */
  static async ifPossible(hosts: number, log: (text: string) => void): Promise<Network | undefined> {
    if ((await tryCommand('unshare', ['--net', 'true'])).code !== 0) return undefined;
    const missing = Object.entries(PACKAGES).flatMap(([program, name]) => (existsSync(program) ? [] : [name]));
    if (missing.length > 0 && !existsSync('/usr/bin/apt-get')) return undefined;
    if (missing.length > 0) await aptInstall(missing, log);
    return new Network(hosts);
  }

  address(party: Party): string {
    return `${SUBNET}.${party === 'clients' ? 254 : party + 1}`;
  }

  /** What to put before a command so that it runs on this host. */
  launcher(host: number): string[] {
    return enter(namespaceOf(host));
  }

  /** `folder` takes a socket. Throws ClusterError. */
  async up(folder: string): Promise<void> {
    for (const namespace of this.#namespaces) await runCommand('ip', ['netns', 'add', namespace]);
    await ip(SWITCH, 'link add direct up type bridge', 'link add delayed up type bridge');
    for (const host of this.hosts) await this.#plug(host, namespaceOf(host), (command) => within(namespaceOf(host), command));
    await this.#plug('clients', String(process.pid), ([command, ...rest]) => runCommand(command!, rest));
    await this.#nft('add table bridge faults; add chain bridge faults forward { type filter hook forward priority 0; }');
    await this.#laySlowWire(path.join(folder, 'wire'));
  }

  /** Also what a run that was killed has left. */
  async down(): Promise<void> {
    await tryCommand('ip', ['link', 'delete', NAME]);
    for (const namespace of this.#namespaces) {
      const pids = (await tryCommand('ip', ['netns', 'pids', namespace])).stdout.match(/\d+/g);
      if (pids) await tryCommand('sh', ['-c', `kill -KILL ${pids.join(' ')}`]);
      await tryCommand('ip', ['netns', 'delete', namespace]);
    }
  }

  /** So many of a hundred packets, in this direction alone. */
  async drop(from: readonly Party[], to: readonly Party[], percent = 100): Promise<void> {
    const set = (parties: readonly Party[]) => `{ ${parties.map((party) => this.address(party)).join(', ')} }`;
    await this.#nft(`add rule bridge faults forward ip saddr ${set(from)} ip daddr ${set(to)} numgen random mod 100 <= ${percent - 1} drop`);
  }

  /** The same in both directions. */
  async cut(some: readonly Party[], others: readonly Party[], percent = 100): Promise<void> {
    await Promise.all([this.drop(some, others, percent), this.drop(others, some, percent)]);
  }

  /** By DELAY, whomever it talks to. */
  async slow(host: number): Promise<void> {
    this.#slowed.add(host);
    await ip(SWITCH, `link set ${portOf(host)} master delayed`);
  }

  async heal(): Promise<void> {
    for (const host of this.#slowed) await ip(SWITCH, `link set ${portOf(host)} master direct`);
    this.#slowed.clear();
    await this.#nft('flush chain bridge faults forward');
  }

  except(...hosts: number[]): number[] {
    return this.hosts.filter((host) => !hosts.includes(host));
  }

  get #namespaces(): string[] {
    return [SWITCH, ...this.hosts.map(namespaceOf)];
  }

  async #nft(rules: string): Promise<void> {
    await within(SWITCH, ['nft', rules]);
  }

  /** `namespace`: its name, or a process in it; `there` runs a command in it. */
  async #plug(party: Party, namespace: string, there: (command: string[]) => Promise<unknown>): Promise<void> {
    await ip(SWITCH, `link add ${portOf(party)} up master direct type veth peer name ${NAME} netns ${namespace}`);
    await there(routeLoopback);
    await there(['ip', 'link', 'set', NAME, 'up']);
    await there(['ip', 'address', 'add', `${this.address(party)}/32`, 'dev', NAME, 'scope', 'link']);
    await there(['ip', 'route', 'add', `${SUBNET}.0/24`, 'dev', NAME, 'src', this.address(party), 'table', 'local']);
  }

  /** Between the two bridges. They learn no address on it, or they would go on sending there for a host that has been moved back. */
  async #laySlowWire(socket: string): Promise<void> {
    for (const bridge of ['direct', 'delayed']) {
      await ip(SWITCH, `tuntap add to-${bridge} mode tap`, `link set to-${bridge} up master ${bridge}`, `link set to-${bridge} type bridge_slave learning off`);
    }
    // Both end when their input does, so with this process.
    const start = (...command: string[]) => spawn('nsenter', [...enter(SWITCH).slice(1), ...command], { stdio: ['pipe', 'ignore', 'ignore'] });
    const carries = (tap: string) => eventually(`the slow wire at ${tap}`, async () => existsSync(path.join(socket, 'ctl')) && (await ip(SWITCH, `link show ${tap}`)).includes('LOWER_UP'), { timeoutMs: 10_000 });
    start('vde_switch', '--hub', '--tap', 'to-delayed', '--sock', socket);
    await carries('to-delayed');
    start('wirefilter', '-v', `${socket}:tap://to-direct`, '-d', `${DELAY.ms}+${DELAY.jitterMs}`);
    await carries('to-direct');
  }
}
