// Holds a pod back from its node until the NetworkPolicies of its namespace answer for its flows: Kubernetes lets a pod that none selects send anywhere.
import type { PolicySet } from '../../policy/types.js';

/** By question (flowQuestions.ts): null where its answer is in force, else why the NetworkPolicy could not be written. */
export type Written = Map<string, string | null>;

export class NetworkPolicyPending extends Error {
  readonly code = 'NetworkPolicyPending';
}

export interface GateHooks {
  /** A pod waits for a pass over its namespace. */
  pass(namespace: string): void;
  /** The pod with this uid is to ask again. */
  wake(uid: string): void;
}

export class NetworkGate {
  /** By namespace, as its last pass left it. */
  readonly #written = new Map<string, { set: PolicySet; questions: Written }>();
  /** Uids, by namespace. */
  readonly #waiting = new Map<string, Set<string>>();

  constructor(private readonly hooks: GateHooks) {}

  /** Whether a pod that asks this under `set` may be bound; if not, it is woken after the next pass. Throws NetworkPolicyPending. */
  lets({ uid, namespace }: { uid: string; namespace: string }, question: string, set: PolicySet): boolean {
    const written = this.#written.get(namespace);
    const fault = written?.set === set ? written.questions.get(question) : undefined;
    if (fault === null) return true;
    this.#waiting.getOrInsert(namespace, new Set()).add(uid);
    // A pass that failed is due again already.
    if (fault !== undefined) throw new NetworkPolicyPending(fault);
    this.hooks.pass(namespace);
    return false;
  }

  /** A pass begins: the answer to what nobody asks any more may be taken away by it. */
  keep(namespace: string, isAsked: (question: string) => boolean): void {
    const questions = this.#written.get(namespace)?.questions;
    for (const question of questions?.keys() ?? []) if (!isAsked(question)) questions!.delete(question);
  }

  /** A pass has written what it could. */
  wrote(namespace: string, set: PolicySet, questions: Written): void {
    if (questions.size > 0) this.#written.set(namespace, { set, questions });
    else this.#written.delete(namespace);
    const waiting = this.#waiting.get(namespace) ?? [];
    this.#waiting.delete(namespace);
    for (const uid of waiting) this.hooks.wake(uid);
  }
}
