// Lets only so many bodies be read and in work at once as the memory holds: anybody who may create pods can send as many as the API server passes on, and parsed, one can take thirty times its length.
import { weightOfJson } from '../api/weightOfJson.js';
import { Room, type Asker } from './room.js';

/** Most pods are a tenth of it. */
const SHORT_BYTES = 128 * 1024;
const LONG_BYTES_TOGETHER = 4 * 1024 * 1024;
/** Most pods weigh less. */
const LIGHT = 16 * 1024;
/** Of ordinary short bodies; and of heavy ones, which weigh more than one can be long, and keep no others waiting. A pod keeps its room for seconds while it waits for its turn. */
const WEIGHT_TOGETHER = 16 * 1024 * 1024;

export interface Incoming {
  /** Undefined where it does not say, and may send anything. */
  length: number | undefined;
  asker: Asker;
  /** Undefined where there is none. */
  read: () => Promise<Buffer | undefined>;
  work: (body: Buffer | undefined) => Promise<void>;
}

/** Long ones wait before they are read. Short ones wait afterwards, as bytes outside the heap, so that who sends slowly keeps none of them waiting; light ones never do. */
export function inRooms(): (incoming: Incoming) => Promise<void> {
  const [long, ordinary, heavy] = [new Room(LONG_BYTES_TOGETHER), new Room(WEIGHT_TOGETHER), new Room(WEIGHT_TOGETHER)];
  return async ({ length = LONG_BYTES_TOGETHER, asker, read, work }) => {
    if (length > SHORT_BYTES) return long.through(length, asker, () => read().then(work));
    const body = await read();
    const weight = body ? weightOfJson(body.toString('latin1')) : 0;
    return weight <= LIGHT ? work(body) : (weight > SHORT_BYTES ? heavy : ordinary).through(weight, asker, () => work(body));
  };
}
