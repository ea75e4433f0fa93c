// Conditions of a status, by Kubernetes' convention: one of each type, whose transition time moves only when its status does.
import type { Condition } from './index.js';

export type ConditionInput = Pick<Condition, 'type' | 'status' | 'reason' | 'message'>;

/** By it, Helm 4 and Flux stop waiting for an object that will not be ready as it is (kstatus). It is there only while it is true. */
export const STALLED = 'Stalled';
export const stalled = (why: Pick<Condition, 'reason' | 'message'>): ConditionInput[] => [{ type: 'Ready', status: 'False', ...why }, { type: STALLED, status: 'True', ...why }];

/** Of metav1.Condition; with a longer one the API server refuses the whole status. */
const MAX_MESSAGE = 32_768;

export const setConditions = (conditions: readonly Condition[], wanted: readonly ConditionInput[], generation: number | undefined, now: string): Condition[] =>
  wanted.reduce((all, one) => setCondition(all, one, generation, now), [...conditions]);

/** Returns the conditions with `wanted` among them; `now` is RFC 3339. The same array comes back when nothing changes. */
export function setCondition(
  conditions: readonly Condition[] | undefined,
  wanted: ConditionInput,
  generation: number | undefined,
  now: string,
): Condition[] {
  const present = conditions ?? [];
  const old = present.find(({ type }) => type === wanted.type);
  const next: Condition = {
    type: wanted.type,
    status: wanted.status,
    ...(generation === undefined ? {} : { observedGeneration: generation }),
    lastTransitionTime: old?.status === wanted.status ? old.lastTransitionTime : now,
    reason: wanted.reason,
    message: wanted.message.length <= MAX_MESSAGE ? wanted.message : `${wanted.message.slice(0, MAX_MESSAGE - 1).replace(/[\ud800-\udbff]$/, '')}…`,
  };
  if (!old) return [...present, next];
  const same =
    old.reason === next.reason && old.message === next.message && old.status === next.status && old.observedGeneration === next.observedGeneration;
  return same ? (present as Condition[]) : present.map((condition) => (condition === old ? next : condition));
}
