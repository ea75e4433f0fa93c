// Decides on a flow and, where it is asked for, has the decision taken by f+1 validators before it is answered.
import { randomUUID } from 'node:crypto';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Waits } from '../../api/backlog.js';
import { isPolicyRace } from '../../chain/client/refusals.js';
import type { ChainClient } from '../../chain/client/types.js';
import type { VerdictClock } from '../../chain/client/verdictClock.js';
import { evaluateFlow, type FlowRequest } from '../../policy/trafficLight/evaluateFlow.js';
import type { Verdict } from '../../policy/types.js';

/** The plan's TrafficLightDecision, in JSON. */
export interface Decision {
  decisionId: string;
  state: Verdict['light'];
  allowed: boolean;
  message: string;
  policyHeight: number;
  complianceStatus: Verdict['legal'];
  policyResult: { violations: Verdict['violations']; evaluated: Verdict['evaluated']; rule: string };
  obligations: Verdict['obligations'];
  /** What a violation leads to; null when there is none. */
  enforcementAction: string | null;
  exceptions: NonNullable<Verdict['exceptions']>;
  without: Verdict['without'] | null;
  /** The inputs, so that anyone can decide again: kubectl enc and the ledger give the same. */
  request: FlowRequest;
  /** Of the decision's receipt on the chain, and how many validators vouched for it; null when it was not recorded. */
  recorded: { receiptId: string; acknowledgements: number } | null;
}

const ATTEMPTS = 3;
const RACE_PAUSE_MS = 50;

export class StalePolicies extends Error {
  override readonly name = 'StalePolicies';
  readonly code = 'StalePolicies';
  constructor() {
    super('the last block is more than a minute from this program’s time, so the policies may have changed; see that this program reaches the validators and that its clock is right, or ask with "record": true');
  }
}

export interface Deciding {
  client: Pick<ChainClient, 'policySet' | 'submit'>;
  /** Gives the time of what is recorded, which validators check. */
  clock: Pick<VerdictClock, 'now' | 'refused'>;
  /** Tells how long the decision itself took, ms. */
  took: (milliseconds: number) => void;
  isStale: () => boolean;
  waits: Waits;
}

function decisionOf(request: FlowRequest, verdict: Verdict, recorded: Decision['recorded']): Decision {
  const refusing = verdict.violations.find(({ action }) => action !== 'audit');
  return {
    decisionId: request.decisionId,
    state: verdict.light,
    allowed: verdict.decision === 'allow',
    message: verdict.message,
    policyHeight: verdict.policyHeight,
    complianceStatus: verdict.legal,
    policyResult: { violations: verdict.violations, evaluated: verdict.evaluated, rule: verdict.flows[0]?.rule ?? '' },
    obligations: verdict.obligations,
    enforcementAction: refusing?.action ?? null,
    exceptions: verdict.exceptions ?? [],
    without: verdict.without ?? null,
    request,
    recorded,
  };
}

/** Throws ChainError when a decision that is to be recorded cannot be, and StalePolicies for one that no validator would check: then there is none. */
export async function decide(asked: FlowRequest, record: boolean, { client, clock, took, isStale, waits }: Deciding): Promise<Decision> {
  let request = record ? { ...asked, time: clock.now() } : asked;
  for (let attempt = 1; ; attempt++) {
    const began = performance.now();
    const verdict = evaluateFlow(client.policySet(), request);
    took(performance.now() - began);
    if (!record && isStale()) throw new StalePolicies();
    if (!record) return decisionOf(request, verdict, null);
    try {
      const submission = await client.submit('flow.decision', { request, verdict });
      waits(submission.finalised());
      return decisionOf(request, verdict, { receiptId: submission.receiptId, acknowledgements: submission.acknowledgements.length });
    } catch (error) {
      if (attempt === ATTEMPTS) throw error;
      // Under another id: a faulty validator can keep the refused one until its time has come.
      if (clock.refused(error, request.time)) request = { ...request, decisionId: randomUUID(), time: clock.now() };
      else if (isPolicyRace(error)) await sleep(RACE_PAUSE_MS);
      else throw error;
    }
  }
}
