// Whether a TrafficRule's live conditions hold: rate, budget, health, encryption, time of day, and its expression.
import { parseAmount } from '../../api/amounts.js';
import type { CompiledTrafficRule } from '../compiledPolicySet.js';
import { firstLine } from '../expressionRun.js';
import type { Question } from '../question.js';
import { FLOW_OPERATION, protocolOf, type FlowFacts, type LiveFacts } from '../types.js';

export const MINUTES_PER_DAY = 1_440;
/** Since midnight, of HH:MM. */
export const minutesOf = (clock: string) => Number(clock.slice(0, 2)) * 60 + Number(clock.slice(3, 5));

/** Half-open, in UTC; a window that ends before it begins spans midnight. */
function inTimeWindow({ from, to }: { from: string; to: string }, time: number): boolean {
  const now = Math.floor(time / 60_000) % MINUTES_PER_DAY;
  const [begin, end] = [minutesOf(from), minutesOf(to)];
  return begin <= end ? begin <= now && now < end : begin <= now || now < end;
}

/** What was not measured holds for Red rules alone. */
function liveConditionsHold({ rule: { spec } }: CompiledTrafficRule, live: LiveFacts): boolean {
  const { encrypted, healthy, maxRequestsPerSecond, maxBytesPerSecond, minimumBudget } = spec.conditions ?? {};
  const known = <T>(value: T | null, holds: (value: T) => boolean) => (value === null ? spec.light === 'Red' : holds(value));
  return (
    (encrypted === undefined || known(live.encrypted, (value) => value === encrypted)) &&
    (healthy === undefined || known(live.healthy, (value) => value === healthy)) &&
    (maxRequestsPerSecond === undefined || known(live.requestsPerSecond, (value) => value <= maxRequestsPerSecond)) &&
    (maxBytesPerSecond === undefined || known(live.bytesPerSecond, (value) => value <= maxBytesPerSecond)) &&
    (minimumBudget === undefined || known(live.budget, (value) => value >= parseAmount(minimumBudget)))
  );
}

/** In expressions, what was not measured is as unfavourable as can be. */
const flowFactsOf = (flow: Pick<FlowFacts, 'sourceRegion' | 'destinationRegion' | 'destinationClassification'>, live: LiveFacts): FlowFacts => ({
  sourceRegion: flow.sourceRegion,
  destinationRegion: flow.destinationRegion,
  destinationClassification: flow.destinationClassification,
  encrypted: live.encrypted ?? false,
  requestsPerSecond: live.requestsPerSecond ?? Number.MAX_SAFE_INTEGER,
  bytesPerSecond: live.bytesPerSecond ?? Number.MAX_SAFE_INTEGER,
  budget: live.budget ?? 0,
  healthy: live.healthy ?? false,
});

export interface Matching {
  matches: boolean;
  /** Why the expression could not be evaluated. */
  error?: string;
  /** It asks what only a pod has of a flow that is none: of no images, `all` holds whatever it asks. Since protocol version 2 such a rule restricts, and permits nothing. */
  isUnproven?: boolean;
  /** What of the rule does not hold, where its ends match. */
  unmet?: 'conditions' | 'timeWindow' | 'expression';
}

export function conditionsHold(compiled: CompiledTrafficRule, { policies, facts, node, agreements, ends, bounds }: Question, flow: Pick<FlowFacts, 'sourceRegion' | 'destinationRegion' | 'destinationClassification'>): Matching {
  const { rule: { spec }, expression } = compiled;
  const { timeWindow } = spec.conditions ?? {};
  if (!liveConditionsHold(compiled, ends.live)) return { matches: false, unmet: 'conditions' };
  if (timeWindow && !inTimeWindow(timeWindow, facts.time)) return { matches: false, unmet: 'timeWindow' };
  if (!expression) return { matches: true };
  if (!expression.ok) return { matches: true, error: expression.message };
  const isUnproven = expression.expression.needsPod && facts.operation === FLOW_OPERATION && protocolOf(policies.set) >= 2;
  try {
    const holds = expression.expression.holds({ facts, node, agreements, flow: flowFactsOf(flow, ends.live), bounds });
    return holds ? { matches: true, isUnproven } : { matches: false, unmet: 'expression' };
  } catch (error) {
    return { matches: true, error: firstLine(error) };
  }
}
