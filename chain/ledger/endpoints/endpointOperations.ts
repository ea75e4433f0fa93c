// Service endpoints: put with their node's signature, kept alive by beats; each beat that changes who gets calls makes a new balancing decision (agreement 2.1, 2.3).
import { bls } from '../../../crypto/bls.js';
import { fromHex, utf8 } from '../../../crypto/encoding.js';
import type { EndpointPayloads, EndpointRecord, LoadBalancingDecision, ServiceEndpoint } from '../../endpointTypes.js';
import { endpointMessage } from '../../signedMessages.js';
import { stateKeys, type NodeRecord, type ObjectReference } from '../../types.js';
import { watchFailover, watchHealthCheck } from '../court/serviceLevels.js';
import { sameJson } from '../../../api/sameJson.js';
import { isRemoved, mustBeAnother, mustNotBeRemoved } from '../governance/removals.js';
import { Refusal } from '../ledgerError.js';
import { mustOwn } from '../nodes/nodeOwner.js';
import { applied, type BlockContext, type Effect, type Operation, type OperationTable } from '../operation.js';
import { protocolAt } from '../protocol/protocol.js';
import { nodeParticipant } from '../rewards/participants.js';
import { chainTimeSince } from '../rewards/slowHeights.js';
import type { Overlay } from '../state.js';
import { differs, routingWeights } from './balance.js';

/** → {} while a node gets calls of a service, by a decision since protocol version 2. */
const servedKey = (nodeId: string, serviceId: string): string => `served/${nodeId}/${serviceId}`;
/** Of one service. */
const MAX_ENDPOINTS = 256;
/** Whose calls are shared anew when a node leaves: as many as by one heartbeat. */
const MAX_SERVICES = 256;
/** Endpoints of those services together, whoever's they are: each is read, and may be written anew. A cluster's agent has 3,000 at most. */
const MAX_CONCERNED = 4_096;
/** Of one endpoint, as JSON; since version 2. Each heartbeat writes them anew, and each decision reads those of the whole service. */
const MAX_CAPABILITIES_BYTES = 256;
/** Whoever has not spoken for an endpoint for so long, as of the block before, has left it: its node may be gone, and its address another's by now. */
const LEFT_MS = 60_000;

const endpointsOf = (state: Overlay, serviceId: string): readonly EndpointRecord[] => state.recordsOnce<EndpointRecord>(stateKeys.endpoints(serviceId));

function nodeOf(state: Overlay, name: string, sender: string): NodeRecord {
  const node = state.read<NodeRecord>(stateKeys.node(name));
  if (!node) throw new Refusal('UnknownNode', `node ${name} is not committed; its agent commits it first`);
  mustOwn(node, sender);
  return node;
}

/** Since version 2; before, what a node that was removed had left was there for ever. */
const isLeft = (state: Overlay, { height, previousTimestamp }: BlockContext, { lastHeartbeat }: EndpointRecord): boolean =>
  previousTimestamp - lastHeartbeat > LEFT_MS && protocolAt(state, height) >= 2 && chainTimeSince(state, { timestamp: previousTimestamp }, lastHeartbeat) > LEFT_MS;

/** Its node was removed by a vote or the court, and speaks for nothing any more; since version 2. */
const isOut = (state: Overlay, { height }: BlockContext, nodeId: string): boolean => isRemoved(state, nodeParticipant(nodeId)) && protocolAt(state, height) >= 2;

function makeRoom(state: Overlay, block: BlockContext, serviceId: string): void {
  const endpoints = endpointsOf(state, serviceId);
  if (endpoints.length < MAX_ENDPOINTS) return;
  const left = endpoints.filter((endpoint) => isLeft(state, block, endpoint));
  if (left.length === 0) throw new Refusal('LimitReached', `service ${serviceId} has ${MAX_ENDPOINTS} endpoints already; remove one first`);
  for (const { endpointUrl } of left) state.remove(stateKeys.endpoint(serviceId, endpointUrl));
}

