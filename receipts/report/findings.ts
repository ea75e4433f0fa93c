// What a tenant's receipts of a period show: each finding with the receipts that it rests on. Pure: the same receipts give the same findings.
import { MAX_LISTED_EXCEPTIONS } from '../receiptShapes.js';
import type { ReceiptPredicate } from '../types.js';

/** What an agreement asks for, as far as receipts can show it. */
export interface AgreementTerms {
  name: string;
  /** sha256 of its canonical JSON, hex. */
  hash: string;
  state: string;
  requiredPolicies: string[];
  regulations: string[];
}

type Asked = Pick<AgreementTerms, 'name' | 'requiredPolicies'>;

export interface Finding {
  /** Stable, of letters, digits and dashes. */
  id: string;
  title: string;
  state: 'satisfied' | 'not-satisfied';
  /** One sentence: why. */
  reason: string;
  /** Regulations that the receipts or the agreement name. */
  regulations: string[];
  /** The receipts that it rests on, oldest first; all of them. */
  evidence: ReceiptPredicate[];
}

interface Violated {
  kind: string;
  name: string;
  rule: string;
  regulation: string;
}
interface VerdictDetails {
  operation?: string;
  /** None where the receipt had no room for details. */
  violations?: Violated[];
  /** How many more there are. */
  violationsLeftOut?: number;
  exceptions?: { name: string; kind?: string; policy: string; approvers?: unknown[] }[];
  exceptionsLeftOut?: number;
  /** Why the receipt has no details at all. */
  leftOut?: string;
  /** Of what was let in since protocol version 2. */
  agreements?: string[];
  /** All pods that a placement placed together. */
  group?: unknown[];
}

const POLICY_KINDS = new Set(['BisoPolicy', 'TrafficRule', 'Agreement', 'EncCluster']);
/** Verdicts call it TrafficRule default; no object can have this name. */
const WITHOUT_RULE = 'withoutTrafficRule';
/** An EncCluster's name can be a policy's too. */
const OF_CLUSTER = 'ofEncCluster';
const nameOf = (kind: string, name: string) => (kind === 'EncCluster' ? OF_CLUSTER : kind === 'TrafficRule' && name === 'default' ? WITHOUT_RULE : name);
const ENFORCED = /^(BisoPolicy|TrafficRule|Agreement|EncCluster|Guard)\/([^/:]+)(?:\/[^:]*)?: /;

const detailsOf = ({ details }: ReceiptPredicate): VerdictDetails => (details ?? {}) as VerdictDetails;
const isVerdict = ({ operationType }: ReceiptPredicate) => operationType === 'admission.verdict';
const isPlacement = ({ operationType, code }: ReceiptPredicate) => operationType === 'placement.request' && code === 'Placed';
const isFlow = ({ operationType }: ReceiptPredicate) => operationType === 'flow.decision';
/** A placement tells what its pod was let past on that node, since protocol version 2. */
const isDecision = (predicate: ReceiptPredicate) => isVerdict(predicate) || isPlacement(predicate) || isFlow(predicate);
const ADMITTED = ['Admitted', 'AlreadyAdmitted'];
const asksForPod = (predicate: ReceiptPredicate) => isVerdict(predicate) && predicate.object?.kind === 'Pod' && (detailsOf(predicate).operation === 'CREATE' || ADMITTED.includes(predicate.code));
/** Let through, and not all that it is against is in its receipt: that can be any policy. */
function isUntold(predicate: ReceiptPredicate): boolean {
  const { violations, violationsLeftOut, leftOut, agreements } = detailsOf(predicate);
  if (isPlacement(predicate)) return (violationsLeftOut ?? leftOut) !== undefined;
  // Since protocol version 2 agreements are listed last, and they do not count against what was let in.
  const hasAllPolicies = violationsLeftOut === undefined || (agreements !== undefined && violations?.at(-1)?.kind === 'Agreement');
  return isDecision(predicate) && predicate.outcome === 'allowed' && (violations === undefined || !hasAllPolicies);
}
const count = (some: readonly unknown[], one: string, many = `${one}s`) => `${some.length} ${some.length === 1 ? one : many}`;
/** A move leaves two receipts. */
const podsOf = (some: readonly ReceiptPredicate[]) => [...new Set(some.map(({ object }) => `${object?.name}/${object?.uid}`))];
const unique = (texts: readonly string[]) => [...new Set(texts.map((text) => text.replaceAll(/\s+/g, ' ').trim()).filter((text) => text !== ''))].sort();

