// What a JSON text is worth in memory once it is parsed, told from the text: whoever writes it can make that thirty times its length.

/** Parsed, an object takes up to 350 bytes, and its text can have 7 characters. Each counts as so many at least. */
const LEAST_PER_OBJECT = 32;

/** Members whose name is a number, in canonical JSON. V8 keeps them in an array, with up to 30 holes for each. */
export const numberedMembers = (text: string): number => text.match(/"\d+":/g)?.length ?? 0;

/** In characters, of which each takes up to 11 bytes. */
export function weightOfJson(text: string): number {
  let objects = numberedMembers(text);
  for (const opening of '{[') for (let at = text.indexOf(opening); at >= 0; at = text.indexOf(opening, at + 1)) objects++;
  return Math.max(text.length, objects * LEAST_PER_OBJECT);
}
