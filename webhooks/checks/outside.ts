// What is asked where nothing is enforced: that pods stay out of the nodes that enforced ones run on; and of the control plane's own ground, a receipt of who reaches in.
import { EXEMPT_NAMESPACES, SYSTEM_NAMESPACE } from '../../api/labels.js';
import { having } from '../../api/only.js';
import { compilePolicySet } from '../../policy/compiledPolicySet.js';
import { asksForEnforcement, noEncCluster } from '../../policy/enforcingCluster.js';
import { MOST_LABELS } from '../../policy/expressionVariables.js';
import { keysOf } from '../../policy/labelSelector.js';
import { hostAccessGuards } from '../../policy/pod/hostAccess.js';
import type { AdmissionFacts, Violation } from '../../policy/types.js';
import { guard } from '../../policy/violation.js';
import type { AdmissionRequest } from '../admission/review.js';
import { factsOf, type CheckContext } from './check.js';
import { holdsNobodyUp } from './enforcement.js';
import { OPERATOR_ELSEWHERE } from './operatorsWork.js';
import { podObjectOf, podOf } from './podObject.js';

type Labels = Record<string, string>;

/** Told, and let through. */
export const noted = (violation: Violation): Violation => ({ ...violation, cure: '', action: 'audit' });

/** Before an EncCluster is registered there is nothing to reach. */
export const nothingToReach = ({ client }: CheckContext) => client.policySet().clusters.length === 0;

/** The mainnet's own pods need nothing of their nodes. */
export const refusesHostAccess = (namespace: string, context: Pick<CheckContext, 'hostNamespaces'>) => namespace === SYSTEM_NAMESPACE || !holdsNobodyUp(namespace, context);

/** Those by which it could be enforced: anybody may write more labels than a record holds, and then there would be none. */
function enforcingLabels(labels: Labels, { client }: CheckContext): Labels {
  const selectors = compilePolicySet(client.policySet()).clusters.map(({ spec }) => spec.enforcedNamespaceSelector);
  const keys = new Set(selectors.flatMap(keysOf));
  return having(labels, (key) => keys.has(key));
}

const labelsOutside = async (namespace: string, context: CheckContext) => (EXEMPT_NAMESPACES.includes(namespace) ? {} : enforcingLabels(await context.namespaceLabels(namespace), context));

/** Of a namespace, for a request that no policy is asked about. */
export const recordedLabels = (labels: Labels, context: CheckContext): Labels => (Object.keys(labels).length > MOST_LABELS ? enforcingLabels(labels, context) : labels);

/** Not by the watch alone: whoever has removed the label tries again at once. */
async function awaitsCluster({ operation, namespace: name }: AdmissionRequest, context: CheckContext): Promise<boolean> {
  if (operation !== 'CREATE' || EXEMPT_NAMESPACES.includes(name) || holdsNobodyUp(name, context)) return false;
  const asks = async (now: boolean) => asksForEnforcement({ name, labels: await context.namespaceLabels(name, now) });
  return (await asks(false)) && asks(true);
}

/** A pod that is made, or is another than before; `refused`: what is wrong with it wherever it is. */
export async function podOutside(request: AdmissionRequest, context: CheckContext, refused: readonly Violation[] = []): Promise<AdmissionFacts | null> {
  const pod = podOf(request);
  const reaching = hostAccessGuards(pod);
  const all = [...refused, ...(refusesHostAccess(request.namespace, context) ? reaching : reaching.map(noted))];
  // The operator's rights are there from the installation on.
  const guards = nothingToReach(context) ? all.filter(({ name }) => name === OPERATOR_ELSEWHERE) : all;
  if (await awaitsCluster(request, context)) guards.unshift(noEncCluster(request.namespace));
  if (guards.length === 0) return null;
  const namespace = { name: request.namespace, labels: await labelsOutside(request.namespace, context) };
  return factsOf(request, context, { namespace, object: podObjectOf(request), guards });
}

/** Of a pod, for the receipt of what nobody refuses; empty where it is gone, or the API server does not tell. */
export const uidIfKnown = async (namespace: string, name: string, context: CheckContext): Promise<string> => (await context.pod(namespace, name).catch(() => undefined))?.metadata?.uid ?? '';

/** Into the control plane's pods or the mainnet's, which have keys to everything. */
export async function connectionOutside(request: AdmissionRequest, context: CheckContext): Promise<AdmissionFacts | null> {
  const { namespace: name, name: pod } = request;
  if (!holdsNobodyUp(name, context) || nothingToReach(context)) return null;
  const object = { kind: 'Pod', namespace: name, name: pod, uid: await uidIfKnown(name, pod, context), specHash: '' };
  const reaches = guard('ControlPlaneConnection', `a connection into pod ${name}/${pod} reaches what enforcement rests on`, '');
  return factsOf(request, context, { namespace: { name, labels: await labelsOutside(name, context) }, object, guards: [noted(reaches)] });
}
