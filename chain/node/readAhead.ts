// Reads a proposal's transactions before it is executed: their signatures on the thread pool, and in turns, for a faulty proposer can make megabytes of them take seconds.
import { setImmediate as othersDone } from 'node:timers/promises';
import { LedgerError } from '../ledger/ledgerError.js';
import type { TransactionReader } from '../ledger/transactionReader.js';
import { TURN_MS } from './turnMs.js';

/** Ends soon after one that is bad, at which the block's execution will end too. */
export async function readAhead(reader: Pick<TransactionReader, 'readAsync'>, transactions: readonly string[], isWanted: () => boolean): Promise<void> {
  const reading: Promise<unknown>[] = [];
  let isBad = false;
  let began = performance.now();
  for (const raw of transactions) {
    if (performance.now() - began > TURN_MS) {
      await othersDone();
      if (isBad || !isWanted()) break;
      began = performance.now();
    }
    // What it throws, executing the block throws again.
    reading.push(reader.readAsync(raw).then((read) => (isBad ||= read instanceof LedgerError), () => (isBad = true)));
  }
  await Promise.all(reading);
}
