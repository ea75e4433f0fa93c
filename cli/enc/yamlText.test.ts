import { expect, it } from 'vitest';
import { Document, parse } from 'yaml';
import { yamlText } from './yamlText.js';

it.each([
  ['\tat main\n', 'text: "\\tat main\\n"'],
  ['1_000', 'text: "1_000"'],
  ['0b11', 'text: "0b11"'],
  ['yes', 'text: "yes"'],
  ['a\u2028b\u0092', 'text: "a\\U00002028b\\U00000092"'],
  ['kept\n\n', 'text: |+\n  kept\n'],
  ['plain', 'text: plain'],
])('writes %j so that kubectl reads the same', (text, written) => {
  expect(yamlText(new Document({ text }))).toBe(written);
  expect(parse(`${written}\n`, { version: '1.1' })).toEqual({ text });
});