function put({ payload: endpoint, body: { sender }, state, block }: Operation<'endpoint.put'>): Effect {
  const { serviceId, endpointUrl, nodeId } = endpoint;
  const node = nodeOf(state, nodeId, sender);
  if (isOut(state, block, nodeId)) {
    mustNotBeRemoved(state, nodeParticipant(nodeId));
    mustBeAnother(state, [node.attested?.keyHash]);
  }
  const bytes = utf8(JSON.stringify(endpoint.capabilities)).length;
  if (bytes > MAX_CAPABILITIES_BYTES && protocolAt(state, block.height) >= 2)
    throw new Refusal('LimitReached', `capabilities: they have ${bytes} bytes as JSON, at most ${MAX_CAPABILITIES_BYTES} are allowed; name fewer or shorter ones`);
  const key = stateKeys.endpoint(serviceId, endpointUrl);
  const existing = state.read<EndpointRecord>(key);
  if (existing) {
    if (!isLeft(state, block, existing)) nodeOf(state, existing.nodeId, sender);
    const { healthStatus: _h, latencyMicros: _l, lastHeartbeat: _b, ...known } = existing;
    if (sameJson(known satisfies ServiceEndpoint, endpoint)) return applied('Unchanged', `endpoint ${endpointUrl} of ${serviceId} is known so already`);
  } else makeRoom(state, block, serviceId);
  if (!bls.verify(node.commitment.blsPublicKey, endpointMessage(block.genesis.chainId, endpoint), fromHex(endpoint.blsSignature)))
    throw new Refusal('BadEndpoint', `blsSignature of endpoint ${endpointUrl} is not by the key that node ${nodeId} is committed with`);
  state.write(key, { ...endpoint, healthStatus: 'Unknown', latencyMicros: 0, lastHeartbeat: block.timestamp } satisfies EndpointRecord);
  return applied(existing ? 'Updated' : 'Registered', `endpoint ${endpointUrl} of ${serviceId} is on node ${nodeId}; it gets calls once it is found healthy`);
}

function remove({ payload: { serviceId, endpointUrl }, body: { sender }, roles, state, block }: Operation<'endpoint.remove'>): Effect {
  const key = stateKeys.endpoint(serviceId, endpointUrl);
  const endpoint = state.read<EndpointRecord>(key);
  if (!endpoint) return applied('Absent', `endpoint ${endpointUrl} of ${serviceId} is not on the ledger`);
  if (!roles.includes('operator')) nodeOf(state, endpoint.nodeId, sender);
  state.remove(key);
  const balanced = [balance(state, block, serviceId), forgetUnserved(state, block, serviceId)].includes(true) ? [serviceId] : [];
  return applied('Removed', `endpoint ${endpointUrl} of ${serviceId} is removed`, { balanced });
}

/** Whether the decision went with the last endpoint; since version 2. Each operator and resolver that starts reads all decisions. */
function forgetUnserved(state: Overlay, { height }: BlockContext, serviceId: string): boolean {
  const key = stateKeys.balancing(serviceId);
  const [another] = state.list(stateKeys.endpoints(serviceId));
  if (another || protocolAt(state, height) < 2 || state.get(key) === undefined) return false;
  state.remove(key);
  return true;
}

function beat({ payload: { endpoints }, body: { sender }, state, block }: Operation<'endpoint.beat'>): Effect {
  for (const { serviceId, endpointUrl, healthy, latencyMicros } of endpoints) {
    const key = stateKeys.endpoint(serviceId, endpointUrl);
    const known = state.read<EndpointRecord>(key);
    if (!known) throw new Refusal('UnknownEndpoint', `endpoint ${endpointUrl} of ${serviceId} is not on the ledger; put it first`);
    nodeOf(state, known.nodeId, sender);
    if (isOut(state, block, known.nodeId)) {
      state.write(key, { ...known, healthStatus: 'Unhealthy' } satisfies EndpointRecord);
      continue;
    }
    // Three parts of what was, one of what is; the first measurement stands alone.
    const smoothed = known.healthStatus === 'Healthy' ? Math.floor((3 * known.latencyMicros + latencyMicros) / 4) : latencyMicros;
    const health = healthy ? { healthStatus: 'Healthy' as const, latencyMicros: smoothed } : { healthStatus: 'Unhealthy' as const, latencyMicros: known.latencyMicros };
    state.write(key, { ...known, ...health, lastHeartbeat: block.timestamp } satisfies EndpointRecord);
    if (healthy) watchHealthCheck(state, block, known, { operator: sender, ms: Math.floor(latencyMicros / 1_000) });
  }
  const balanced = [...new Set(endpoints.map(({ serviceId }) => serviceId))].filter((serviceId) => balance(state, block, serviceId));
  return applied('Heard', `${endpoints.length} endpoints were measured${balanced.length === 0 ? '' : `; the calls of ${balanced.join(', ')} are shared anew`}`, { balanced });
}

