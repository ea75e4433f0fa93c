// Puts back a namespace's labels when it left enforcement or a policy by them. Admission lets nobody do that, so it was done past it, as while somebody had opened its configuration. Keys are names.
import { enforcingCluster } from '../../policy/enforcingCluster.js';
import { changedLabels, lawsEscaped } from '../../policy/namespaceLaws.js';
import type { ChainClient } from '../../chain/client/types.js';
import type { PolicySet } from '../../policy/types.js';
import type { Doable, Journal } from '../journal/journal.js';
import { ReceiptWait } from '../journal/receiptWait.js';
import type { PassResult, Reconciler } from '../runtime/controller.js';
import type { EventRecorder } from '../runtime/eventRecorder.js';
import type { Informer } from '../../kube/informer.js';
import type { KubeApi } from '../../kube/kubeApi.js';
import { isKubeError } from '../../kube/kubeError.js';
import { RESOURCES, type KubeObject } from '../../kube/kubeObject.js';
import { namespaceNow } from './namespaceNow.js';

type Labels = Readonly<Record<string, string>>;

export interface NamespaceSources {
  client: Pick<ChainClient, 'policySet'>;
  journal: Pick<Journal, 'carryOut'>;
  api: Pick<KubeApi, 'get' | 'patch'>;
  events: Pick<EventRecorder, 'record'>;
  namespaces: Pick<Informer<KubeObject>, 'get'>;
}

/** What the namespace would be let out of; empty when nothing speaks against the labels it has now. */
function escapedBy(set: PolicySet, name: string, before: Labels, now: Labels): string[] {
  const [then, by] = [before, now].map((labels) => enforcingCluster(set, { name, labels: { ...labels } }));
  if (then === null || then === undefined) return [];
  return [...(by === then ? [] : [`the enforcement of EncCluster ${then}`]), ...lawsEscaped(set, before, now)];
}

export class NamespaceReconciler implements Reconciler {
  readonly name = 'Namespace';
  /** As they were when nothing spoke against them. */
  readonly #lawful = new Map<string, { uid: string | undefined; labels: Labels }>();
  readonly #wait = new ReceiptWait(128);

  constructor(private readonly sources: NamespaceSources) {}

  /** What a pod was admitted under, where the labels of now were never seen otherwise: they were changed while no operator looked. Others that came since stay where they can. */
  remember(name: string, labels: Labels): void {
    const live = this.sources.namespaces.get(name);
    if (!live) return;
    const both = { ...live.metadata.labels, ...labels };
    const isLawful = escapedBy(this.sources.client.policySet(), name, labels, both).length === 0;
    this.#lawful.set(name, { uid: live.metadata.uid, labels: isLawful ? both : labels });
  }

  /** To be called with each change, in their order: a pass sees only the last of several. */
  see({ metadata: { name, uid, labels = {} } }: KubeObject): void {
    if (this.#escaped(name, uid, labels).length === 0) this.#lawful.set(name, { uid, labels });
  }

  forget({ metadata: { name } }: KubeObject): void {
    this.#lawful.delete(name);
  }

  async reconcile(name: string): Promise<PassResult> {
    const escapedFrom = ({ metadata }: KubeObject) => this.#escaped(name, metadata.uid, metadata.labels ?? {});
    const copy = this.sources.namespaces.get(name);
    if (!copy) return { quiet: 'it is gone' };
    // Before a receipt accuses anybody: the watch may not have told yet of the labels that a pod was admitted under.
    const live = escapedFrom(copy).length > 0 ? ((await namespaceNow(this.sources.api, name)) ?? copy) : copy;
    const escaped = escapedFrom(live);
    return escaped.length > 0 ? this.#putBack(live, this.#lawful.get(name)!.labels, escaped) : { quiet: 'nothing speaks against its labels' };
  }

  #escaped(name: string, uid: string | undefined, labels: Labels): string[] {
    const lawful = this.#lawful.get(name);
    return lawful === undefined || lawful.uid !== uid ? [] : escapedBy(this.sources.client.policySet(), name, lawful.labels, labels);
  }

  showFailure(): Promise<void> {
    return Promise.resolve();
  }

  async #putBack(live: KubeObject, lawful: Labels, escaped: readonly string[]): Promise<PassResult> {
    const { name, uid = '', labels = {} } = live.metadata;
    const changed = changedLabels(this.sources.client.policySet(), labels, lawful).deciding;
    const back = Object.fromEntries(changed.map((key) => [key, Object.hasOwn(lawful, key) ? lawful[key] : null]));
    const reason = `labels of namespace ${name} were changed past admission, which took it out of ${escaped.join(', ')}; put back`;
    const deed: Doable = {
      object: { kind: 'Namespace', namespace: '', name, uid },
      reason,
      action: `put back ${changed.join(', ')}`,
      trace: { kind: 'Namespace', name, uid, has: { metadata: { labels: back } } },
      do: () => this.sources.api.patch(RESOURCES.Namespace.path(name), 'application/merge-patch+json', { metadata: { uid, labels: back } }).then(() => true),
    };
    const { faults, receipt } = await this.sources.journal.carryOut([deed]);
    if (isKubeError(faults.get(deed), 'NotFound', 'Conflict')) return { quiet: 'it is another one by now' };
    if (!receipt) throw faults.get(deed);
    const tell = (note: string) => this.sources.events.record(live, { type: 'Warning', reason: 'LabelsPutBack', note, action: 'Enforce' });
    const told = receipt.then(
      ({ transactionId }) => tell(`${reason} (receipt ${transactionId})`).then(() => ({ receiptId: transactionId })),
      async (error: unknown) => {
        await tell(reason);
        throw error;
      },
    );
    return (await this.#wait.for(name, told)) ?? {};
  }
}
