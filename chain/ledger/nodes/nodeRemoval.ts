// A node leaves the ledger when nothing runs there (agreement 1.2). Since protocol version 2 its hour's reward and its endpoints' calls go with it.
import { stateKeys, type NodeRecord } from '../../types.js';
import { endCallsTo } from '../endpoints/endpointOperations.js';
import { Refusal } from '../ledgerError.js';
import { applied, clusterObject, type Effect, type Operation, type OperationTable } from '../operation.js';
import { protocolAt } from '../protocol/protocol.js';
import { forfeitHour, nodeParticipant } from '../rewards/participants.js';
import { forgetBeats } from './liveness.js';
import { mustOwn } from './nodeOwner.js';

function remove({ payload: { name }, body: { sender }, roles, state, block }: Operation<'node.remove'>): Effect {
  const node = state.read<NodeRecord>(stateKeys.node(name));
  if (!node) return applied('Absent', `node ${name} is not on the ledger`);
  if (!roles.includes('operator')) mustOwn(node, sender);
  if (node.allocated.pods > 0)
    throw new Refusal('InUse', `node ${name} still has ${node.allocated.pods} pods placed on it; report them Failed or Released first`);
  state.remove(stateKeys.node(name));
  forgetBeats(state, name);
  if (protocolAt(state, block.height) < 2) return applied('Removed', `node ${name} is removed`);
  forfeitHour(state, nodeParticipant(name));
  const balanced = endCallsTo(state, block, name);
  return applied('Removed', `node ${name} is removed`, balanced.length > 0 ? { balanced } : undefined);
}

export const nodeRemovalOperations: OperationTable<'node.remove'> = {
  'node.remove': { roles: ['operator', 'node-operator'], object: clusterObject('Node'), execute: remove },
};
