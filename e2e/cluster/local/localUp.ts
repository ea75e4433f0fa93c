// Brings a local cluster up, step by step; every step leaves alone what already is as it should be.
import { mkdirSync, rmSync, symlinkSync } from 'node:fs';
import path from 'node:path';
import { reasonOf } from '../../../api/reasonOf.js';
import { adminKubectl, type AdminKubectl } from '../adminKubectl.js';
import { ensureBinaries, type BuildContext } from '../build/ensureBinaries.js';
import { clusterBinaries, nodeBinaries, serviceBinaries } from '../build/tools.js';
import { ClusterError } from '../clusterError.js';
import { defaultNodes } from '../defaultNodes.js';
import { ensureImages } from '../images/ensureImages.js';
import { installPackages } from '../node/installPackages.js';
import { examineMachine, whyNoRealNode, type Machine } from '../node/machine.js';
import { otherKubeletRuns } from '../node/otherKubelet.js';
import { aloneWithTheNode, startRealNodes, stopRealNodes } from '../node/realNode.js';
import { SEATS } from '../node/seats.js';
import { applyKwokNodes, waitForNodes } from '../nodes.js';
import { checkNodes } from '../nodesFile.js';
import { ensurePki, type Pki } from '../pki/ensurePki.js';
import { kubeconfigFor } from '../pki/kubeconfig.js';
import { ensureRunning } from '../processes/ensureRunning.js';
import type { Programs } from '../processes/programs.js';
import type { Cluster, Log, NodeSpec, ProviderContext, UpOptions } from '../provider.js';
import { eventually, secondsSince } from '../shell/eventually.js';
import { exclusively } from '../shell/exclusively.js';
import { writeWhenChanged } from '../shell/writeWhenChanged.js';
import { dnsImage } from '../services/clusterDns.js';
import { controlPlaneComponents } from './controlPlaneComponents.js';
import type { LocalLayout } from './layout.js';
import { network } from './network.js';
import { choosePorts, type Ports } from './ports.js';
import { defaultNamespaceExists } from './readiness.js';
import { startServices } from './startServices.js';

export interface LocalContext extends ProviderContext, BuildContext {
  layout: LocalLayout;
  programs: Programs;
}

interface ControlPlane {
  ports: Ports;
  pki: Pki;
  binaries: Record<string, string>;
  kubectl: AdminKubectl;
}

interface WantedNodes {
  nodes: NodeSpec[];
  machine: Machine;
  /** Pods get DNS and volumes. */
  services: boolean;
}

const KUBECONFIG_USERS = ['admin', 'kube-controller-manager', 'kube-scheduler', 'kube-proxy', 'kube-router', 'kwok'];

/** Without 'auto' the lack of a real node ends the command; with it the lack is said in one line. */
function doWithoutRealNode(error: unknown, realNode: UpOptions['realNode'], log: Log): undefined {
  const why = reasonOf(error);
  if (realNode === true) throw new ClusterError('real-node-impossible', `real node: ${why}`, { cause: error });
  log(`real node: ${why.split('\n')[0]}; going on with kwok nodes only`);
}

const ownKubelets = ({ programs }: LocalContext): number[] => SEATS.flatMap(({ kubelet }) => programs.running(kubelet)?.pid ?? []);

/** The real nodes of the list, where they are wanted and the machine allows them. */
function wantedRealNodes(all: readonly NodeSpec[], { realNode, services = false }: UpOptions, context: LocalContext): WantedNodes | undefined {
  const nodes = realNode === false ? [] : all.filter(({ kind }) => kind === 'real');
  if (nodes.length === 0) return undefined;
  const machine = examineMachine(otherKubeletRuns(ownKubelets(context)));
  const lacking = whyNoRealNode(machine);
  if (lacking) return doWithoutRealNode(new ClusterError('real-node-impossible', `not possible here: ${lacking}`), realNode, context.log);
  return { nodes, machine, services };
}

