// At the first block of version 2: what version 1 wrote and is still read gets what the new rules look for in it.
import { renewCases } from '../court/renewCases.js';
import { forgetReturned, renewRemovals } from '../governance/removals.js';
import type { BlockContext } from '../operation.js';
import { renewPlaced } from '../placement/placedPods.js';
import { changeMembers } from '../policySet/policySet.js';
import { slashOf } from '../slashing/slash.js';
import { renewLiabilities } from '../slashing/suspicion.js';
import type { Overlay } from '../state.js';
import { protocolAt } from './protocol.js';

export function renewRecords(state: Overlay, block: BlockContext): void {
  if (protocolAt(state, block.height) < 2 || protocolAt(state, block.height - 1) >= 2) return;
  // The set says by which rules it is evaluated. Clients read it within half a minute, and verdicts by the one before are taken for a whole one.
  changeMembers(state, block, (members) => [...members]);
  renewPlaced(state, block);
  renewRemovals(state);
  renewCases(state, block, forgetReturned(state));
  renewLiabilities(state, (id) => slashOf(state, id).account);
}
