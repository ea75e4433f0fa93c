// YAML that kubectl reads as it is meant. What a terminal is not shown as it is (cli/bpci/table.ts) stands there as an escape.
import { type Document, visit } from 'yaml';
import { visible } from '../bpci/table.js';

/** kubectl takes the first for faults or ends of lines, and knows no pairs of \u for one character. */
const ESCAPED = /[\u007f-\u009f\u2028\u2029\ufffe\uffff\p{Default_Ignorable_Code_Point}]/gu;
/** To kubectl, which reads YAML 1.1 and passes over underscores in numbers. */
const NO_TEXT = /^(?:[-+]?(?:0b[01]+|0o[0-7]+|0x[\da-f]+|(?:\.\d+|\d+(?:\.\d*)?)(?:e[-+]?\d+)?)|y|yes|on|n|no|off)$/i;

const needsQuotes = (text: string): boolean => visible(text) !== text || text.search(ESCAPED) >= 0 || /^\s/.test(text) || NO_TEXT.test(text.replaceAll('_', ''));

/** Without the end of its last line. */
export function yamlText(document: Document): string {
  visit(document, {
    // Only between double quotes has YAML escapes.
    Scalar: (_, scalar) => {
      if (typeof scalar.value === 'string' && needsQuotes(scalar.value)) scalar.type = 'QUOTE_DOUBLE';
    },
  });
  return document.toString({ lineWidth: 0 }).replace(/\n$/, '').replaceAll(ESCAPED, (character) => `\\U${character.codePointAt(0)!.toString(16).padStart(8, '0')}`);
}
