// Whoever asks faster than blocks take is held back, and nobody else.
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { Backlog } from '../api/backlog.js';
import { withTimeout } from '../chain/client/pendingResults.js';
import type { FinalisedResult } from '../chain/client/types.js';
import type { Payloads } from '../chain/types.js';
import { answerValidating } from './answer.js';
import { BACKLOG_BYTES, recordVerdict } from './recordVerdict.js';
import { testContext, testRequest } from './testing/samples.js';

type Asked = Parameters<typeof testRequest>[0];

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

/** Validators acknowledge everything, and make a block when they are told to. */
function slowChain(bytes: number) {
  const context = { ...testContext(), backlog: new Backlog(bytes) };
  let block = () => {};
  const result = new Promise<FinalisedResult>((resolve) => (block = () => resolve({} as FinalisedResult)));
  const submit = vi.spyOn(context.client, 'submit').mockResolvedValue({ receiptId: 'r', operationId: '', acknowledgements: [], finalised: (ms = 0) => withTimeout(result, 'r', ms) });
  /** How many are recorded before the first is not. */
  const flood = async (asked: Asked, characters = 0, most = 5_000) => {
    const payload = { facts: 'x'.repeat(characters) } as unknown as Payloads['admission.verdict'];
    let count = 0;
    while (count < most && (await recordVerdict(testRequest(asked), payload, context).then(Boolean, () => false))) count += 1;
    return count;
  };
  const [head, began] = [context.client.head(), Date.now()];
  /** From now on there are blocks, without these verdicts. */
  const goOn = () => void vi.spyOn(context.client, 'head').mockImplementation(() => ({ ...head, timestamp: head.timestamp + Date.now() - began }));
  return { context, submit, flood, block, goOn };
}

describe('recordVerdict', () => {
  it('lets one kind of request of one namespace have half of the room, by bytes', async () => {
    expect(await slowChain(BACKLOG_BYTES).flood({})).toBe(1_228);
    expect(await slowChain(BACKLOG_BYTES).flood({}, 250_000)).toBe(12);
  });

  it.each<[string, Asked, number]>([
    ['another namespace', { namespace: 'shop' }, 10],
    ['another kind of request', { subResource: 'exec' }, 10],
    ['an exception', { namespace: '', resource: { group: 'enc.metanode.io', version: 'v1alpha1', resource: 'policyexceptions' } }, 10],
    ['the operator, without limit', { user: 'operator' }, 100],
    ['kube-system, without limit', { namespace: 'kube-system' }, 100],
    ['a host namespace, without limit', { namespace: 'network-plugin' }, 100],
  ])('goes on for %s', async (_who, asked, recorded) => {
    const { flood } = slowChain(40 * 2_560);
    expect([await flood({}), await flood(asked, 0, 100)]).toEqual([20, recorded]);
  });

  it('leaves others an eighth, whatever one namespace asks for', async () => {
    const { flood } = slowChain(80 * 2_560);
    for (const subResource of ['', 'eviction', 'exec', 'attach', 'portforward', 'proxy', 'status']) await flood({ subResource });
    expect(await flood({ namespace: 'shop' })).toBe(5);
  });

  it('goes on when a block has them', async () => {
    const { flood, block } = slowChain(40 * 2_560);
    await flood({});
    block();
    await vi.advanceTimersByTimeAsync(0);
    expect(await flood({}, 0, 1)).toBe(1);
  });

  it('does not wait for ever for what no block takes', async () => {
    const { flood, goOn } = slowChain(40 * 2_560);
    goOn();
    await flood({});
    await vi.advanceTimersByTimeAsync(59_000);
    expect(await flood({})).toBe(0);
    await vi.advanceTimersByTimeAsync(1_000);
    expect(await flood({})).toBe(20);
  });

  it.each([['has them', 'block', 0], ['goes on without them', 'goOn', 60_000]] as const)('gives no room anew however long a halt lasts, until the chain %s', async (_how, end, ms) => {
    const chain = slowChain(40 * 2_560);
    await chain.flood({});
    await vi.advanceTimersByTimeAsync(3_600_000);
    expect([await chain.flood({}), await chain.flood({ namespace: 'shop' })]).toEqual([0, 10]);
    chain[end]();
    await vi.advanceTimersByTimeAsync(ms);
    expect(vi.getTimerCount(), 'nothing looks after them any more').toBe(0);
    expect(await chain.flood({}, 0, 20)).toBe(20);
  });

  it('has a pod refused with 429 and no receipt, a dry run answered, and an eviction let through', async () => {
    const { context, submit, flood } = slowChain(40 * 2_560);
    await flood({});
    await flood({ subResource: 'eviction' });
    submit.mockClear();
    const message = expect.stringMatching(/^refused, because too many verdicts about pods in namespace payments wait for a block; ask less often/) as string;
    expect(await answerValidating(testRequest(), context)).toMatchObject({ decision: 'failed', code: 'TooManyWait', answer: { allowed: false, status: 429, message } });
    expect(await answerValidating(testRequest({ dryRun: true }), context)).toMatchObject({ decision: 'allowed' });
    expect(await answerValidating(testRequest({ subResource: 'eviction' }), context)).toMatchObject({ code: 'TooManyWait', answer: { allowed: true } });
    expect(submit).not.toHaveBeenCalled();
  });
});
