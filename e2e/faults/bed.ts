// What faults are put into: a control plane, four validators on hosts of their own, two relays, two operators, two webhook replicas behind one address, an agent and a traffic light; later a resolver, the court and each node's own agent.
import { spawnSync } from 'node:child_process';
import { mkdirSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { DAY_MS } from '../../api/durations.js';
import { homeFiles, type Address, type NodeFile } from '../../chain/node/config.js';
import { chartEnvironment } from '../../chain/node/testing/config.js';
import type { Genesis } from '../../chain/types.js';
import type { KubeApi } from '../../kube/kubeApi.js';
import { kubeApiFromFile } from '../../kube/kubeApiFromFile.js';
import { endOfPem } from '../../webhooks/tls/pem.js';
import { makeAuthority, makeServing, SERVING_DAYS, type PemPair } from '../../webhooks/tls/selfMade.js';
import { providerContext } from '../cluster/config.js';
import { localLayout } from '../cluster/local/layout.js';
import { writeBundledPrograms } from '../cluster/images/bundle.js';
import { LocalProvider } from '../cluster/local/localProvider.js';
import { Programs } from '../cluster/processes/programs.js';
import type { Cluster } from '../cluster/provider.js';
import { answersOk } from '../cluster/shell/answersOk.js';
import { kubectlFor, type Kubectl } from '../stack/kubectl.js';
import { Keeper, type Program } from '../stack/keeper.js';
import { layoutOf, type Layout } from '../stack/layout.js';
import { clusterPrograms } from '../stack/programs.js';
import { applyResources, writeKubeconfigs } from '../stack/stack.js';
import { waitFor } from '../stack/waitFor.js';
import { Balancer } from './balancer.js';
import type { Network } from './network.js';
import { makeRoomForOffers, OFFERS, ownAgents, simulatedNodes } from './nodesOwnAgents.js';
import { SmallDisk } from './smallDisk.js';

export const VALIDATORS = 4;
const CHAIN_ID = 'faults';
/** Folder of the programs, which run as they do in the chart's pods (ADR 26). */
const BUNDLED = 'programs';
const PORT_OFFSET = 7_000;
const REPLICA_PORTS = 21_600 + PORT_OFFSET;
/** Of the first relay. */
const RELAY_PORTS = { api: REPLICA_PORTS + 31, metrics: REPLICA_PORTS + 41 };
const SERVICE_PORTS = { dns: REPLICA_PORTS + 51, resolver: REPLICA_PORTS + 52, court: REPLICA_PORTS + 53 };
/** Its data is on a small disk of its own. */
export const ON_SMALL_DISK = VALIDATORS - 1;

export const validatorName = (index: number) => `validator-${index}`;
export const RELAYS = ['relay-a', 'relay-b'];
export const OPERATORS = ['operator-a', 'operator-b'];
export const WEBHOOKS = ['webhooks-a', 'webhooks-b'];

/** The same command line with other values of some flags; a flag that is not there is added. */
function withFlags(arguments_: readonly string[], flags: Record<string, string>): string[] {
  const result = [...arguments_];
  for (const [flag, value] of Object.entries(flags)) {
    const at = result.indexOf(flag);
    if (at < 0) result.push(flag, value);
    else result[at + 1] = value;
  }
  return result;
}

export class Bed {
  readonly layout: Layout;
  readonly keeper = new Keeper();
  readonly disk: SmallDisk;
  readonly #provider: LocalProvider;
  #service: Balancer | undefined;
  #cluster: Cluster | undefined;
  #authority: PemPair | undefined;
  #keepState = false;
  #services: ('resolver' | 'court')[] = [];
  api!: KubeApi;
  kubectl!: Kubectl;

  /** Without a `network`, validators are on this machine's loopback. */
  constructor(
    readonly stateDir: string,
    readonly network: Network | undefined,
    private readonly log: (text: string) => void,
  ) {
    const layout = layoutOf({ stateDir, validators: VALIDATORS, portOffset: PORT_OFFSET });
    this.layout = { ...layout, program: (relative) => path.join(stateDir, BUNDLED, relative), endpoints: layout.endpoints.map((endpoint, index) => `http://${this.#hostOf(index)}:${new URL(endpoint).port}`) };
    this.#provider = new LocalProvider(providerContext({ stateDir: this.layout.clusterDir }));
    this.disk = new SmallDisk(homeFiles(this.home(ON_SMALL_DISK)).data);
  }

  get genesis(): Genesis {
    return JSON.parse(readFileSync(this.layout.genesis, 'utf8')) as Genesis;
  }
  get cluster(): Cluster {
    return this.#cluster!;
  }
  home(validator: number): string {
    return path.join(this.layout.mainnetDir, validatorName(validator));
  }

  /** Keys, genesis and homes; returns milliseconds from the first validator's start to the first certified block at all. */
  async startChain(): Promise<number> {
    mkdirSync(this.stateDir, { recursive: true });
    await writeBundledPrograms(path.join(this.layout.checkout, 'dist'), path.join(this.stateDir, BUNDLED));
    await this.network?.up(this.stateDir);
    const { ports, mainnetDir } = this.layout;
    const flags = ['--data-dir', mainnetDir, '--chain-id', CHAIN_ID, '--validator-set-size', String(VALIDATORS), '--api-port', String(ports.api), '--metrics-port', String(ports.metrics)];
    const began = performance.now();
    const made = spawnSync(process.execPath, [this.layout.program('cli/bpci.js'), 'init', ...flags], { encoding: 'utf8' });
    if (made.status !== 0) throw new Error(`bpci init: ${made.stderr}`);
    await this.disk.mount();
    for (let index = 0; index < VALIDATORS; index++) this.#moveToHost(index);
    for (let index = 0; index < VALIDATORS; index++) this.keeper.start(this.#validator(index));
    await waitFor('a certified block at every validator', async () => (await this.heights()).every((height) => height >= 1), { timeoutMs: 90_000, everyMs: 20 });
    const firstBlockMs = performance.now() - began;
    for (const index of RELAYS.keys()) this.keeper.start(this.#relay(index));
    return firstBlockMs;
  }

  async startCluster(): Promise<void> {
    this.#cluster = await this.restoreCluster();
    const { kubeconfig, binDir } = this.#cluster;
    this.kubectl = kubectlFor(kubeconfig, binDir);
    this.api = kubeApiFromFile(kubeconfig);
    await applyResources(this.layout, this.kubectl);
    await writeKubeconfigs(this.layout, kubeconfig, this.kubectl);
    await this.certify(new Date());
    this.#service = await Balancer.listen(this.layout.ports.webhooks, [REPLICA_PORTS + 1, REPLICA_PORTS + 2]);
    writeFileSync(this.#nodesFile, JSON.stringify(simulatedNodes().map(({ name, region, zone }) => ({ name, region, zone }))));
    for (const program of this.#programs()) this.keeper.start(program);
    await this.ready();
  }

  /** Those that the chart does not install by default, and so are no part of its idle cost. */
  async startServices(): Promise<void> {
    const { layout } = this;
    const [endpoints, genesis] = [layout.endpoints.join(','), ['--genesis', layout.genesis]];
    const commands = {
      resolver: [layout.program('cli/enc-cluster.js'), 'resolver', '--chain-endpoints', endpoints, ...genesis, '--dns-port', String(SERVICE_PORTS.dns), '--http-port', String(SERVICE_PORTS.resolver)],
      court: [path.join(layout.checkout, 'dist/cli/agreement-court.js'), 'start', '--bpci-endpoint', endpoints, ...genesis, '--court-api-port', String(SERVICE_PORTS.court)],
    };
    this.#services = ['resolver', 'court'];
    for (const name of this.#services) this.keeper.start({ name, log: layout.logFile(name), arguments: commands[name], environment: chartEnvironment() });
    await this.ready();
  }

  /** From here on nodes are committed as under the chart, with the keys that they have. */
  async startOwnAgents(): Promise<void> {
    await makeRoomForOffers(this.kubectl);
    for (const program of ownAgents(this.layout, { kubeconfig: this.cluster.kubeconfig, chainId: CHAIN_ID, nodesFile: this.#nodesFile })) this.keeper.start({ ...program, environment: chartEnvironment() });
    const agent = this.#programs().find(({ name }) => name === 'node-agent')!;
    await this.keeper.hold(agent.name);
    this.keeper.start({ ...agent, arguments: agent.arguments.toSpliced(agent.arguments.indexOf('--node-keys'), 2, '--offers', OFFERS) });
  }

  /** Starts again what of the control plane is down; leaves alone what runs. */
  restoreCluster(): Promise<Cluster> {
    return this.#provider.up({ nodes: simulatedNodes(), realNode: false });
  }
  controlPlanePid(program: 'etcd' | 'kube-apiserver'): number {
    const { pids, logs } = localLayout(this.layout.clusterDir);
    return new Programs(pids, logs).running(program)!.pid;
  }

  /** A serving certificate for the webhooks, made at `now`, in the files that they watch; returns when it ends. */
  async certify(now: Date): Promise<Date> {
    const folder = path.join(this.stateDir, 'tls');
    mkdirSync(folder, { recursive: true });
    this.#authority ??= await makeAuthority(new Date(Date.now() - 200 * DAY_MS));
    const { certificate, key } = await makeServing(this.#authority, '127.0.0.1', now);
    for (const [name, text] of [['tls.key', key], ['tls.crt', certificate], ['ca.crt', this.#authority.certificate]] as const) {
      writeFileSync(path.join(folder, `${name}.new`), text, { mode: 0o600 });
      renameSync(path.join(folder, `${name}.new`), path.join(folder, name));
    }
    return new Date(endOfPem(certificate));
  }
  expiredCertificate(): Promise<Date> {
    return this.certify(new Date(Date.now() - (SERVING_DAYS + 1) * DAY_MS));
  }

  /** 0 where a validator does not answer. */
  heights(): Promise<number[]> {
    const height = async (endpoint: string) => ((await (await fetch(`${endpoint}/v1/status`, { signal: AbortSignal.timeout(1_000) })).json()) as { height: number }).height;
    return Promise.all(this.layout.endpoints.map((endpoint) => height(endpoint).catch(() => 0)));
  }

  /** Every program answers, and every validator is connected to all others and at the head. */
  async ready(): Promise<void> {
    const timeoutMs = 90_000;
    const ready = (port: number) => () => answersOk(`http://127.0.0.1:${port}/readyz`);
    for (const [index, endpoint] of this.layout.endpoints.entries()) {
      await waitFor(`validator ${index} to be at the head and connected to all`, async () => {
        const status = (await (await fetch(`${endpoint}/v1/status`, { signal: AbortSignal.timeout(1_000) })).json()) as { height: number; peersConnected: number };
        const heights = await this.heights();
        return status.peersConnected === VALIDATORS - 1 && status.height > 0 && Math.max(...heights) - status.height <= 3;
      }, { timeoutMs, everyMs: 50 });
    }
    for (const [index, name] of RELAYS.entries()) await waitFor(`${name} to be ready`, ready(RELAY_PORTS.metrics + index), { timeoutMs });
    for (const index of [1, 2]) await waitFor(`webhook replica ${index} to be ready`, ready(REPLICA_PORTS + 10 + index), { timeoutMs });
    // The one that waits for the lease is ready too.
    for (const index of [1, 2]) await waitFor(`operator ${index} to be ready`, ready(REPLICA_PORTS + 20 + index), { timeoutMs });
    await waitFor('the traffic light to be ready', ready(this.layout.ports.trafficLight), { timeoutMs });
    for (const name of this.#services) await waitFor(`the ${name} to be ready`, ready(SERVICE_PORTS[name]), { timeoutMs });
  }

  metricsPort(operator: string): number {
    return REPLICA_PORTS + 21 + OPERATORS.indexOf(operator);
  }

  /** Every port that is open to others: validators' API, metrics and links, a relay's, webhooks, health, traffic light, resolver, court. */
  openPorts(): Address[] {
    const { ports } = this.layout;
    const validators = this.layout.endpoints.flatMap((endpoint, i) => [Number(new URL(endpoint).port), ports.metrics + i, ports.peers + i].map((port) => ({ host: this.#hostOf(i), port })));
    const others = [RELAY_PORTS.api, RELAY_PORTS.metrics, ports.webhooks, REPLICA_PORTS + 1, REPLICA_PORTS + 2, REPLICA_PORTS + 11, REPLICA_PORTS + 21, ports.trafficLight, ...Object.values(SERVICE_PORTS)];
    return [...validators, ...others.map((port) => ({ host: '127.0.0.1', port }))];
  }

  /** The validators alone: nothing writes to their data any more. */
  async stopPrograms(): Promise<void> {
    await this.keeper.stop();
  }
  async stop(): Promise<void> {
    await this.keeper.stop();
    this.api?.close();
    await this.#service?.close();
    await this.network?.down();
    await this.#provider.down();
    this.disk.unmount();
    if (!this.#keepState) rmSync(this.stateDir, { recursive: true, force: true });
    this.log(`everything is stopped${this.#keepState ? `; logs are in ${this.stateDir}` : ''}`);
  }
  keepState(): void {
    this.#keepState = true;
  }

  /** What a run that was killed left behind. */
  async clear(): Promise<void> {
    await this.#provider.down();
    await this.network?.down();
    this.disk.clear();
    rmSync(this.stateDir, { recursive: true, force: true });
  }

  get #nodesFile(): string {
    return path.join(this.stateDir, 'nodes.json');
  }

  #hostOf(validator: number): string {
    return this.network?.address(validator) ?? '127.0.0.1';
  }

  #moveToHost(index: number): void {
    const file = homeFiles(this.home(index)).config;
    const node = JSON.parse(readFileSync(file, 'utf8')) as NodeFile;
    const moved = ({ port }: Address, of = index): Address => ({ host: this.#hostOf(of), port });
    writeFileSync(file, JSON.stringify({ ...node, api: moved(node.api), metrics: moved(node.metrics), peer: moved(node.peer), peers: node.peers.map(moved) }, null, 2));
  }

  #validator(index: number): Program {
    const name = validatorName(index);
    return { name, log: this.layout.logFile(name), arguments: [this.layout.program('cli/bpci.js'), 'start', '--home', this.home(index)], launcher: this.network?.launcher(index) ?? [], environment: chartEnvironment() };
  }

  #relay(index: number): Program {
    const name = RELAYS[index]!;
    const flags = { '--genesis': this.layout.genesis, '--data-dir': path.join(this.stateDir, name), '--name': name, '--api-port': String(RELAY_PORTS.api + index), '--metrics-port': String(RELAY_PORTS.metrics + index) };
    const command = [this.layout.program('cli/bpci.js'), 'relay', ...this.layout.endpoints.flatMap((endpoint) => ['--from', endpoint])];
    return { name, log: this.layout.logFile(name), arguments: withFlags(command, flags), environment: chartEnvironment() };
  }

  #programs(): Program[] {
    const programs = clusterPrograms(this.layout, this.cluster, this.#nodesFile);
    const named = (name: string) => programs.find((program) => program.name === name)!;
    const replica = (of: string, name: string, flags: Record<string, string>): Program => {
      const { arguments: arguments_ } = named(of);
      return { name, log: this.layout.logFile(name), arguments: withFlags(arguments_, flags) };
    };
    const tls = (file: string) => path.join(this.stateDir, 'tls', file);
    return [
      ...WEBHOOKS.map((name, i) =>
        replica('webhooks', name, {
          '--port': String(REPLICA_PORTS + 1 + i), '--metrics-port': String(REPLICA_PORTS + 11 + i), '--state-dir': path.join(this.stateDir, name),
          '--tls-cert': tls('tls.crt'), '--tls-key': tls('tls.key'), '--tls-ca': tls('ca.crt'),
        }),
      ),
      ...OPERATORS.map((name, i) => replica('operator', name, { '--metrics-port': String(REPLICA_PORTS + 21 + i) })),
      named('node-agent'),
      named('traffic-light'),
    ].map((program) => ({ ...program, environment: chartEnvironment() }));
  }
}