/** Of a node that leaves, for whoever takes its name next would be believed for them. Returns the services whose calls are shared anew. Throws Refusal 'InUse'. */
export function endCallsTo(state: Overlay, block: BlockContext, nodeId: string): string[] {
  const services: string[] = [];
  for (const [key] of state.list(servedKey(nodeId, ''))) {
    if (services.push(key.slice(servedKey(nodeId, '').length)) > MAX_SERVICES) throw new Refusal('InUse', `node ${nodeId} serves more than ${MAX_SERVICES} services; remove its endpoints first`);
  }
  const concerned: EndpointRecord[] = [];
  for (const serviceId of services) {
    if (concerned.push(...endpointsOf(state, serviceId)) > MAX_CONCERNED)
      throw new Refusal('InUse', `node ${nodeId} serves services with more than ${MAX_CONCERNED} endpoints; remove its own first`);
  }
  const serving = concerned.filter((endpoint) => endpoint.nodeId === nodeId);
  for (const endpoint of serving) state.write(stateKeys.endpoint(endpoint.serviceId, endpoint.endpointUrl), { ...endpoint, healthStatus: 'Unhealthy' } satisfies EndpointRecord);
  return services.filter((serviceId) => balance(state, block, serviceId));
}

function noteServed(state: Overlay, before: LoadBalancingDecision | undefined, { serviceId, performanceMetrics }: LoadBalancingDecision): void {
  const [was, is] = [before?.performanceMetrics ?? {}, performanceMetrics].map((metrics) => new Set(Object.values(metrics).map(({ nodeId }) => servedKey(nodeId, serviceId)))) as [Set<string>, Set<string>];
  for (const key of was) if (!is.has(key) && state.get(key) !== undefined) state.remove(key);
  for (const key of is) if (state.get(key) === undefined) state.write(key, {});
}

/** Calls go only to nodes that are believed: since version 2 it is another decision when an address is on another one. */
const hasMoved = (before: LoadBalancingDecision | undefined, { endpointUrl, nodeId }: EndpointRecord): boolean => (before?.performanceMetrics[endpointUrl]?.nodeId ?? nodeId) !== nodeId;

/** A time without blocks is nobody's silence, nor is what a proposer's clock is ahead: one could draw the calls to its own endpoints. */
function withChainTime(state: Overlay, block: BlockContext, endpoint: EndpointRecord): EndpointRecord {
  return { ...endpoint, lastHeartbeat: block.timestamp - chainTimeSince(state, block, endpoint.lastHeartbeat) };
}

/** Whether it made another decision. */
function balance(state: Overlay, block: BlockContext, serviceId: string): boolean {
  const { timestamp, height } = block;
  const endpoints = endpointsOf(state, serviceId);
  const before = state.read<LoadBalancingDecision>(stateKeys.balancing(serviceId));
  const isNew = protocolAt(state, height) >= 2;
  const weights = routingWeights(isNew ? endpoints.map((endpoint) => withChainTime(state, block, endpoint)) : endpoints, timestamp);
  if (!differs(before?.routingWeights ?? {}, weights) && !(isNew && endpoints.some((endpoint) => hasMoved(before, endpoint)))) return false;
  for (const endpoint of endpoints) if (before?.routingWeights[endpoint.endpointUrl] !== undefined && weights[endpoint.endpointUrl] === undefined) failedOver(state, block, endpoint);
  const metrics = endpoints.filter(({ endpointUrl }) => weights[endpointUrl] !== undefined).map(({ endpointUrl, nodeId, latencyMicros }) => [endpointUrl, { nodeId, latencyMicros }]);
  const decision: LoadBalancingDecision = {
    serviceId,
    routingWeights: weights,
    performanceMetrics: Object.fromEntries(metrics) as LoadBalancingDecision['performanceMetrics'],
    height,
    time: timestamp,
  };
  state.write(stateKeys.balancing(serviceId), decision);
  if (isNew) noteServed(state, before, decision);
  return true;
}

/** It gets no calls any more. Found unhealthy, that is at once; silent, it is as late as nobody said so. A time without blocks is nobody's silence. */
function failedOver(state: Overlay, block: BlockContext, endpoint: EndpointRecord): void {
  const operator = state.read<NodeRecord>(stateKeys.node(endpoint.nodeId))?.operator;
  if (operator !== undefined && endpoint.healthStatus === 'Healthy') watchFailover(state, block, endpoint, { operator, ms: Math.max(0, chainTimeSince(state, { timestamp: block.previousTimestamp }, endpoint.lastHeartbeat)) });
}

const service = (serviceId: string): ObjectReference => {
  const [namespace, name] = serviceId.split('/') as [string, string];
  return { kind: 'Service', namespace, name, uid: '' };
};

export const endpointOperations: OperationTable<keyof EndpointPayloads> = {
  'endpoint.put': { roles: ['node-operator'], object: ({ serviceId }) => service(serviceId), execute: put },
  'endpoint.remove': { roles: ['node-operator', 'operator'], object: ({ serviceId }) => service(serviceId), execute: remove },
  'endpoint.beat': { roles: ['node-operator'], object: ({ endpoints }) => service(endpoints[0]!.serviceId), isHeartbeat: true, execute: beat },
};
