// The addresses at which pods serve a Service that asks the chain to share its calls. Pure: the operator and the nodes' agent come to the same ones.
import { isIPv6 } from 'node:net';
import { hostAndPort } from '../../api/listen.js';
import { isCut } from '../../api/labels.js';
import { isReady, type Pod, type Service, type ServicePort } from '../../kube/kubeObject.js';
import { selecting } from '../../policy/labelSelector.js';
import { MOST_ENDPOINTS, type Fault } from './askedOf.js';

export interface PodEndpoint {
  /** As the ledger knows it. */
  endpointUrl: string;
  address: string;
  port: number;
  servicePort: ServicePort;
  pod: Pod;
}

interface Container {
  restartPolicy?: string;
  ports?: { name?: string; containerPort: number; protocol?: string }[];
}

const isConnected = (pod: Pod): boolean => pod.spec.nodeName !== undefined && !isCut(pod);
const answers = (pod: Pod): boolean => isReady(pod) && isConnected(pod);

/** Ready, on its way nowhere, and not cut off. */
const isServing = (pod: Pod): boolean => answers(pod) && pod.metadata.deletionTimestamp === undefined;
/** The same, on its way out. */
export const isLeaving = (pod: Pod): boolean => answers(pod) && pod.metadata.deletionTimestamp !== undefined;
/** Not ready, and perhaps so again in a moment: its address stays its own while it runs. */
export const isPausing = (pod: Pod): boolean => !isReady(pod) && isConnected(pod) && pod.metadata.deletionTimestamp === undefined && pod.status?.phase === 'Running';

/** What the agent speaks to find whether a pod answers: HTTP where the port says so, as appProtocol or by its name. */
function schemeOf({ appProtocol, name = '' }: ServicePort): string {
  return /^(https?)(-|$)/.exec(appProtocol ?? name)?.[1] ?? 'tcp';
}

/** A pod can have thousands, and each port of each Service asks for them. */
const namedPortsOf = new WeakMap<Pod['spec'], Map<string, number>>();

/** Named ports of its containers, those of sidecars too; of two with one name the first, as for Kubernetes (FindPort). */
function namedPorts({ spec }: Pod): Map<string, number> {
  const known = namedPortsOf.get(spec);
  if (known) return known;
  const { containers = [], initContainers = [] } = spec as { containers?: Container[]; initContainers?: Container[] };
  const running = [...containers, ...initContainers.filter(({ restartPolicy }) => restartPolicy === 'Always')];
  const ports = running.flatMap((container) => container.ports ?? []).filter(({ name, protocol = 'TCP' }) => name !== undefined && protocol === 'TCP');
  const named = new Map<string, number>();
  for (const { name, containerPort } of ports) if (!named.has(name!)) named.set(name!, containerPort);
  namedPortsOf.set(spec, named);
  return named;
}

export const familyOf = (address: string): 'IPv4' | 'IPv6' => (isIPv6(address) ? 'IPv6' : 'IPv4');

function addressesOf({ status }: Pod, { spec: { ipFamilies } }: Service): string[] {
  const addresses = (status?.podIPs ?? []).map(({ ip }) => ip);
  return ipFamilies ? addresses.filter((address) => ipFamilies.includes(familyOf(address))) : addresses;
}

/** Undefined where no container of the pod has a port of that name. */
const numberOf = ({ port, targetPort = port }: ServicePort, pod: Pod): number | undefined => (typeof targetPort === 'number' ? targetPort : namedPorts(pod).get(targetPort));

const isTcp = ({ protocol = 'TCP' }: ServicePort) => protocol === 'TCP';

const MOST_NAMED = 16;

function faultOf(servicePort: ServicePort, pods: readonly Pod[]): string | undefined {
  if (!isTcp(servicePort)) return `protocol is ${servicePort.protocol}: the chain shares TCP calls alone; give this port a Service of its own, with spec.selector`;
  const lacking = pods.find((pod) => numberOf(servicePort, pod) === undefined);
  return lacking && `targetPort is "${servicePort.targetPort}", which no container of pod ${lacking.metadata.name} names: use ${[...[...namedPorts(lacking).keys()].slice(0, MOST_NAMED), 'the number of its port'].join(', ')}`;
}

/** Of the pods of the Service's namespace, those that have the labels and are meant. */
export function podEndpoints(service: Service, labels: Readonly<Record<string, string>>, pods: readonly Pod[], isMeant = isServing): { endpoints: PodEndpoint[]; faults: Fault[] } {
  const isMatched = selecting({ matchLabels: labels });
  const serving = pods.filter((pod) => isMatched(pod.metadata.labels ?? {}) && isMeant(pod)).toSorted((a, b) => (a.metadata.name < b.metadata.name ? -1 : 1));
  const { ports = [] } = service.spec;
  const faults = ports.flatMap((servicePort, index) => {
    const fault = faultOf(servicePort, serving);
    return fault === undefined ? [] : [{ code: 'BadPort', message: `spec.ports[${index}].${fault}` }];
  });
  const shared = ports.filter(isTcp);
  // Each pod with all of its ports, or not at all.
  let room = MOST_ENDPOINTS;
  const taken = serving.filter((pod) => (room -= shared.length * addressesOf(pod, service).length) >= 0);
  if (taken.length < serving.length)
    faults.push({ code: 'TooMany', message: `${serving.length - taken.length} of ${serving.length} ready pods get no calls: the chain shares those of a Service among ${MOST_ENDPOINTS} addresses, counted for each port; have fewer ports, or several Services` });
  const at = (servicePort: ServicePort, pod: Pod): PodEndpoint[] => {
    const port = numberOf(servicePort, pod);
    if (port === undefined) return [];
    const urlOf = (host: string) => `${schemeOf(servicePort)}://${hostAndPort({ host, port })}`;
    return addressesOf(pod, service).map((address) => ({ endpointUrl: urlOf(address), address, port, servicePort, pod }));
  };
  return { endpoints: shared.flatMap((servicePort) => taken.flatMap((pod) => at(servicePort, pod))), faults };
}
