// Makes the webhook configurations from the registry and keeps them as they should be in the API server.
import { CONTROL_PLANE_NAMESPACES, GROUP, NAME_LABEL, PERSONAL_NAMESPACE } from '../api/labels.js';
import { having } from '../api/only.js';
import type { KubeApi } from '../kube/kubeApi.js';
import { ifThere } from '../kube/kubeError.js';
import { RESOURCES } from '../kube/kubeObject.js';
import { serverSideApply } from '../kube/serverSideApply.js';
import { REACHING_PATH } from './checks/hostVolume.js';
import { BEARS_ON_FLOWS } from './checks/networkPolicy.js';
import { LACKS_IDENTITY } from './identityPolicy.js';
import { apply, CONFIGURATION, FIELD_MANAGER, OPERATOR_USER, orNothing, locationOf } from './ownObjects.js';
import { registry, type Registration } from './registry.js';
import { PATHS } from './server.js';
import { mended, tamperedHooks, type Hooked } from './tamperedHooks.js';
import { certificatesIn, endOfPem } from './tls/pem.js';

const TIMEOUT_SECONDS = 10;

export interface ServiceReference {
  namespace: string;
  name: string;
  port: number;
}
export interface Reachable {
  /** Base URL under which the API server reaches this process, as https://127.0.0.1:21443; or the Service that it stands behind. */
  at: string | ServiceReference;
  /** PEM of the authorities that the API server is to trust: its own, and of a Service the other replicas'. */
  authority: string;
}

/** Whom the API server asks less, or more, about than others. */
export interface Known {
  /** Users besides system:node:NAME of the group system:nodes that report what runs, as kwok's. */
  kubelets?: readonly string[];
  /** Namespaces besides the control plane's where nobody is held up and pods may reach into their nodes, as a network plugin's. */
  hostNamespaces?: readonly string[];
  operatorUser?: string;
}

/** The name that the serving certificate has to be for. */
export const hostOf = (at: Reachable['at']): string => (typeof at === 'string' ? new URL(at).hostname : `${at.name}.${at.namespace}.svc`);

const ruleOf = ({ group, version, resource, scope, operations }: Registration) => ({
  apiGroups: [group],
  apiVersions: [version],
  resources: [resource],
  operations,
  scope,
});

/** By a label that the API server sets itself and nobody can change; nothing else opens. */
const namespacesBy = (operator: 'In' | 'NotIn', { hostNamespaces = [] }: Known) => ({
  matchExpressions: [{ key: NAME_LABEL, operator, values: [...CONTROL_PLANE_NAMESPACES, ...hostNamespaces] }],
});

function hook(name: string, path: string, entries: readonly Registration[], { at, authority }: Reachable, more: object = {}) {
  return {
    name: `${name}.${GROUP}`,
    clientConfig: { ...(typeof at === 'string' ? { url: `${at}${path}` } : { service: { ...at, path } }), caBundle: Buffer.from(authority).toString('base64') },
    rules: entries.map(ruleOf),
    failurePolicy: 'Fail',
    matchPolicy: 'Equivalent',
    sideEffects: 'NoneOnDryRun',
    timeoutSeconds: TIMEOUT_SECONDS,
    admissionReviewVersions: ['v1'],
    ...more,
  };
}

const apiVersion = 'admissionregistration.k8s.io/v1';

/** By both, as the API server knows one (NodeRestriction): to whom it then leaves no pods but its own static ones. A group alone can be put on anybody. */
const KUBELET = '("system:nodes" in request.userInfo.groups && request.userInfo.username.startsWith("system:node:"))';
const staysIn = (part: string) => `has(object.metadata.${part}) == has(oldObject.metadata.${part}) && (!has(object.metadata.${part}) || object.metadata.${part} == oldObject.metadata.${part})`;

function byControlPlane({ kubelets = [] }: Known): string {
  const components = ['system:kube-controller-manager', 'system:kube-scheduler', 'system:apiserver', ...kubelets];
  const known = [KUBELET, 'request.userInfo.username.startsWith("system:serviceaccount:kube-system:")', `request.userInfo.username in ${JSON.stringify(components)}`];
  return `(${known.join(' || ')})`;
}

/** Whose status of a pod is the truth: asking about each of a kubelet's would cost much and find nothing. What else a status brings along is nobody's to change by it. */
const controlPlane = (known: Known) => [{ name: 'not-the-control-plane-s-status', expression: `!(${byControlPlane(known)} && ${staysIn('labels')} && ${staysIn('annotations')})` }];

/** Which is asked about wherever it is written. */
const notTheOperators = ({ operatorUser = OPERATOR_USER }: Known) => ({ name: 'not-the-operator-s-status-of-a-pod', expression: `!(request.userInfo.username == ${JSON.stringify(operatorUser)} && request.resource.resource == "pods")` });

/** Failing open: the definitions have to be there before this program, and what is done to them is in the audit log and on the ledger later. */
const OWN_DEFINITIONS = { failurePolicy: 'Ignore', matchConditions: [{ name: 'own', expression: `oldObject.metadata.name.endsWith(".${GROUP}")` }] };

