import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { parseAnswer, parseMessage } from './parseAnswer.js';

const many = (count: number, item: string): string => `[${Array.from({ length: count }, () => item).join(',')}]`;

it('a long answer is read whatever its texts hold, and not where it holds nothing but values', () => {
  const raw = many(300_000, '{"a":[1,2]}');
  expect(parseAnswer(JSON.stringify([`${raw}\\`]))).toEqual([`${raw}\\`]);
  expect(parseAnswer(many(400_000, '{}'))).toHaveLength(400_000);
  for (const item of ['{}', '0']) expect(() => parseAnswer(many(1_100_000, item))).toThrow('it holds more than 1000000 values');
});

it('is read with some long member names, and with any number of long values, but not with many such names', () => {
  const long = JSON.stringify(`"${'x'.repeat(16_383)}`);
  expect(parseAnswer(many(200, `{${long}:0}`))).toHaveLength(200);
  expect(parseAnswer(many(300, `{"a":${long},"b":0}`))).toHaveLength(300);
  expect(() => parseAnswer(many(300, `{${long} :0}`))).toThrow('too many member names of more than 16383 characters');
});

it('counts the values beside texts, wherever these have quotes and backslashes', async () => {
  await fc.assert(
    fc.property(fc.array(fc.string({ unit: fc.constantFrom(...'"\\,:[{x') }), { minLength: 1 }), (texts) => {
      expect(parseAnswer(JSON.stringify(texts), texts.length)).toEqual(texts);
      expect(() => parseAnswer(JSON.stringify(texts), texts.length - 1)).toThrow('values');
    }),
  );
});

it('counts a name as it is read, however it is written', () => {
  expect(parseAnswer(many(300, `{"${'\\u003c'.repeat(2_750)}":0}`))).toHaveLength(300);
  expect(() => parseMessage(`{"${'\\u003c\\n'.repeat(8_192)}":0}`, 10)).toThrow('a member name');
});

it('a message has no long member name at all', () => {
  const named = (length: number) => JSON.stringify({ ['x'.repeat(length)]: 0 });
  expect(parseMessage(JSON.stringify([named(20_000), JSON.parse(named(16_383))]), 10)).toHaveLength(2);
  expect(() => parseMessage(named(16_384), 10)).toThrow('a member name has more than 16383 characters');
});
