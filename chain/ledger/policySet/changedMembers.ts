// A vote or the court changes policies, rules and agreements under another object's name: the receipt names them, and so is in their history (receipts/history.ts).
import { stateKeys, type ObjectReference, type PolicySetMember } from '../../types.js';
import type { BlockContext, Effect } from '../operation.js';
import { protocolAt } from '../protocol/protocol.js';
import type { Overlay } from '../state.js';
import { currentMembers } from './policySet.js';

const nameOf = ({ kind, name }: { kind: string; name: string }): string => `${kind}/${name}`;
const contentsOf = (members: readonly PolicySetMember[]) => new Map(members.map((member) => [nameOf(member), `${member.hash} ${member.state}`]));

/** The effect, since version 2 with `details.changedMembers` where `fork` changes other members of the policy set than `object`. Before `state` adopts the fork. */
export function withChangedMembers<E extends Effect>(effect: E, object: ObjectReference | undefined, { state, fork }: { state: Overlay; fork: Overlay }, { height }: BlockContext): E {
  if (!fork.hasWritten(stateKeys.policySet(height)) || protocolAt(state, height) < 2) return effect;
  const [before, after] = [contentsOf(currentMembers(state)), contentsOf(currentMembers(fork))];
  const own = object && nameOf(object);
  const changedMembers = [...new Set([...before.keys(), ...after.keys()])].filter((name) => name !== own && before.get(name) !== after.get(name));
  return changedMembers.length === 0 ? effect : { ...effect, details: { ...(effect.details as object | undefined), changedMembers } };
}
