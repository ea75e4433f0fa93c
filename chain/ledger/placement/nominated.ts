// Room kept for a pod whose victims are on their way out: pods of no higher priority do not see it.
import { shifted } from '../../../policy/placement/preempt.js';
import type { PlacedPod } from '../../../policy/placement/podConstraints.js';
import type { AdmissionFacts } from '../../../policy/types.js';
import { stateKeys, type NodeRecord } from '../../types.js';
import type { BlockContext } from '../operation.js';
import { protocolAt } from '../protocol/protocol.js';
import type { Overlay } from '../state.js';

const NOMINATED = 'nominated/';
/** `until`: block time, ms; since version 2. */
type Nominated = Omit<PlacedPod, 'labels'> & { until?: number };
/** A pod that waits is asked for every five minutes; one that is not, for its volume has gone, keeps nobody out for ever. */
const KEPT_MS = 10 * 60_000;

export function nominate(state: Overlay, block: BlockContext, { object, pod }: AdmissionFacts, node: string): void {
  const { priority, cpuMillis, memoryBytes, storageBytes, constraints: { extended } = {} } = pod!;
  const { uid, namespace, name } = object;
  const record: Nominated = { uid, namespace, name, node, priority, cpuMillis, memoryBytes, storageBytes, ...(extended ? { extended } : {}) };
  state.write(stateKeys.nominated(uid), protocolAt(state, block.height) < 2 ? record : { ...record, until: block.timestamp + KEPT_MS });
}

export function forgetNomination(state: Overlay, podUid: string): void {
  if (state.read(stateKeys.nominated(podUid)) !== undefined) state.remove(stateKeys.nominated(podUid));
}

export const nominatedNode = (state: Overlay, podUid: string): string | undefined => state.read<Nominated>(stateKeys.nominated(podUid))?.node;

/** The nodes as this pod may count on them; its `time` is the block's. */
export function withoutNominated(state: Overlay, nodes: readonly NodeRecord[], { object, pod, time }: AdmissionFacts): readonly NodeRecord[] {
  const others = state.records<Nominated>(NOMINATED).filter(({ uid, priority, until = Infinity }) => uid !== object.uid && priority >= pod!.priority && time < until);
  if (others.length === 0) return nodes;
  return nodes.map((node) => {
    const here = others.filter((other) => other.node === node.name);
    return here.length === 0 ? node : { ...node, allocated: here.reduce((taken, other) => shifted(taken, other, 1), node.allocated) };
  });
}
