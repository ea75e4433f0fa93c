// Detects, hour by hour and from chain data alone, that a cluster cannot go on (agreement 11.1, involuntary termination).
import { HOUR_MS } from '../../../api/durations.js';
import type { ClusterWatch, HourRecord } from '../../economyTypes.js';
import { sameJson } from '../../../api/sameJson.js';
import type { BlockContext } from '../operation.js';
import { protocolAt } from '../protocol/protocol.js';
import { hourOf } from '../rewards/participants.js';
import type { Overlay } from '../state.js';
import { terminate } from './termination.js';
import { WATCH_KEY } from './terminationRecord.js';

/** By the hours without a block that followed the one that is settled: since protocol version 2 they count for nothing. */
function postponed(watch: ClusterWatch, ms: number): ClusterWatch {
  const later = (since: number | null) => (since === null ? null : since + ms);
  return { ...watch, insufficientSince: later(watch.insufficientSince), failingSince: later(watch.failingSince) };
}

/** `active` = nodes and validators heard of in the hour. */
export function watchCluster(state: Overlay, block: BlockContext, hour: HourRecord, active: number): void {
  const { parameters, timestamp } = block;
  const before = state.read<ClusterWatch>(WATCH_KEY) ?? { insufficientSince: null, failingSince: null, everSufficient: false };
  const everSufficient = before.everSufficient || active >= parameters.minimumActiveNodes;
  // Of all blocks: whoever reports only certificates of heights that took long proves no more than those.
  const rounds = hour.blocks + hour.failedRounds;
  const failing = hour.failedRounds * 100 > parameters.failedRoundsPercent * rounds;
  const watch: ClusterWatch = {
    everSufficient,
    insufficientSince: everSufficient && active < parameters.minimumActiveNodes ? (before.insufficientSince ?? hour.hour) : null,
    failingSince: failing ? (before.failingSince ?? hour.hour) : null,
  };
  const kept = protocolAt(state, block.height) >= 2 ? postponed(watch, Math.max(0, hourOf(timestamp) - hour.hour - HOUR_MS)) : watch;
  if (!sameJson(before, kept)) state.write(WATCH_KEY, kept);
  const end = Math.min(hour.hour + HOUR_MS, timestamp);
  if (watch.insufficientSince !== null && end - watch.insufficientSince >= parameters.insufficientNodesMs)
    terminate(
      state,
      block,
      { cause: 'insufficientNodes', reason: `fewer than ${parameters.minimumActiveNodes} active nodes since ${new Date(watch.insufficientSince).toISOString()}` },
    );
  if (watch.failingSince !== null && end - watch.failingSince >= parameters.failedRoundsMs)
    terminate(
      state,
      block,
      { cause: 'consensusFailure', reason: `more than ${parameters.failedRoundsPercent} % of rounds failed since ${new Date(watch.failingSince).toISOString()}` },
    );
}
