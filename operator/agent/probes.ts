// Asks endpoints how they answer, as many as there is time for. Namespaces get equal parts of that time, so one with thousands has its own asked more seldom.
import { setImmediate as othersDone } from 'node:timers/promises';
import { settlesWithin } from '../../api/settlesWithin.js';
import { idOf, namespaceOf, type EndpointName } from './endpointPlan.js';

/** Of a round: later, none is asked any more. */
const ASK_WITHIN_MS = 500;
/** So many are asked however late it is. */
const AT_LEAST = 16;
/** Of one namespace at a time: each takes this program milliseconds, and servers can answer all in the same moment. */
export const MOST_HANDSHAKES = 64;
/** A TLS handshake takes about as much time as so many other probes. */
const HANDSHAKE_COST = 16;
/** Longer than an endpoint has to answer. */
const WAIT_MS = 1_000;

interface Probe extends EndpointName {
  /** When it was asked last, or else first named. */
  since: number;
  underWay?: Promise<void> | undefined;
}

/** In one round, a namespace's handshakes or its other probes: these never wait for those. */
interface Queue {
  /** The longest first. */
  waiting: Probe[];
  /** That were under way at the beginning, or asked since. */
  handshakes: Probe[];
  spent: number;
}

/** By id of the endpoint: microseconds, or undefined where it did not answer. */
export type Answers = Map<string, number | undefined>;

const isHandshake = ({ endpointUrl }: Probe): boolean => endpointUrl.startsWith('https:');
const underWayOf = (probes: readonly Probe[]): Promise<void>[] => probes.flatMap(({ underWay }) => underWay ?? []);
const hasRoom = ({ handshakes }: Queue): boolean => handshakes.length < MOST_HANDSHAKES || underWayOf(handshakes).length < MOST_HANDSHAKES;

/** Where there is not even time for one of each queue, those that had none come first in the next round. */
function queuesOf(probes: readonly Probe[]): Queue[] {
  const queues = new Map<string, Queue>();
  for (const probe of probes.toSorted((a, b) => a.since - b.since)) {
    const key = `${namespaceOf(probe)} ${isHandshake(probe)}`;
    const queue = queues.get(key) ?? { waiting: [], handshakes: [], spent: 0 };
    queues.delete(key);
    queues.set(key, queue);
    if (!probe.underWay) queue.waiting.push(probe);
    else if (isHandshake(probe)) queue.handshakes.push(probe);
  }
  return [...queues.values()];
}

export class Probes {
  #byId = new Map<string, Probe>();
  #answers: Answers = new Map();

  /** `measure` never rejects. */
  constructor(private readonly measure: (endpointUrl: string) => Promise<number | undefined>) {}

  /** What has come since the round before, which must have ended. Those for which there was no time are not in it. */
  async round(endpoints: readonly EndpointName[]): Promise<Answers> {
    const since = performance.now();
    this.#byId = new Map(endpoints.map((endpoint) => [idOf(endpoint), this.#byId.get(idOf(endpoint)) ?? { ...endpoint, since }]));
    const probes = [...this.#byId.values()];
    await this.#askInTurns(queuesOf(probes), since + ASK_WITHIN_MS);
    await settlesWithin(Promise.all(underWayOf(probes)), WAIT_MS);
    const answers = this.#answers;
    this.#answers = new Map();
    return answers;
  }

  /** One in each turn of the event loop: answers are heard in between, or the time that all took would count as theirs. */
  async #askInTurns(queues: readonly Queue[], until: number): Promise<void> {
    for (let asked = 0; asked < AT_LEAST || performance.now() < until; ) {
      const left = queues.filter(({ waiting }) => waiting.length > 0);
      if (left.length === 0) return;
      const open = left.filter(hasRoom);
      if (open.length > 0) {
        this.#askNext(open.reduce((least, queue) => (queue.spent < least.spent ? queue : least)));
        asked += 1;
        await othersDone();
      } else if (!(await settlesWithin(Promise.race(left.flatMap(({ handshakes }) => underWayOf(handshakes))), Math.max(0, until - performance.now())))) return;
    }
  }

  #askNext(queue: Queue): void {
    const probe = queue.waiting.shift()!;
    if (isHandshake(probe)) queue.handshakes.push(probe);
    queue.spent += isHandshake(probe) ? HANDSHAKE_COST : 1;
    probe.since = performance.now();
    probe.underWay = this.measure(probe.endpointUrl).then((micros) => {
      this.#answers.set(idOf(probe), micros);
      probe.underWay = undefined;
    });
  }
}
