// Follows the chain block by block through one validator's event stream, checks every block, and leaves a validator that fails, lies or lags.
import { setTimeout as sleep } from 'node:timers/promises';
import type { MerkleFrontier } from '../../receipts/merkle/merkleFrontier.js';
import type { BlockHeader } from '../../receipts/types.js';
import { mayBeHeld } from '../holding.js';
import { LARGE_BYTES, whenLate } from '../inflow.js';
import type { FinalisedBlock } from '../types.js';
import { certifiedHeaders, SMALL, statusAnswer } from './answers.js';
import type { Validators } from './askValidators.js';
import { charactersOf } from './blockEvents.js';
import { BlockSources } from './blockSources.js';
import type { ClientLogger } from './clientLogger.js';
import type { Endpoint } from './endpointPool.js';
import { followEvents } from './eventStream.js';
import { faultOf } from './faults.js';
import { unverified, type HeaderChain } from './headerChain.js';
import { UnknownSetError } from './knownSets.js';
import type { Timing } from './timing.js';
import type { FinalisedResult } from './types.js';
import { verifyBody } from './verifyBlock.js';

/** In first pauses: 2 s by default. */
const LONGEST_PAUSE = 40;
/** Blocks may come without a pause and still be old: after so many `watchMs` the others are looked at where the blocks' time is not now, and where it is, for this clock may be wrong as well. */
const LOOK_ANYWAY_EVERY = { old: 10, fresh: 300 };

/** Characters of a block whose receipts may be parsed before a certificate covers them: {} takes thirty times its length in memory. */
const MOST_UNPROVED = 64 * 1024;

export type BlockListener = (block: FinalisedBlock, results: FinalisedResult[]) => void;

/**
 * Whether the others are asked for their heights now. Clients that ask every validator every second are a fifth of what validators do at rest.
 * `waiting` = for a result, longer than a validator may be behind; `silentMs` = since the last block; `ageMs` = of the last block by its certified time and this clock; `unaskedMs` = since they were last asked.
 */
export function causeToLook({ waiting, silentMs, ageMs, unaskedMs }: { waiting: boolean; silentMs: number; ageMs: number; unaskedMs: number }, { quietMs, watchMs }: Pick<Timing, 'quietMs' | 'watchMs'>): boolean {
  const every = LOOK_ANYWAY_EVERY[Math.abs(ageMs) < quietMs ? 'fresh' : 'old'];
  return waiting || silentMs >= quietMs || unaskedMs >= every * watchMs;
}

interface Followed {
  endpoint: Endpoint;
  abort: AbortController;
  /** Bytes of its stream. */
  arrived: number;
}

