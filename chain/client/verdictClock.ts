// The time that a verdict is given at. It is this machine's, which also runs through a halt; but where validators refuse that, the chain's.
import { VERDICT_WINDOW_MS } from '../types.js';
import { ChainClock } from './chainClock.js';
import { ChainError } from './chainError.js';
import type { ChainClient } from './types.js';

/** More than blocks are late, and less than validators take. */
const APART_MS = VERDICT_WINDOW_MS / 2;
const WARN_EVERY_MS = 60_000;
const areApart = (a: number, b: number) => Math.abs(a - b) > APART_MS;

export interface ClockSources {
  client: Pick<ChainClient, 'head' | 'onBlock'>;
  logger: { warn(message: string, fields: { code: string }): unknown };
  /** Ms since the epoch. */
  own?: () => number;
  uptime?: () => number;
}

/** Validators hold every verdict against their own clocks. So none is recorded by a wrong time, and the next refusal turns this back. */
export class VerdictClock {
  readonly #own: () => number;
  readonly #chain: () => number;
  #goesByChain = false;
  #warnedAt = -Infinity;

  constructor(private readonly sources: ClockSources) {
    this.#own = sources.own ?? (() => Date.now());
    this.#chain = new ChainClock(sources.client, sources.uptime).now;
    sources.client.onBlock(() => void this.#chain());
  }

  /** Ms since the epoch. */
  readonly now = (): number => {
    this.#goesByChain &&= areApart(this.#own(), this.#chain());
    return this.#goesByChain ? this.#chain() : this.#own();
  };

  /** To be told why a verdict of that `time` was not taken. True where it has another time now, so that it is of use to decide anew. */
  refused(error: unknown, time: number): boolean {
    // What f validators or fewer say may be a lie.
    if (!(error instanceof ChainError) || error.code !== 'Refused' || error.details.refusal?.code !== 'StaleVerdict') return false;
    // Another request was refused first, or the clock has been set.
    if (areApart(this.now(), time)) return true;
    if (!areApart(this.#own(), this.#chain())) return false;
    this.#goesByChain = !this.#goesByChain;
    if (this.#goesByChain) this.#warn();
    return true;
  }

  /** Where validators refuse both times, as in a halt from before the start, it turns with every verdict. */
  #warn(): void {
    if (this.#chain() < this.#warnedAt + WARN_EVERY_MS) return;
    this.#warnedAt = this.#chain();
    const aheadS = Math.round((this.#own() - this.#chain()) / 1_000);
    this.sources.logger.warn(`this machine's clock is ${Math.abs(aheadS)} s ${aheadS > 0 ? 'ahead of' : 'behind'} the time of the blocks, by which verdicts are given until it is set`, { code: 'ClockOff' });
  }
}
