// Finds what can never be: selectors that select nothing, and rules of one policy that leave no region to what both match.
import type { FieldError } from '../api/fieldError.js';
import type { BisoPolicySpec, BisoRule, LabelSelector, LabelSelectorRequirement } from '../api/index.js';
import { REGION_LABELS, REGIONS } from '../api/labels.js';
import { covers } from './covers.js';
import { requirementsOf } from './labelSelector.js';
import { anyRegion } from './regions.js';

/** Both given, and nothing in common. */
export const disjoint = (a: readonly string[] | undefined, b: readonly string[] | undefined): boolean => !!a?.length && !!b?.length && !a.some((one) => b.includes(one));
export const disjointRegions = (a: readonly string[] | undefined, b: readonly string[] | undefined): boolean => !anyRegion(a) && !anyRegion(b) && disjoint(a, b);

/** What requirements leave of one label. */
interface Left {
  mayBeAbsent: boolean;
  /** Undefined: any but `not`. */
  values?: ReadonlySet<string>;
  not: ReadonlySet<string>;
}

function leftBy({ operator, values = [] }: LabelSelectorRequirement): Left {
  if (operator === 'In') return { mayBeAbsent: false, values: new Set(values), not: new Set() };
  if (operator === 'DoesNotExist') return { mayBeAbsent: true, values: new Set(), not: new Set() };
  return { mayBeAbsent: operator !== 'Exists', not: new Set(operator === 'NotIn' ? values : []) };
}

const permits = ({ values, not }: Left, value: string) => (values ? values.has(value) : !not.has(value));

function leftByAll(all: readonly Left[]): Left {
  const mayBeAbsent = all.every((one) => one.mayBeAbsent);
  const listed = all.find(({ values }) => values !== undefined)?.values;
  if (!listed) return { mayBeAbsent, not: new Set(all.flatMap(({ not }) => [...not])) };
  return { mayBeAbsent, values: new Set([...listed].filter((value) => all.every((one) => permits(one, value)))), not: new Set() };
}

/** No value, present or absent, is left by both. */
function excludeEachOther(a: Left, b: Left): boolean {
  const listed = a.values ?? b.values;
  return !(a.mayBeAbsent && b.mayBeAbsent) && listed !== undefined && ![...listed].some((value) => permits(a, value) && permits(b, value));
}

/** Each selector is compared with those of all policies in force. */
const summaries = new WeakMap<LabelSelector, { byKey: ReadonlyMap<string, Left>; impossibleKey: string | undefined }>();

function summaryOf(selector: LabelSelector) {
  let summary = summaries.get(selector);
  if (!summary) {
    const requirements = requirementsOf(selector);
    const keys = [...new Set(requirements.map(({ key }) => key))];
    const byKey = new Map(keys.map((key) => [key, leftByAll(requirements.filter((one) => one.key === key).map(leftBy))]));
    summary = { byKey, impossibleKey: keys.find((key) => excludeEachOther(byKey.get(key)!, byKey.get(key)!)) };
    summaries.set(selector, summary);
  }
  return summary;
}

export function impossibleSelector(path: string, selector: LabelSelector | undefined): FieldError[] {
  const key = selector && summaryOf(selector).impossibleKey;
  if (key === undefined) return [];
  return [{ path, value: selector, message: `selects nothing: its requirements on ${key} contradict one another`, cure: 'let them agree, or leave some out' }];
}

/** Of nodes: a cloud's own name of a region, as eu-west-1, is none that they commit, so nothing would ever match it. */
export function foreignRegions(path: string, selector: LabelSelector | undefined): FieldError[] {
  return requirementsOf(selector ?? {}).flatMap(({ key, values = [] }) => {
    const foreign = REGION_LABELS.includes(key) ? values.find((value) => !(REGIONS as readonly string[]).includes(value)) : undefined;
    if (foreign === undefined) return [];
    return [{ path, value: foreign, message: `is no region that a node can commit, which is what ${key} means here`, cure: `use one of ${REGIONS.filter((region) => region !== 'Global').join(', ')}, or give the nodes that are meant a label of their own` }];
  });
}

