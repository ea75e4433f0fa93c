import path from 'node:path';
import { describe, expect, it } from 'vitest';
import { CliError } from '../bpci/cliError.js';
import { temporaryFolder } from './testing/temporaryFolder.js';
import { yamlDocument, yamlDocuments } from './yamlInput.js';

const file = (text: string) => path.join(temporaryFolder({ 'a.yaml': text }), 'a.yaml');

describe('yamlDocuments', () => {
  it.each<[string, string, unknown[]]>([
    ['every document that holds something', '---\na: 1\n---\n# a comment alone\n---\nb: 2\n', [{ a: 1 }, { b: 2 }]],
    ['line ends of Windows', 'a: 1\r\nb: |\r\n  x\r\n', [{ a: 1, b: 'x\n' }]],
    ['JSON', '{"a": [1]}', [{ a: [1] }]],
    ['JSON objects that follow one another', '{"a": "\\"}{"}{"b": [{}, {}]}\n{\n  "c": 3\n}\n', [{ a: '"}{' }, { b: [{}, {}] }, { c: 3 }]],
    ['JSON, and nothing of a comment after it', '{"a": 1}\n# formerly: {} {"a": 2}', [{ a: 1 }]],
    ['YAML after JSON', '{"a": 1}\n---\nb: x}{y', [{ a: 1 }, { b: 'x}{y' }]],
    ['merged maps, as the API server gets them', 'base: &base { privileged: true }\nown: { <<: *base, name: a }', [{ base: { privileged: true }, own: { privileged: true, name: 'a' } }]],
    ['yes and no as kubectl does, and no more of YAML 1.1', 'a: [yes, Off, N, "no", not, 12:30, 2026-01-01T00:00:00Z]', [{ a: [true, false, false, 'no', 'not', '12:30', '2026-01-01T00:00:00Z'] }]],
    ['the last of a key that is there twice, as charts render labels', 'a: 1\na: 2', [{ a: 2 }]],
    ['digits in groups', 'a: [100_000, _1, "1_0"]', [{ a: [100_000, '_1', '1_0'] }]],
    ['numbers of other bases', 'a: [0644, -0_10, 0o17, 0X1F, 0b101, 0, 089, "0644", 0x]', [{ a: [420, -8, 15, 31, 5, 0, 89, '0644', '0x'] }]],
    ['a key that overrides a merged one, or repeats it', 'a: { <<: [{ x: 1, z: 1 }, { z: 2 }], x: 2 }\nb: { x: [1], <<: { x: [1] } }', [{ a: { x: 2, z: 1 }, b: { x: [1] } }]],
    ['a separator of lines in JSON', '{"a": "x\u2028y"}', [{ a: 'x\u2028y' }]],
    ['an empty file', '', []],
  ])('reads %s', (_name, text, values) => expect(yamlDocuments('FILE', file(text)).map(({ value }) => value)).toEqual(values));

  const bomb = Array.from({ length: 9 }, (_, i) => `a${i}: &a${i} [${i === 0 ? 'x' : Array(9).fill(`*a${i - 1}`).join(', ')}]`).join('\n');
  it.each([
    ['half a document', 'a: [1', /a\.yaml: is neither YAML nor JSON: .* at line 1, column \d+$/],
    ['a member that a carriage return hides in a comment', 'a: 1\n#\rmaxReplicas: 5\n', /a\.yaml: line 2 has the character U\+000D, /],
    ['the same by a separator of lines', 'a: 1\n#\u2028maxReplicas: 5\n', /line 2 has the character U\+2028, /],
    ['a merge over what stands before it', 'a: &a { privileged: true }\nb:\n  privileged: false\n  <<: *a', /line 4 merges in another "privileged" than stands before it/],
    ['a second merge over the first', '<<: { x: 1 }\n<<: [{ x: 2 }]', /line 2 merges in another "x"/],
    ['an alias of nothing', 'a: *b', /a\.yaml: Unresolved alias/],
    ['a file that names itself without end', bomb, /Excessive alias count/],
  ])('refuses %s in one line', (_name, text, message) => {
    expect(() => yamlDocuments('FILE', file(text))).toThrow(CliError);
    expect(() => yamlDocuments('FILE', file(text))).toThrow(message);
  });

  it.each([
    ['an escape that paints over a line', 'a: [EU, US]\n#\x1b[A\x1b[2Ka: [EU]', /line 2 has the character U\+001B, /],
    ['a line that is turned round', 'a: x\u202ey', /line 1 has the character U\+202E, /],
    ['a merge behind a tag', 'a: 1\n! "<<": { a: 2 }', /line 2 has a tag/],
    ['a key that is there twice by an alias', '&k a: 1\n*k : 2', /line 2 has a key that is no plain text/],
  ])('refuses %s in what is to be signed', (_name, text, message) => expect(() => yamlDocument(file(text), 'a case')).toThrow(message));

  it('takes a merge as yq writes it', () => expect(yamlDocument(file('!!merge <<: { a: 1 }\nb: 2'), 'a case').value).toEqual({ a: 1, b: 2 }));

  it('refuses a key that is there twice in what is to be signed', () => {
    expect(() => yamlDocument(file('a: 1\na: 2'), 'a case')).toThrow(/Map keys must be unique at line 2, column 1$/);
  });

  it('writes a document back so that kubectl reads the same', () => {
    const { document } = yamlDocument(file('a: yes\n'), 'a case');
    document.set('b', 'no');
    expect(String(document)).toMatch(/^a: (yes|true)\nb: "no"\n$/);
  });

  it('gives the one document of a file, or says how many there are', () => {
    expect(yamlDocument(file('---\na: 1\n'), 'a case').value).toEqual({ a: 1 });
    expect(() => yamlDocument(file(''), 'a case')).toThrow(/is empty, expected a case/);
    expect(() => yamlDocument(file('a: 1\n---\nb: 1'), 'a case')).toThrow(/holds 2 documents; put a case into a file of its own/);
  });
});
