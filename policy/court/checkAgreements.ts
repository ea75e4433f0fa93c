// The court's part of a verdict: are the agreements the data is processed under in force, and do they cover it (the plan: court_integration; agreement 8.2).
import type { CompiledPolicySet } from '../compiledPolicySet.js';
import { anyRegion, coversRegion } from '../regions.js';
import { LABELS } from '../../api/labels.js';
import { FLOW_OPERATION, protocolOf, type AdmissionFacts, type AgreementFacts, type DataFacts, type PolicySet, type Verdict, type Violation } from '../types.js';

type Agreement = PolicySet['agreements'][number];

function agreementViolation(name: string, rule: string, message: string, cure: string, clause = ''): Violation {
  return { kind: 'Agreement', name, rule, clause, regulation: '', message, cure, action: 'reject_workload' };
}

/** Half-open: valid from `validFrom` on, no more at `validUntil`. */
export function inForce(agreement: Agreement, time: number): boolean {
  return agreement.state === 'InForce' && Date.parse(agreement.spec.terms.validFrom) <= time && time < Date.parse(agreement.spec.terms.validUntil);
}

export const isToBegin = ({ state, spec }: Agreement, time: number): boolean => state === 'InForce' && time < Date.parse(spec.terms.validFrom);

/** Agreements that require the policy unchanged (docs/adr/0003): from their deployment on, also before they begin. */
export const requiredBy = ({ agreements }: PolicySet, policy: string): string[] =>
  agreements.filter(({ state, spec }) => state === 'InForce' && spec.terms.requiredPolicies.includes(policy)).map(({ name }) => name);

function notInForce(agreement: Agreement, time: number): Violation {
  const { validFrom, validUntil } = agreement.spec.terms;
  const why = agreement.state !== 'InForce' ? `it is ${agreement.state}` : isToBegin(agreement, time) ? `it begins at ${validFrom}` : `it ended at ${validUntil}`;
  return agreementViolation(agreement.name, 'in-force', `agreement ${agreement.name} is not in force: ${why}`, 'name an agreement that is in force', agreement.spec.terms.purpose);
}

/** The party whose data a namespace holds, where it says so. */
const partyOf = ({ namespace }: AdmissionFacts): string | undefined => namespace.labels[LABELS.party];

/** Any is, for a namespace that names no party. */
export const isOfParty = ({ spec }: Agreement, facts: AdmissionFacts): boolean => partyOf(facts) === undefined || spec.parties.some(({ name }) => name === partyOf(facts));

/** What of the data, which is in these regions, lies outside the agreement's terms; '' when it is covered. */
function uncovered(agreement: Agreement, facts: AdmissionFacts, data: DataFacts, places: readonly string[]): string {
  if (!isOfParty(agreement, facts)) return `party ${partyOf(facts)!} (its parties are ${agreement.spec.parties.map(({ name }) => name).join(', ')})`;
  const { classifications, regions, regulations } = agreement.spec.terms;
  if (classifications.length > 0 && !classifications.includes(data.classification)) return `class ${data.classification} (it covers ${classifications.join(', ')})`;
  const outside = places.find((region) => !coversRegion(regions, region));
  if (outside !== undefined) return `region ${outside} (it covers ${regions.join(', ')})`;
  const missing = regulations.length > 0 ? data.regulations.find((regulation) => !regulations.includes(regulation)) : undefined;
  return missing === undefined ? '' : `regulation ${missing} (it covers ${regulations.join(', ')})`;
}

export interface LegalFinding {
  legal: Verdict['legal'];
  violations: Violation[];
  /** Agreements in force among those the data names; since version 2 of the ledger's rules, those of its party, for its class and regulations. Where, they say themselves. */
  inForce: AgreementFacts[];
  /** Regions that the agreements which cover the data let it be processed in, together; null when nothing restricts them. */
  regions: string[] | null;
}

