// JSON is read, and what is wrong with it is said, as by Node.js 20, whichever version runs this.
import * as fc from 'fast-check';
import { expect, it, onTestFinished, vi } from 'vitest';
import { importBuilt, runBuilt } from '../api/testing/runBuilt.js';
import { parseJson } from './parseJson.js';

it.each([
  ['{"a":', 'Unexpected end of JSON input'],
  ['{a', "Expected property name or '}' in JSON at position 1"],
  ['{"a" 1}', "Expected ':' after property name in JSON at position 5"],
  ['[{"b\\"" }]', "Expected ':' after property name in JSON at position 8"],
  ['{"a":1,"b"', 'Unexpected end of JSON input'],
  ['{"a":1, "b" "c"}', 'Unexpected string in JSON at position 12'],
  ['{"a":1,"b"-2}', 'Unexpected number in JSON at position 10'],
  ['{"a":1,"b\\\\"}', 'Unexpected token \'}\', "{"a":1,"b\\\\"}" is not valid JSON'],
  ['{"a":1,"b"},"and so on"', 'Unexpected token \'}\', ..."{"a":1,"b"},"and so "... is not valid JSON'],
  ['{"a":"for a while","b"},"and so on"', 'Unexpected token \'}\', ..."while","b"},"and so "... is not valid JSON'],
  ['{"a":"for a while","b"}', 'Unexpected token \'}\', ..."while","b"}" is not valid JSON'],
  ['1 2', 'Unexpected non-whitespace character after JSON at position 2'],
])('%s: %s', (text, message) => {
  expect(() => parseJson(text)).toThrow(new SyntaxError(message));
});

it('reads JSON', () => {
  expect(parseJson('{"a":[1]}')).toEqual({ a: [1] });
});

it.each(['x\t', 'x"', 'x\\y', 'x\\"', '\u0001:', '"x'])('takes the name %j for no other that was read before', (name) => {
  const [text, parse] = [JSON.stringify({ b: 1, [name]: 2 }).replace(':2', ' \n:2'), JSON.parse];
  // As Node.js 24 does once it has read such an object.
  const misreading = vi.spyOn(JSON, 'parse').mockImplementation((one) => (one === text ? { b: 1, 'x\\': 2 } : parse(one)));
  onTestFinished(() => misreading.mockRestore());
  expect(parseJson(text)).toEqual({ b: 1, [name]: 2 });
});

it('reads whatever stands beside a name with an escape', async () => {
  const tricky = fc.string({ unit: fc.constantFrom('\\', '"', ':', ',', '{', ']', '\n', ' ', 'x') });
  await fc.assert(
    fc.property(fc.oneof(fc.jsonValue(), fc.dictionary(tricky, fc.array(tricky))), fc.nat(2), (value, indent) => {
      const text = JSON.stringify([{ '\n': value }, value], null, indent);
      expect(JSON.stringify(parseJson(text), null, indent)).toBe(text);
    }),
  );
});

it('keeps __proto__ a member, the last of two of a name, and any depth, beside a name with an escape', () => {
  expect(Object.entries(parseJson('{"a":1,"__proto__":{"b":-0},"\\n":1e400,"\\u0061":2}') as object)).toEqual([['a', 2], ['__proto__', { b: -0 }], ['\n', Infinity]]);
  expect(parseJson(`${'['.repeat(100_000)}{"\\n":1}${']'.repeat(100_000)}`)).toHaveLength(1);
});

it('keeps names that are numbers beside a name with an escape, and takes little memory for them', () => {
  expect(JSON.stringify(parseJson('{"\\n":0,"4294967294":1,"7":2,"07":3}'))).toBe('{"7":2,"4294967294":1,"\\n":0,"07":3}');
  const program = String.raw`
    const { parseJson } = ${importBuilt('crypto/parseJson.js')};
    console.log(parseJson('[' + '{"1023":0},'.repeat(25000) + '{"\\n":0}]').length);`;
  const { status, stdout } = runBuilt(program, ['--max-old-space-size=64']);
  expect({ status, stdout }).toEqual({ status: 0, stdout: '25001\n' });
});
