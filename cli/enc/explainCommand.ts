// kubectl enc explain: gathers what is known about an object, on the chain and, for the pods of a controller, in the cluster.
import type { Command } from 'commander';
import { LABELS } from '../../api/labels.js';
import { ChainError } from '../../chain/client/chainError.js';
import { stateKeys, type AdmissionRecord, type NodeRecord, type SchedulingDecision, type WaitingRecord } from '../../chain/types.js';
import type { Pod } from '../../kube/kubeObject.js';
import { ownLabel } from '../../policy/placement/ownLabel.js';
import { pinCure } from '../../policy/placement/pinCure.js';
import { CliError } from '../bpci/cliError.js';
import { openCluster, type ClusterReader } from './clusterReader.js';
import { kubeconfigFile } from './config.js';
import { controllerNamed, CONTROLLER_WORDS, readController } from './controllers.js';
import { explain, explanationText, type Explanation, type Known } from './explanation.js';
import { showObject, type ObjectName } from './objectKinds.js';
import { objectNamed } from './objectNamed.js';
import { chainOptions, clusterOptions, outputOption, type CommonFlags, type Print } from './options.js';
import { podEventsOf, type PodEvents } from './podEvents.js';
import { mustVerify, receiptsAbout, type ReadReceipt } from './readReceipts.js';
import { refusedByLedger } from './replayVerdict.js';
import { withChain, type OpenChain } from './withChain.js';

const MAX_RECEIPTS = 100;

export function addExplainCommand(program: Command, print: Print): void {
  const command = program
    .command('explain')
    .description('why pods are where they are, why they were refused, or what was done to them: nodes, policies, certificate')
    .argument('<kind/name>', 'as pod/eu-payments-x, workload/eu-payments or deployment/web');
  outputOption(clusterOptions(chainOptions(command))).action(async (name: string, flags: CommonFlags) => {
    const controller = controllerNamed(name);
    const object = controller ? { ...controller, namespace: flags.namespace ?? clusterOf(flags).namespace } : await objectNamed(name, flags, CONTROLLER_WORDS);
    const explanations = await withChain(flags, async (chain) => {
      const own = controller ? [] : [await explainObject(chain, object, flags)];
      const all = controller || object.kind === 'Workload' ? [...own, ...(await explainPods(chain, object, flags))] : own;
      if (all.some(({ receipts, cluster }) => receipts.length > 0 || cluster)) return all;
      const about = `no receipt about ${controller ? `the pods of ${showObject(object)};` : `${showObject(object)}; is its name and namespace right, and`} is its namespace enforced?`;
      if (chain.prunedBefore === undefined) throw new CliError(`the chain has ${about}`, 1);
      throw new CliError(`from block ${chain.prunedBefore} on the chain has ${about} For older ones, name an archive in --endpoints`);
    });
    print(flags.output === 'json' ? JSON.stringify(explanations, null, 2) : explanations.map(explanationText).join('\n\n'));
  });
}

/** `listed`: the pod, where it was read already. */
async function explainObject(chain: OpenChain, object: ObjectName, flags: CommonFlags, listed?: Pod): Promise<Explanation> {
  const receipts = await receiptsAbout(chain, object, MAX_RECEIPTS);
  if (object.kind !== 'Pod' || receipts.length === 0) return explain({ object, receipts });
  const pod = listed ?? (await livePod(object, flags));
  // A pod whose volume is not there is not brought before the chain.
  const pending = pod?.status?.conditions?.find(({ type, status }) => type === 'PodScheduled' && status === 'False')?.message;
  return explain({ object, receipts, ...(await placementOf(chain, uidsOf(receipts, pod))), pending });
}

/** Without a cluster, the receipts have to do. */
function livePod({ namespace, name }: ObjectName, flags: CommonFlags): Promise<Pod | undefined> {
  const read = async () => clusterOf(flags).get<Pod>(`/api/v1/namespaces/${namespace}/pods/${name}`);
  return read().catch(() => undefined);
}

/**
 * Names are used again, also by pods that are never made. Meant is the one that exists, else one of those that were let in, newest first, else the newest.
 * In what the ledger refused, anybody may have named any pod.
 */
function uidsOf(receipts: readonly ReadReceipt[], pod: Pod | undefined): string[] {
  if (pod) return [pod.metadata.uid];
  const named = receipts.map(({ statement }) => statement.predicate).filter((predicate) => predicate.object?.uid && !refusedByLedger(predicate));
  return [...new Set(named.filter(({ outcome }, at) => at === 0 || outcome !== 'refused').map(({ object }) => object!.uid!))];
}

