// Three validator processes that acknowledge transactions and propose none.
import { readFileSync } from 'node:fs';
import { expect, it, onTestFinished } from 'vitest';
import { ProcessSet, replacing, until } from './testing/processSet.js';
import { report, submit } from './testing/testClient.js';

const [WITNESS, TAKER] = [0, 1];

it('the one that took a transaction is named in status, metrics and log, by another and by itself', async () => {
  const set = await ProcessSet.create(3, '--block-time', '500ms');
  onTestFinished(() => set.destroy());
  // All of them: a correct one would fetch it, and propose it before anybody's turn counts.
  set.startWith(replacing('mempool.js', 'Mempool', 'inTurns', '() => []'), ...set.all);
  const height = await until('a block', async () => (await set.status(TAKER)).height || undefined);
  const transaction = report(set, height + 800);
  expect((await submit(set, TAKER, [transaction])).refusals).toEqual([]);
  for (const index of [WITNESS, TAKER]) {
    await until(`the line in the log of ${index}`, async () => new RegExp(`code=Withheld .*count=1 first=${transaction.id}`).test(readFileSync(set.logFile(index), 'utf8')));
    expect((await set.status(index)).withheld).toMatchObject({ count: 1, oldest: [{ transactionId: transaction.id, withheldBy: ['validator-1'] }] });
    expect((await set.metrics(index)).match(/^bpci_withheld_transactions_total.*/gm)).toEqual(['bpci_withheld_transactions_total{validator="validator-1"} 1']);
  }
});
