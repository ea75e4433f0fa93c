// YAML and JSON files as kubectl reads them; whatever is wrong with one ends the command with a line that names file and place.
import { parseAllDocuments, type Document, type ParsedNode, type ScalarTag, type YAMLError } from 'yaml';
import { CliError } from '../bpci/cliError.js';
import { inputName, readInput } from '../readInput.js';
import { MAX_ALIASES, misleadingIn, otherLineEnd, overwrittenByMerge, type Doubt } from './yamlDoubts.js';

export interface YamlDocument {
  document: Document<ParsedNode>;
  value: unknown;
}

export interface Reading {
  /** What is signed for must say nothing twice, and be what a person sees. */
  isSigned?: boolean;
}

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
function separated(text: string): string {
  if (!/^\s*\{\s*"/.test(text)) return text;
  const pieces = text.replaceAll(STRING_OR_SEAM, (found) => (found === '}' ? '}\0' : found)).split('\0');
  try {
    for (const piece of pieces) JSON.parse(piece);
    return pieces.join('\n---\n');
  } catch {
    // It is YAML, where that may be a comment.
    return text;
  }
}

/** Without those that hold nothing. As for kubectl, `<<` merges, `yes` is true, and of a key that is there twice the last counts. Throws CliError. */
export function yamlDocuments(flag: string, file: string, { isSigned = false }: Reading = {}): YamlDocument[] {
  const text = separated(readInput(flag, file));
  const refuse = (doubt: Doubt | undefined): void => {
    if (doubt) throw new CliError(`${inputName(file)}: line ${text.slice(0, doubt.offset).split('\n').length} ${doubt.what}`);
  };
  const documents = parseAllDocuments(text, { merge: true, customTags: (own) => [OTHER_BASES, ...own, ...FORMER_BOOLEANS, GROUPED_DIGITS], uniqueKeys: isSigned });
  refuse(otherLineEnd(text, documents) ?? (isSigned ? misleadingIn(text, documents) : undefined));
  return [...documents]
    .map((document) => {
      const [error] = document.errors;
      if (error) throw new CliError(`${inputName(file)}: is neither YAML nor JSON: ${described(error)}`);
      const value = valueOf(file, document);
      refuse(overwrittenByMerge(document));
      return { document, value };
    })
    .filter(({ value }) => value !== null && value !== undefined);
}

/** Of a file that holds one document, which is called `what`. Throws CliError. */
export function yamlDocument(file: string, what: string): YamlDocument {
  const found = yamlDocuments('FILE', file, { isSigned: true });
  if (found.length === 1) return found[0]!;
  throw new CliError(`${inputName(file)}: ${found.length === 0 ? `is empty, expected ${what}` : `holds ${found.length} documents; put ${what} into a file of its own`}`);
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
