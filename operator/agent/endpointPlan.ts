// What to tell the ledger of service endpoints, so that it has those that are wanted and no others. Pure.
import { isDeepStrictEqual } from 'node:util';
import type { EndpointHealth, ServiceEndpoint } from '../../chain/types.js';

export type WantedEndpoint = Omit<ServiceEndpoint, 'blsSignature'>;

/** Namespace and name, and address: what the ledger knows an endpoint by. */
export type EndpointName = Pick<ServiceEndpoint, 'serviceId' | 'endpointUrl'>;
export const idOf = ({ serviceId, endpointUrl }: EndpointName): string => `${serviceId} ${endpointUrl}`;
export const namespaceOf = ({ serviceId }: EndpointName): string => serviceId.split('/', 1)[0]!;

/** So many are told of every second. */
export const MOST_IN_ALL = 3_000;
/** Of a ConfigMap's 1 MiB: one tells nodes' own agents what to sign, and each offers that in another, beside its commitment. */
const MOST_BYTES = 950_000;
const SIGNATURE_BYTES = ',"blsSignature":""'.length + 192;

/** Those that fit these ConfigMaps, in this order. */
function fitting<E extends WantedEndpoint>(endpoints: readonly E[]): E[] {
  const offered = new Map<string, number>();
  let asked = 0;
  return endpoints.filter((endpoint) => {
    const bytes = Buffer.byteLength(JSON.stringify(endpoint)) + 1;
    const onNode = (offered.get(endpoint.nodeId) ?? 0) + bytes + SIGNATURE_BYTES;
    if (Math.max(onNode, asked + bytes) > MOST_BYTES) return false;
    offered.set(endpoint.nodeId, onNode);
    asked += bytes;
    return true;
  });
}

/** Namespaces have their turns: one with many takes no room from those with few. */
export function withinRoom<E extends WantedEndpoint>(wanted: readonly E[], most = MOST_IN_ALL): readonly E[] {
  if (wanted.length <= most && fitting(wanted).length === wanted.length) return wanted;
  const turns = new Map<string, number>();
  const inTurn = wanted.map((endpoint) => {
    const namespace = namespaceOf(endpoint);
    const turn = turns.get(namespace) ?? 0;
    turns.set(namespace, turn + 1);
    return { endpoint, turn };
  });
  return fitting(inTurn.toSorted((a, b) => a.turn - b.turn).slice(0, most).map(({ endpoint }) => endpoint));
}

export interface EndpointFacts {
  wanted: readonly WantedEndpoint[];
  /** Of pods that are not ready now: they keep their places, or each pod that wavers would cost two transactions a second. */
  pausing: readonly WantedEndpoint[];
  /** False while it is not known of every Service who serves it: then nothing is taken away. */
  complete: boolean;
  /** What the ledger has on nodes that are ours to speak for, by id. */
  known: ReadonlyMap<string, ServiceEndpoint>;
  isCommitted: (node: string) => boolean;
  /** By the key of the endpoint's node; undefined where that is not at hand. */
  sign: (endpoint: WantedEndpoint) => ServiceEndpoint | undefined;
}
export interface EndpointPlan {
  put: ServiceEndpoint[];
  remove: ServiceEndpoint[];
  /** That are to get no calls. */
  silent: ReadonlySet<string>;
}

/** An address that has gone to another node is not the old node's any more, also while the new one cannot sign for it. */
const idOnNode = (endpoint: WantedEndpoint): string => `${idOf(endpoint)} ${endpoint.nodeId}`;

export function planOf({ wanted, pausing, complete, known, isCommitted, sign }: EndpointFacts): EndpointPlan {
  const byId = new Map(wanted.filter(({ nodeId }) => isCommitted(nodeId)).map((endpoint) => [idOf(endpoint), endpoint]));
  const signed = [...byId.values()].flatMap((endpoint) => sign(endpoint) ?? []);
  const replaced = new Set(signed.map(idOf));
  const [serving, kept] = [new Set(wanted.map(idOnNode)), new Set(pausing.map(idOnNode))];
  const unwanted = complete ? [...known.values()].filter((endpoint) => !replaced.has(idOf(endpoint)) && !serving.has(idOnNode(endpoint))) : [];
  return {
    put: signed.filter((endpoint) => !isDeepStrictEqual(known.get(idOf(endpoint)), endpoint)),
    remove: unwanted.filter((endpoint) => !kept.has(idOnNode(endpoint))),
    silent: new Set(unwanted.map(idOf)),
  };
}

/** What one transaction takes, and the most that one service has. */
const MOST = 256;

/** A service's endpoints stay together: one that is left out of a beat that shares its calls anew would get none. */
export function beatsOf(measured: readonly EndpointHealth[]): EndpointHealth[][] {
  const byService = new Map<string, EndpointHealth[]>();
  for (const endpoint of measured) byService.set(endpoint.serviceId, [...(byService.get(endpoint.serviceId) ?? []), endpoint]);
  const beats: EndpointHealth[][] = [];
  for (const endpoints of byService.values()) {
    const last = beats.at(-1);
    if (last && last.length + endpoints.length <= MOST) last.push(...endpoints);
    else beats.push(endpoints);
  }
  return beats;
}
