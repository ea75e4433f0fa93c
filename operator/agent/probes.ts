// Asks endpoints how they answer, as many as there is time for: namespaces take turns, so one with thousands has its own asked more seldom and holds up no other.
import { setImmediate as othersDone } from 'node:timers/promises';
import { settlesWithin } from '../../api/settlesWithin.js';
import type { EndpointHealth } from '../../chain/types.js';
import { idOf, namespaceOf, type EndpointName } from './endpointPlan.js';

/** Of a round: later, none is asked any more. */
const ASK_WITHIN_MS = 500;
/** So many are asked however late it is. */
const AT_LEAST = 16;
/** Of one namespace at a time: each takes this program milliseconds, and servers can answer all in the same moment. */
export const MOST_HANDSHAKES = 64;
/** Longer than an endpoint has to answer. */
const WAIT_MS = 1_000;

interface Probe extends EndpointName {
  /** When it was asked last; 0: never. */
  askedAt: number;
  underWay?: Promise<void> | undefined;
  last?: EndpointHealth;
}

/** Of one namespace in one round. */
interface Queue {
  /** Who was asked longest ago comes first. */
  waiting: Probe[];
  /** That were under way at the beginning, or asked since. */
  handshakes: Probe[];
}

export interface Round {
  /** As each has answered last, which may have been in an earlier round. */
  measured: EndpointHealth[];
  /** Ids of the services that have an endpoint of which nothing is known yet. */
  unmeasured: Set<string>;
}

const isHandshake = ({ endpointUrl }: Probe): boolean => endpointUrl.startsWith('https:');
const underWayOf = (probes: readonly Probe[]): Promise<void>[] => probes.flatMap(({ underWay }) => underWay ?? []);
const hasRoom = ({ waiting, handshakes }: Queue): boolean => !isHandshake(waiting[0]!) || underWayOf(handshakes).length < MOST_HANDSHAKES;

/** Where there is not even time for one of each namespace, those that had none come first in the next round. */
function queuesOf(probes: readonly Probe[]): Queue[] {
  const queues = new Map<string, Queue>();
  for (const probe of probes.toSorted((a, b) => a.askedAt - b.askedAt)) {
    const queue = queues.get(namespaceOf(probe)) ?? { waiting: [], handshakes: [] };
    queues.delete(namespaceOf(probe));
    queues.set(namespaceOf(probe), queue);
    if (!probe.underWay) queue.waiting.push(probe);
    else if (isHandshake(probe)) queue.handshakes.push(probe);
  }
  return [...queues.values()].filter(({ waiting }) => waiting.length > 0);
}

export class Probes {
  #byId = new Map<string, Probe>();

  /** `measure`: microseconds, or undefined for no answer; never rejects. */
  constructor(private readonly measure: (endpointUrl: string) => Promise<number | undefined>) {}

  /** One at a time. Endpoints that are not named are forgotten. */
  async round(endpoints: readonly EndpointName[]): Promise<Round> {
    this.#byId = new Map(endpoints.map((endpoint) => [idOf(endpoint), this.#byId.get(idOf(endpoint)) ?? { ...endpoint, askedAt: 0 }]));
    const probes = [...this.#byId.values()];
    await this.#askInTurns(queuesOf(probes), performance.now() + ASK_WITHIN_MS);
    await settlesWithin(Promise.all(underWayOf(probes)), WAIT_MS);
    return { measured: probes.flatMap(({ last }) => last ?? []), unmeasured: new Set(probes.flatMap(({ last, serviceId }) => (last ? [] : serviceId))) };
  }

  /** One in each turn of the event loop: answers are heard in between, or the time that all took would count as theirs. */
  async #askInTurns(queues: Queue[], until: number): Promise<void> {
    for (let asked = 0; queues.length > 0 && (asked < AT_LEAST || performance.now() < until); ) {
      const index = queues.findIndex(hasRoom);
      if (index < 0) {
        if (await settlesWithin(Promise.race(underWayOf(queues.flatMap(({ handshakes }) => handshakes))), until - performance.now())) continue;
        return;
      }
      const queue = queues.splice(index, 1)[0]!;
      const probe = queue.waiting.shift()!;
      this.#ask(probe);
      asked += 1;
      if (isHandshake(probe)) queue.handshakes.push(probe);
      if (queue.waiting.length > 0) queues.push(queue);
      await othersDone();
    }
  }

  #ask(probe: Probe): void {
    const { serviceId, endpointUrl } = probe;
    probe.askedAt = performance.now();
    probe.underWay = this.measure(endpointUrl).then((micros) => {
      probe.last = { serviceId, endpointUrl, healthy: micros !== undefined, latencyMicros: micros ?? 0 };
      probe.underWay = undefined;
    });
  }
}
