// Keeps the condition of pods that name our readiness gate, by which their kubelet calls them not ready while they are cut off.
import { CONNECTED_GATE, isCut } from '../../api/labels.js';
import type { KubeApi } from '../../kube/kubeApi.js';
import { isKubeError } from '../../kube/kubeError.js';
import { isReady, type Pod, type PodCondition } from '../../kube/kubeObject.js';
import type { PassResult, Reconciler } from '../runtime/controller.js';
import { isOver } from '../scheduler/decide.js';
import { setPodCondition } from '../scheduler/podCondition.js';

type Condition = Omit<PodCondition, 'lastTransitionTime'>;
const CONNECTED: Condition = { type: CONNECTED_GATE, status: 'True', reason: 'Connected', message: 'it is not cut off' };
const CUT_OFF: Condition = { type: CONNECTED_GATE, status: 'False', reason: 'CutOff', message: 'its connections are cut; kubectl enc explain tells why' };

/** Of the first, as the kubelet reads it. */
const statusOf = (pod: Pod, of: string) => pod.status?.conditions?.find(({ type }) => type === of)?.status;

/** Undefined where nothing is to be written. Also of namespaces that are not enforced, so that one manifest works everywhere. */
export function conditionDue(pod: Pod | undefined): Condition | undefined {
  const gates = pod?.spec['readinessGates'] as { conditionType: string }[] | undefined;
  if (!pod || pod.spec.nodeName === undefined || isOver(pod) || !gates?.some(({ conditionType }) => conditionType === CONNECTED_GATE)) return undefined;
  const wanted = isCut(pod) ? CUT_OFF : CONNECTED;
  return statusOf(pod, CONNECTED_GATE) === wanted.status ? undefined : wanted;
}

/** Moves go by this: one that waited for a pod that is cut off to be ready would never end, nor let that pod be moved. */
export const isReadyButForCut = (pod: Pod): boolean => isReady(pod) || (isCut(pod) && statusOf(pod, 'ContainersReady') === 'True');

/** By a pod's uid. It leaves no receipt: the cut that it shows has one. */
export class ReadinessGateReconciler implements Reconciler {
  readonly name = 'ReadinessGate';

  constructor(
    private readonly api: Pick<KubeApi, 'patch'>,
    private readonly pod: (uid: string) => Pod | undefined,
  ) {}

  async reconcile(uid: string): Promise<PassResult> {
    const pod = this.pod(uid);
    const condition = conditionDue(pod);
    if (!pod || !condition) return { quiet: 'nothing is due' };
    try {
      await setPodCondition(this.api, pod, condition);
    } catch (error) {
      if (!isKubeError(error, 'NotFound')) throw error;
    }
    return { quiet: `its gate says ${condition.reason}` };
  }

  showFailure(): Promise<void> {
    return Promise.resolve();
  }
}
