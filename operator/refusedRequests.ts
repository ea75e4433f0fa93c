// Tells by an event on a pod that a program's request about it was refused: a person reads the refusal, a controller often only logs it.
import { boundedCache } from '../api/boundedCache.js';
import type { Pod } from '../kube/kubeObject.js';
import { isPersonalName } from '../receipts/personalCommitment.js';
import type { ReceiptPredicate } from '../receipts/types.js';
import type { EventRecorder } from './runtime/eventRecorder.js';

const BY_WEBHOOKS: readonly string[] = ['RefusedByGuard', 'RefusedByPolicy'];
const APART_MS = 60_000;
/** A tenant can be refused as often as it likes. */
const MOST_A_MINUTE = 120;
const MOST_OF_A_NAMESPACE = 12;
const ALL = '';

export class RefusedRequests {
  readonly #told = boundedCache<true>(2 * MOST_A_MINUTE, { ttl: APART_MS });
  /** By namespace, and of all. */
  readonly #counts = boundedCache<number>(2 * MOST_A_MINUTE + 1, { ttl: APART_MS, noUpdateTTL: true });

  constructor(
    private readonly pod: (uid: string) => Pod | undefined,
    private readonly events: Pick<EventRecorder, 'record'>,
  ) {}

  /** Of one pod once a minute. The note names no receipt, so that the same refusal again becomes a series. */
  receipt({ operationType, code, reason, object, details }: ReceiptPredicate): void {
    if (operationType !== 'admission.verdict' || !BY_WEBHOOKS.includes(code)) return;
    const pod = this.pod(object?.uid ?? '');
    // The uid of a Binding is whatever its sender wrote.
    if (!pod || pod.metadata.namespace !== object?.namespace) return;
    // Details that are too large for a receipt are left out.
    const { user, operation } = details as { user?: string; operation?: string };
    if (user === undefined || isPersonalName(user) || !this.#isDue(pod)) return;
    void this.events.record(pod, { type: 'Warning', reason: 'RequestRefused', note: `${operation} by ${user}: ${reason}`, action: 'Admit' });
  }

  #isDue({ metadata: { uid, namespace } }: Pod): boolean {
    const [there, all] = [this.#counts.get(namespace) ?? 0, this.#counts.get(ALL) ?? 0];
    if (this.#told.has(uid) || there >= MOST_OF_A_NAMESPACE || all >= MOST_A_MINUTE) return false;
    this.#told.set(uid, true);
    this.#counts.set(namespace, there + 1).set(ALL, all + 1);
    return true;
  }
}
