// Columns for people. Cells hold what anybody may have written, such as the reason in a receipt: none can look like a line of the program's own.
import { oneLine } from '../../api/oneLine.js';

const UNSEEN = /[^\P{Cc}\n\t]|\p{Default_Ignorable_Code_Point}/gu;
const escape = (unit: string): string => `\\u${unit.charCodeAt(0).toString(16).padStart(4, '0')}`;
/** For a terminal: what moves its cursor, turns text around or cannot be seen, so that two names look the same, is shown as an escape instead, which JSON reads as the same character. */
export const visible = (text: string): string => text.replaceAll(UNSEEN, (character) => character.split('').map(escape).join(''));

/** Rows of cells as aligned lines; the first row is the heading. */
export function table(rows: (string | number)[][]): string {
  const lines = rows.map((row) => row.map((cell) => oneLine(String(cell))));
  const widths = (lines[0] ?? []).map((_, column) => lines.reduce((most, line) => Math.max(most, (line[column] ?? '').length), 0));
  return lines.map((line) => line.map((cell, column) => cell.padEnd(widths[column]!)).join('  ').trimEnd()).join('\n');
}

/** Name and value lines. */
export function facts(entries: [name: string, value: string | number][]): string {
  const width = Math.max(...entries.map(([name]) => name.length));
  return entries.map(([name, value]) => `${name.padEnd(width)}  ${oneLine(String(value))}`).join('\n');
}

export const timeOf = (ms: number): string => new Date(ms).toISOString();
