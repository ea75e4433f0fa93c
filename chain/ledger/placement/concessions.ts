// What the receipt of a placement says, since protocol version 2, of what its pods were let past. Their verdicts knew no node, and may be older than an exception.
import { concessionsOn, type Concessions } from '../../../policy/placement/refusals.js';
import type { AdmissionFacts } from '../../../policy/types.js';
import { stateKeys, type AdmissionRecord, type NodeRecord, type SchedulingDecision } from '../../types.js';
import type { BlockContext } from '../operation.js';
import { protocolAt } from '../protocol/protocol.js';
import type { Overlay } from '../state.js';

/** Of each list: the receipt of a group has to hold all its pods besides. */
const MAX_LISTED = 8;

/** Each once, under the names that a verdict's receipt has for them; nothing if there is none. */
function listed(member: string, items: readonly object[]): Record<string, unknown> {
  const once = [...new Map(items.map((item) => [JSON.stringify(item), item])).values()];
  return once.length === 0 ? {} : { [member]: once.slice(0, MAX_LISTED), ...(once.length > MAX_LISTED ? { [`${member}LeftOut`]: once.length - MAX_LISTED } : {}) };
}

/** As of this block, under its policies. */
export const concessionsOf = (state: Overlay, { timestamp, policy }: BlockContext, facts: AdmissionFacts, node: string): Concessions =>
  concessionsOn(policy.set, { ...facts, time: timestamp }, state.read<NodeRecord>(stateKeys.node(node))!);

/** Of pods that were placed in this block. */
export function concessionDetails(state: Overlay, block: BlockContext, podUids: readonly string[]): Record<string, unknown> {
  if (protocolAt(state, block.height) < 2) return {};
  const all = podUids.map((uid) => {
    const { targetNode } = state.read<SchedulingDecision>(stateKeys.decision(uid))!;
    return concessionsOf(state, block, state.read<AdmissionRecord>(stateKeys.admission(uid))!.facts, targetNode);
  });
  return {
    ...listed('exceptions', all.flatMap(({ exceptions }) => exceptions.map(({ name, policy: past, breakGlass }) => ({ name, policy: past, ...(breakGlass ? { breakGlass } : {}) })))),
    ...listed('violations', all.flatMap(({ audited }) => audited.map(({ kind, name, rule, regulation }) => ({ kind, name, rule, regulation })))),
  };
}
