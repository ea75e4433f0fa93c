// Tells the ledger who serves which service, and every second how each answers: gather → decide → apply; a change is told at once (agreement 2.1, 6.2).
import { boundedCache } from '../../api/boundedCache.js';
import type { EndpointHealth, EndpointRecord, ServiceEndpoint, TransactionResult } from '../../chain/types.js';
import type { ChainWriter } from '../ledger/chainWriter.js';
import { describeError } from '../../kube/describeError.js';
import type { Logger } from '../runtime/logger.js';
import { answerMicros } from './answerTime.js';
import { beatsOf, idOf, planOf, withinRoom, type EndpointFacts, type EndpointPlan } from './endpointPlan.js';
import { Probes, type Answers } from './probes.js';

const EVERY_MS = 1_000;
/** Put, and removed, in one look: everybody's beats wait for them. */
const AT_ONCE = 256;
/** What the ledger refused is not sent again before. */
const REFUSAL_STANDS_MS = 10_000;
/** Of those on a node that a vote or the court has removed, which only they can undo. */
const REMOVAL_STANDS_MS = 10 * 60_000;
/** What got no answer, as while the chain stood still, is executed later, and nobody tells. So the ledger is read again, less and less often. */
const READ_EVERY_MS = { least: 2_000, most: 5 * 60_000 };

export interface EndpointSources extends Pick<EndpointFacts, 'isCommitted' | 'sign'> {
  chain: Pick<ChainWriter, 'send'>;
  logger: Logger;
  wanted: () => Pick<EndpointFacts, 'wanted' | 'pausing' | 'complete'>;
  /** What the ledger has on nodes of ours. */
  onLedger: () => Promise<Map<string, EndpointRecord>>;
  measure?: typeof answerMicros;
}

type Answer = Pick<TransactionResult, 'outcome' | 'code' | 'reason'>;

/** What the validators refuse before the ledger sees it, as if that had. Throws any other error. */
function asRefusal(error: unknown): Answer {
  const { code, message } = describeError(error);
  if (code !== 'Refused') throw error;
  return { outcome: 'refused', code, reason: message };
}

export class EndpointBeats {
  readonly #probes: Probes;
  /** Undefined: to be read. */
  #known: Map<string, ServiceEndpoint> | undefined;
  /** How each has answered last, or how the ledger has it. So it is told where there was no time to ask: one that is left out of a beat would lose its calls. */
  #micros: Answers = new Map();
  #readAt = performance.now();
  /** When a change got no answer, or the last of the looks that failed after it. At first it is those of the agent before. */
  #doubtedAt = performance.now();
  readonly #refused = boundedCache<true>(4_096, { ttl: REFUSAL_STANDS_MS });
  #stopped = false;
  #looking = false;
  #soon = false;
  #timer: NodeJS.Timeout | undefined;

  constructor(private readonly sources: EndpointSources) {
    this.#probes = new Probes(sources.measure ?? answerMicros);
  }

