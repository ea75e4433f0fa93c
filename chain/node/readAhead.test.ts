// What a proposal can make a validator read at once, and in vain.
import { expect, it } from 'vitest';
import { LedgerError } from '../ledger/ledgerError.js';
import type { ReadTransaction } from '../ledger/transactionReader.js';
import { readAhead } from './readAhead.js';
import { TURN_MS } from './turnMs.js';

/** Each takes a whole turn. */
function slowReader() {
  const done: string[] = [];
  const readAsync = (raw: string) => {
    for (const began = performance.now(); performance.now() - began <= TURN_MS; );
    done.push(raw);
    return Promise.resolve(raw === 'bad' ? new LedgerError('Malformed', 'junk') : ({} as ReadTransaction));
  };
  return { done, readAsync };
}

it('hears others between transactions that take long', async () => {
  const reader = slowReader();
  setImmediate(() => reader.done.push('a vote'));
  await readAhead(reader, ['a', 'b'], () => true);
  expect(reader.done).toEqual(['a', 'a vote', 'b']);
});

it.each([['after a bad one', true, ['a', 'bad']], ['when the height is over', false, ['a']]])('reads no further %s', async (_, isWanted, read) => {
  const reader = slowReader();
  await readAhead(reader, ['a', 'bad', 'c'], () => isWanted);
  expect(reader.done).toEqual(read);
});
