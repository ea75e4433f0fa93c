// Answers one review: parse → gather facts → decide → record with f+1 validators → answer. Whatever goes wrong on the way refuses.
import { randomUUID } from 'node:crypto';
import { setTimeout as sleep } from 'node:timers/promises';
import { stackOf } from '../api/reasonOf.js';
import { ChainError, reasonCodeOf } from '../chain/client/chainError.js';
import { cureForAccount, isPolicyRace, OF_ITS_FORM } from '../chain/client/refusals.js';
import type { ChainClient } from '../chain/client/types.js';
import { KubeError } from '../kube/kubeError.js';
import { evaluate } from '../policy/evaluate.js';
import type { AdmissionFacts, Verdict } from '../policy/types.js';
import { allowQuietly, type AdmissionAnswer, type AdmissionRequest } from './admission/review.js';
import type { Check, CheckContext } from './checks/check.js';
import { holdsNobodyUp } from './checks/enforcement.js';
import { NameNotKept } from './personal/personalNames.js';
import { recordVerdict, TooManyWait, type AnswerContext } from './recordVerdict.js';
import { registrationFor, type Registration } from './registry.js';
import { inTime, withoutWaiting } from './withoutWaiting.js';

/** Codes that blame what the request holds, which trying again does not change. */
const UNRECORDABLE = new Set([...OF_ITS_FORM, 'AdmissionConflict']);
const ATTEMPTS = 2;
const RACE_PATIENCE_MS = 2_000;
const LOOK_EVERY_MS = 20;
const WARNINGS_MS = 2_000;

export interface Answered {
  answer: AdmissionAnswer;
  decision: 'allowed' | 'refused' | 'failed' | 'not-concerned';
  /** Of a small set, for metrics and logs. */
  code: string;
  /** For the log only. */
  detail?: string;
  receiptId?: string;
}

interface Recorded {
  facts: AdmissionFacts;
  verdict: Verdict;
  /** null: dry run, or `isUnrecorded`. */
  receiptId: string | null;
  isUnrecorded?: true;
}

const policiesOf = ({ evaluated, violations }: Verdict): string =>
  [...new Set([...evaluated.filter(({ outcome }) => outcome !== 'no-match'), ...violations].map(({ kind, name }) => `${kind}/${name}`))].join(',');

function answerOf({ facts, verdict, receiptId, isUnrecorded }: Recorded, { warnings: ownWarnings = [], hint }: { warnings?: readonly string[]; hint?: string | undefined }): Answered {
  const without = isUnrecorded ? 'not taken by the validators' : 'dry run';
  const reference = receiptId === null ? `${without}: no receipt` : `receipt ${receiptId}`;
  const allowed = verdict.decision === 'allow';
  const byGuard = facts.guards.some(({ action }) => action !== 'audit');
  const warnings = [...(allowed ? verdict.warnings : []), ...ownWarnings];
  return {
    answer: {
      allowed,
      message: `${verdict.message}${hint === undefined ? '' : `; ${hint}`} (${reference})`,
      status: facts.guards.some(({ name }) => name === 'InvalidField') ? 422 : 403,
      warnings: warnings.length > 0 ? [...warnings, reference] : [],
      auditAnnotations: {
        verdict: verdict.decision,
        light: verdict.light,
        'policy-height': String(verdict.policyHeight),
        policies: policiesOf(verdict),
        'receipt-id': receiptId ?? `none (${without})`,
      },
    },
    decision: allowed ? 'allowed' : 'refused',
    code: allowed ? verdict.light : byGuard ? 'RefusedByGuard' : 'RefusedByPolicy',
    detail: verdict.violations.map(({ kind, name, rule }) => [kind, name, rule].filter(Boolean).join('/')).join(', '),
    ...(receiptId === null ? {} : { receiptId }),
  };
}

/** A set that was not the one judged by, as soon as the client has it; validators may also only have been slower. */
async function otherPolicySet(client: ChainClient, policyHeight: number): Promise<void> {
  const deadline = performance.now() + RACE_PATIENCE_MS;
  while (client.policySet().policyHeight === policyHeight && performance.now() < deadline) await sleep(LOOK_EVERY_MS);
}

/**
 * The request as a receipt tells it, with its facts; null when it is not the check's concern. A person's name is kept only for what leaves a receipt, so that where
 * it cannot be kept everything else goes on.
 */
async function gather(request: AdmissionRequest, check: Check, context: CheckContext): Promise<{ asked: AdmissionRequest; facts: AdmissionFacts } | null> {
  const named = async (dryRun: boolean) => ({ ...request, user: await context.persons.standIn(request.user, dryRun) });
  const first = await named(true);
  const facts = await check(first, context);
  if (facts === null || request.dryRun) return facts && { asked: first, facts };
  const asked = await named(false);
  const kept = asked.user === first.user ? facts : await check(asked, context);
  return kept && { asked, facts: kept };
}

