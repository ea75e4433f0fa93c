// A validator that takes nothing costs its clients no more than so much memory.
import { expect, it } from 'vitest';
import type { Endpoint } from './endpointPool.js';
import type { Timing } from './timing.js';
import { outgoing, TransactionSender } from './transactionSender.js';

it('lets so much wait for a validator that hangs, first what somebody waits for, and more once that is gone', async () => {
  let wake = () => {};
  const hangs = new Promise<void>((resolve) => (wake = resolve));
  let sent = 0;
  const request = async ({ body }: { body: string }) => {
    sent += (JSON.parse(body) as { transactions: string[] }).transactions.length;
    await hangs;
    throw new Error('asked');
  };
  const sender = new TransactionSender({ transport: { request } } as unknown as Endpoint, { batchMs: 0 } as Timing);
  const raw = 'x'.repeat(2 ** 20 - '""'.length);
  for (let times = 0; times < 100; times++) sender.sendLater(outgoing('later', raw), 0);
  const answers = Array.from({ length: 100 }, () => sender.send(outgoing('now', raw)).catch(({ message }: Error) => message));
  const small = sender.send(outgoing('small', 'x')).catch(({ message }: Error) => message);
  wake();
  expect(await small).toBe('asked');
  expect((await Promise.all(answers)).filter((message) => message === 'asked')).toHaveLength(4);
  await expect.poll(() => sent).toBe(14);
  await expect(sender.send(outgoing('next', raw))).rejects.toThrow('asked');
});

it('puts no more into one request than a validator takes, however long their characters are written', async () => {
  const sizes: number[] = [];
  const request = ({ body }: { body: string }) => (sizes.push(Buffer.byteLength(body)), Promise.reject(new Error('asked')));
  const sender = new TransactionSender({ transport: { request } } as unknown as Endpoint, { batchMs: 0 } as Timing);
  await Promise.allSettled(Array.from({ length: 30 }, () => sender.send(outgoing('id', '語'.repeat(80_000)))));
  expect([sizes.length, Math.max(...sizes) < 4 * 2 ** 20]).toEqual([3, true]);
});
