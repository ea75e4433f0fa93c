// kill -9 of the leading operator while it cuts pods off, and again while it lets them go: each pod has to have one receipt of either.
import { API_VERSION, RUNTIME_LABELS } from '../../../api/labels.js';
import { RESOURCES } from '../../../kube/kubeObject.js';
import { waitFor } from '../../stack/waitFor.js';
import type { Fault, FaultContext } from '../fault.js';
import { leadingOperator } from '../leadingOperator.js';

const POLICY = {
  apiVersion: API_VERSION,
  kind: 'BisoPolicy',
  metadata: { name: 'cuts-the-staying' },
  spec: {
    regions: ['EU'],
    classifications: ['Internal'],
    enforcement: 'continuous',
    violationAction: 'terminate_connection',
    rules: [{ name: 'not-staying', requirement: { expression: '!("faults" in pod.labels) || pod.labels["faults"] != "staying"' }, clause: { text: 'For a moment.' } }],
  },
};
const PATIENCE = { timeoutMs: 90_000, everyMs: 20 };

/** `change` has all pods that stay get label `cut`, or lose it. Resolves with how many of their receipts the next leader wrote for the dead one. */
async function killAmid({ bed, load }: FaultContext, change: () => Promise<unknown>, { cut, action }: { cut: boolean; action: RegExp }): Promise<number> {
  const [leader, pods, from] = [await leadingOperator(bed), await load.staying(), Math.max(...(await bed.heights()))];
  const done = () => load.staying(cut ? RUNTIME_LABELS.cut : `!${RUNTIME_LABELS.cut}`);
  await change();
  await waitFor('the operator to begin', async () => (await done()) > 0, PATIENCE);
  await bed.keeper.kill(leader);
  await waitFor('the next one to finish', async () => (await done()) === pods, { ...PATIENCE, everyMs: 500 });
  const told = async () => (await load.receiptsSince(from)).filter(({ details }) => (details as { actions?: string[] } | undefined)?.actions?.some((one) => action.test(one)));
  await waitFor(`a receipt ${String(action)} of each of ${pods} pods`, async () => new Set((await told()).map(({ object }) => object?.uid)).size === pods, { timeoutMs: 30_000, everyMs: 1_000 });
  await bed.ready();
  const receipts = await told();
  const operations = new Set(receipts.map(({ operationId }) => operationId)).size;
  if (operations !== pods) throw new Error(`${pods} pods have receipts ${String(action)} of ${operations} operations`);
  return receipts.filter(({ reason }) => reason.endsWith('(found done afterwards)')).length;
}

export const killedWhileEnforcing: Fault = {
  kind: 'operator killed while it enforces',
  async inject(context) {
    const { api } = context.bed;
    const cuts = await killAmid(context, () => api.create(RESOURCES.BisoPolicy.collection, POLICY), { cut: true, action: /^cut all connections/ });
    const ends = await killAmid(context, () => api.delete(RESOURCES.BisoPolicy.path(POLICY.metadata.name)), { cut: false, action: /have connections again$/ });
    return `the next leader wrote the receipts of ${cuts} cuts and of ${ends} ends of one`;
  },
};
