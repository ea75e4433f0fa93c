// Bindings in enforced namespaces: only the node of a certified, finalised decision for exactly this pod.
import { GROUP, LABELS, RUNTIME_LABELS } from '../../api/labels.js';
import { stateKeys, type SchedulingDecision } from '../../chain/types.js';
import type { AdmissionFacts, Violation } from '../../policy/types.js';
import { guard } from '../../policy/violation.js';
import type { AdmissionRequest } from '../admission/review.js';
import type { CertifiedPlacement } from '../placementBook.js';
import { factsOf, type Check, type CheckContext } from './check.js';
import { enforcementOf } from './enforcement.js';
import { operatorsMarks } from './operatorsMarks.js';
import { nothingToReach } from './outside.js';

/** The block that told the operator is on its way here. */
const SOON_MS = 150;
/** The validator that is asked may be a block behind the one that told the operator. */
const PATIENCE_MS = 3_000;
const AGAIN_AFTER_MS = 50;

const LET_THE_SCHEDULER = 'let the operator place the pod; kubectl enc explain tells why it waits';

/** Of the blocks that were followed; one made longer ago is read from the ledger, with its proof. */
async function decisionOf(podUid: string, { client, placements }: CheckContext): Promise<CertifiedPlacement | undefined> {
  const seen = await placements.soon(podUid, SOON_MS);
  if (seen) return seen;
  const deadline = performance.now() + PATIENCE_MS;
  for (;;) {
    const { value } = await client.getState<SchedulingDecision>(stateKeys.decision(podUid), { confirm: 'absence' });
    // What has ended is over: nobody judged whether the pod may run there now, and its room is others'.
    if (value?.state === 'Failed' || value?.state === 'Completed') return undefined;
    if (value !== undefined || performance.now() >= deadline) return value;
    await new Promise((resolve) => setTimeout(resolve, AGAIN_AFTER_MS));
  }
}

interface Binding {
  /** The API server copies labels and annotations onto the pod. */
  metadata?: { name?: string; uid?: string; labels?: Record<string, string>; annotations?: Record<string, string> };
  target?: { kind?: string; name?: string };
}

/** Annotations that the kubelet obeys: a container's AppArmor profile, and that a pod is but a static one's mirror. The API server lets nobody change them, except by a Binding. */
const KUBELETS = /^(container\.apparmor\.security\.beta\.kubernetes\.io\/|kubernetes\.io\/config\.)/;

/** The API server puts the node's own into every Binding (admission plugin PodTopologyLabels). */
const TOPOLOGY: readonly string[] = [LABELS.region, LABELS.zone];

/** What a Binding would write onto the pod that is not its to write. Policies select by any label; the operator's has the node's region, and what the cluster's own admission adds. */
function carriedOf({ labels = {}, annotations = {} }: NonNullable<Binding['metadata']>, byOperator: boolean): string | undefined {
  const guarded = (key: string) => key.startsWith(`${GROUP}/`) || key.startsWith(`runtime.${GROUP}/`) || KUBELETS.test(key);
  const allowed = (key: string) => (byOperator ? key === RUNTIME_LABELS.region || !guarded(key) : TOPOLOGY.includes(key));
  return Object.keys(labels).find((key) => !allowed(key)) ?? Object.keys(annotations).find(guarded);
}

/** The API server writes them onto the pod without a look at their size: one that is filled by them could neither be cut off nor asked to end (podSize.ts). */
const MOST_CARRIED_BYTES = 4_096;

/** '' uid: the API server would bind whichever pod has the name by then. */
function bindingGuards({ namespace, name, byOperator }: { namespace: string; name: string; byOperator: boolean }, { metadata, target }: Binding, decision: CertifiedPlacement | undefined): Violation[] {
  if (!metadata?.uid)
    return [
      guard('BindingWithoutUid', `metadata.uid of the Binding is missing, so no certified decision can be looked up for it`, LET_THE_SCHEDULER),
    ];
  if (!decision) return [guard('NoDecision', `no certified decision places pod ${namespace}/${name} (uid ${metadata.uid})`, LET_THE_SCHEDULER)];
  if (decision.pod.namespace !== namespace || decision.pod.name !== name)
    return [
      guard('OtherPod', `the certified decision for uid ${metadata.uid} is of pod ${decision.pod.namespace}/${decision.pod.name}`, LET_THE_SCHEDULER),
    ];
  if (target?.kind && target.kind !== 'Node') return [guard('NotANode', `target.kind is "${target.kind}"`, 'bind pods to Nodes')];
  const carried = carriedOf(metadata, byOperator);
  const bytes = Buffer.byteLength(JSON.stringify([metadata.labels, metadata.annotations]));
  if (bytes > MOST_CARRIED_BYTES) return [guard('TooLarge', `the Binding would write ${bytes} bytes of labels and annotations onto the pod; at most ${MOST_CARRIED_BYTES} are let in`, LET_THE_SCHEDULER)];
  if (carried !== undefined) return [guard('BindingChangesPod', `the Binding would set ${carried} on a pod that is admitted without it`, LET_THE_SCHEDULER)];
  if (decision.targetNode !== target?.name)
    return [
      guard(
        'OtherNode',
        `target.name is "${target?.name ?? ''}", but the certified decision places the pod on ${decision.targetNode}`,
        LET_THE_SCHEDULER,
      ),
    ];
  return [];
}

function podNameOf(request: AdmissionRequest, binding: Binding): string {
  return request.name || binding.metadata?.name || 'pod';
}

/** Where nothing is enforced, whoever schedules may bind as he likes: all but the labels by which the operator enforces elsewhere. */
async function bindingOutside(request: AdmissionRequest, context: CheckContext): Promise<Pick<AdmissionFacts, 'namespace' | 'guards'> | null> {
  const guards = operatorsMarks(request, context);
  if (guards.length === 0 || nothingToReach(context)) return null;
  return { namespace: { name: request.namespace, labels: await context.namespaceLabels(request.namespace) }, guards };
}

export const checkBinding: Check = async (request, context) => {
  const enforcement = await enforcementOf(request.namespace, context);
  const outside = enforcement ? null : await bindingOutside(request, context);
  if (!enforcement && !outside) return null;
  const binding = (request.object ?? {}) as Binding;
  const name = podNameOf(request, binding);
  const uid = binding.metadata?.uid ?? '';
  const decision = uid === '' || outside ? undefined : await decisionOf(uid, context);
  return factsOf(request, context, {
    guards: bindingGuards({ namespace: request.namespace, name, byOperator: request.user === context.operatorUser }, binding, decision),
    ...enforcement,
    ...outside,
    operation: 'BIND',
    object: { kind: 'Binding', namespace: request.namespace, name, uid, specHash: decision?.specHash ?? '' },
    binding: { node: binding.target?.name ?? '', podUid: uid },
  });
};
