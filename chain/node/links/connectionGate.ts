// How many connections may be in their handshake at once, and how many handshakes may begin in a second, in all and from one address, so that garbage stays cheap.
import { performance } from 'node:perf_hooks';

const MAX_HANDSHAKES = 128;
const MAX_HANDSHAKES_PER_ADDRESS = 32;
/** In one second: a handshake costs up to 2 ms, whoever is at the other end. */
const MAX_BEGUN = 256;
const MAX_BEGUN_PER_ADDRESS = 32;
const SECOND_MS = 1_000;

export class ConnectionGate {
  readonly #byAddress = new Map<string, number>();
  #all = 0;
  /** By address, since the present second began. */
  readonly #begun = new Map<string, number>();
  #begunInAll = 0;
  #second = 0;

  constructor(
    private readonly max = MAX_HANDSHAKES,
    private readonly maxPerAddress = MAX_HANDSHAKES_PER_ADDRESS,
    private readonly now: () => number = () => performance.now(),
  ) {}

  /** False: close the connection at once. True: call release when its handshake is over. */
  admit(address: string): boolean {
    if (this.#all >= this.max || this.isFullFor(address)) return false;
    this.#byAddress.set(address, (this.#byAddress.get(address) ?? 0) + 1);
    this.#all += 1;
    return true;
  }

  /** Whatever room there is for others. */
  isFullFor(address: string): boolean {
    return (this.#byAddress.get(address) ?? 0) >= this.maxPerAddress;
  }

  release(address: string): void {
    const here = this.#byAddress.get(address) ?? 0;
    if (here === 0) return;
    this.#all -= 1;
    if (here === 1) this.#byAddress.delete(address);
    else this.#byAddress.set(address, here - 1);
  }

  /** False: it has had its handshakes of this second. Asked when one is about to cost something: what sends garbage takes nobody's place. */
  mayBegin(address: string): boolean {
    const now = this.now();
    if (now - this.#second >= SECOND_MS) {
      this.#second = now;
      this.#begun.clear();
      this.#begunInAll = 0;
    }
    const here = this.#begun.get(address) ?? 0;
    if (this.#begunInAll >= MAX_BEGUN || here >= MAX_BEGUN_PER_ADDRESS) return false;
    this.#begunInAll += 1;
    this.#begun.set(address, here + 1);
    return true;
  }
}
