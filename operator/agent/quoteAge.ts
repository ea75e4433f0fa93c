// When a node's TPM quote is renewed: well before the first EncCluster takes it for too old. Pure.
import { withDefaults } from '../../api/defaults.js';
import { HOUR_MS } from '../../api/durations.js';
import type { NodeRecord } from '../../chain/types.js';
import type { PolicySet } from '../../policy/types.js';

const AT_LATEST_MS = 6 * HOUR_MS;
/** Block time need not keep pace with this program's timers. */
const LOOK_MS = HOUR_MS;
/** It stands still in a halt. */
const LEAST_MS = 1_000;

export function quoteLastsMs({ clusters }: Pick<PolicySet, 'clusters'>): number {
  const allowed = clusters.flatMap(({ spec }) => (spec.attestation ? [withDefaults('EncCluster', spec).attestation!.maxAgeSeconds * 1_000] : []));
  return Math.min(AT_LATEST_MS, ...allowed.map((ms) => ms / 2));
}

/** `now` in block time, ms. `lookAgainMs`: also where it is renewed now. */
export function quoteAge(record: Pick<NodeRecord, 'attested'> | undefined, set: Pick<PolicySet, 'clusters'>, now: number): { isDue: boolean; lookAgainMs: number } {
  const lastsMs = quoteLastsMs(set);
  const leftMs = (record?.attested?.time ?? -Infinity) + lastsMs - now;
  return { isDue: leftMs <= 0, lookAgainMs: Math.min(LOOK_MS, leftMs > 0 ? Math.max(LEAST_MS, leftMs) : lastsMs) };
}
