// Who signs that an endpoint is on a node: this agent with the node's key, or the node's own agent, which offers what it signed (ADR 18).
import { isDeepStrictEqual } from 'node:util';
import { boundedCache } from '../../api/boundedCache.js';
import type { NodeKey } from '../../chain/client/keyFile.js';
import { signServiceEndpoint } from '../../chain/client/serviceEndpoint.js';
import type { ServiceEndpoint } from '../../chain/types.js';
import type { ConfigMap } from '../../kube/kubeObject.js';
import { idOf, type EndpointFacts } from './endpointPlan.js';
import { endpointsIn } from './endpointOffer.js';

type Signer = EndpointFacts['sign'];

/** Each is signed once: it is asked for every second. */
export function ownSigner(chainId: string, keys: ReadonlyMap<string, NodeKey>): Signer {
  const signed = boundedCache<ServiceEndpoint>(4_096);
  return (endpoint) => {
    const key = keys.get(endpoint.nodeId);
    if (!key) return undefined;
    const text = JSON.stringify(endpoint);
    const made = signed.get(text) ?? signServiceEndpoint(chainId, endpoint, key.privateKey);
    signed.set(text, made);
    return made;
  };
}

/** Of what nodes offer, that alone counts which was asked for; the signature is for the ledger to check. */
export function offeredSigner(offer: (node: string) => ConfigMap | undefined): Signer {
  // Read once, not for each of its endpoints: a node may have thousands.
  const read = new WeakMap<ConfigMap, Map<string, ServiceEndpoint>>();
  return (endpoint) => {
    const made = offer(endpoint.nodeId);
    if (!made) return undefined;
    if (!read.has(made)) read.set(made, new Map(endpointsIn(made).map((offered) => [idOf(offered), offered])));
    const offered = read.get(made)!.get(idOf(endpoint));
    return isDeepStrictEqual(offered, { ...endpoint, blsSignature: offered?.blsSignature }) ? offered : undefined;
  };
}
