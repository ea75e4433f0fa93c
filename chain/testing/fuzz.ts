// How much the fuzzing tests try: a fixed number each in the test run, as much as fits the seconds given in `make fuzz`; and changed bytes to try.
import * as fc from 'fast-check';
import { inject } from 'vitest';

declare module 'vitest' {
  interface ProvidedContext {
    /** Of each fuzzing test; 0 = a fixed number of tries. */
    fuzzSeconds: number;
  }
}
const seconds = inject('fuzzSeconds');

/** Milliseconds for vitest. */
export const FUZZ_TIMEOUT_MS = (seconds + 30) * 1_000;

export function fuzzing(runs: number): fc.Parameters<unknown> {
  return seconds > 0 ? { numRuns: Number.MAX_SAFE_INTEGER, plugins: [fc.interruptAfterTimeLimit(seconds * 1_000)] } : { numRuns: runs };
}

/** One of the samples with some bytes exchanged, left out, repeated or put in. */
export function damaged(samples: readonly Uint8Array[]): fc.Arbitrary<Buffer> {
  const edit = fc.record({ kind: fc.constantFrom('set', 'cut', 'repeat', 'insert'), at: fc.nat(), length: fc.nat(64), bytes: fc.uint8Array({ maxLength: 8 }) });
  return fc.tuple(fc.constantFrom(...samples), fc.array(edit, { maxLength: 5 })).map(([sample, edits]) =>
    edits.reduce((bytes, { kind, at, length, bytes: put }) => {
      const from = at % (bytes.length + 1);
      const [head, middle, tail] = [bytes.subarray(0, from), bytes.subarray(from, from + length), bytes.subarray(from + length)];
      if (kind === 'cut') return Buffer.concat([head, tail]);
      if (kind === 'repeat') return Buffer.concat([head, middle, middle, tail]);
      if (kind === 'insert') return Buffer.concat([head, put, middle, tail]);
      return Buffer.concat([head, put, bytes.subarray(Math.min(bytes.length, from + put.length))]);
    }, Buffer.from(sample)),
  );
}

export type Json = null | boolean | number | string | Json[] | { [key: string]: Json };

/** JSON of any kind, and what is often at the edge of what is allowed. */
export const wild = fc.oneof(
  fc.jsonValue() as fc.Arbitrary<Json>,
  fc.constantFrom<Json>(null, -1, 0, 1, 2 ** 32, 2 ** 53, 1e308, '', '00'.repeat(32), [], {}, 'proposal', 'roundChange'),
);
/** Where `changed` goes, from the outermost value inwards. */
export const turns = fc.array(fc.nat(), { minLength: 1, maxLength: 6 });

/** The value with one place in it, chosen by the numbers, exchanged. */
export function changed(value: Json, [turn = 0, ...rest]: number[], by: Json): Json {
  if (rest.length === 0 || typeof value !== 'object' || value === null) return by;
  if (Array.isArray(value)) return value.length === 0 ? [by] : value.map((item, i) => (i === turn % value.length ? changed(item, rest, by) : item));
  const keys = Object.keys(value);
  const key = keys[turn % Math.max(1, keys.length)];
  return key === undefined ? by : { ...value, [key]: changed(value[key]!, rest, by) };
}
