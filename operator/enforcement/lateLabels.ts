// Who labels nodes and then applies a policy that asks for the label has done it in the right order, but the ledger may hear of the policy first. Pods are spared meanwhile.
import { isDeepStrictEqual } from 'node:util';
import { boundedCache } from '../../api/boundedCache.js';
import type { NodeRecord } from '../../chain/types.js';
import type { Node } from '../../kube/kubeObject.js';
import { labelsOnceReported } from '../node/decide.js';

/** A node that has changed often is reported up to a minute later. */
const LONGEST_MS = 90_000;
/** Or a kubelet could keep a pod for good, by a label that is never there when its node is reported. */
const ONCE_IN_MS = 10 * 60_000;

export class LateLabels {
  /** By uid, when a pod was first spared. */
  readonly #since = boundedCache<number>(50_000);

  constructor(private readonly node: (name: string) => Node | undefined) {}

  /** It may stay by what the ledger has. */
  heard(uid: string): void {
    this.#since.delete(uid);
  }

  /** Of a pod that may not stay by `record`: whether to wait, for `mayStay` by the labels that the ledger has yet to hear of. */
  async spares(uid: string, record: NodeRecord, mayStay: (record: NodeRecord) => Promise<boolean>): Promise<boolean> {
    const node = this.node(record.name);
    const labels = node && labelsOnceReported(node, record);
    if (!labels || isDeepStrictEqual(labels, record.labels) || !(await mayStay({ ...record, labels }))) return false;
    const now = performance.now();
    if (now - (this.#since.get(uid) ?? -Infinity) >= ONCE_IN_MS) this.#since.set(uid, now);
    return now - this.#since.get(uid)! < LONGEST_MS;
  }
}
