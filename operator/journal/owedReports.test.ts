// Reports that validators did not take: none is lost, each says that it is late, and trying again costs little.
import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { ChainError } from '../../chain/client/chainError.js';
import { PendingResults, withTimeout } from '../../chain/client/pendingResults.js';
import type { FinalisedResult } from '../../chain/client/types.js';
import { generateEd25519 } from '../../crypto/ed25519.js';
import { KubeError } from '../../kube/kubeError.js';
import { journalWorld } from '../testing/journalWorld.js';
import { reportOf } from './deed.js';

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

const unpaid = (): never => {
  throw new ChainError('Refused', 'no', { refusal: { code: 'InsufficientFunds', message: '' } });
};

it('one whose block found the balance empty is sent again, though that left a receipt', async () => {
  const { state, outside, leader } = journalWorld(generateEd25519);
  const { journal, cutting } = leader();
  const [send, refusal] = [outside.send, { code: 'InsufficientFunds', reason: 'it has 0 BPI' }];
  vi.spyOn(outside, 'send').mockImplementationOnce((report, id) => ({ ...send({ ...report, actions: [], ...refusal }, id), ...refusal }));
  await expect((await journal.carryOut([cutting('a')])).receipt).rejects.toThrow('it has 0 BPI');
  await vi.advanceTimersByTimeAsync(60_000);
  expect([state.receipts, state.data]).toMatchObject([[{ actions: [] }, { actions: ['cut a'], reason: 'a policy (reported afterwards)' }], {}]);
});

const ended = (code: string) => [{ transactionId: 't', code } as FinalisedResult];
it.each<[string, (pending: PendingResults) => void, number]>([
  ['comes into a block', (pending) => pending.blockFinal(1, ended('Reported')), 1],
  ['finds the balance empty', (pending) => pending.blockFinal(1, ended('InsufficientFunds')), 2],
  ['expires', (pending) => pending.blockFinal(900, []), 2],
  ['outlasts the client', (pending) => pending.stop(), 1],
])('one that waits through a halt and then %s', async (_, end, times) => {
  const { state, outside, leader } = journalWorld(generateEd25519);
  const [{ journal, cutting }, pending] = [leader(), new PendingResults()];
  const send = vi.spyOn(outside, 'send').mockImplementationOnce(() => withTimeout(pending.expect('t', 900), 't', 30_000) as never);
  await journal.carryOut([cutting('a')]);
  await vi.advanceTimersByTimeAsync(600_000);
  expect([send.mock.calls.length, state.data]).toEqual([1, {}]);
  end(pending);
  await vi.advanceTimersByTimeAsync(60_000);
  expect(send.mock.calls.map(([{ reason }]) => reason)).toEqual(['a policy', 'a policy (reported afterwards)'].slice(0, times));
  expect([new Set(send.mock.calls.map(([, id]) => id)).size, state.data]).toEqual([1, {}]);
});

it('what was only seen is owed as well, also by the next leader', async () => {
  const { outside, leader, told } = journalWorld(generateEd25519);
  const { journal, cutting } = leader();
  vi.spyOn(outside, 'send').mockImplementationOnce(unpaid);
  await expect(journal.tell(reportOf([cutting('a')]))).rejects.toThrow('no');
  await journal.stop();
  await leader().journal.resume();
  await vi.advanceTimersByTimeAsync(60_000);
  expect(told()).toEqual(['cut a']);
});

it('while the operator is refused, a round tries few; and it reads the receipts of each object once', async () => {
  const { outside, leader, told } = journalWorld(generateEd25519);
  const { journal, cutting } = leader();
  const [send, reads] = [vi.spyOn(outside, 'send').mockImplementation(unpaid), vi.spyOn(outside, 'receipts')];
  for (let count = 0; count < 100; count++) await journal.carryOut([cutting(`p${count % 2}`)]);
  await vi.advanceTimersByTimeAsync(1_000);
  send.mockClear();
  await vi.advanceTimersByTimeAsync(10_000);
  expect([send.mock.calls.length, reads.mock.calls.length]).toEqual([16, 2]);
  send.mockRestore();
  await vi.advanceTimersByTimeAsync(10_000);
  expect([told().length, reads.mock.calls.length]).toEqual([100, 4]);
});

it('a leader that has stopped does not go on trying to write the journal', async () => {
  const { outside, leader } = journalWorld(generateEd25519);
  const { journal, cutting } = leader();
  await (await journal.carryOut([cutting('a')])).receipt;
  const write = vi.spyOn(outside, 'write').mockRejectedValue(new KubeError('Unreachable', 0, 'closed'));
  await journal.stop();
  await vi.advanceTimersByTimeAsync(60_000);
  expect(write).toHaveBeenCalledOnce();
});
