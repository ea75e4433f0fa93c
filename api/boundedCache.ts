// A cache of the entries used last that takes memory as it fills: with `max`, lru-cache allocates room for all of them at once, megabytes for those of one operator.
import { LRUCache } from 'lru-cache';

type Expiry = Pick<LRUCache.OptionsBase<string, object, unknown>, 'ttl' | 'noUpdateTTL' | 'ttlAutopurge'>;

/** Of at most `most` entries. One counts once more for each 1,024 characters of its key: a tenant's text in it can have megabytes. */
export const boundedCache = <V extends NonNullable<unknown>>(most: number, expiry: Expiry = {}): LRUCache<string, V> => new LRUCache<string, V>({ ...expiry, maxSize: most, sizeCalculation: (_, key) => 1 + (key.length >> 10) });