/** null: the request is not the check's concern. When policies change under the question, or the clock turns out to be off, it is asked once more, from its facts on. */
async function decide(request: AdmissionRequest, { check, asked }: Registration, context: AnswerContext): Promise<Recorded | null> {
  const gathered = await gather(request, check, context);
  if (gathered === null) return null;
  for (let attempt = 1; ; attempt++) {
    const facts = attempt === 1 ? gathered.facts : await check(gathered.asked, context);
    if (facts === null) return null;
    const verdict = evaluate(context.client.policySet(), facts);
    if (request.dryRun) return { facts, verdict, receiptId: null };
    try {
      return { facts, verdict, receiptId: await recordVerdict(request, { facts, verdict }, context) };
    } catch (error) {
      if (context.clock.refused(error, facts.time) && attempt < ATTEMPTS) continue;
      if (isPolicyRace(error) && attempt < ATTEMPTS) await otherPolicySet(context.client, verdict.policyHeight);
      // A failure would let it through.
      else if (verdict.decision !== 'allow' && asked !== 'evictions' && isLetThrough(request, context)) return { facts, verdict, receiptId: null, isUnrecorded: true };
      else throw error;
    }
  }
}

const refusing = (status: AdmissionAnswer['status'], message: string): AdmissionAnswer => ({
  allowed: false,
  status,
  message,
  warnings: [],
  auditAnnotations: {},
});

function whyUndecided(error: ChainError): string {
  if (error.code === 'NotStarted') return 'this webhook has just started and has not read the policies in force yet; try again in a moment';
  const cure = cureForAccount(error, 'this webhook');
  return cure ? `${cure}: ${error.message}` : `the validators could not be asked: ${error.message}; try again when they answer`;
}

function failure(error: unknown): Answered {
  if (error instanceof ChainError) {
    const { refusal } = error.details;
    if (error.code === 'Refused' && refusal && UNRECORDABLE.has(refusal.code))
      return {
        answer: refusing(422, `refused, because no verdict about it can be recorded: ${refusal.code}: ${refusal.message}`),
        decision: 'failed',
        code: refusal.code,
      };
    return { answer: refusing(503, `refused, because ${whyUndecided(error)}`), decision: 'failed', code: reasonCodeOf(error), detail: error.message };
  }
  if (error instanceof TooManyWait) return { answer: refusing(429, `refused, because ${error.message}; ask less often, or try again when the chain has caught up`), decision: 'failed', code: error.name };
  if (error instanceof NameNotKept) return { answer: refusing(503, `refused, because ${error.message}`), decision: 'failed', code: 'NameNotKept', detail: String(error.cause) };
  if (error instanceof KubeError && !['BadRequest', 'NotFound'].includes(error.code)) {
    const rights = error.status === 403 ? ', and if it stays so, see that the webhooks have the rights of config/rbac' : '';
    return { answer: refusing(503, `refused, because this webhook could not ask the API server; try again in a moment${rights}`), decision: 'failed', code: 'ApiServerUnavailable', detail: error.message };
  }
  const errorId = randomUUID();
  const detail = stackOf(error);
  return {
    answer: refusing(500, `refused, because the check failed; the webhook server's log says why (error ${errorId})`),
    decision: 'failed',
    code: 'InternalError',
    detail: `error ${errorId}: ${detail}`,
  };
}

const notRegistered = (request: AdmissionRequest): Answered => {
  const what = [request.resource.resource, request.subResource].filter(Boolean).join('/');
  return {
    answer: refusing(403, `nothing here checks ${what}; take it out of the webhook configuration`),
    decision: 'refused',
    code: 'NotRegistered',
  };
};

/** Whatever goes wrong here; what the API server does when nobody answers (register.ts). The operator waits like everybody. */
function isLetThrough({ resource, subResource, namespace, user }: AdmissionRequest, context: CheckContext): boolean {
  const registration = registrationFor(resource.group, resource.resource, subResource);
  return registration?.asked === 'evictions' || (user !== context.operatorUser && registration?.askedThere !== undefined && holdsNobodyUp(namespace, context));
}

/** Its receipt says that it is allowed: nothing refuses it any more. */
async function warningsOf(request: AdmissionRequest, { warn }: Registration, context: CheckContext): Promise<string[]> {
  try {
    return warn ? await inTime(Promise.resolve(warn(request, context)), WARNINGS_MS) : [];
  } catch (error) {
    if (error instanceof KubeError) return ['the API server did not tell what this changes for pods that run'];
    throw error;
  }
}

export async function answerValidating(request: AdmissionRequest, context: AnswerContext): Promise<Answered> {
  try {
    const registration = registrationFor(request.resource.group, request.resource.resource, request.subResource);
    if (!registration) return notRegistered(request);
    const missed = context.missed();
    if (missed !== undefined) throw new ChainError('Unreachable', missed);
    const recorded = await decide(request, registration, isLetThrough(request, context) ? withoutWaiting(context) : context);
    if (recorded === null) return { answer: allowQuietly, decision: 'not-concerned', code: 'NotConcerned' };
    if (recorded.verdict.decision === 'allow') return answerOf(recorded, { warnings: await warningsOf(request, registration, context) });
    return answerOf(recorded, { hint: recorded.facts.data === null ? undefined : registration.hint?.(request) });
  } catch (error) {
    const failed = failure(error);
    return isLetThrough(request, context) ? { ...failed, answer: allowQuietly } : failed;
  }
}

export async function answerMutating(request: AdmissionRequest, context: CheckContext): Promise<Answered> {
  try {
    const registration = registrationFor(request.resource.group, request.resource.resource, request.subResource);
    const patch = (await registration?.mutate?.(request, context)) ?? [];
    return { answer: { ...allowQuietly, patch }, decision: 'not-concerned', code: patch.length > 0 ? 'Mutated' : 'Unchanged' };
  } catch (error) {
    return failure(error);
  }
}
