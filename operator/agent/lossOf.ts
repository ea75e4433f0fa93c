// The owner's word that its node is lost. A validator can keep it through a halt, and by then the node may be back: so it says of when it is.
import type { ChainClient } from '../../chain/client/types.js';
import type { Payloads } from '../../chain/types.js';
import { protocolOf } from '../../policy/types.js';
import { LedgerVersion } from '../ledger/ledgerVersion.js';

export type LossSources = Pick<ChainClient, 'head' | 'policySet' | 'getState'>;

/** By the last block's time, not by a clock: while the chain stands still it is the same again, and no further transaction. Rejects with ChainError. */
export async function lossOf(client: LossSources, name: string, reason: string): Promise<Payloads['node.lost']> {
  const asOf = client.head().timestamp;
  // The policies have the version of their last change. That saves asking validators, of which one may have gone with the node.
  const isSecond = protocolOf(client.policySet()) >= 2 || (await new LedgerVersion(client).isSecond());
  return isSecond ? { name, reason, asOf } : { name, reason };
}
