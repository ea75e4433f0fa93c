// What consensus finds wrong with other validators goes to the log and the metrics, and what can be proved to the ledger.
import type { ValidatorSet } from '../../receipts/types.js';
import { proposerOf } from '../consensus/consensusState.js';
import { ClockWatch } from './clockWatch.js';
import type { DriverHooks } from './consensusDriver.js';
import type { Logger } from './logger.js';
import type { NodeMetrics } from './metrics.js';
import type { OwnReports } from './ownReports.js';

/** `set` decides the next block. */
export function othersFaults(logger: Logger, metrics: NodeMetrics, reports: OwnReports, set: () => ValidatorSet): Pick<DriverHooks, 'timed' | 'invalidProposal' | 'faultyProposer' | 'evidence'> {
  const clocks = new ClockWatch(logger, metrics);
  const nameOf = (index: number) => set().validators[index]?.address;
  return {
    timed: (proposer, aheadMs) => clocks.proposed(nameOf(proposer)!, aheadMs),
    invalidProposal: (height, round, reason) => logger.warn('a proposal was refused', { code: 'InvalidProposal', peer: nameOf(proposerOf(height, round, set().validators.length)), height, round, reason }),
    faultyProposer: (proposal) => reports.faultyProposer(proposal),
    evidence: (kind, first, second) => {
      metrics.evidence.inc({ kind });
      logger.error('a validator signed conflicting messages', { code: 'Evidence', kind, validator: nameOf(first.from), first, second });
      reports.contradiction(first, second);
    },
  };
}
