// One object in a YAML or JSON file that a signature is put into: read whole, written back with its comments, and never in the place of another file.
import { realpathSync, statSync, writeFileSync, type Stats } from 'node:fs';
import type { Document } from 'yaml';
import { formatFieldErrors } from '../../api/fieldError.js';
import type { Resource, ResourceByKind } from '../../api/index.js';
import type { Kind } from '../../api/labels.js';
import { writeFault } from '../../api/textFile.js';
import { validateResource } from '../../api/validate/validateResource.js';
import { createFile, disk, replaceFile } from '../../chain/node/storage/durableFile.js';
import { utf8 } from '../../crypto/encoding.js';
import { CliError } from '../bpci/cliError.js';
import { inputName } from '../readInput.js';
import type { Print } from './options.js';
import { yamlDocument } from './yamlInput.js';
import { yamlText } from './yamlText.js';

export interface ObjectFile<R extends Resource> {
  file: string;
  document: Document;
  object: R;
}

/** Throws CliError naming the file and what is wrong: no YAML, another kind, a bad field. */
export function readObjectFile<K extends Kind>(file: string, kind: K): ObjectFile<ResourceByKind[K]> {
  const { document, value } = yamlDocument(file, oneOf(kind));
  return { file, document, object: objectOf(file, value, kind) };
}

/** Of a Proposal or Dispute that is sent with one's own key. Throws CliError. */
export function unsignedIn<K extends 'Proposal' | 'Dispute'>(file: string, value: unknown, kind: K): ResourceByKind[K] {
  const object = objectOf(file, value, kind);
  if (object.spec.signature === undefined) return object;
  throw new CliError(`${inputName(file)}: is signed already, and this would make a second ${kind} without what was added to it; kubectl apply it, or remove spec.signature to begin anew`);
}

const oneOf = (kind: Kind) => `${/^[AEIOU]/.test(kind) ? 'an' : 'a'} ${kind}`;

/** Of its spec, as an empty `signatures:`, which the API server drops. Not further down: evidence keeps its nulls, and they are signed. */
function withoutEmptyMembers(object: Resource): object {
  const { spec } = object as { spec?: unknown };
  return typeof spec === 'object' && spec !== null && !Array.isArray(spec) ? { ...object, spec: Object.fromEntries(Object.entries(spec).filter(([, member]) => member !== null)) } : object;
}

function objectOf<K extends Kind>(file: string, value: unknown, kind: K): ResourceByKind[K] {
  const object = withoutEmptyMembers(value as Resource) as ResourceByKind[K];
  if (object.kind !== kind) throw new CliError(`${inputName(file)}: ${object.kind === undefined ? 'has no kind' : `kind is "${String(object.kind)}"`}, expected ${oneOf(kind)}`);
  const errors = validateResource(object as Resource);
  if (errors.length > 0) throw new CliError(`${inputName(file)}: ${formatFieldErrors(errors)}`);
  return object;
}

/** What was read, for the signer to compare with what the file seems to say: a comment that a screen wraps can pass for a term. */
export const asRead = (members: object): string[] => Object.entries(members).flatMap(([member, value]) => (value === undefined ? [] : [`  ${member}: ${JSON.stringify(value)}`]));

/** To a file, with a line that says so, or to standard output alone. Rejects with CliError. */
export async function writeObjectFile({ file, document }: Pick<ObjectFile<Resource>, 'file' | 'document'>, output: string | undefined, { print, line }: { print: Print; line: string }): Promise<void> {
  const text = checkedText(file, document);
  if (output === undefined || output === '-') return print(text);
  const [there, source] = [statOf(output), statOf(file)];
  if (there?.isFile() && !(there.ino === source?.ino && there.dev === source.dev))
    throw new CliError(`--output ${output}: is there already, and may hold signatures that ${inputName(file)} does not; sign ${output} itself, or name a file that is not there yet`);
  try {
    await write(output, there, `${text}\n`);
  } catch (cause) {
    throw new CliError(`--output ${output}: ${writeFault(cause)}; name a file that can be written`, 2, { cause });
  }
  print(line);
}

/** Whoever signs learns here, not from kubectl, that the object has no room for one more signature. */
function checkedText(file: string, document: Document): string {
  let value: Resource;
  try {
    value = document.toJS() as Resource;
  } catch (cause) {
    throw new CliError(`${inputName(file)}: an alias names what the signature replaces; write out what it stands for`, 2, { cause });
  }
  const errors = validateResource(withoutEmptyMembers(value) as Resource);
  if (errors.length > 0) throw new CliError(`${inputName(file)}: with this signature, ${formatFieldErrors(errors)}`);
  return yamlText(document);
}

const statOf = (file: string): Stats | undefined => statSync(file, { throwIfNoEntry: false });

async function write(output: string, there: Stats | undefined, text: string): Promise<void> {
  if (there === undefined) return createFile(disk, output, utf8(text), 0o644);
  if (there.isFile()) return replaceFile(disk, realpathSync(output), utf8(text), there.mode & 0o777);
  // A device or a pipe, as /dev/stdout.
  writeFileSync(output, text);
}
