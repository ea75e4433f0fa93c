// What time it is for the validators: policies hold by it. By this machine's own clock, which may be wrong, pods would be stopped under agreements that are in force.
import type { ChainClient } from './types.js';

export class ChainClock {
  /** Time of the latest block, ms since the epoch, and when it came, by `uptime`. */
  #block = { time: 0, at: 0 };
  #latest = 0;

  constructor(
    private readonly client: Pick<ChainClient, 'head'>,
    private readonly uptime: () => number = () => performance.now(),
  ) {}

  /** Ms since the epoch; never goes back. To be asked with every block, so that none is taken for younger than it is. */
  readonly now = (): number => {
    const { timestamp } = this.client.head();
    if (timestamp > this.#block.time) this.#block = { time: timestamp, at: this.uptime() };
    this.#latest = Math.max(this.#latest, Math.floor(this.#block.time + this.uptime() - this.#block.at));
    return this.#latest;
  };
}
