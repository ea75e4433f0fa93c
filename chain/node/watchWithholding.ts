// Says in log and metrics what the proposer of a final block left out of it.
import type { ChainState, ExecutedBlock } from './chainState.js';
import type { Logger } from './logger.js';
import type { NodeMetrics } from './metrics.js';
import { hasRoom, type Withholding } from './withholding.js';

interface Watcher {
  logger: Logger;
  metrics: NodeMetrics;
  /** What is announced while this validator catches up says nothing of past blocks. */
  syncing: boolean;
}

/** After each block, which is the chain's head then. */
export function watchWithholding(withholding: Withholding, chain: ChainState, { block, execution, ms }: ExecutedBlock, { logger, metrics, syncing }: Watcher): void {
  const { height, proposer } = block.header;
  const { address } = chain.setAt(height).set.validators[proposer]!;
  const hadRoom = !syncing && chain.shownHead.certificate?.round === 0 && hasRoom(block, ms, chain.genesis);
  const left = withholding.blockFinal({ height, proposer: address, transactionIds: execution.results.map(({ transactionId }) => transactionId), hadRoom });
  if (left.length === 0) return;
  metrics.withheld.inc({ validator: address }, left.length);
  logger.warn('a validator left transactions out that it has', { code: 'Withheld', validator: address, height, count: left.length, first: left[0] });
}
