import { expect, it, vi } from 'vitest';
import type { Standing } from './quorumGuard.js';
import { mayShrink } from './shrink.js';

const pods = ['v-0', 'v-1'];
const of = (...members: string[]) => ({ height: 9, validators: members.map((address) => ({ address })) }) as Standing;

it('asks until somebody answers, and refuses to end a member', async () => {
  const standingOf = vi.fn().mockResolvedValueOnce(undefined).mockResolvedValueOnce(undefined).mockResolvedValue(of(...pods));
  await expect(mayShrink(pods, 1, { standingOf, timeoutMs: 30_000, print: vi.fn() })).rejects.toMatchObject({ exitCode: 2, message: expect.stringContaining('still vote: v-1.') as string });
});

it.each([
  [2, of(...pods), 'no pod of a validator ends'],
  [1, of('v-0'), 'none of these is a member: v-1'],
  [1, undefined, 'no validator answers, so it is not known whether these still vote: v-1'],
])('lets there be %d pods, and says why', async (replicas, standing, line) => {
  const print = vi.fn();
  await mayShrink(pods, replicas, { standingOf: () => Promise.resolve(standing), timeoutMs: 0, print });
  expect(print.mock.calls).toEqual([[line]]);
});