export class BlockFollower {
  readonly #stopped = new AbortController();
  #current: Followed | undefined;
  /** How many validators were left because they did not bring the chain to this height. */
  #missed = { height: 0, times: 0 };
  #running: Promise<void> = Promise.resolve();
  #watch: NodeJS.Timeout | undefined;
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
      const endpoint = sources.next(performance.now());
      const abort = new AbortController();
      const followed = (this.#current = { endpoint, abort, arrived: 0 });
      try {
        await followEvents(endpoint, { from: before + 1, timing, hold: { ms: timing.holdMs, beats: false }, abort, onBlocks: (blocks) => this.#take(blocks), onText: (length) => (followed.arrived += length) });
      } catch (error) {
        if (this.#stopped.signal.aborted) return;
        logger.info('leaving an event stream', {
          code: codeOf(error),
          endpoint: endpoint.url,
          height: this.chain.head.height,
          fault: faultOf(endpoint, error).fault,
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

  /** Anything that does not verify ends the stream. */
  #take(blocks: FinalisedBlock[]): void {
    let together: FinalisedBlock[] = [];
    for (const block of blocks) {
      together.push(block);
      if (charactersOf(block) <= MOST_UNPROVED && mayBeHeld(block)) continue;
      this.#extendBy(together);
      together = [];
    }
    if (together.length > 0) this.#extendBy(together);
  }

  /** The last one's certificate covers the blocks before it by their hashes; only then are their receipts parsed. */
  #extendBy(blocks: FinalisedBlock[]): void {
    let { frontier } = this;
    const results: FinalisedResult[][] = [];
    this.chain.extendBy(blocks, () => {
      for (const block of blocks) {
        const body = verifyBody(block, frontier);
        frontier = body.frontier;
        results.push(body.results);
      }
    });
    this.frontier = frontier;
    this.#blockAt = performance.now();
    blocks.forEach((block, index) => this.options.onBlock(block, results[index]!));
  }

  #watchAfter(ms: number): void {
    clearTimeout(this.#watch);
    this.#resting = ms > this.options.timing.watchMs;
    this.#watch = setTimeout(() => this.#lookIfCause(), ms);
  }

  #lookIfCause(): void {
    const { watchMs, behindMs, holdMs } = this.options.timing;
    const quietMs = this.options.timing.quietMs + holdMs;
    const [now, waited] = [performance.now(), this.options.waitedMs()];
    const silentMs = now - this.#blockAt;
    const untilQuiet = waited === undefined ? Math.min(quietMs - silentMs, LOOK_ANYWAY_EVERY.old * watchMs) : 0;
    this.#watchAfter(Math.max(watchMs, Math.ceil(untilQuiet)));
    const waiting = (waited ?? 0) > behindMs;
    if (!causeToLook({ waiting, silentMs, ageMs: Date.now() - this.chain.head.timestamp, unaskedMs: now - this.#askedAt }, { quietMs, watchMs })) return;
    this.#askedAt = now;
    void this.#lookAround(waiting || silentMs >= quietMs ? 0 : holdMs);
  }

  /** A followed validator that keeps blocks back is found out by what the others prove. `heldMs`: blocks that are less than so much later than the head it may have been asked to hold. */
  async #lookAround(heldMs: number): Promise<void> {
    const followed = this.#current;
    if (!followed) return;
    const others = this.validators.pool.endpoints.filter((endpoint) => endpoint !== followed.endpoint);
    const headers = await Promise.all(others.map((endpoint) => this.#provedHeader(endpoint).catch(() => undefined)));
    const proved = Math.max(0, ...headers.map((header) => (header && header.timestamp >= this.chain.head.timestamp + heldMs ? header.height : 0)));
    if (proved <= this.chain.head.height) return;
    if (this.#missed.height <= this.chain.head.height) this.#missed = { height: proved, times: 0 };
    // Where others were left for the same blocks, it may be the line. The first buys no time, or it could slow down every block unnoticed.
    const arrived = () => (this.chain.head.height < proved ? Math.min(followed.arrived, this.#missed.times * LARGE_BYTES) : 0);
    whenLate(this.options.timing.behindMs, arrived, () => {
      if (this.#current === followed && !followed.abort.signal.aborted && this.chain.head.height < proved) this.#leave(followed, proved);
    });
  }

  #leave(followed: Followed, proved: number): void {
    this.#missed.times += 1;
    followed.endpoint.lied(performance.now());
    followed.abort.abort(`it is at block ${this.chain.head.height} while block ${proved} is final`);
  }

  /** The certified header of the height that a validator claims; undefined when it is not above the head. */
  async #provedHeader(endpoint: Endpoint): Promise<BlockHeader | undefined> {
    const { requestMs: timeoutMs } = this.options.timing;
    const { height } = await this.validators.askOne(endpoint, { path: '/v1/status', timeoutMs, most: SMALL, read: (body) => statusAnswer(body, 'status') });
    if (height <= this.chain.head.height) return undefined;
    return this.validators.askOne(endpoint, {
      path: `/v1/headers?from=${height}&limit=1`,
      most: SMALL,
      timeoutMs,
      read: (body) => {
        const shown = certifiedHeaders(body, 'headers')[0];
        if (shown?.header.height !== height) throw unverified(`it claims height ${height} and does not show the header`);
        this.chain.prove(shown);
        return shown.header;
      },
    });
  }
}

function codeOf(error: unknown): string {
  return (error as { code?: string }).code ?? 'Unexpected';
}
