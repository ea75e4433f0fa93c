// Whether a new leader's copy of the pods is behind, which a watch that lags does not show: the ledger knows what the former leader placed.
import { setTimeout as sleep } from 'node:timers/promises';
import type { KubeApi } from '../../kube/kubeApi.js';
import type { AdmissionFacts } from '../../policy/types.js';
import { confirmedGone } from './sweep.js';

/** What lags, lacks the latest. */
const LATEST = 16;
const WITHIN_MS = 20_000;
const AGAIN_MS = 250;

/** Resolves when the latest of the placed pods are in the copy, or gone. Rejects if that takes long. */
export async function untilHeardOf(api: Pick<KubeApi, 'get'>, placed: readonly AdmissionFacts[], exists: (uid: string) => boolean, withinMs = WITHIN_MS): Promise<void> {
  const deadline = performance.now() + withinMs;
  let missing = placed.filter(({ object }) => !exists(object.uid)).toSorted((a, b) => b.time - a.time).slice(0, LATEST).map(({ object }) => object);
  for (;;) {
    const gone = await confirmedGone(api, missing);
    missing = missing.filter(({ uid }) => !exists(uid) && !gone.includes(uid));
    const [first] = missing;
    if (!first) return;
    if (performance.now() > deadline) throw new Error(`the watch of pods lags: it has not told of ${first.namespace}/${first.name}`);
    await sleep(AGAIN_MS);
  }
}
