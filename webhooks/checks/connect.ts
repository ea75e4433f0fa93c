// Exec, attach, port-forward and proxies: a connection carries a pod's data to whoever opened it, so it is judged as a flow to that person's region.
import { REGION_GROUP, REGIONS } from '../../api/labels.js';
import { recipientFault } from '../../api/noticeRecipient.js';
import type { AdmissionRecord } from '../../chain/types.js';
import { evaluate } from '../../policy/evaluate.js';
import type { PodLike } from '../../policy/pod/podLike.js';
import { alsoAs } from '../../policy/trafficLight/alsoAs.js';
import { endOf } from '../../policy/trafficLight/endOf.js';
import type { AdmissionFacts, DataFacts, NodeFacts, Obligation, PolicySet, Violation } from '../../policy/types.js';
import { guard } from '../../policy/violation.js';
import type { AdmissionRequest } from '../admission/review.js';
import { factsOf, type Check, type Hint } from './check.js';
import { enforcementOf } from './enforcement.js';
import { connectionOutside } from './outside.js';
import { admissionOf, nodeOf } from './podRecords.js';

/** Regions of the person's groups; whoever is in none may be anywhere. */
export function regionsOf(groups: readonly string[]): string[] {
  const named = groups.filter((group) => group.startsWith(REGION_GROUP)).map((group) => group.slice(REGION_GROUP.length));
  const known = REGIONS.filter((region) => named.includes(region));
  return known.length > 0 ? known.toSorted() : ['Global'];
}

/** The cure of a policy speaks of the pod; that the data leaves its region here is for another reason. */
export const personAnywhere: Hint = ({ groups }) =>
  !regionsOf(groups).includes('Global') ? undefined : `you are in none of the groups ${REGION_GROUP}EU, ${REGION_GROUP}US and ${REGION_GROUP}APAC, so this connection counts as one to every region`;

const nothingKnown = ({ namespace, name }: AdmissionRequest): Violation =>
  guard(
    'NotAdmitted',
    `pod ${namespace}/${name} was never admitted by a verdict, so nobody knows what data a connection to it would carry`,
    'delete the pod; its controller makes one that is admitted',
  );

/** The data is what the pod was admitted with; where it goes is where the person is. */
function flowOf({ facts }: AdmissionRecord, groups: readonly string[]): Pick<AdmissionFacts, 'data' | 'pod' | 'workload'> {
  return { data: { ...facts.data!, destinationRegions: regionsOf(groups), operationType: 'Transfer' }, pod: facts.pod, workload: facts.workload };
}

/** The connection is encrypted, and the pod's recipient is told that its data may go there; there is nothing that slows it down or asks somebody else. What has ended is begun no more. */
const isKept = (obligation: Obligation, admitted: number, now: number): boolean =>
  obligation.type === 'encrypt' ||
  (obligation.type === 'notify' && recipientFault(obligation.parameters.to) === undefined) ||
  (obligation.type === 'expire' && endOf(obligation, admitted) > now);

/** What a verdict does not record of a pod. */
interface Running {
  /** When it was, ms since the epoch. */
  admitted: number;
  operationType: DataFacts['operationType'];
  labels: Readonly<Record<string, string>>;
  node: NodeFacts | undefined;
}

const runningAs = ({ metadata }: PodLike, { facts }: AdmissionRecord, node: NodeFacts | undefined): Running =>
  ({ admitted: facts.time, operationType: facts.data!.operationType, labels: metadata?.labels ?? facts.pod?.labels ?? {}, node });

