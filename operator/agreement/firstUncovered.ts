// When the first pod that runs under agreements is left without any, if nothing changes. Pure.
import type { AdmissionFacts, PolicySet } from '../../policy/types.js';

/** ms since the epoch; undefined when none will be. A successor that a pod names covers it from its own `validFrom` on. */
export function firstUncovered({ agreements }: Pick<PolicySet, 'agreements'>, pods: Iterable<Pick<AdmissionFacts, 'data'>>, now: number): number | undefined {
  const terms = agreements
    .filter(({ state }) => state === 'InForce')
    .map(({ name, spec: { terms: { validFrom, validUntil } } }) => ({ name, from: Date.parse(validFrom), until: Date.parse(validUntil) }))
    .toSorted((a, b) => a.from - b.from);
  const coveredUntil = (names: readonly string[]) => terms.reduce((end, { name, from, until }) => (names.includes(name) && from <= end ? Math.max(end, until) : end), now);
  const lists = new Map([...pods].map(({ data }) => [data?.agreements.join(), data?.agreements ?? []]));
  const ends = [...lists.values()].map(coveredUntil).filter((end) => end > now);
  return ends.length === 0 ? undefined : Math.min(...ends);
}
