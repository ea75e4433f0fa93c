// A cache of the entries used last that takes memory as it fills: with `max`, lru-cache allocates room for all of them at once, megabytes for each of the operator's.
import { LRUCache } from 'lru-cache';

/** Of at most `most` entries. */
export const boundedCache = <V extends object>(most: number): LRUCache<string, V> => new LRUCache<string, V>({ maxSize: most, sizeCalculation: () => 1 });
