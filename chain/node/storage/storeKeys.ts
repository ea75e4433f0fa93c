// Texts as keys of the store: lmdb keeps characters below 5 for itself, and gives a longer key that holds one back as something else.

/** Stands before each of them, itself included, which is then moved up among the letters. */
const ESCAPE = '\x05';
const TAKEN = /[\0-\x05]/;
const SHIFT = 0x40;
/** lmdb throws at a key above 1,978 bytes; this leaves room for the numbers and prefixes that go with a text. */
export const MAX_KEY_BYTES = 1_900;

/** Texts without such characters are their own keys. */
export function keyOfText(text: string): string {
  return TAKEN.test(text) ? text.replace(/[\0-\x05]/g, (taken) => ESCAPE + String.fromCharCode(taken.charCodeAt(0) + SHIFT)) : text;
}

export function textOfKey(key: string): string {
  return key.includes(ESCAPE) ? key.replace(/\x05(.)/g, (_, moved: string) => String.fromCharCode(moved.charCodeAt(0) - SHIFT)) : key;
}
