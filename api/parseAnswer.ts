// JSON that a validator or a kubelet sent: {} takes thirty times its length in memory, so 16 MiB of nothing else would end a client, each time that it is started again.

/** Members count twice, for their name. The longest true answers have a third of them, for most of what is in them are hashes and texts. */
const MOST_VALUES = 1_000_000;

const [QUOTE, COMMA, COLON, BRACKET, BACKSLASH, BRACE] = [...'",:[\\{'].map((character) => character.charCodeAt(0));

export class TooManyValues extends SyntaxError {}

/** Throws SyntaxError. A million values can also take a second: who has others waiting allows fewer. */
export function parseAnswer(text: string, most = MOST_VALUES): unknown {
  if (text.length > most && hasMoreValues(text, most)) throw new TooManyValues(`it holds more than ${most} values`);
  return JSON.parse(text);
}

function hasMoreValues(text: string, most: number): boolean {
  let values = 0;
  let isText = false;
  for (let at = 0; at < text.length && values <= most; at++) {
    const character = text.charCodeAt(at);
    if (character === QUOTE) isText = !isText;
    else if (isText) at += character === BACKSLASH ? 1 : 0;
    else if (character === COMMA || character === COLON || character === BRACKET || character === BRACE) values += 1;
  }
  return values > most;
}
