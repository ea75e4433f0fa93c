// Who gets a Service's calls, as EndpointSlices: what kube-proxy, DNS and every other client of Kubernetes follow. Pure.
import { isDeepStrictEqual } from 'node:util';
import { FIELD_MANAGER, SLICE_LABELS, slicePrefix } from '../../api/labels.js';
import type { KubeObject, Service, ServicePort } from '../../kube/kubeObject.js';
import { familyOf } from './podEndpoints.js';

export const OUR_SLICES = `${SLICE_LABELS.managedBy}=${FIELD_MANAGER}`;

export interface Target {
  address: string;
  port: number;
  servicePort: ServicePort;
  nodeName: string;
  /** Left out where the endpoint is no pod. */
  pod?: { name: string; namespace: string; uid: string };
  /** Of its DNS name below that of a headless Service. */
  hostname?: string;
  /** It gets calls only where nobody else does. */
  isLeaving?: boolean;
}

interface SlicePort {
  /** Of the Service's port: kube-proxy leads no calls to a port that is called otherwise. */
  name: string;
  port: number;
  protocol: 'TCP';
  appProtocol?: string;
}
export interface EndpointSlice extends KubeObject {
  addressType: 'IPv4' | 'IPv6';
  /** Null as the API server says that there are none. */
  endpoints: { addresses: string[]; hostname?: string; nodeName: string; conditions: Record<'ready' | 'serving' | 'terminating', boolean>; targetRef?: Record<string, string> }[] | null;
  ports: SlicePort[] | null;
}

/** namespace/name of the Service that the slice is of. */
export const serviceOfSlice = ({ metadata: { namespace, labels } }: EndpointSlice): string => `${namespace}/${labels?.[SLICE_LABELS.service]}`;

export const placeOf = ({ servicePort: { name = '' }, port, address }: Pick<Target, 'servicePort' | 'port' | 'address'>): string => `${name}:${port} ${address}`;
/** Where calls go by these slices, as placeOf() says it. Those of slicesOf() have one port, and one address for each endpoint; anybody can label others as theirs. */
export const placesIn = (slices: readonly EndpointSlice[]): Set<string> =>
  new Set(slices.flatMap(({ ports, endpoints }) => (ports?.length === 1 ? (endpoints ?? []).map(({ addresses }) => `${ports[0]!.name}:${ports[0]!.port} ${addresses[0]}`) : [])));

function emptySlice(service: Service, addressType: EndpointSlice['addressType'], port: SlicePort): EndpointSlice {
  const { name, namespace, uid } = service.metadata;
  const headless: Record<string, string> = service.spec.clusterIP === 'None' ? { 'service.kubernetes.io/headless': '' } : {};
  return {
    apiVersion: 'discovery.k8s.io/v1',
    kind: 'EndpointSlice',
    metadata: {
      name: slicePrefix(name) + [addressType.toLowerCase(), ...(port.name ? [port.name] : []), port.port].join('-'),
      namespace,
      labels: { [SLICE_LABELS.service]: name, [SLICE_LABELS.managedBy]: FIELD_MANAGER, ...headless },
      ownerReferences: [{ apiVersion: 'v1', kind: 'Service', name, uid }],
    },
    addressType,
    endpoints: [],
    ports: [port],
  };
}

const conditionsOf = (isLeaving: boolean) => ({ ready: !isLeaving, serving: true, terminating: isLeaving });

/** One for each port and address family. Kubernetes has no weights: whoever gets calls at all is ready. */
export function slicesOf(service: Service, targets: readonly Target[]): EndpointSlice[] {
  const slices = new Map<string, EndpointSlice>();
  for (const { address, port, servicePort, nodeName, pod, hostname, isLeaving = false } of targets) {
    const { name = '', appProtocol } = servicePort;
    const made = emptySlice(service, familyOf(address), { name, port, protocol: 'TCP', ...(appProtocol === undefined ? {} : { appProtocol }) });
    const slice = slices.get(made.metadata.name) ?? made;
    slice.endpoints!.push({ addresses: [address], ...(hostname === undefined ? {} : { hostname }), nodeName, conditions: conditionsOf(isLeaving), ...(pod ? { targetRef: { kind: 'Pod', ...pod } } : {}) });
    slices.set(slice.metadata.name, slice);
  }
  return [...slices.values()];
}

/** The slices of a Service that was made anew are those of the one before, which may have been headless. */
const isInPlace = (wanted: EndpointSlice, there: EndpointSlice | undefined): boolean =>
  there?.metadata.ownerReferences?.some(({ uid }) => uid === wanted.metadata.ownerReferences?.[0]?.uid) === true &&
  isDeepStrictEqual([there.addressType, there.endpoints, there.ports], [wanted.addressType, wanted.endpoints, wanted.ports]);

/** What is to be applied, so that the wanted slices are there and no others lead anywhere. */
export function changedSlices(wanted: readonly EndpointSlice[], present: readonly EndpointSlice[]): EndpointSlice[] {
  const there = new Map(present.map((slice) => [slice.metadata.name, slice]));
  const others = present.filter(({ metadata, endpoints }) => (endpoints ?? []).length > 0 && !wanted.some((slice) => slice.metadata.name === metadata.name));
  const emptied = others.map(({ apiVersion, kind, metadata, addressType }): EndpointSlice => {
    const { name, namespace, labels, ownerReferences } = metadata;
    return { apiVersion, kind, metadata: { name, namespace, labels, ownerReferences }, addressType, endpoints: [], ports: [] };
  });
  return [...wanted.filter((slice) => !isInPlace(slice, there.get(slice.metadata.name))), ...emptied];
}
