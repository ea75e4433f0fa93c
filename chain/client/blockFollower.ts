// Follows the chain block by block through one validator's event stream, checks every block, and leaves a validator that fails, lies or lags.
import { setTimeout as sleep } from 'node:timers/promises';
import type { MerkleFrontier } from '../../receipts/merkle/merkleFrontier.js';
import type { BlockHeader } from '../../receipts/types.js';
import { isOfUnhurried } from '../patience.js';
import type { FinalisedBlock } from '../types.js';
import { certifiedHeaders, finalisedBlock, statusAnswer } from './answers.js';
import type { Validators } from './askValidators.js';
import { BlockSources } from './blockSources.js';
import type { ClientLogger } from './clientLogger.js';
import type { Endpoint } from './endpointPool.js';
import { followEvents } from './eventStream.js';
import { unverified, type HeaderChain } from './headerChain.js';
import { UnknownSetError } from './knownSets.js';
import { parseAnswer } from './parseAnswer.js';
import type { Timing } from './timing.js';
import type { FinalisedResult } from './types.js';
import { verifyBody } from './verifyBlock.js';

/** In first pauses: 2 s by default. */
const LONGEST_PAUSE = 40;
/** Blocks may come without a pause and still be old: after so many `watchMs` the others are looked at where the blocks' time is not now, and where it is, for this clock may be wrong as well. */
const LOOK_ANYWAY_EVERY = { old: 10, fresh: 300 };

export type BlockListener = (block: FinalisedBlock, results: FinalisedResult[]) => void;

/**
 * Whether the others are asked for their heights now. Clients that ask every validator every second are a fifth of what validators do at rest.
 * `waiting` = for a result, longer than a validator may be behind; `silentMs` = since the last block; `ageMs` = of the last block by its certified time and this clock; `unaskedMs` = since they were last asked.
 */
export function causeToLook({ waiting, silentMs, ageMs, unaskedMs }: { waiting: boolean; silentMs: number; ageMs: number; unaskedMs: number }, { quietMs, watchMs }: Pick<Timing, 'quietMs' | 'watchMs'>): boolean {
  const every = LOOK_ANYWAY_EVERY[Math.abs(ageMs) < quietMs ? 'fresh' : 'old'];
  return waiting || silentMs >= quietMs || unaskedMs >= every * watchMs;
}

export class BlockFollower {
  readonly #stopped = new AbortController();
  #current: { endpoint: Endpoint; abort: AbortController } | undefined;
  #running: Promise<void> = Promise.resolve();
  #watch: NodeJS.Timeout | undefined;
  /** Of the present stream: blocks after the head that concern nobody here, and wait to be checked with the next one. */
  #held: FinalisedBlock[] = [];
  #blockAt = performance.now();
  #askedAt = performance.now();
  /** The next look is more than `watchMs` away: nothing can give cause for one before. */
  #resting = false;

  /** `frontier` = the log's edge at the chain's head. */
  constructor(
    private readonly validators: Validators,
    private readonly chain: HeaderChain,
    private frontier: MerkleFrontier,
    private readonly options: { timing: Timing; logger: ClientLogger; onBlock: BlockListener; /** For a result; undefined when none is waited for. */ waitedMs: () => number | undefined; /** No validator has the blocks after the head any more: nothing is followed from here on. */ lost: () => void },
  ) {}

  start(): void {
    this.#running = this.#run();
    this.#watchAfter(this.options.timing.watchMs);
  }