/** What the recorded facts do not refuse by themselves. Rules about its node and its own operation count, and both the labels that it was admitted with and those that it has. Its node's region is no destination of the connection. */
function guardsOf(set: PolicySet, facts: AdmissionFacts, { admitted, operationType, labels, node }: Running): Violation[] {
  const recorded = evaluate(set, facts);
  if (recorded.decision === 'refuse') return [];
  const asked = [facts, { ...facts, pod: facts.pod && { ...facts.pod, labels } }];
  const there = asked.map((one) => evaluate(set, one, node ? { node } : {}));
  const refused = there.find(({ decision }) => decision === 'refuse');
  if (refused) return refused.violations.filter(({ action }) => action !== 'audit');
  const regions: readonly string[] = facts.data!.destinationRegions;
  const own = asked.flatMap((one) => regions.flatMap((region) => alsoAs(operationType, set, one, region)));
  const red = own.find(({ violation }) => violation)?.violation;
  if (red) return [red];
  const flows = [...[recorded, ...there].flatMap((verdict) => verdict.flows).filter(({ destinationRegion }) => regions.includes(destinationRegion)), ...own.map(({ flow }) => flow)];
  const unkept = flows.map(({ obligations }) => obligations.filter((obligation) => !isKept(obligation, admitted, facts.time))).find((found) => found.length > 0) ?? [];
  return unkept.map(({ type, rule }) => guard('ObligationUnkept', `TrafficRule ${rule} lets the pod's data go there only under ${type}, which nothing enforces for a connection through the API server`, 'connect from a region to which the flow is Green'));
}

/** A proxy names a pod as NAME, NAME:PORT or SCHEME:NAME:PORT. */
function podNamed(name: string): string {
  const [first = '', second = '', ...port] = name.split(':');
  return port.length > 0 ? second : first;
}

export const checkConnect: Check = async (asked, context) => {
  const request = { ...asked, name: podNamed(asked.name) };
  const enforcement = await enforcementOf(request.namespace, context);
  if (!enforcement) return connectionOutside(request, context);
  const pod = await context.pod(request.namespace, request.name);
  const uid = pod?.metadata?.uid ?? '';
  const admission = await admissionOf(uid, context);
  const object = { kind: 'Pod', namespace: request.namespace, name: request.name, uid, specHash: admission?.facts.object.specHash ?? '' };
  if (!admission?.facts.data) return factsOf(request, context, { ...enforcement, object, guards: [nothingKnown(request)] });
  const running = runningAs(pod as PodLike, admission, await nodeOf(pod as PodLike, context));
  const given = { ...enforcement, object, ...flowOf(admission, request.groups) };
  return factsOf(request, context, { ...given, guards: guardsOf(context.client.policySet(), factsOf(request, context, given), running) });
};

/** A Service stands for whichever pod answers, so nobody can say what data the connection would carry. */
export const checkServiceProxy: Check = async (request, context) => {
  const enforcement = await enforcementOf(request.namespace, context);
  if (!enforcement) return null;
  const message = `the proxy to Service ${request.namespace}/${request.name} would carry data of a pod that nobody can tell beforehand`;
  return factsOf(request, context, {
    ...enforcement,
    object: { kind: 'Service', namespace: request.namespace, name: request.name, uid: '', specHash: '' },
    guards: [guard('ServiceProxy', message, 'use kubectl port-forward to a pod, which is judged by that pod’s data')],
  });
};

/** What a kubelet tells without giving anybody a way into its pods. */
const HARMLESS_NODE_PATHS = /^\/?(healthz|metrics(\/[a-z]+)?|stats\/summary)?$/;
/** As NAME, or NAME:10250. By any other port the proxy reaches what listens on the node, as a Service's node port and the pods behind it. */
const KUBELET_ITSELF = /^(https:)?[^:]+(:10250)?$/;

/** The kubelet's own API runs commands in any of its pods. */
export const checkNodeProxy: Check = (request, context) => {
  const options = request.object as { path?: unknown } | null;
  const path = typeof options?.path === 'string' ? options.path : '';
  if (context.client.policySet().clusters.length === 0 || (KUBELET_ITSELF.test(request.name) && HARMLESS_NODE_PATHS.test(path))) return Promise.resolve(null);
  const message = `the proxy to node ${request.name} (${path.slice(0, 200)}) reaches the kubelet, which would let anybody into pods unseen`;
  return Promise.resolve(
    factsOf(request, context, {
      namespace: { name: '', labels: {} },
      object: { kind: 'Node', namespace: '', name: request.name, uid: '', specHash: '' },
      guards: [guard('NodeProxy', message, 'use kubectl exec, attach, logs or port-forward, which are judged; metrics, healthz and stats/summary are open')],
    }),
  );
};
