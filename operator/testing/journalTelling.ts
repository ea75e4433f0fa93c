// A journal without a store, for tests of reconcilers: its reports go to a function.
import type { ChainWriter } from '../ledger/chainWriter.js';
import type { Report } from '../journal/deed.js';
import { Journal, type JournalSources } from '../journal/journal.js';
import { silentLogger } from './silentLogger.js';

export type Tell = (report: Report) => Promise<{ transactionId: string }>;

export function journalTelling(tell: Tell = () => Promise.resolve({ transactionId: 'r' })): Journal {
  const chain = { send: (_type: string, report: Report) => tell(report) } as Pick<ChainWriter, 'send'>;
  return new Journal({ chain, logger: silentLogger() } as unknown as JournalSources);
}
