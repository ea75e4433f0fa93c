// The watches of pods and of NetworkPolicies each tell in order, and as late as they like: no pod is more open for that.
import * as fc from 'fast-check';
import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { isCut, RUNTIME_LABELS } from '../../api/labels.js';
import type { Pod } from '../../kube/kubeObject.js';
import { aPolicySet, aTrafficRule, someFacts } from '../../policy/testing/builders.js';
import { start } from '../testing/networkStand.js';

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

const OPEN_TO_US = [aTrafficRule('abroad', { light: 'Green', destination: { regions: ['US'] } })];
const podWith = (labels = {}) => ({ metadata: { uid: 'p', name: 'p', namespace: 'payments', labels }, spec: {} }) as unknown as Pod;

/** One pod that comes and goes, in a namespace whose rules change. */
function aCluster() {
  const { reconciler, running, policies, watched, inForce, unseen, cuts } = start(undefined, { p: someFacts() });
  watched.policies = new Map();
  const untold = { pods: [] as (Pod | undefined)[], policies: [] as (typeof policies)[] };
  const becomes = (pod: Pod | undefined) => {
    unseen.splice(0, 1, ...(pod && isCut(pod) ? [pod] : []));
    untold.pods.push(pod);
  };
  const tellPods = () => {
    const pod = untold.pods.shift();
    if (pod) running.put(pod);
    else running.remove('p');
  };
  const pass = async () => {
    await reconciler.reconcile('payments');
    untold.policies.push(new Map(policies));
  };
  const steps = {
    pass,
    comes: () => becomes(podWith()),
    goes: () => becomes(undefined),
    podsTold: () => {
      while (untold.pods.length > 0) tellPods();
    },
    policyTold: () => void (watched.policies = untold.policies.shift() ?? watched.policies),
    rulesTurn: () => void (inForce.set = aPolicySet({ rules: inForce.set.rules.length === 0 ? OPEN_TO_US : [] })),
    timePasses: () => void vi.advanceTimersByTime(11_000),
    cut: async () => {
      await reconciler.cutOff('payments', async () => becomes(podWith({ [RUNTIME_LABELS.cut]: 'true' })));
      untold.policies.push(new Map(policies));
    },
  };
  async function check(): Promise<void> {
    if (unseen.length > 0) expect(cuts()).toHaveLength(1);
    if (!running.get('p') || !(await reconciler.isReadyFor(podWith()))) return;
    const flows = policies.get('payments/enc-flows-restricted-eu');
    expect(flows && JSON.stringify(flows.spec).includes('"US"')).toBe(inForce.set.rules.length > 0);
  }
  return { steps, check };
}

type Step = keyof ReturnType<typeof aCluster>['steps'];
const SOME_STEPS: Step[][] = [['pass'], ['comes', 'podsTold', 'pass'], ['goes', 'podsTold', 'pass'], ['rulesTurn', 'pass'], ['timePasses', 'pass'], ['policyTold'], ['podsTold'], ['goes'], ['cut']];
/** The watch tells of the first write when the namespace had no pod in between. */
const FORGOTTEN: Step[] = ['comes', 'podsTold', 'pass', 'rulesTurn', 'pass', 'goes', 'podsTold', 'pass', 'rulesTurn', 'policyTold', 'comes', 'podsTold', 'pass'];

it('a pod is let through only under the NetworkPolicy that it is to have, and one with the label is cut off', () =>
  fc.assert(
    fc.property(fc.array(fc.constantFrom(...SOME_STEPS), { minLength: 20, maxLength: 40 }), async (some) => {
      const { steps, check } = aCluster();
      for (const step of some.flat()) {
        await steps[step]();
        await check();
      }
    }),
    { numRuns: 500, examples: [[[FORGOTTEN]]] },
  ));
