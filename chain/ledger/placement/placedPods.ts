// The pods that hold resources now, as other pods' placement asks for them; kept beside the decisions, for those stay when a pod has ended.
import { hostPortsOf } from '../../../policy/placement/hostPorts.js';
import type { PlacedPod } from '../../../policy/placement/podConstraints.js';
import type { AdmissionFacts } from '../../../policy/types.js';
import { stateKeys, type AdmissionRecord } from '../../types.js';
import type { BlockContext } from '../operation.js';
import { protocolAt } from '../protocol/protocol.js';
import type { Overlay } from '../state.js';

const PLACED = 'placed/';
const REPELLING = 'repelling/';

/** Since version 2, pods keep away those of their own namespace alone: one pod with a region for its place could keep somebody else's out of all of it. */
function keptAway(state: Overlay, { height }: BlockContext, { object: { namespace }, pod }: AdmissionFacts): PlacedPod['awayFromPods'] {
  const terms = pod!.constraints?.awayFromPods;
  if (!terms || protocolAt(state, height) < 2) return terms;
  const own = terms.filter(({ namespaces }) => namespaces.includes(namespace)).map((term) => ({ ...term, namespaces: [namespace] }));
  return own.length > 0 ? own : undefined;
}

export function recordPlaced(state: Overlay, block: BlockContext, facts: AdmissionFacts, node: string): void {
  const { object, pod } = facts;
  const { labels, priority, cpuMillis, memoryBytes, storageBytes, constraints: { extended } = {} } = pod!;
  const awayFromPods = keptAway(state, block, facts);
  const hostPorts = protocolAt(state, block.height) < 2 ? [] : hostPortsOf(pod!);
  const placed: PlacedPod = {
    uid: object.uid,
    namespace: object.namespace,
    name: object.name,
    node,
    labels,
    priority,
    cpuMillis,
    memoryBytes,
    storageBytes,
    ...(extended ? { extended } : {}),
    ...(hostPorts.length > 0 ? { hostPorts } : {}),
    ...(awayFromPods ? { awayFromPods } : {}),
  };
  state.write(stateKeys.placed(object.uid), placed);
  if (awayFromPods) state.write(stateKeys.repelling(object.uid), placed);
}

export function forgetPlaced(state: Overlay, podUid: string): void {
  for (const key of [stateKeys.placed(podUid), stateKeys.repelling(podUid)]) if (state.read(key) !== undefined) state.remove(key);
}

/** Version 1 wrote no host ports, and had pods keep away those of every namespace. */
export function renewPlaced(state: Overlay, block: BlockContext): void {
  for (const { uid, node } of placedPods(state)) {
    const { facts } = state.read<AdmissionRecord>(stateKeys.admission(uid))!;
    if (hostPortsOf(facts.pod!).length === 0 && !facts.pod!.constraints?.awayFromPods) continue;
    forgetPlaced(state, uid);
    recordPlaced(state, block, facts, node);
  }
}

/** Of one namespace, or all. */
export const placedPods = (state: Overlay, namespace?: string): readonly PlacedPod[] => state.records<PlacedPod>(PLACED, namespace);

/** Those whose anti-affinity may bind a pod of the namespace, which knows nothing of it. */
export const repellingPods = (state: Overlay, { height }: BlockContext, namespace: string): readonly PlacedPod[] => state.records<PlacedPod>(REPELLING, protocolAt(state, height) < 2 ? undefined : namespace);
