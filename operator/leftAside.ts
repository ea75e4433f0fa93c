// Tells whoever has an object that the operator has no room for: it gets no status, for nothing of it is kept (ADR 31).
import type { Informer } from '../kube/informer.js';
import { whyLeftOut, type Large } from '../kube/largeObjects.js';
import type { EventRecorder } from './runtime/eventRecorder.js';

const AT_ONCE = 16;

export class LeftAside {
  readonly #told = new WeakSet<Large>();

  constructor(
    private readonly informers: readonly Pick<Informer<never>, 'resource' | 'leftOut'>[],
    private readonly events: Pick<EventRecorder, 'record'>,
  ) {}

  /** Of some that were not told of yet; each version of an object once. */
  tell(): void {
    for (const informer of this.informers) {
      const { apiVersion, kind } = informer.resource;
      for (const large of informer.leftOut().filter((one) => !this.#told.has(one)).slice(0, AT_ONCE)) {
        const { namespace, name, uid } = large;
        this.#told.add(large);
        void this.events.record({ apiVersion, kind, metadata: { namespace, name, uid } }, { type: 'Warning', reason: 'TooLarge', note: whyLeftOut(kind, large), action: 'Watch' });
      }
    }
  }
}
