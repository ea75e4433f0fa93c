// V8 hashes a long string by its length alone: in a Map, each is compared with all others of that length, and whoever chooses the texts makes a search take milliseconds.
import { sha256Hex } from './hash.js';

const LONGEST_HASHED = 16_383;

/** To find a text by in a Map or a Set. Texts that are not well-formed UTF-16 can share one with others. */
export const keyOfText = (text: string): string => (text.length > LONGEST_HASHED ? sha256Hex(text) : text);
