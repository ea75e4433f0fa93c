// Keeps the condition of pods that name our readiness gate, by which their kubelet calls them not ready while they are cut off.
import { CONNECTED_GATE, isCut } from '../../api/labels.js';
import type { KubeApi } from '../../kube/kubeApi.js';
import { isKubeError } from '../../kube/kubeError.js';
import type { Pod, PodCondition } from '../../kube/kubeObject.js';
import type { PassResult, Reconciler } from '../runtime/controller.js';
import { isOver } from '../scheduler/decide.js';
import { setPodCondition } from '../scheduler/podCondition.js';

type Condition = Omit<PodCondition, 'lastTransitionTime'>;
const CONNECTED: Condition = { type: CONNECTED_GATE, status: 'True', reason: 'Connected', message: 'it is not cut off' };
const CUT_OFF: Condition = { type: CONNECTED_GATE, status: 'False', reason: 'CutOff', message: 'its connections are cut; kubectl enc explain tells why' };

/** Undefined where nothing is to be written. Also of namespaces that are not enforced, so that one manifest works everywhere. */
export function conditionDue(pod: Pod | undefined): Condition | undefined {
  const gates = pod?.spec['readinessGates'] as { conditionType: string }[] | undefined;
  if (!pod || pod.spec.nodeName === undefined || isOver(pod) || !gates?.some(({ conditionType }) => conditionType === CONNECTED_GATE)) return undefined;
  const wanted = isCut(pod) ? CUT_OFF : CONNECTED;
  return pod.status?.conditions?.some(({ type, status }) => type === wanted.type && status === wanted.status) ? undefined : wanted;
}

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
