// Label selectors with exactly the semantics of Kubernetes' metav1.LabelSelector: every requirement must hold; an absent selector selects everything.
import type { LabelSelector, LabelSelectorRequirement } from '../api/index.js';

function holds({ key, operator, values = [] }: LabelSelectorRequirement, labels: Readonly<Record<string, string>>): boolean {
  const value = Object.hasOwn(labels, key) ? labels[key] : undefined;
  switch (operator) {
    case 'In':
      return value !== undefined && values.includes(value);
    case 'NotIn':
      return value === undefined || !values.includes(value);
    case 'Exists':
      return value !== undefined;
    case 'DoesNotExist':
      return value === undefined;
  }
}

type Labels = Readonly<Record<string, string>>;

export function selects(selector: LabelSelector | undefined, labels: Labels): boolean {
  return selector === undefined || selecting(selector)(labels);
}

/** The same, for many that are asked about one selector. */
export function selecting({ matchLabels = {}, matchExpressions = [] }: LabelSelector = {}): (labels: Labels) => boolean {
  const wanted = Object.entries(matchLabels);
  return (labels) => wanted.every(([key, value]) => Object.hasOwn(labels, key) && labels[key] === value) && matchExpressions.every((requirement) => holds(requirement, labels));
}

/** As `kubectl get -l` takes it; '' for one that selects everything. */
export function selectorText({ matchLabels = {}, matchExpressions = [] }: LabelSelector = {}): string {
  const required = matchExpressions.map(({ key, operator, values = [] }) => ({ In: `${key} in (${values.join()})`, NotIn: `${key} notin (${values.join()})`, Exists: key, DoesNotExist: `!${key}` })[operator]);
  return [...Object.entries(matchLabels).map((label) => label.join('=')), ...required].join();
}

/** Those of `matchLabels` too. */
export const requirementsOf = ({ matchLabels = {}, matchExpressions = [] }: LabelSelector): LabelSelectorRequirement[] => [
  ...Object.entries(matchLabels).map(([key, value]): LabelSelectorRequirement => ({ key, operator: 'In', values: [value] })),
  ...matchExpressions,
];

/** The labels that it looks at. */
export const keysOf = ({ matchLabels = {}, matchExpressions = [] }: LabelSelector): string[] => [
  ...Object.keys(matchLabels),
  ...matchExpressions.map(({ key }) => key),
];

/** Keys that were added, removed or given another value. */
export const changedKeys = (before: Readonly<Record<string, string>>, after: Readonly<Record<string, string>>): string[] =>
  Object.keys({ ...before, ...after }).filter((key) => before[key] !== after[key]);
