// YAML and JSON files as kubectl reads them; whatever is wrong with one ends the command with a line that names file and place.
import { isDeepStrictEqual } from 'node:util';
import { isNode, isScalar, parseAllDocuments, visit, type Document, type Pair, type ParsedNode, type ScalarTag, type YAMLError } from 'yaml';
import { CliError } from '../bpci/cliError.js';
import { inputName, readInput } from '../readInput.js';

export interface YamlDocument {
  document: Document<ParsedNode>;
  value: unknown;
}

export interface Reading {
  /** Of what is signed for: it must say nothing twice. */
  uniqueKeys?: boolean;
}

/** A file of a few lines must not become gigabytes by naming itself again and again. */
const MAX_ALIASES = 100;

/** Of YAML 1.1, which kubectl reads; the library's mode for that would also turn 12:30 into a number and times into dates. */
const FORMER_BOOLEANS = ([[/^(?:[Yy](?:es)?|YES|[Oo]n|ON)$/, true], [/^(?:[Nn]o?|NO|[Oo]ff|OFF)$/, false]] as const)
  .map(([test, value]): ScalarTag => ({ tag: 'tag:yaml.org,2002:bool', default: true, test, resolve: () => value }));

const GROUPED_DIGITS: ScalarTag = { tag: 'tag:yaml.org,2002:int', default: true, test: /^[-+]?[1-9]\d*_[\d_]*$/, resolve: (text) => Number(text.replaceAll('_', '')) };

/** As the modes of files are written. */
const OTHER_BASES: ScalarTag = {
  tag: 'tag:yaml.org,2002:int',
  default: true,
  test: /^[-+]?0(?:o?_*[0-7][0-7_]*|x_*[\da-f][\da-f_]*|b_*[01][01_]*)$/i,
  resolve: (text) => (text.startsWith('-') ? -1 : 1) * Number(text.replaceAll(/[-+_]/g, '').replace(/^0(?=\d)/, '0o')),
};

const STRING_OR_SEAM = /"[^"\\]*(?:\\.[^"\\]*)*"|\}(?=\s*\{)/g;
/** JSON objects that follow one another, as jq prints them, become documents. */
const separated = (text: string): string => (/^\s*\{\s*"/.test(text) && !/^---/m.test(text) ? text.replaceAll(STRING_OR_SEAM, (found) => (found === '}' ? '}\n---\n' : found)) : text);

/** Without those that hold nothing. As for kubectl, `<<` merges, `yes` is true, and of a key that is there twice the last counts. Throws CliError. */
export function yamlDocuments(flag: string, file: string, { uniqueKeys = false }: Reading = {}): YamlDocument[] {
  const text = separated(readInput(flag, file));
  const fault = (offset: number, what: string) => new CliError(`${inputName(file)}: line ${text.slice(0, offset).split('\n').length} ${what}`);
  const documents = parseAllDocuments(text, { merge: true, customTags: (own) => [OTHER_BASES, ...own, ...FORMER_BOOLEANS, GROUPED_DIGITS], uniqueKeys });
  const end = otherLineEnd(text, documents);
  if (end) throw fault(end.index, `has the character U+${end[0].charCodeAt(0).toString(16).toUpperCase().padStart(4, '0')}, at which a line ends for kubectl and not for others; end lines with LF or CRLF, and in a text write it as an escape`);
  return [...documents]
    .map((document) => {
      const [error] = document.errors;
      if (error) throw new CliError(`${inputName(file)}: is neither YAML nor JSON: ${described(error)}`);
      const value = valueOf(file, document);
      const merged = overwrittenByMerge(document);
      if (merged) throw fault(merged.offset, `merges in another "${merged.key}" than stands before it, and kubectl would take the merged one; write one << at the top of its map`);
      return { document, value };
    })
    .filter(({ value }) => value !== null && value !== undefined);
}

/** Of a file that holds one document, which is called `what`. Throws CliError. */
export function yamlDocument(file: string, what: string): YamlDocument {
  const found = yamlDocuments('FILE', file, { uniqueKeys: true });
  if (found.length === 1) return found[0]!;
  throw new CliError(`${inputName(file)}: ${found.length === 0 ? `is empty, expected ${what}` : `holds ${found.length} documents; put ${what} into a file of its own`}`);
}

/** What follows one in a comment is a member to kubectl, and would be missing in what is signed or tested. Between double quotes, those of Unicode hide nothing. */
function otherLineEnd(text: string, documents: readonly Document[]): RegExpExecArray | undefined {
  const found = [...text.matchAll(/\r(?!\n)|[\u0085\u2028\u2029]/g)];
  if (found.length === 0) return undefined;
  const isQuoted = new Uint8Array(text.length);
  for (const document of documents) visit(document, { Scalar: (_, { type, range }) => void (type === 'QUOTE_DOUBLE' && isQuoted.fill(1, range![0], range![1])) });
  return found.find(({ 0: end, index }) => end === '\r' || !isQuoted[index]);
}

const isMerge = ({ key }: Pair): boolean => isScalar(key) && typeof key.value === 'symbol';

/** By the specification the first counts, for kubectl the last. */
function overwrittenByMerge(document: Document): { key: string; offset: number } | undefined {
  const read = (node: unknown): unknown => (isNode(node) ? node.toJS(document, { maxAliasCount: MAX_ALIASES }) : node);
  let found: { key: string; offset: number } | undefined;
  visit(document, {
    Map(_, { items }) {
      const before = new Map<string, unknown>();
      for (const pair of items.slice(0, items.findLastIndex(isMerge) + 1)) {
        const members = isMerge(pair) ? Object.entries(Object.assign({}, ...[read(pair.value)].flat().toReversed()) as object) : [[String(read(pair.key)), read(pair.value)] as const];
        const [key] = (isMerge(pair) && members.find(([name, value]) => before.has(name) && !isDeepStrictEqual(before.get(name), value))) || [];
        if (key !== undefined) found ??= { key, offset: (pair.key as ParsedNode).range[0] };
        for (const [name, value] of members) before.set(name, value);
      }
    },
  });
  return found;
}

/** "…: at line 3, column 1", without the excerpt that follows. */
const described = ({ message }: YAMLError): string => message.split('\n')[0]!.replace(/:$/, '');

function valueOf(file: string, document: Document): unknown {
  try {
    return document.toJS({ maxAliasCount: MAX_ALIASES });
  } catch (cause) {
    throw new CliError(`${inputName(file)}: ${(cause as Error).message}`, 2, { cause });
  }
}