export function agreementFacts({ name, spec }: Agreement): AgreementFacts {
  const { agreementId, version, parties, jurisdiction, terms } = spec;
  const { classifications, regions, regulations, validUntil } = terms;
  return { name, agreementId, version, parties: parties.map((party) => party.name), jurisdiction, classifications, regions, regulations, validUntil: Date.parse(validUntil) };
}

function outOfScope(valid: readonly Agreement[], gaps: readonly string[]): Violation[] {
  if (gaps.some((gap) => gap === '')) return [];
  const cure = 'name an agreement that covers it, or agree on a successor';
  return valid.map(({ name, spec }, index) => agreementViolation(name, 'scope', `agreement ${name} does not cover ${gaps[index]}`, cure, spec.terms.purpose));
}

function regionsOf(covering: readonly Agreement[]): string[] | null {
  const lists = covering.map(({ spec }) => spec.terms.regions);
  return lists.length === 0 || lists.some(anyRegion) ? null : [...new Set(lists.flat())].toSorted();
}

/** Agreements that the data names, in force and not. */
function named({ agreements }: CompiledPolicySet, names: readonly string[], time: number, revived: readonly string[]): { valid: Agreement[]; others: Violation[] } {
  const valid: Agreement[] = [];
  const others: Violation[] = [];
  for (const name of names) {
    const agreement = agreements.get(name);
    if (!agreement) others.push(agreementViolation(name, 'exists', `agreement ${name} is not on the ledger`, `deploy Agreement ${name}, signed by all its parties, or name another`));
    else if (!inForce(agreement, time) && !revived.includes(name)) others.push(notInForce(agreement, time));
    else valid.push(agreement);
  }
  return { valid, others };
}

/** Where the cluster requires an agreement of the namespace's party. */
function missing(facts: AdmissionFacts, { agreements }: DataFacts): Violation[] {
  const { cluster, namespace, operation } = facts;
  const required = (message: string, cure: string): Violation[] => [{ ...agreementViolation(cluster ?? '', 'requireAgreement', message, cure), kind: 'EncCluster' }];
  if (agreements.length === 0) return required(`cluster ${cluster} admits data only under an agreement, and none is named`, 'name one in the Workload\'s agreementRefs or the pod\'s annotation enc.metanode.io/agreements');
  // Of a flow that is no pod's, its client says which namespace it is of, or none.
  if (partyOf(facts) !== undefined || operation === FLOW_OPERATION) return [];
  return required(`cluster ${cluster} admits data only under an agreement of its party, and namespace ${namespace.name} does not say whose data it holds`, `label the namespace ${LABELS.party}: NAME, a party of the agreement`);
}

/** `revived`: those that are taken to be in force. */
export function checkAgreements(policies: CompiledPolicySet, facts: AdmissionFacts, data: DataFacts, agreementRequired: boolean, revived: readonly string[] = []): LegalFinding {
  const { valid, others } = named(policies, data.agreements, facts.time, revived);
  const places = [data.sourceRegion, ...(facts.pod?.pinnedRegions ?? [])];
  const gaps = valid.map((agreement) => uncovered(agreement, facts, data, places));
  const covering = valid.filter((_, index) => gaps[index] === '');
  const isNew = protocolOf(policies.set) >= 2;
  // An agreement and its successor are named together, and one ends as the other begins: since version 2, one that covers the data is enough.
  const isCovered = isNew && covering.length > 0;
  const violations = [
    ...others.map((violation): Violation => (isCovered ? { ...violation, action: 'audit' } : violation)),
    ...outOfScope(valid, gaps),
    ...(agreementRequired ? missing(facts, data) : []),
  ];
  const refusing = violations.find(({ action }) => action !== 'audit');
  const names = (isNew ? covering : valid).map(({ name }) => name).toSorted();
  const reason = refusing ? refusing.message : names.length > 0 ? `under ${names.join(', ')}` : 'no agreement is required';
  const told = isNew ? valid.filter((agreement) => uncovered(agreement, facts, data, []) === '') : valid;
  return { legal: { compliant: refusing === undefined, agreements: names, reason }, violations, inForce: told.map(agreementFacts), regions: regionsOf(covering) };
}
