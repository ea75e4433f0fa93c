// The light for what a pod sends to a region, where nothing measures that and a NetworkPolicy is all that holds it back. Pure.
import { lightTowards } from '../../policy/evaluate.js';
import { endsOfPod } from '../../policy/question.js';
import { alsoAs } from '../../policy/trafficLight/alsoAs.js';
import { strictestOf, type FlowFinding } from '../../policy/trafficLight/decideFlow.js';
import { protocolOf, type AdmissionFacts, type FlowDecision, type LiveFacts, type PolicySet } from '../../policy/types.js';

export const hasExpression = ({ rules }: PolicySet): boolean => rules.some(({ spec }) => spec.conditions?.expression !== undefined);

/** An expression may read where the pod says that it sends data: the flow must be permitted by what it says, and if it said so of this one. */
function decided(region: string, set: PolicySet, facts: AdmissionFacts, live?: Partial<LiveFacts>): FlowFinding {
  const lightOf = (asked: AdmissionFacts) => strictestOf([lightTowards(set, asked, region, live), ...alsoAs('Transfer', set, asked, region, live)]);
  const found = lightOf(facts);
  if (!hasExpression(set)) return found;
  const declared = lightOf({ ...facts, data: { ...facts.data!, destinationRegions: [region] } });
  // It may take for granted that a flow has a destination, as at admission.
  return found.outcome === 'error' ? declared : strictestOf([found, declared]);
}

const isStricter = ({ light, obligations }: FlowDecision, than: FlowDecision): boolean =>
  than.light !== 'Red' && (light === 'Red' || obligations.some(({ rule, type }) => !than.obligations.some((other) => other.rule === rule && other.type === type)));

export interface SentFlow {
  flow: FlowDecision;
  /** Why it is stricter than what the pod was admitted with. */
  because?: string;
}

/**
 * Since protocol version 2, a condition that nothing keeps opens nothing: the flow is the stricter of one at rest and one that was not measured, and
 * if only the pod's word that it encrypts opens it, it is obliged to `encrypt`. `elsewhere`: obligations that the network enforces by other means.
 */
export function sentTo(region: string, set: PolicySet, facts: AdmissionFacts, elsewhere: ReadonlySet<string>): SentFlow {
  const atRest = decided(region, set, facts);
  if (protocolOf(set) < 2 || set.rules.every(({ spec }) => spec.conditions === undefined)) return { flow: atRest.flow };
  const unmeasured = { budget: null, healthy: null, ...(!elsewhere.has('rate-limit') && { requestsPerSecond: null, bytesPerSecond: null }) };
  const { flow } = strictestOf([atRest, decided(region, set, facts, unmeasured)]);
  const sent = isStricter(flow, atRest.flow) ? { flow, because: 'nothing measures rate, budget or health of what pods send' } : { flow };
  if (!endsOfPod(facts).live.encrypted || flow.obligations.some(({ type }) => type === 'encrypt')) return sent;
  const plain = strictestOf([{}, unmeasured].map((live) => decided(region, set, facts, { ...live, encrypted: false }))).flow;
  if (!isStricter(plain, flow)) return sent;
  const encrypt = { type: 'encrypt', parameters: {}, rule: plain.rule || flow.rule } as const;
  return { flow: { ...flow, light: 'Yellow', obligations: [...flow.obligations, encrypt] }, because: `by rule ${encrypt.rule} it has to be encrypted` };
}
