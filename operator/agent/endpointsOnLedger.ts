// The service endpoints that the ledger has on nodes that are ours to speak for.
import type { ChainClient } from '../../chain/client/types.js';
import { stateKeys, type EndpointRecord, type NodeRecord } from '../../chain/types.js';
import { idOf } from './endpointPlan.js';

export async function endpointsOnLedger(
  client: Pick<ChainClient, 'listState'>,
  isOurs: (node: NodeRecord) => boolean,
): Promise<Map<string, EndpointRecord>> {
  const ours = new Set((await client.listState(stateKeys.node(''), isOurs)).map(({ value }) => value.name));
  const records = await client.listState<EndpointRecord>('endpoint/', ({ nodeId }) => ours.has(nodeId));
  return new Map(records.map(({ value }) => [idOf(value), value]));
}