/** Of the first that is placed or waits. */
async function placementOf({ client }: OpenChain, uids: readonly string[]): Promise<Pick<Known, 'uid' | 'decision' | 'waiting' | 'cure'>> {
  for (const uid of uids) {
    const [{ value: decision }, { value: waiting }] = await Promise.all([client.getState<SchedulingDecision>(stateKeys.decision(uid)), client.getState<WaitingRecord>(stateKeys.waiting(uid))]);
    if (decision) return { uid, decision };
    if (!waiting) continue;
    const cure = await cureOf(client, uid);
    return { uid, waiting, ...(cure === undefined ? {} : { cure }) };
  }
  return { uid: uids[0] };
}

async function cureOf(client: OpenChain['client'], uid: string): Promise<string | undefined> {
  const [{ value: admission }, nodes] = await Promise.all([client.getState<AdmissionRecord>(stateKeys.admission(uid)), client.listState<NodeRecord>('node/')]);
  return admission?.facts.pod ? pinCure(admission.facts.pod, (part) => nodes.map(({ value: { labels } }) => ({ committed: labels[LABELS[part]], own: labels[ownLabel(LABELS[part])] }))) : undefined;
}

/** Pods of the workload or controller that exist, then those that were moved or refused at creation, which only the cluster's events tell. */
async function explainPods(chain: OpenChain, owner: ObjectName, flags: CommonFlags): Promise<Explanation[]> {
  if (owner.kind === 'Workload' && kubeconfigFile(flags.kubeconfig) === undefined) return [];
  const cluster = clusterOf(flags);
  const { pods, replicas } = await podsOf(cluster, owner);
  const events = await podEventsOf(cluster, owner);
  const byName = new Map(pods.map((pod) => [pod.metadata.name, pod]));
  const names = new Set([...byName.keys(), ...events.moved]);
  const placed = await Promise.all([...names].map((name) => explainObject(chain, { kind: 'Pod', namespace: owner.namespace!, name }, flags, byName.get(name))));
  const receipts = await Promise.all(events.refused.map((id) => receiptIfThere(chain, id)));
  const refused = receipts.flat().map((receipt) => explain({ object: receipt.statement.predicate.object ?? { kind: 'Pod', name: '?' }, receipts: [receipt] }));
  // A controller tries again and again, each time with another name.
  const reasons = refused.map(({ verdict, object }) => JSON.stringify(verdict?.violations ?? object));
  const lack = lackOf(pods, replicas, events) ?? (pods.length + refused.length === 0 && owner.kind !== 'Workload' ? 'has no pods, and no event says why' : undefined);
  const own: Explanation[] = lack === undefined ? [] : [{ object: showObject(owner), summary: `${showObject(owner)} ${lack}`, cluster: true, receipts: [] }];
  return [...own, ...placed, ...refused.filter((_, at) => reasons.indexOf(reasons[at]!) === at)];
}

/** Why pods are missing that no verdict refused. An event outlasts its cause, so it counts only until another pod is made. */
function lackOf(pods: readonly Pod[], replicas: number | undefined, { failure }: PodEvents): string | undefined {
  if (replicas === 0) return 'is scaled to 0 replicas';
  if (!failure) return undefined;
  const isPast = pods.length >= (replicas ?? 0) && pods.some(({ metadata }) => (metadata.creationTimestamp ?? '') > failure.time);
  return isPast ? undefined : `could not make a pod at ${failure.time}; its cluster says: ${failure.message}`;
}

/** An event can be ahead of the block with the receipt that it names, or older than what validators keep. */
async function receiptIfThere({ client, genesis }: OpenChain, id: string): Promise<ReadReceipt[]> {
  try {
    return [mustVerify(await client.receipt(id), genesis)];
  } catch (error) {
    if (error instanceof ChainError && (error.code === 'NotFound' || error.code === 'Pruned')) return [];
    throw error;
  }
}

function clusterOf({ kubeconfig, context }: CommonFlags): ClusterReader {
  const file = kubeconfigFile(kubeconfig);
  if (file === undefined) throw new CliError('only the cluster knows which pods a controller has: give --kubeconfig or KUBECONFIG, or name a pod');
  return openCluster(file, context);
}

async function podsOf(cluster: ClusterReader, owner: ObjectName): Promise<{ pods: Pod[]; replicas: number | undefined }> {
  const { selector, replicas } = owner.kind === 'Workload' ? { selector: `${LABELS.workload}=${owner.name}`, replicas: undefined } : await readController(cluster, owner);
  const list = await cluster.get<{ items: Pod[] }>(`/api/v1/namespaces/${owner.namespace}/pods?labelSelector=${encodeURIComponent(selector)}`);
  return { pods: list?.items ?? [], replicas };
}
