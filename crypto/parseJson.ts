// JSON.parse whose values and errors are the same in every version of Node.js, whatever was parsed before: validators have to agree on them, and receipts of protocol version 1 hold the errors.

const COLON = /^Expected ':' after property name in JSON at position (\d+)$/;
/** The end of a member's name that has an escape, and some strings that only look so. */
const ESCAPED_NAME = /\\.[^"\\]*"\s*:/;
const LAST_INDEX = 2 ** 32 - 2;
/** Characters on either side of what is unexpected. */
const CONTEXT = 10;

/** Throws SyntaxError in the words of Node.js 20, which version 0.1.0 runs on. */
export function parseJson(text: string): unknown {
  const value = parseNatively(text);
  // Node.js 24 takes the name "x\t" for "x\\" when it has seen that in a similar object (https://github.com/nodejs/node/issues/63785).
  return text.includes('\\') && ESCAPED_NAME.test(text) ? parseByTokens(text) : value;
}

/** Of valid JSON, however deep. */
function parseByTokens(text: string): unknown {
  const whole: unknown[] = [];
  const open: (unknown[] | Record<string, unknown>)[] = [whole];
  let name: string | undefined;
  for (let at = 0, end = 0; at < text.length; at = end) {
    end = endOfToken(text, at);
    const first = text[at]!;
    if (first === '}' || first === ']') open.pop();
    if (isBetween(first)) continue;
    const value: unknown = first === '{' ? {} : first === '[' ? [] : JSON.parse(text.slice(at, end));
    const parent = open[open.length - 1]!;
    if (Array.isArray(parent)) parent.push(value);
    else if (name === undefined) name = value as string;
    else {
      setMember(parent, name, value);
      name = undefined;
    }
    if (first === '{' || first === '[') open.push(value as unknown[]);
  }
  return whole[0];
}

/** Whether it begins no value, and ends a number or a word. */
const isBetween = (character: string): boolean => character <= ' ' || character === ',' || character === ':' || character === '}' || character === ']';

function endOfToken(text: string, at: number): number {
  const first = text[at]!;
  let last = at;
  if (first === '"') {
    do last = text.indexOf('"', last + 1);
    while (isEscaped(text, last));
  } else if (!isBetween(first) && first !== '{' && first !== '[') while (!isBetween(text[last + 1] ?? ' ')) last++;
  return last + 1;
}

function setMember(object: Record<string, unknown>, name: string, value: unknown): void {
  // For a name such as "1023" V8 makes room for all numbers below, 12 KB for ten bytes of text; not in an object that has had a very large one.
  if (name >= '0' && name < ':' && !Object.hasOwn(object, LAST_INDEX)) {
    object[LAST_INDEX] = 0;
    delete object[LAST_INDEX];
  }
  if (name === '__proto__') Object.defineProperty(object, name, { value, writable: true, enumerable: true, configurable: true });
  else object[name] = value;
}

function parseNatively(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch (cause) {
    // Later versions add line and column, and miss the colon by name after every property; Node.js 20 only after the first of an object.
    const said = (cause as Error).message.replace(/( JSON at position \d+) \(line \d+ column \d+\)$/, '$1');
    const at = COLON.exec(said)?.[1];
    throw new SyntaxError(at === undefined || isFirstProperty(text, Number(at)) ? said : unexpected(text, Number(at)), { cause });
  }
}

/** Whether the property name that ends before `colon` comes first in its object. */
function isFirstProperty(text: string, colon: number): boolean {
  let quote = text.lastIndexOf('"', colon - 1);
  do quote = text.lastIndexOf('"', quote - 1);
  while (isEscaped(text, quote));
  let before = quote - 1;
  while (' \t\n\r'.includes(text[before]!)) before--;
  return text[before] === '{';
}

function isEscaped(text: string, at: number): boolean {
  let backslashes = 0;
  while (text[at - 1 - backslashes] === '\\') backslashes++;
  return backslashes % 2 === 1;
}

function unexpected(text: string, at: number): string {
  const found = text[at];
  if (found === undefined) return 'Unexpected end of JSON input';
  if (found === '"') return `Unexpected string in JSON at position ${at}`;
  if (/[-\d]/.test(found)) return `Unexpected number in JSON at position ${at}`;
  // A short text is shown whole.
  const isCutBefore = text.length > 2 * CONTEXT && at >= CONTEXT;
  const isCutAfter = text.length > 2 * CONTEXT && at + CONTEXT < text.length;
  const shown = text.slice(isCutBefore ? at - CONTEXT : 0, isCutAfter ? at + CONTEXT : undefined);
  return `Unexpected token '${found}', ${isCutBefore ? '...' : ''}"${shown}"${isCutAfter ? '...' : ''} is not valid JSON`;
}
