// JSON that a validator or a kubelet sent: {} takes thirty times its length in memory, so 16 MiB of nothing else would end a client, each time that it is started again.

/** Members count twice, for their name. The longest true answers have a third of them, for most of what is in them are hashes and texts. */
const MOST_VALUES = 1_000_000;
/** V8 keeps all member names in one table, and compares a longer one with every other of its length: 4,000 took 42 s. */
const LONG_NAME = 16_383;
/** What those cost that 4 MiB can hold. */
const MOST_COMPARED = 2 ** 30;

const [QUOTE, COMMA, COLON, BRACKET, BACKSLASH, BRACE, U] = [...'",:[\\{u'].map((character) => character.charCodeAt(0));

export class TooManyValues extends SyntaxError {}

/** Throws SyntaxError. A million values can also take a second: who has others waiting allows fewer. */
export function parseAnswer(text: string, most = MOST_VALUES, parse: (text: string) => unknown = JSON.parse): unknown {
  if (text.length > most && costOf(text, most) > MOST_COMPARED) throw new SyntaxError(`it holds too many member names of more than ${LONG_NAME} characters`);
  return parse(text);
}

/** The same where no member name is the sender's to choose, and many can be sent. */
export function parseMessage(text: string, most: number): unknown {
  if (text.length > Math.min(most, LONG_NAME) && costOf(text, most) > 0) throw new SyntaxError(LONG_NAME_FAULT);
  return JSON.parse(text);
}

export const LONG_NAME_FAULT = `a member name has more than ${LONG_NAME} characters`;
/** Of JSON. Until what is parsed of it is collected, such a name slows the parsing of others. */
export const hasLongName = (text: string): boolean => text.length > LONG_NAME && costOf(text, Infinity) > 0;

/** Of its long names: their number times their characters. Throws TooManyValues beyond `most`. */
function costOf(text: string, most: number): number {
  let [values, longNames, characters, textAt, lastText] = [0, 0, 0, 0, 0];
  for (let at = 0; at < text.length && values <= most; at++) {
    const character = text.charCodeAt(at);
    if (character === QUOTE) {
      textAt = at + 1;
      lastText = lengthOfText(text, textAt);
      at += lastText + 1;
    } else if (character === COMMA || character === COLON || character === BRACKET || character === BRACE) values += 1;
    if (character !== COLON || lastText <= LONG_NAME) continue;
    const length = lengthAsRead(text, textAt, textAt + lastText);
    lastText = 0;
    if (length <= LONG_NAME) continue;
    longNames += 1;
    characters += length;
  }
  if (values > most) throw new TooManyValues(`it holds more than ${most} values`);
  return longNames * characters;
}

/** As it is written, up to its closing quote: the first after an even number of backslashes. */
function lengthOfText(text: string, from: number): number {
  for (let quote = text.indexOf('"', from); quote >= 0; quote = text.indexOf('"', quote + 1)) {
    let backslashes = 0;
    while (text.charCodeAt(quote - 1 - backslashes) === BACKSLASH) backslashes++;
    if (backslashes % 2 === 0) return quote - from;
  }
  return text.length - from;
}

/** The API server writes < as \u003c: by their written length, the names in a pod that was let in could keep every change of it from being read. */
function lengthAsRead(text: string, from: number, to: number): number {
  let length = 0;
  for (let at = from; at < to; length++) at += text.charCodeAt(at) !== BACKSLASH ? 1 : text.charCodeAt(at + 1) === U ? 6 : 2;
  return length;
}