/** Of a pod that runs: what was done about it, and by which policy. */
function enforced(predicates: readonly ReceiptPredicate[]): { predicate: ReceiptPredicate; policy: string }[] {
  return predicates.flatMap((predicate) => {
    const match = predicate.operationType === 'reconcile.report' && predicate.object?.kind === 'Pod' ? ENFORCED.exec(predicate.reason) : null;
    return match ? [{ predicate, policy: nameOf(match[1]!, match[2]!) }] : [];
  });
}

/** Pods that were found running without a certified decision: neither admitted nor placed by one. */
const uncertified = (predicates: readonly ReceiptPredicate[]) => enforced(predicates).filter(({ policy }) => policy === 'NotCertified').map(({ predicate }) => predicate);

function admission(predicates: readonly ReceiptPredicate[]): Finding {
  const verdicts = predicates.filter(asksForPod);
  const past = uncertified(predicates);
  const refused = verdicts.filter(({ outcome }) => outcome === 'refused');
  // Whoever signed one answered the API server something that its own facts do not bear out.
  const wrong = predicates.filter((predicate) => isVerdict(predicate) && predicate.code === 'VerdictMismatch');
  const found = wrong.length === 0 ? '' : `; the validators refused ${count(wrong, 'verdict')} as wrong`;
  return {
    id: 'certified-admission',
    title: 'Every pod was admitted by a verdict that a quorum of validators recomputed',
    state: past.length === 0 ? 'satisfied' : 'not-satisfied',
    reason:
      (past.length === 0
        ? `${count(verdicts, 'pod')} asked for, ${refused.length} refused; none was found running without a certified decision`
        : `${count(podsOf(past), 'pod was', 'pods were')} found running without a certified decision`) + found,
    regulations: [],
    evidence: inOrder([...verdicts, ...wrong, ...past]),
  };
}

function placement(predicates: readonly ReceiptPredicate[]): Finding {
  const placed = predicates.filter(isPlacement);
  const bindings = predicates.filter((predicate) => isVerdict(predicate) && predicate.object?.kind === 'Binding');
  const refused = bindings.filter(({ outcome }) => outcome === 'refused');
  const past = uncertified(predicates);
  const found = past.length === 0 ? '' : `; ${count(podsOf(past), 'pod was', 'pods were')} found on a node that nobody decided on`;
  return {
    id: 'certified-placement',
    title: 'Every pod was bound to the node that the validators computed for it, and to no other',
    state: past.length === 0 ? 'satisfied' : 'not-satisfied',
    reason: `${count(placed.flatMap((predicate) => detailsOf(predicate).group ?? [predicate]), 'placement')}, ${bindings.length - refused.length} bindings let through, ${refused.length} refused for want of a certified placement${found}`,
    regulations: [],
    evidence: inOrder([...placed, ...bindings, ...past]),
  };
}

interface Against {
  refused: ReceiptPredicate[];
  /** By a policy that only warns (violationAction: audit). */
  allowed: ReceiptPredicate[];
  regulations: string[];
}

/** Verdicts, placements and flows that name a violation of each policy, rule or agreement, each once. */
function verdictsAgainst(predicates: readonly ReceiptPredicate[]): Map<string, Against> {
  const found = new Map<string, Against>();
  for (const predicate of predicates.filter(isDecision)) {
    for (const { kind, name, regulation } of detailsOf(predicate).violations ?? []) {
      // An agreement and its successor are named together: what was let in was covered by the other.
      if (!POLICY_KINDS.has(kind) || (kind === 'Agreement' && predicate.outcome !== 'refused')) continue;
      const policy = nameOf(kind, name);
      const against = found.get(policy) ?? { refused: [], allowed: [], regulations: [] };
      const list = predicate.outcome === 'refused' ? against.refused : against.allowed;
      if (list.at(-1) !== predicate) list.push(predicate);
      against.regulations.push(regulation);
      found.set(policy, against);
    }
  }
  return found;
}

function keptReason({ refused, allowed }: Against, remedied: readonly ReceiptPredicate[], untold: readonly ReceiptPredicate[]): string {
  const broken = [
    ...(remedied.length > 0 ? [`${count(podsOf(remedied), 'running pod was', 'running pods were')} found against it and dealt with`] : []),
    ...(allowed.length > 0 ? [`${count(allowed, 'request')} against it let through, for it only warned`] : []),
    ...(untold.length > 0 ? [`${count(untold, 'request')} let through that may be against it, for the receipts have no room for all violations`] : []),
  ];
  if (broken.length === 0) return `${count(refused, 'request')} against it refused; nothing that ran had to be dealt with for it`;
  return [...broken, `${count(refused, 'request')} refused`].join('; ');
}

const excepted = (predicates: readonly ReceiptPredicate[]) => predicates.filter((predicate) => isDecision(predicate) && (detailsOf(predicate).exceptions ?? []).length > 0);