/** No labels satisfy both. */
export function disjointSelectors(a: LabelSelector | undefined, b: LabelSelector | undefined): boolean {
  if (a === undefined || b === undefined) return false;
  const [one, other] = [summaryOf(a), summaryOf(b)];
  if (one.impossibleKey !== undefined || other.impossibleKey !== undefined) return true;
  return [...one.byKey].some(([key, left]) => other.byKey.has(key) && excludeEachOther(left, other.byKey.get(key)!));
}

/** No labels satisfy all, although each two of them may have some in common. */
export function selectNothingTogether(selectors: readonly (LabelSelector | undefined)[]): boolean {
  const all = selectors.flatMap((selector) => (selector ? [summaryOf(selector).byKey] : []));
  const listed = new Set(all.flatMap((byKey) => [...byKey].flatMap(([key, { values }]) => (values ? [key] : []))));
  return listed.values().map((key) => leftByAll(all.flatMap((byKey) => byKey.get(key) ?? []))).some((left) => excludeEachOther(left, left));
}

const ANY: Left = { mayBeAbsent: true, not: new Set() };

function leavesNoMore(narrow: Left, wide: Left): boolean {
  if (narrow.mayBeAbsent && !wide.mayBeAbsent) return false;
  return narrow.values ? narrow.values.values().every((value) => permits(wide, value)) : !wide.values && wide.not.isSubsetOf(narrow.not);
}

/** All labels that satisfy the first satisfy the second. */
export function selectsWithin(narrow: LabelSelector | undefined, wide: LabelSelector | undefined): boolean {
  const left = narrow && summaryOf(narrow).byKey;
  return wide === undefined || summaryOf(wide).byKey.entries().every(([key, allowed]) => leavesNoMore(left?.get(key) ?? ANY, allowed));
}

export const SELECTORS = ['podSelector', 'namespaceSelector', 'nodeSelector'] as const;

/** By selectors, regulations and agreements, the second rule matches all that the first does. */
export const matchesWithin = ({ match: narrow = {} }: BisoRule, { match: wide = {} }: BisoRule): boolean =>
  SELECTORS.every((kind) => selectsWithin(narrow[kind], wide[kind])) &&
  (['regulations', 'agreements'] as const).every((kind) => !wide[kind]?.length || (!!narrow[kind]?.length && narrow[kind].every((one) => covers(wide[kind], one))));

/** It matches by class, source region and operation type alone, so that what two such rules have in common can be told. */
const isBroad = ({ match: { podSelector, namespaceSelector, nodeSelector, destinationRegions, regulations, agreements } }: BisoRule) =>
  [podSelector, namespaceSelector, nodeSelector, destinationRegions, regulations, agreements].every((part) => part === undefined);

const overlap = (a: BisoRule, b: BisoRule) =>
  !disjoint(a.match.classifications, b.match.classifications) && !disjointRegions(a.match.sourceRegions, b.match.sourceRegions) && !disjoint(a.match.operationTypes, b.match.operationTypes);

/** Two rules of a policy that both match some data and of which each forbids the regions of the other. */
export function contradictingRules({ rules }: BisoPolicySpec): FieldError[] {
  return rules.flatMap((rule, index) => {
    const other = rules.slice(0, index).find((earlier) => isBroad(earlier) && isBroad(rule) && overlap(earlier, rule) && disjointRegions(earlier.requirement.regions, rule.requirement.regions));
    if (!other) return [];
    const message = `contradicts rule ${other.name}, which matches the same data and demands ${other.requirement.regions!.join(', ')}: nothing could run anywhere`;
    return [{ path: `spec.rules[${index}].requirement.regions`, value: rule.requirement.regions, message, cure: 'let the lists overlap, or let the rules match different data' }];
  });
}
