// What speaks of a namespace by its labels: the policies, the rules that limit flows, and whose data it holds. Pure.
import { LABELS } from '../api/labels.js';
import { changedKeys, keysOf, selects } from './labelSelector.js';
import type { PolicySet } from './types.js';

/** By name, as BisoPolicy x/rule. What speaks of every namespace no label escapes, so it is left out; what permits binds nobody. */
function lawsOn({ policies, rules }: PolicySet, labels: Readonly<Record<string, string>>): string[] {
  const ofPolicies = policies.flatMap(({ name, spec }) =>
    spec.rules.filter(({ match }) => match?.namespaceSelector && selects(match.namespaceSelector, labels)).map((rule) => `BisoPolicy ${name}/${rule.name}`),
  );
  const ofRules = rules.filter(({ spec: { light, source } }) => light !== 'Green' && source.namespaceSelector && selects(source.namespaceSelector, labels)).map(({ name }) => `TrafficRule ${name}`);
  const party = labels[LABELS.party];
  return [...ofPolicies, ...ofRules, ...(party === undefined ? [] : [`the agreements of party ${party}`])];
}

/** What a namespace would be let out of by other labels. */
export function lawsEscaped(set: PolicySet, before: Readonly<Record<string, string>>, after: Readonly<Record<string, string>>): string[] {
  const still = new Set(lawsOn(set, after));
  return lawsOn(set, before).filter((law) => !still.has(law));
}

/** Labels that differ; `deciding` are those by which a namespace comes under an EncCluster or a law, and all that the operator puts back. */
export function changedLabels(
  { clusters, policies, rules }: PolicySet,
  before: Readonly<Record<string, string>>,
  after: Readonly<Record<string, string>>,
): { deciding: string[]; others: string[] } {
  const selectors = [
    ...clusters.map(({ spec }) => spec.enforcedNamespaceSelector),
    ...policies.flatMap(({ spec }) => spec.rules.map(({ match }) => match?.namespaceSelector)),
    ...rules.map(({ spec }) => spec.source.namespaceSelector),
  ];
  const keys = new Set([LABELS.party, ...selectors.flatMap((selector) => keysOf(selector ?? {}))]);
  const changed = changedKeys(before, after);
  return { deciding: changed.filter((key) => keys.has(key)), others: changed.filter((key) => !keys.has(key)) };
}
