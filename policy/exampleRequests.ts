// The requests by which a warning shows that two rules speak of the same data, and how it words them.
import type { BisoPolicySpec, BisoRule } from '../api/index.js';
import { CLASSIFICATIONS, OPERATION_TYPES, PLACES } from '../api/labels.js';
import { covers } from './covers.js';
import { selectorText } from './labelSelector.js';
import { coversRegion } from './regions.js';
import type { Named } from './types.js';

/** More than a person reads. */
const MAX_WARNINGS = 5;

export interface Request {
  classification: string;
  /** Highest class that the destination is cleared for; of a pod's own flow, that of its data. */
  clearance: string;
  source: string;
  destination: string;
  operation: string;
}

export const REQUESTS: readonly Request[] = CLASSIFICATIONS.flatMap((classification) =>
  PLACES.flatMap((source) =>
    PLACES.flatMap((destination) => OPERATION_TYPES.map((operation) => ({ classification, clearance: classification, source, destination, operation }))),
  ),
);

export const shown = ({ classification, clearance, source, destination, operation }: Request) =>
  `${operation} of ${classification} data ${source} → ${destination}${clearance === classification ? '' : `, to an end cleared for ${clearance}`}`;

type Scope = Pick<NonNullable<BisoRule['match']>, 'podSelector' | 'namespaceSelector' | 'nodeSelector' | 'regulations' | 'agreements'>;
const MAX_SCOPE = 120;
export const shortened = (text: string): string => (text.length > MAX_SCOPE ? `${text.slice(0, MAX_SCOPE)}…` : text);

/** What an example must be besides, for all of these to match it. */
export function within(...scopes: (Scope | undefined)[]): string {
  const selected = (kind: keyof Scope & `${string}Selector`) => scopes.map((scope) => selectorText(scope?.[kind]));
  const named = (kind: 'regulations' | 'agreements') => scopes.map((scope) => scope?.[kind]?.[0] ?? '');
  const parts = { 'of pods with': selected('podSelector'), 'in namespaces with': selected('namespaceSelector'), 'on nodes with': selected('nodeSelector'), under: named('regulations'), 'under agreement': named('agreements') };
  const text = Object.entries(parts).flatMap(([words, texts]) => (texts.some(Boolean) ? `${words} ${[...new Set(texts.filter(Boolean))].join()}` : [])).join(' ');
  return text === '' ? '' : ` (${shortened(text)})`;
}

export const limited = (warnings: string[]) =>
  warnings.length > MAX_WARNINGS ? [...warnings.slice(0, MAX_WARNINGS), `and ${warnings.length - MAX_WARNINGS} more overlaps`] : warnings;

export const refusing = ({ spec }: Named<BisoPolicySpec>) => (spec.violationAction === 'audit' ? [] : spec.rules);

/** Whether a rule of the policy could speak of the request, as far as class, regions and operation tell. */
export const policySpeaksOf = ({ spec }: Named<BisoPolicySpec>, { match }: BisoRule, request: Request) =>
  covers(spec.classifications, request.classification) &&
  coversRegion(spec.regions, request.source) &&
  covers(match?.classifications, request.classification) &&
  coversRegion(match?.sourceRegions, request.source) &&
  coversRegion(match?.destinationRegions, request.destination) &&
  covers(match?.operationTypes, request.operation);