/** Only its labels decide whether a namespace is enforced: applying ours again has to go while this program is stopped, or it could not be started again. */
const LABELS_STAY =
  'request.resource.resource == "namespaces" && request.operation == "UPDATE" && has(object.metadata.labels) && has(oldObject.metadata.labels) && object.metadata.labels == oldObject.metadata.labels';
/**
 * The control plane waits for no question that is none: the Job controller could not let go of a pod that has ended, nor a node be drained, while this program is
 * stopped. Anybody else could fill a pod by finalizers, owners or managed fields until there is no room to cut it off.
 */
const podStays = (known: Known) => `${byControlPlane(known)} && request.resource.resource == "pods" && !has(request.subResource) && request.operation == "UPDATE" && object.spec == oldObject.spec && ${staysIn('labels')} && ${staysIn('annotations')}`;
const pathOf = (type: string) => `has(object.spec.${type}) && object.spec.${type}.path.matches(${JSON.stringify(REACHING_PATH)})`;
const kubernetesOwn = (known: Known) => ({
  matchConditions: [
    { name: 'not-a-namespace-that-keeps-its-labels', expression: `!(${LABELS_STAY})` },
    { name: 'not-a-pod-that-stays-as-it-is', expression: `!(${podStays(known)})` },
    { name: 'not-an-ordinary-volume', expression: `request.resource.resource != "persistentvolumes" || (${pathOf('hostPath')}) || (${pathOf('local')})` },
  ],
});

/** Soon given up, and let through by whatever goes wrong. */
const NOBODY_WAITS = { failurePolicy: 'Ignore', timeoutSeconds: 3 };
/** On the control plane's own ground a kubelet shows its static pods. */
const there = ({ operatorUser = OPERATOR_USER }: Known) => ({
  ...NOBODY_WAITS,
  matchConditions: [
    { name: 'not-a-kubelet', expression: `!(${KUBELET})` },
    // Which is asked about wherever it is made.
    { name: 'not-the-operator-s-change-of-a-pod', expression: `!(request.userInfo.username == ${JSON.stringify(operatorUser)} && request.operation == "UPDATE" && request.resource.resource == "pods" && !has(request.subResource))` },
  ],
});

/** Wherever it writes. */
const operators = ({ operatorUser = OPERATOR_USER }: Known) => ({
  namespaceSelector: {},
  matchConditions: [{ name: 'the-operator', expression: `request.userInfo.username == ${JSON.stringify(operatorUser)}` }],
});

/** Pods are cut off, and namespaces go, while this program is stopped. */
const flows = (known: Known) => ({
  matchConditions: [
    { name: 'not-the-operator', expression: `request.userInfo.username != ${JSON.stringify(known.operatorUser ?? OPERATOR_USER)}` },
    { name: 'not-deleted-by-the-control-plane', expression: `!(request.operation == "DELETE" && ${byControlPlane(known)})` },
    { name: 'bears-on-flows', expression: BEARS_ON_FLOWS },
  ],
});

const IDENTITY = { matchConditions: [{ name: 'lacks-identity', expression: LACKS_IDENTITY }] };

/** Secrets elsewhere are nobody's business here. */
const ERASURES = { matchConditions: [{ name: 'personal', expression: `request.namespace == "${PERSONAL_NAMESPACE}"` }] };

/** AKS would have it pass over namespaces with a label that anybody may write, and change it back whenever it is put right. */
const LEFT_ALONE = { 'admissions.enforcer/disabled': 'true' };

export function webhookConfigurations(reachable: Reachable, known: Known = {}): Hooked[] {
  const elsewhere = { namespaceSelector: namespacesBy('NotIn', known) };
  const mutating = registry.filter(({ mutate }) => mutate).map((entry) => ({ ...entry, operations: ['CREATE' as const] }));
  const askedIn = (part: Registration['asked']) => registry.filter(({ asked }) => asked === part);
  const own = askedIn(undefined).filter(({ group }) => group === GROUP);
  const kubernetes = askedIn(undefined).filter(({ group }) => group !== GROUP);
  const askedThere = registry.flatMap(({ askedThere: operations, ...entry }) => (operations ? [{ ...entry, operations }] : []));
  const ofOperator = [...askedIn('operator'), ...registry.flatMap(({ askedOfOperator, ...entry }) => (askedOfOperator ? [{ ...entry, operations: askedOfOperator }] : []))];
  return [
    {
      apiVersion,
      kind: 'MutatingWebhookConfiguration',
      metadata: { name: CONFIGURATION, annotations: LEFT_ALONE },
      webhooks: [hook('identity', PATHS.mutate, mutating, reachable, { ...elsewhere, reinvocationPolicy: 'IfNeeded', ...IDENTITY })],
    },
    {
      apiVersion,
      kind: 'ValidatingWebhookConfiguration',
      metadata: { name: CONFIGURATION, annotations: LEFT_ALONE },
      webhooks: [
        hook('admission', PATHS.validate, kubernetes, reachable, { ...elsewhere, ...kubernetesOwn(known) }),
        hook('resources', PATHS.validate, own, reachable, elsewhere),
        hook('status', PATHS.validate, askedIn('status'), reachable, { ...elsewhere, matchConditions: [...controlPlane(known), notTheOperators(known)] }),
        hook('erasure', PATHS.validate, askedIn('erasure'), reachable, { ...elsewhere, ...ERASURES }),
        hook('definitions', PATHS.validate, askedIn('definitions'), reachable, { ...elsewhere, ...OWN_DEFINITIONS }),
        hook('flows', PATHS.validate, askedIn('flows'), reachable, { ...elsewhere, ...flows(known) }),
        hook('operator', PATHS.validate, ofOperator, reachable, operators(known)),
        hook('control-plane', PATHS.validate, askedThere, reachable, { namespaceSelector: namespacesBy('In', known), ...there(known) }),
        // A node is drained when something is wrong, and a pod that is deleted is nobody's question either.
        hook('evictions', PATHS.validate, askedIn('evictions'), reachable, { ...elsewhere, ...NOBODY_WAITS }),
      ],
    },
  ];
}