const TITLES = new Map([
  [WITHOUT_RULE, 'Where no TrafficRule matched, Confidential and Restricted data stayed in its region, and all data with those who are cleared for it'],
  [OF_CLUSTER, 'Pods ran only on the attested nodes and were let in only with the agreements that their EncCluster demands'],
]);

/** By policy, rule or agreement: those that a verdict named, those that acted on what ran, those that the agreement requires. */
function policies(predicates: readonly ReceiptPredicate[], agreement: Asked | undefined): Finding[] {
  const verdicts = verdictsAgainst(predicates);
  const cutShort = predicates.filter(isUntold);
  const acted = enforced(predicates).filter(({ policy }) => policy !== 'NotCertified');
  const names = unique([...verdicts.keys(), ...acted.map(({ policy }) => policy), ...(agreement?.requiredPolicies ?? [])]);
  const past = excepted(predicates).map(detailsOf);
  // A placement does not tell the kind.
  const opened = new Set(past.flatMap((details) => details.exceptions!.flatMap(({ kind, policy }) => (kind ? [nameOf(kind, policy)] : [policy, nameOf('TrafficRule', policy)]))));
  const mayBeAny = past.some((details) => details.exceptionsLeftOut !== undefined || details.exceptions!.length >= MAX_LISTED_EXCEPTIONS);
  return names.map((name): Finding => {
    const remedied = acted.filter(({ policy }) => policy === name).map(({ predicate }) => predicate);
    const against = verdicts.get(name) ?? { refused: [], allowed: [], regulations: [] };
    const told = new Set(against.allowed);
    const untold = cutShort.filter((predicate) => !told.has(predicate));
    const required = agreement?.requiredPolicies.includes(name) ? `, which agreement ${agreement.name} requires,` : '';
    return {
      id: `policy-${name}`,
      title: (TITLES.get(name) ?? `Policy ${name}${required} was kept`) + (mayBeAny || opened.has(name) ? ', but for exceptions' : ''),
      state: remedied.length + against.allowed.length + untold.length === 0 ? 'satisfied' : 'not-satisfied',
      reason: keptReason(against, remedied, untold),
      regulations: unique(against.regulations),
      evidence: inOrder([...against.refused, ...against.allowed, ...untold, ...remedied]),
    };
  });
}

/** Whoever makes a report names the agreement. None where no receipt tells: no pod was let in, or before protocol version 2. */
function underAgreement(predicates: readonly ReceiptPredicate[], agreement: Asked | undefined): Finding[] {
  const telling = predicates.filter((predicate) => asksForPod(predicate) && detailsOf(predicate).agreements);
  if (agreement === undefined || telling.length === 0) return [];
  const under = telling.filter((predicate) => detailsOf(predicate).agreements!.includes(agreement.name));
  return [
    {
      id: 'agreement',
      title: `Pods were let in under agreement ${agreement.name}`,
      state: under.length > 0 ? 'satisfied' : 'not-satisfied',
      reason: `${under.length} of ${count(telling, 'pod')} that were let in named it`,
      regulations: [],
      evidence: inOrder(under.length > 0 ? under : telling),
    },
  ];
}

function exceptions(predicates: readonly ReceiptPredicate[]): Finding[] {
  const past = excepted(predicates);
  if (past.length === 0) return [];
  const counts = Object.entries({ verdict: past.filter(isVerdict), placement: past.filter(isPlacement), flow: past.filter(isFlow) }).flatMap(([what, some]) => (some.length > 0 ? count(some, what) : []));
  const named = unique(past.flatMap((predicate) => detailsOf(predicate).exceptions!.map(({ name, policy }) => `${name} (past ${policy})`)));
  return [
    {
      id: 'exceptions',
      title: 'Pods and flows were let past a policy only by an exception that its approvers signed',
      state: 'satisfied',
      reason: `${counts.join(' and ')} rested on ${named.join(', ')}`,
      regulations: [],
      evidence: inOrder(past),
    },
  ];
}

const inOrder = (some: readonly ReceiptPredicate[]): ReceiptPredicate[] => [...new Set(some)].sort((a, b) => a.blockHeight - b.blockHeight || a.index - b.index);

/** `all` = all receipts of the tenant's namespace in the period, which the caller has proved to be all (verifyHistory). */
export function complianceFindings(all: readonly ReceiptPredicate[], agreement?: Asked): Finding[] {
  // What an account sent that has no right to it is no request of the tenant's.
  const predicates = all.filter(({ code }) => code !== 'NotPermitted');
  return [...underAgreement(predicates, agreement), admission(predicates), placement(predicates), ...policies(predicates, agreement), ...exceptions(predicates)];
}
