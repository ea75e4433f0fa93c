// Decides where a Service's calls go: to those of its pods that are ready and that the chain found healthy (agreement 2.3). Pure.
import { BlockList, isIPv4, isIPv6 } from 'node:net';
import { selects } from '../../policy/labelSelector.js';
import { endpointAddress } from '../resolver/endpointAddress.js';
import type { Resolved } from '../resolver/serviceTable.js';
import type { Pod, Service } from '../../kube/kubeObject.js';
import { askedOf, FIELD, type Fault } from './askedOf.js';
import { placeOf, placesIn, type EndpointSlice, type Target } from './endpointSlices.js';
import { familyOf, isLeaving, podEndpoints, type PodEndpoint } from './podEndpoints.js';

export interface MeshFacts {
  service: Service;
  /** Of its namespace. */
  pods: readonly Pod[];
  /** What the chain decided last of it. */
  decided: Resolved | undefined;
  /** Nodes whose endpoints count where they are no pods. */
  believed: ReadonlySet<string>;
  present: readonly EndpointSlice[];
  isCommitted: (node: string) => boolean;
  /** ms since the epoch */
  now: number;
}
export interface MeshDecision {
  targets: Target[];
  /** To be told to whoever looks after the Service. */
  faults: Fault[];
  /** When something is to be told that may right itself until then. */
  againMs?: number;
}

/** By then a pod that became ready has been announced, measured and shared calls with. */
const MEASURED_WITHIN_MS = 10_000;
const MOST_FAULTS = 8;
const FAMILIES = ['IPv4', 'IPv6'];

export function decide(facts: MeshFacts): MeshDecision {
  const asked = askedOf(facts.service);
  if (asked === undefined) return { targets: [], faults: [] };
  if ('fault' in asked) return { targets: [], faults: [asked.fault] };
  return 'ledger' in asked ? toAnnounced(facts) : toPods(facts, asked.pods);
}

/** The API server refuses a whole EndpointSlice for one of these (Kubernetes: ValidateEndpointIP). */
const SPECIAL = { ipv4: new BlockList(), ipv6: new BlockList() };
for (const [net, prefix] of [['0.0.0.0', 32], ['127.0.0.0', 8], ['169.254.0.0', 16], ['224.0.0.0', 24]] as const) SPECIAL.ipv4.addSubnet(net, prefix, 'ipv4');
for (const [net, prefix] of [['::', 127], ['::ffff:0:0', 96], ['fe80::', 10], ['ff00::', 8]] as const) SPECIAL.ipv6.addSubnet(net, prefix, 'ipv6');
const isSpecial = (address: string): boolean => (isIPv4(address) ? SPECIAL.ipv4.check(address, 'ipv4') : SPECIAL.ipv6.check(address, 'ipv6'));

/** Endpoints of no pod have a number alone: it has to be that of one port. */
function toAnnounced({ service, decided, believed }: MeshFacts): MeshDecision {
  const { ports = [], ipFamilies } = service.spec;
  const faults: Fault[] = [];
  // The chain orders them by weight, which changes with every answer's time and which a slice does not have.
  const targets = (decided?.targets ?? []).toSorted((a, b) => (a.url < b.url ? -1 : 1)).flatMap(({ url, nodeId }): Target[] => {
    const { host: address = '', port = 0 } = endpointAddress(url) ?? {};
    const servicePorts = ports.length === 1 ? ports : ports.filter(({ port: own, targetPort = own }) => targetPort === port);
    if (!believed.has(nodeId)) faults.push({ code: 'NoCalls', message: `${url} gets no calls: node ${nodeId} is of an account whose endpoints do not count here; name it in the operator's --node-accounts (chart: accounts.nodes)` });
    else if (!isIPv4(address) && !isIPv6(address)) faults.push({ code: 'NoCalls', message: `${url} gets no calls: Kubernetes leads them to IP addresses alone; announce it by its address` });
    else if (isSpecial(address)) faults.push({ code: 'NoCalls', message: `${url} gets no calls: Kubernetes leads none to a loopback, link-local, unspecified or IPv4-mapped address; announce it by one that other nodes reach` });
    else if (ipFamilies?.includes(familyOf(address)) === false) faults.push({ code: 'NoCalls', message: `${url} gets no calls: the Service has no ${familyOf(address)} address; set spec.ipFamilyPolicy to PreferDualStack, or announce it by one of spec.ipFamilies` });
    else if (/\.[.-]|-\./.test(nodeId)) faults.push({ code: 'NoCalls', message: `${url} gets no calls: ${nodeId} is no name of a node for Kubernetes; commit it under a DNS name` });
    else if (servicePorts.length === 0) faults.push({ code: 'BadPort', message: `spec.ports: none has targetPort ${port}, at which ${url} serves; add it` });
    else return servicePorts.map((servicePort) => ({ address, port, servicePort, nodeName: nodeId }));
    return [];
  });
  return { targets, faults: faults.slice(0, MOST_FAULTS) };
}

