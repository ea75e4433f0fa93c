// YAML and JSON files as kubectl reads them; whatever is wrong with one ends the command with a line that names file and place.
import { parseAllDocuments, type Document, type ParsedNode, type ScalarTag, type YAMLError } from 'yaml';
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

const STRING_OR_SEAM = /"[^"\\]*(?:\\.[^"\\]*)*"|\}(?=\s*\{)/g;
/** JSON objects that follow one another, as jq prints them, become documents. */
const separated = (text: string): string => (/^\s*\{\s*"/.test(text) && !/^---/m.test(text) ? text.replaceAll(STRING_OR_SEAM, (found) => (found === '}' ? '}\n---\n' : found)) : text);

/** Without those that hold nothing. As for kubectl, `<<` merges, `yes` is true, and of a key that is there twice the last counts. Throws CliError. */
export function yamlDocuments(flag: string, file: string, { uniqueKeys = false }: Reading = {}): YamlDocument[] {
  const documents = parseAllDocuments(separated(readInput(flag, file)), { merge: true, customTags: [...FORMER_BOOLEANS, GROUPED_DIGITS], uniqueKeys });
  return (Array.isArray(documents) ? documents : [])
    .map((document) => {
      const [error] = document.errors;
      if (error) throw new CliError(`${inputName(file)}: is neither YAML nor JSON: ${described(error)}`);
      return { document, value: valueOf(file, document) };
    })
    .filter(({ value }) => value !== null && value !== undefined);
}

/** Of a file that holds one document, which is called `what`. Throws CliError. */
export function yamlDocument(file: string, what: string): YamlDocument {
  const found = yamlDocuments('FILE', file, { uniqueKeys: true });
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