  start(): void {
    void this.#run();
  }
  stop(): void {
    this.#stopped = true;
    clearTimeout(this.#timer);
  }

  /** To be called when who serves may be others: what follows from it is told without waiting for the next second. */
  changed(): void {
    const { put, remove } = this.#plan();
    if (this.#stopped || put.length + remove.length === 0) return;
    if (this.#looking) this.#soon = true;
    else void this.#run();
  }

  async #run(): Promise<void> {
    clearTimeout(this.#timer);
    const began = performance.now();
    this.#looking = true;
    this.#soon = false;
    await this.#look().catch((error: unknown) => {
      if (began - this.#doubtedAt < READ_EVERY_MS.most) this.#doubtedAt = performance.now();
      const { code, message } = describeError(error);
      this.sources.logger.warn(`endpoints: ${message}`, { code });
    });
    this.#looking = false;
    const wait = this.#soon ? 0 : Math.max(0, EVERY_MS - (performance.now() - began));
    if (!this.#stopped) this.#timer = setTimeout(() => void this.#run(), wait);
  }

  #plan(): EndpointPlan {
    if (!this.#known) return { put: [], remove: [], silent: new Set() };
    const { isCommitted, sign, wanted } = this.sources;
    const { put, remove, silent } = planOf({ ...wanted(), known: this.#known, isCommitted, sign });
    const isOpen = (endpoint: ServiceEndpoint) => !this.#refused.has(idOf(endpoint));
    return { put: [...withinRoom(put.filter(isOpen), AT_ONCE)], remove: [...withinRoom(remove.filter(isOpen), AT_ONCE)], silent };
  }

  async #look(): Promise<void> {
    const holdsMs = Math.min(READ_EVERY_MS.most, Math.max(READ_EVERY_MS.least, this.#readAt - this.#doubtedAt));
    if (performance.now() - this.#readAt > holdsMs) [this.#known, this.#readAt] = [undefined, performance.now()];
    const known = (this.#known ??= await this.#read());
    const { put, remove, silent } = this.#plan();
    await Promise.all(put.map((endpoint) => this.#put(known, endpoint)));
    const answers = await this.#probes.round([...known.values()].filter((endpoint) => !silent.has(idOf(endpoint))));
    this.#micros = new Map([...known.keys()].map((id) => [id, silent.has(id) ? undefined : (answers.has(id) ? answers : this.#micros).get(id)]));
    const measured = [...known].map(([id, { serviceId, endpointUrl }]) => ({ serviceId, endpointUrl, healthy: this.#micros.get(id) !== undefined, latencyMicros: this.#micros.get(id) ?? 0 }));
    await Promise.all(beatsOf(measured).map((endpoints) => this.#beat(endpoints)));
    // After the beat: a removal shares the calls anew, and whoever was not heard for long, as while no agent ran, would lose them and be late for it (6.2).
    await Promise.all(remove.map((endpoint) => this.#remove(known, endpoint)));
  }

  async #read(): Promise<Map<string, ServiceEndpoint>> {
    const records = [...(await this.sources.onLedger())];
    for (const [id, { healthStatus, latencyMicros }] of records) if (healthStatus === 'Healthy' && !this.#micros.has(id)) this.#micros.set(id, latencyMicros);
    return new Map(records.map(([id, { healthStatus: _health, latencyMicros: _latency, lastHeartbeat: _heard, ...endpoint }]) => [id, endpoint]));
  }

  async #put(known: Map<string, ServiceEndpoint>, endpoint: ServiceEndpoint): Promise<void> {
    if (await this.#isTaken(endpoint, this.sources.chain.send('endpoint.put', endpoint))) known.set(idOf(endpoint), endpoint);
  }

  async #remove(known: Map<string, ServiceEndpoint>, endpoint: ServiceEndpoint): Promise<void> {
    const { serviceId, endpointUrl } = endpoint;
    if (await this.#isTaken(endpoint, this.sources.chain.send('endpoint.remove', { serviceId, endpointUrl }))) known.delete(idOf(endpoint));
  }

  /** One that is refused holds up no other. */
  async #isTaken(endpoint: ServiceEndpoint, sent: Promise<Answer>): Promise<boolean> {
    const { outcome, code, reason } = await sent.catch(asRefusal).catch((error: unknown) => {
      // The ledger may have taken it.
      [this.#known, this.#doubtedAt] = [undefined, performance.now()];
      throw error;
    });
    if (outcome === 'applied') return true;
    this.#refused.set(idOf(endpoint), true, { ttl: code === 'Removed' ? REMOVAL_STANDS_MS : REFUSAL_STANDS_MS });
    this.sources.logger.warn(`endpoint ${endpoint.endpointUrl}: ${reason}`, { code });
    return false;
  }

  /** Refused as a whole when the ledger has one of them no more, or has dropped some to make room: then it is read again. */
  async #beat(endpoints: EndpointHealth[]): Promise<void> {
    const { outcome, code, reason } = await this.sources.chain.send('endpoint.beat', { endpoints }).catch(asRefusal);
    if (outcome === 'applied') return;
    this.sources.logger.warn(`endpoints: ${reason}`, { code });
    this.#known = undefined;
  }
}
