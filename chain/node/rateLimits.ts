// How much a validator takes from an account that is not one of the cluster's programs: token buckets (RFC 3290, 5.1.3), for fees are too low to keep anybody from filling disks and heap (ADR 32).
import { boundedCache } from '../../api/boundedCache.js';
import { DAY_MS } from '../../api/durations.js';

const [KIB, MIB] = [2 ** 10, 2 ** 20];
/** What a transaction counts beside its own bytes, by what it makes. */
const BYTES_OF = {
  /** With its indices and a few records. */
  receipt: 4 * KIB,
  /** A record for each party, and up to three versions of the policy set, each of which lists all its members. */
  agreement: 512 * KIB,
  /** It has a bucket of its own from then on. */
  account: 4 * MIB,
};

interface Rate {
  burst: number;
  perDay: number;
}
/** Of a party; and of all strangers together, for what they send beyond their own. */
const LARGE: Rate = { burst: 64 * MIB, perDay: 16 * MIB };
/** Of a stranger, whatever the others send. */
const SMALL: Rate = { burst: 256 * KIB, perDay: 32 * KIB };
const ALL_STRANGERS = '';

export interface Sent {
  sender: string;
  /** Anybody can open such accounts, and any number of them. */
  isStranger: boolean;
  makes: keyof typeof BYTES_OF;
  bytes: number;
}

export class RateLimits {
  /** When each bucket is full again, by `now`. */
  readonly #fullAt = boundedCache<number>(10_000);

  constructor(private readonly now = (): number => performance.now()) {}

  /** 0: it is taken, and counted. Otherwise the milliseconds until it would be. */
  take({ sender, isStranger, makes, bytes }: Sent): number {
    const cost = bytes + BYTES_OF[makes];
    if (!isStranger) return this.#takeFrom(sender, LARGE, cost);
    const own = this.#takeFrom(sender, SMALL, cost);
    return own === 0 ? 0 : Math.min(own, this.#takeFrom(ALL_STRANGERS, LARGE, cost));
  }

  #takeFrom(bucket: string, { burst, perDay }: Rate, cost: number): number {
    if (cost > burst) return Infinity;
    const [now, msOf] = [this.now(), (bytes: number) => Math.round((bytes * DAY_MS) / perDay)];
    const fullAt = Math.max(now, this.#fullAt.get(bucket) ?? now) + msOf(cost);
    const wait = Math.max(0, fullAt - now - msOf(burst));
    if (wait === 0) this.#fullAt.set(bucket, fullAt);
    return wait;
  }
}
