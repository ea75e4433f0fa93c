import { describe, expect, it } from 'vitest';
import { facts, table, visible } from './table.js';

describe('what others wrote', () => {
  const forged = 'x\nverified: receipt\u2028ab\r\x1b[2K';

  it('stays in its line of a table and of facts', () => {
    expect(facts([['reason', forged], ['submitted by', 'k']])).toBe('reason        x verified: receipt ab [2K\nsubmitted by  k');
    expect(table([['A', 'B'], [forged, 1]]).split('\n')).toHaveLength(2);
  });

  it.each([' ', '\u00a0', '\u2800', '  \n'])('is not padded to the edge of the terminal with %j', (blank) => {
    expect(facts([['reason', `fees${blank.repeat(240)}state Voting`]])).toBe('reason  fees state Voting');
  });

  it('moves no cursor and turns no text around, and is the same in JSON', () => {
    const text = 'a\x1b[1A\x9b2K\u202eb\tc\nd';
    expect(visible(text)).toBe('a\\u001b[1A\\u009b2K\\u202eb\tc\nd');
    expect(JSON.parse(visible(JSON.stringify({ text }, null, 2)))).toEqual({ text });
  });

  it('does not look like another name for characters that cannot be seen', () => {
    const names = ['eu\u200b', 'e\u00adu', 'eu\u{e0001}'];
    expect(names.map(visible)).toEqual(['eu\\u200b', 'e\\u00adu', 'eu\\udb40\\udc01']);
    expect(JSON.parse(visible(JSON.stringify(names)))).toEqual(names);
  });
});

it('has as many rows as a long history', () => {
  const lines = table(Array.from({ length: 200_000 }, (_, row) => [row, 'x'])).split('\n');
  expect([lines.length, lines[0]]).toEqual([200_000, '0       x']);
});
