// What a Node's status says that it can give, within what the ledger takes: one huge figure must not keep the whole node out. Pure.
import type { Node } from '../../kube/kubeObject.js';
import { LARGEST_QUANTITY, parseQuantity } from '../../policy/pod/quantity.js';

const MOST = { cpuMillis: 100_000_000, pods: 100_000 };

export const amountOf = (quantity: string): number => parseQuantity(quantity, 0, LARGEST_QUANTITY);

/** `others`: devices and huge pages. Undefined while the node has not stated it. Throws QuantityError. */
export function capacityOf({ status }: Node) {
  const { cpu, memory, pods, 'ephemeral-storage': storage = '0', ...others } = status?.allocatable ?? {};
  if (cpu === undefined || memory === undefined || pods === undefined) return undefined;
  return { cpuMillis: parseQuantity(cpu, 3, MOST.cpuMillis), memoryBytes: amountOf(memory), storageBytes: amountOf(storage), pods: parseQuantity(pods, 0, MOST.pods), others };
}
