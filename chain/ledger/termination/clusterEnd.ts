// When the cluster ends if nothing changes, or when it has ended: for those who watch it. The ledger decides nothing by this.
import type { ClusterWatch, TerminationCause, TerminationRecord } from '../../economyTypes.js';
import type { Genesis } from '../../types.js';
import { PARAMETERS_KEY, parametersIn } from '../parameters/parameters.js';
import type { Overlay } from '../state.js';
import { TERMINATION_KEY, terminationOf, WATCH_KEY } from './terminationRecord.js';

export interface ClusterEnd {
  /** Only a countdown can still be stopped. */
  state: 'Countdown' | TerminationRecord['state'];
  cause: TerminationCause;
  /** ms since the epoch */
  at: number;
}

/** All that `clusterEnd` reads. */
export const END_KEYS = [TERMINATION_KEY, WATCH_KEY, PARAMETERS_KEY];

/** The earliest; undefined when none is in sight. */
export function clusterEnd(state: Overlay, genesis: Genesis): ClusterEnd | undefined {
  const record = terminationOf(state);
  const decided = record ? [{ state: record.state, cause: record.cause, at: record.at }] : [];
  if (record?.state === 'Terminated') return decided[0];
  const { insufficientSince = null, failingSince = null } = state.read<ClusterWatch>(WATCH_KEY) ?? {};
  const { insufficientNodesMs, failedRoundsMs } = parametersIn(state, genesis);
  const countdown = (cause: TerminationCause, since: number | null, ms: number): ClusterEnd[] => (since === null ? [] : [{ state: 'Countdown', cause, at: since + ms }]);
  return [...decided, ...countdown('insufficientNodes', insufficientSince, insufficientNodesMs), ...countdown('consensusFailure', failingSince, failedRoundsMs)].sort((a, b) => a.at - b.at)[0];
}