  /** To be called when a result is waited for, after none was. */
  resultAwaited(): void {
    if (this.#resting && !this.#stopped.signal.aborted) this.#watchAfter(this.options.timing.watchMs);
  }

  async stop(): Promise<void> {
    clearTimeout(this.#watch);
    this.#stopped.abort();
    this.#current?.abort.abort();
    await this.#running;
  }

  async #run(): Promise<void> {
    const { timing, logger } = this.options;
    let pause = timing.retryMs;
    const sources = new BlockSources(this.validators.pool);
    while (!this.#stopped.signal.aborted) {
      const before = this.chain.head.height;
      const { steps } = this.chain.sets;
      const known = steps.length;
      const endpoint = sources.next(Date.now());
      const abort = new AbortController();
      this.#current = { endpoint, abort };
      this.#held = [];
      try {
        await followEvents(endpoint, { from: before + 1, timing, abort, onBlock: (data) => this.#take(data) });
      } catch (error) {
        if (this.#stopped.signal.aborted) return;
        logger.info('leaving an event stream', {
          code: codeOf(error),
          endpoint: endpoint.url,
          height: this.chain.head.height,
          fault: (error as Error).message,
        });
        // A set to which it shows no step is one that it made up, unless another validator has shown a step meanwhile.
        const fault: unknown = error instanceof UnknownSetError ? await this.validators.learnSets(endpoint).then(() => (steps.length > known ? undefined : error), (cause: unknown) => cause) : error;
        if (fault !== undefined) this.validators.note(endpoint, '/v1/events', fault);
        if (sources.failed(endpoint, this.chain.head.height + 1, error) >= this.validators.enough) return this.options.lost();
      }
      pause = this.chain.head.height > before ? timing.retryMs : Math.min(LONGEST_PAUSE * timing.retryMs, pause * 2);
      await sleep(pause, undefined, { signal: this.#stopped.signal }).catch(() => undefined);
    }
  }

  /** A block that was seen before is passed over; a gap or anything that does not verify ends the stream. */
  #take(data: string): void {
    const block = finalisedBlock(parseAnswer(data), 'block');
    if (block.header.height <= this.#newest.height) return;
    this.#blockAt = performance.now();
    this.#held.push(block);
    if (!block.statements.every(isOfUnhurried) || this.#held.length >= this.options.timing.emptyTogether || this.options.waitedMs() !== undefined) this.#takeHeld();
  }

  /** One certificate covers the blocks before it by their hashes. */
  #takeHeld(): void {
    const blocks = this.#held;
    this.#held = [];
    let { frontier } = this;
    const results = blocks.map((block) => {
      const body = verifyBody(block, frontier);
      frontier = body.frontier;
      return body.results;
    });
    this.chain.extendBy(blocks);
    this.frontier = frontier;
    blocks.forEach((block, index) => this.options.onBlock(block, results[index]!));
  }

  /** Of what came; it need not be checked yet. */
  get #newest(): BlockHeader {
    return this.#held.at(-1)?.header ?? this.chain.head;
  }

  #watchAfter(ms: number): void {
    clearTimeout(this.#watch);
    this.#resting = ms > this.options.timing.watchMs;
    this.#watch = setTimeout(() => this.#lookIfCause(), ms);
  }

  #lookIfCause(): void {
    const { timing, waitedMs } = this.options;
    const [now, waited] = [performance.now(), waitedMs()];
    const silentMs = now - this.#blockAt;
    const untilQuiet = waited === undefined ? Math.min(timing.quietMs - silentMs, LOOK_ANYWAY_EVERY.old * timing.watchMs) : 0;
    this.#watchAfter(Math.max(timing.watchMs, Math.ceil(untilQuiet)));
    if (!causeToLook({ waiting: (waited ?? 0) > timing.behindMs, silentMs, ageMs: Date.now() - this.#newest.timestamp, unaskedMs: now - this.#askedAt }, timing)) return;
    this.#askedAt = now;
    void this.#lookAround();
  }

  /** A followed validator that keeps blocks back is found out by what the others prove. */
  async #lookAround(): Promise<void> {
    const { timing } = this.options;
    const followed = this.#current;
    if (!followed || !this.#checkHeld(followed.abort)) return;
    const others = this.validators.pool.endpoints.filter((endpoint) => endpoint !== followed.endpoint);
    const heights = await Promise.all(others.map((endpoint) => this.#provedHeight(endpoint).catch(() => 0)));
    const proved = Math.max(0, ...heights);
    if (proved <= this.chain.head.height) return;
    await sleep(timing.behindMs);
    if (this.#current !== followed || !this.#checkHeld(followed.abort) || this.chain.head.height >= proved) return;
    followed.endpoint.lied(Date.now());
    followed.abort.abort(`it is at block ${this.chain.head.height} while block ${proved} is final`);
  }

  /** False when it ends the stream, as a block that does not verify does when it comes. */
  #checkHeld(stream: AbortController): boolean {
    try {
      this.#takeHeld();
      return true;
    } catch (error) {
      stream.abort(error);
      return false;
    }
  }

  /** The height a validator claims, once it has shown the certified header; 0 when it is not above the head. */
  async #provedHeight(endpoint: Endpoint): Promise<number> {
    const { requestMs: timeoutMs } = this.options.timing;
    const { height } = await this.validators.askOne(endpoint, { path: '/v1/status', timeoutMs, read: (body) => statusAnswer(body, 'status') });
    if (height <= this.chain.head.height) return 0;
    return this.validators.askOne(endpoint, {
      path: `/v1/headers?from=${height}&limit=1`,
      timeoutMs,
      read: (body) => {
        const shown = certifiedHeaders(body, 'headers')[0];
        if (shown?.header.height !== height) throw unverified(`it claims height ${height} and does not show the header`);
        this.chain.prove(shown);
        return height;
      },
    });
  }
}

function codeOf(error: unknown): string {
  return (error as { code?: string }).code ?? 'Unexpected';
}
