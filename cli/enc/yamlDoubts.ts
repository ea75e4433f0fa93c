// What in a YAML file the library, kubectl and a person would not read alike. Pure.
import { isDeepStrictEqual } from 'node:util';
import { isNode, isScalar, visit, type Document, type Pair, type ParsedNode } from 'yaml';

export interface Doubt {
  /** Into the text. */
  offset: number;
  /** Goes on a sentence that begins with "line 3". */
  what: string;
}

/** A file of a few lines must not become gigabytes by naming itself again and again. */
export const MAX_ALIASES = 100;

const character = ({ 0: found, index }: RegExpExecArray, why: string): Doubt => ({ offset: index, what: `has the character U+${found.charCodeAt(0).toString(16).toUpperCase().padStart(4, '0')}, ${why}` });

/** What follows one in a comment is a member to kubectl, and would be missing in what is signed or tested. Between double quotes, those of Unicode hide nothing. */
export function otherLineEnd(text: string, documents: readonly Document[]): Doubt | undefined {
  const found = [...text.matchAll(/\r(?!\n)|[\u0085\u2028\u2029]/g)];
  if (found.length === 0) return undefined;
  const isQuoted = new Uint8Array(text.length);
  for (const document of documents) visit(document, { Scalar: (_, { type, range }) => void (type === 'QUOTE_DOUBLE' && isQuoted.fill(1, range![0], range![1])) });
  const end = found.find(({ 0: one, index }) => one === '\r' || !isQuoted[index]);
  return end && character(end, 'at which a line ends for kubectl and not for others; end lines with LF or CRLF, and in a text write it as an escape');
}

/** Those that move a terminal's cursor, or turn the order of a line round. */
const STEERING = /(?![\t\n\r\u0085])[\p{Cc}\u202a-\u202e\u2066-\u2069]/u;
const MERGE_TAG = 'tag:yaml.org,2002:merge';

/** Of what is signed: whoever wrote it could show the signer other terms than it has. */
export function misleadingIn(text: string, documents: readonly Document[]): Doubt | undefined {
  const steering = STEERING.exec(text);
  if (steering) return character(steering, 'by which a screen can show another text than there is; remove it, or in a text write it as an escape, as jq -a does with JSON');
  let found: Doubt | undefined;
  for (const document of documents)
    visit(document, {
      Node(place, node) {
        const offset = node.range![0];
        if (place === 'key' && !isScalar(node)) found ??= { offset, what: 'has a key that is no plain text; write it out' };
        if (node.tag !== undefined && !(place === 'key' && node.tag === MERGE_TAG && isScalar(node) && node.source === '<<')) found ??= { offset, what: 'has a tag (!), which not all read alike; leave it out' };
      },
    });
  return found;
}

const isMerge = ({ key }: Pair): boolean => isScalar(key) && (typeof key.value === 'symbol' || (key.value === '<<' && key.type === 'PLAIN'));

/** By the specification the first counts, for kubectl the last. */
export function overwrittenByMerge(document: Document): Doubt | undefined {
  const read = (node: unknown): unknown => (isNode(node) ? node.toJS(document, { maxAliasCount: MAX_ALIASES }) : node);
  let found: Doubt | undefined;
  visit(document, {
    Map(_, { items }) {
      const last = items.findLastIndex(isMerge);
      // Each alias that is read costs a walk through the document.
      if (last < 1) return;
      const before = new Map<string, unknown>();
      for (const pair of items.slice(0, last + 1)) {
        const members = isMerge(pair) ? Object.entries(Object.assign({}, ...[read(pair.value)].flat().toReversed()) as object) : [[String(read(pair.key)), read(pair.value)] as const];
        const [key] = (isMerge(pair) && members.find(([name, value]) => before.has(name) && !isDeepStrictEqual(before.get(name), value))) || [];
        if (key !== undefined) found ??= { offset: (pair.key as ParsedNode).range[0], what: `merges in another "${key}" than stands before it, and kubectl would take the merged one; write one << at the top of its map` };
        for (const [name, value] of members) before.set(name, value);
      }
    },
  });
  return found;
}