const WRITES_AT_MOST = 8;

/**
 * Server-side apply; where somebody added to our own hooks, which applying does not take away, they are replaced. Behind a Service each
 * replica has an authority of its own, whose key never leaves it: each adds its own to those that are registered. Rejects with 409 when
 * others write meanwhile again and again.
 */
export async function register(api: KubeApi, reachable: Reachable, known: Known = {}, now: Date = new Date()): Promise<void> {
  const write = async (own: Hooked): Promise<true> => {
    const shared = typeof reachable.at === 'string' ? undefined : await registered(api, own);
    const authority = shared ? unitedAuthorities(reachable.authority, shared.authority, now) : reachable.authority;
    const wanted = webhookConfigurations({ ...reachable, authority }, known).find(({ kind }) => kind === own.kind)!;
    const sent = shared ? { ...wanted, metadata: { ...wanted.metadata, resourceVersion: shared.resourceVersion } } : wanted;
    // Refused where somebody added what contradicts ours, as another address beside it.
    const live = (await orNothing(422, apply(api, sent))) ?? (await api.get<Hooked>(locationOf(own)));
    if (tamperedHooks(wanted, live).length > 0) await api.replace(locationOf(live), mended(wanted, live), { fieldManager: FIELD_MANAGER });
    return true;
  };
  for (const own of webhookConfigurations(reachable, known)) {
    // All replicas put it right at the same moment, and one comes first each time.
    let isWritten;
    for (let tries = 1; !isWritten && tries < WRITES_AT_MOST; tries++) isWritten = await orNothing(409, write(own));
    if (!isWritten) await write(own);
  }
}

/** What is watched for changes by others. Behind a Service the bundle is every replica's to add to, but nobody's to take this one's authority out of while it is valid. With an empty authority, any will do. */
export function watchedConfigurations(reachable: Reachable, known: Known, now: Date = new Date()): Hooked[] {
  const all = webhookConfigurations(reachable, known);
  if (typeof reachable.at === 'string' && reachable.authority !== '') return all;
  const trusts = certificatesIn(reachable.authority).filter((pem) => endOfPem(pem) > now.getTime());
  return all.map((one) => ({ ...withAnyAuthority(one), trusts }));
}

/** Only to be compared. */
function withAnyAuthority(one: Hooked): Hooked {
  const addressOf = (clientConfig: unknown) => having(clientConfig as object, (key) => key !== 'caBundle');
  return { ...one, webhooks: one.webhooks!.map((hook) => ({ ...hook, clientConfig: addressOf(hook['clientConfig']) })) };
}

interface Registered {
  /** PEM; '' when none is there. */
  authority: string;
  resourceVersion: string | undefined;
}

/** What is there, made empty where nothing is: of two replicas that apply what neither has seen, the second would take the first's authority away. */
async function registered(api: KubeApi, own: Hooked): Promise<Registered> {
  const { apiVersion, kind, metadata } = own;
  // By an apply, whose right RBAC can limit to one name; and as another manager, who takes out nothing that a replica has written meanwhile.
  const make = () => serverSideApply<Hooked>(api, RESOURCES[kind], { apiVersion, kind, metadata }, `${FIELD_MANAGER}-first`);
  const { webhooks, metadata: live } = (await ifThere(api.get<Hooked>(locationOf(own)))) ?? (await make());
  const bundle = (webhooks?.[0]?.['clientConfig'] as { caBundle?: string } | undefined)?.caBundle ?? '';
  return { authority: Buffer.from(bundle, 'base64').toString('utf8'), resourceVersion: live.resourceVersion };
}

/** More than the chart may have replicas. */
const MAX_AUTHORITIES = 64;

/** The own certificates, and those that others registered and that are still valid. Of too many none is kept, and the replicas add theirs again: any choice could have them put out one another for good. */
export function unitedAuthorities(own: string, others: string, now: Date): string {
  const mine = certificatesIn(own);
  const valid = certificatesIn(others).filter((pem) => !mine.includes(pem) && endOfPem(pem) > now.getTime());
  // In one order for every replica: otherwise each would write the same set anew.
  return [...mine, ...(mine.length + valid.length > MAX_AUTHORITIES ? [] : valid)].toSorted().join('');
}