const targetOf = ({ metadata: service }: Service, { address, port, servicePort, pod: { metadata, spec } }: PodEndpoint): Target => {
  const { name, namespace, uid } = metadata;
  const { hostname, subdomain, nodeName } = spec as typeof spec & { hostname?: string; subdomain?: string };
  return { address, port, servicePort, nodeName: nodeName!, pod: { name, namespace, uid }, ...(hostname && subdomain === service.name ? { hostname } : {}) };
};

/** As for a misspelt label; the pods may be made after their Service. */
function withoutPods({ metadata: { namespace, creationTimestamp } }: Service, labels: Readonly<Record<string, string>>, now: number): MeshDecision {
  const wait = MEASURED_WITHIN_MS - (now - (creationTimestamp === undefined ? 0 : Date.parse(creationTimestamp)));
  if (wait > 0) return { targets: [], faults: [], againMs: wait };
  const wanted = Object.entries(labels).map(([key, value]) => `${key}=${value}`).join(',');
  return { targets: [], faults: [{ code: 'NoPods', message: `no pod in namespace ${namespace} has the labels ${wanted}, which ${FIELD} names` }] };
}

function toPods({ service, pods, decided, present, isCommitted, now }: MeshFacts, labels: Readonly<Record<string, string>>): MeshDecision {
  if (!pods.some(({ metadata }) => selects({ matchLabels: labels }, metadata.labels ?? {}))) return withoutPods(service, labels, now);
  const { endpoints, faults } = podEndpoints(service, labels, pods);
  const healthy = new Set(decided?.targets.map(({ url }) => url));
  const had = placesIn(present);
  // Each port and family is called by itself.
  const ways = (service.spec.ports ?? []).flatMap((servicePort) => FAMILIES.map((family) => endpoints.filter((endpoint) => endpoint.servicePort === servicePort && familyOf(endpoint.address) === family)));
  const served = ways.flatMap((ofPort) => {
    const answering = ofPort.filter(({ endpointUrl }) => healthy.has(endpointUrl));
    if (answering.length > 0) return answering;
    // Rather than none of them it may be who measures them that is cut off: a call that would fail anyway is tried.
    const kept = ofPort.filter((endpoint) => had.has(placeOf(endpoint)));
    if (kept.length > 0) faults.push({ code: 'NobodyAnswers', message: `the node agent finds nothing that answers at ${kept.map(({ endpointUrl }) => endpointUrl).join(', ')}: as no other pod does, calls go on there while the pods are ready` });
    return kept;
  });
  // The last pods of a port go on while their successors are not measured yet, as in a rollout: clients call them where nobody else is ready.
  const leaving = podEndpoints(service, labels, pods, isLeaving).endpoints.filter((endpoint) => had.has(placeOf(endpoint)) && !served.some((other) => standsIn(other, endpoint, service)));
  const idle = endpoints.filter((endpoint) => !served.includes(endpoint));
  const waits = idle.map(({ pod }) => MEASURED_WITHIN_MS - (now - readySince(pod, service)));
  const late = idle.filter((_, index) => waits[index]! <= 0);
  const soon = waits.filter((wait) => wait > 0);
  return {
    targets: [...served.map((endpoint) => targetOf(service, endpoint)), ...leaving.map((endpoint) => ({ ...targetOf(service, endpoint), isLeaving: true }))],
    faults: [...faults, ...late.map((endpoint) => noCalls(endpoint, isCommitted))].slice(0, MOST_FAULTS),
    ...(soon.length > 0 ? { againMs: Math.min(...soon) } : {}),
  };
}

/** Under a traffic policy Local, kube-proxy calls only the pods of its own node. */
function standsIn(one: PodEndpoint, other: PodEndpoint, { spec }: Service): boolean {
  const isLocal = spec.internalTrafficPolicy === 'Local' || spec.externalTrafficPolicy === 'Local';
  return one.servicePort === other.servicePort && familyOf(one.address) === familyOf(other.address) && (!isLocal || one.pod.spec.nodeName === other.pod.spec.nodeName);
}

/** Since when calls could go there; ms since the epoch. */
function readySince({ status }: Pod, { metadata }: Service): number {
  const ready = status?.conditions?.find(({ type }) => type === 'Ready')?.lastTransitionTime;
  return Math.max(...[ready, metadata.creationTimestamp].map((time) => (time === undefined ? 0 : Date.parse(time))));
}

function noCalls({ endpointUrl, pod: { metadata, spec } }: PodEndpoint, isCommitted: (node: string) => boolean): Fault {
  const why = isCommitted(spec.nodeName!)
    ? `the node agent finds nothing that answers at ${endpointUrl}; see the pod's log, the events of its node, and whether a NetworkPolicy lets the agent in`
    : `its node ${spec.nodeName} is not committed to the chain; the events of the node say why`;
  return { code: 'NoCalls', message: `pod ${metadata.name} is ready and gets no calls: ${why}` };
}
