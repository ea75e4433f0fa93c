// What the pods of a namespace ask the traffic light: few distinct questions, each of which is answered once.
import { isDeepStrictEqual } from 'node:util';
import { hashOfJson } from '../../chain/client/hashOfJson.js';
import { describeError } from '../../kube/describeError.js';
import type { Pod } from '../../kube/kubeObject.js';
import type { AdmissionFacts, PolicySet } from '../../policy/types.js';
import { noticeOf, senderOf, type Notice, type Sender } from '../notices/notice.js';
import { TimeSlices } from '../runtime/timeSlices.js';
import { isOver } from '../scheduler/decide.js';
import type { Written } from './networkGate.js';
import { answerTo, flowsPolicyName, labelsAskedFor, type Answer, type Group, type How } from './networkPolicies.js';
import { relabelled, withLabels } from './podLabels.js';

/** Pods that ask the same are answered alike; `asked`: keys of the labels that matter. Without them an expression may read anything of the pod and its data, and who made it. */
function questionOf({ data, pod, user }: AdmissionFacts, asked: ReadonlySet<string> | undefined): string {
  const sender = asked ? [...asked].map((key) => pod!.labels[key] ?? null) : [pod, user, data!.destinationRegions];
  // Hashed: a Map compares a key of over 16 KiB with all others of its length.
  return hashOfJson(JSON.stringify([data!.classification, data!.sourceRegion, data!.operationType, sender, data!.regulations, data!.agreements]));
}

/** Each pod's question is the same until the policies change, and a busy namespace asks for all of them every moment. */
export class QuestionBook {
  readonly #questions = new WeakMap<AdmissionFacts, string>();
  readonly #relabelled = new WeakMap<Pod, AdmissionFacts[]>();
  readonly #asked: ReadonlySet<string> | undefined;

  constructor(readonly set: PolicySet) {
    this.#asked = labelsAskedFor(set);
  }

  of(facts: AdmissionFacts): string {
    const known = this.#questions.get(facts);
    if (known !== undefined) return known;
    const question = questionOf(facts, this.#asked);
    this.#questions.set(facts, question);
    return question;
  }

  /** What it was admitted with, and that with the labels that it has if somebody changed them: no later label opens a flow, and one may close it. */
  askedBy(pod: Pod, facts: AdmissionFacts): AdmissionFacts[] {
    let later = this.#relabelled.get(pod);
    if (!later) {
      const labels = relabelled(pod, facts.pod!.labels);
      this.#relabelled.set(pod, (later = isDeepStrictEqual(labels, facts.pod!.labels) ? [] : [withLabels(facts, labels)]));
    }
    return [facts, ...later];
  }
}

export interface Question {
  /** Of those who ask it, the one that came first: its time is up first. */
  first: AdmissionFacts;
  askers: [Pod, AdmissionFacts][];
}
export interface Questions {
  group: Pick<Group, 'classification' | 'sourceRegion'>;
  questions: Map<string, Question>;
}
interface Answers {
  group: Group;
  notices: Notice[];
}

/** What became of each question; `faults`: by the name of a NetworkPolicy, why it could not be written. */
export function writtenOf(asked: readonly Questions[], faults: ReadonlyMap<string, unknown>): Written {
  const written: Written = new Map();
  for (const { group, questions } of asked) {
    const name = flowsPolicyName(group);
    const fault = faults.has(name) ? `NetworkPolicy ${name}, which says where the pod may send, cannot be written: ${describeError(faults.get(name)).message}` : null;
    for (const question of questions.keys()) written.set(question, fault);
  }
  return written;
}

/** Whose pods ask it, one for each kind and name. */
function sendersOf({ askers }: Question): Sender[] {
  const senders = new Map<string, Sender>();
  for (const sender of askers.flatMap(([pod, { time }]) => (isOver(pod) ? [] : [senderOf(pod, time)]))) {
    const key = `${sender.kind}/${sender.name}`;
    const first = senders.get(key);
    if (!first || sender.admitted < first.admitted) senders.set(key, sender);
  }
  return [...senders.values()];
}

export async function answered(asked: readonly Questions[], namespace: AdmissionFacts['namespace'], set: PolicySet, how: How): Promise<Answers[]> {
  const groups: Answers[] = [];
  const slices = new TimeSlices();
  for (const { group, questions } of asked) {
    const answers: Answer[] = [];
    const notices: Notice[] = [];
    for (const question of questions.values()) {
      const answer = await slices.run(() => answerTo({ ...question.first, namespace }, set, how));
      answers.push(answer);
      const senders = answer.tell.length > 0 ? sendersOf(question) : [];
      for (const told of answer.tell) for (const sender of senders) notices.push(noticeOf({ ...told, ...group, sender }));
    }
    groups.push({ group: { ...group, answers }, notices });
  }
  return groups;
}