async function startControlPlane(
  context: LocalContext,
  binaries: Record<string, string>,
  realNodes: readonly string[],
  audit: boolean,
): Promise<ControlPlane> {
  const { layout, programs, log } = context;
  const ports = await choosePorts(layout.ports, (program) => programs.running(program) !== undefined);
  const pki = await ensurePki(layout.pki, realNodes);
  for (const user of [...KUBECONFIG_USERS, ...realNodes.map((name) => `kubelet-${name}`)]) {
    writeWhenChanged(layout.kubeconfig(user), kubeconfigFor(pki, user, `https://127.0.0.1:${ports.apiServer}`), 0o600);
  }
  mkdirSync(layout.bin, { recursive: true });
  rmSync(path.join(layout.bin, 'kubectl'), { force: true });
  symlinkSync(binaries.kubectl!, path.join(layout.bin, 'kubectl'));
  const { store, controllers } = controlPlaneComponents({ layout, ports, pki, binaries, audit });
  for (const component of store) await ensureRunning(programs, component, log);
  await eventually('the namespace default', () => defaultNamespaceExists(ports.apiServer, pki), { timeoutMs: 30_000 });
  await Promise.all(controllers.map((component) => ensureRunning(programs, component, log)));
  return { ports, pki, binaries, kubectl: adminKubectl(binaries.kubectl!, layout.kubeconfig('admin')) };
}

interface JoinedNodes {
  names: string[];
  /** Whether NetworkPolicies are enforced on their pods. */
  networkPolicy: boolean;
}

/** Resolves when the nodes are Ready and their pods have what they were promised; with no names when the cluster goes on without them. */
async function joinRealNodes(context: LocalContext, { nodes, machine, services }: WantedNodes, plane: ControlPlane, realNode: UpOptions['realNode']): Promise<JoinedNodes> {
  const { log, layout, cacheDir } = context;
  const began = Date.now();
  const names = nodes.map(({ name }) => name);
  try {
    const networkPolicy = await aloneWithTheNode(log, async () => {
      // Another cluster may have taken the node since the machine was examined.
      if (otherKubeletRuns(ownKubelets(context))) throw new ClusterError('real-node-impossible', 'another kubelet started meanwhile');
      const ready = await installPackages(machine, log);
      const images = [...(await ensureImages(context)), ...(services ? [dnsImage(plane.binaries.coredns!, cacheDir)] : [])];
      return startRealNodes({ ...context, ...plane, nodes, machine: ready, images, services });
    });
    if (services) await startServices(layout, plane.kubectl, names);
    log(`real ${names.length === 1 ? 'node' : 'nodes'} ${names.join(', ')} ready (${secondsSince(began)})`);
    return { names, networkPolicy };
  } catch (error) {
    doWithoutRealNode(error, realNode, log);
    return { names: [], networkPolicy: false };
  }
}

export async function localUp(context: LocalContext, options: UpOptions): Promise<Cluster> {
  const began = Date.now();
  const { layout, programs, log } = context;
  const nodes = checkNodes(options.nodes ?? defaultNodes(), 'nodes');
  const wanted = wantedRealNodes(nodes, options, context);
  const binaries = await ensureBinaries([...clusterBinaries, ...(wanted ? nodeBinaries : []), ...(wanted?.services ? serviceBinaries : [])], context);
  // A port is free until someone listens on it: clusters of one machine choose and listen one after the other.
  const plane = await exclusively('the ports of local clusters', log, () =>
    startControlPlane(context, binaries, wanted?.nodes.map(({ name }) => name) ?? [], options.audit ?? false),
  );

  const kwokNodes = nodes.filter(({ kind }) => kind === 'kwok');
  const { names: real, networkPolicy } = wanted ? await joinRealNodes(context, wanted, plane, options.realNode) : { names: [], networkPolicy: false };
  if (real.length === 0) await stopRealNodes(layout, programs, log);
  const names = [...kwokNodes.map(({ name }) => name), ...real];
  await applyKwokNodes(plane.kubectl, kwokNodes, names);
  await waitForNodes(plane.kubectl, names);

  const { apiServer } = plane.ports;
  const cluster: Cluster = {
    name: 'enc-local',
    provider: 'local',
    kubeconfig: layout.kubeconfig('admin'),
    binDir: layout.bin,
    stateDir: layout.stateDir,
    host: '127.0.0.1',
    realNodes: real,
    kubeletHealth: Object.fromEntries(real.map((name, index) => [name, `http://127.0.0.1:${plane.ports[SEATS[index]!.healthPort]}/healthz`])),
    apiServer: { cidrs: ['127.0.0.1/32', `${network.nodeAddress}/32`], port: apiServer },
    capabilities: { kwok: true, networkPolicy },
  };
  writeWhenChanged(layout.record, JSON.stringify(cluster, null, 2));
  log(`cluster is up (${secondsSince(began)}): ${names.length} nodes, API server https://127.0.0.1:${apiServer}, kubeconfig ${cluster.kubeconfig}`);
  return cluster;
}
