// A replica that sees no blocks goes on while nothing has changed, and knows when something has.
import { expect, it, vi } from 'vitest';
import type { BlockHeader } from '../receipts/types.js';
import { MissedPolicies } from './missedPolicies.js';

/** At block 100 of time 0; BisoPolicy gold has a receipt in block `receipt`. */
function makeReplica(receipt: number, now: number) {
  const clock = { now };
  const head = { height: 100, timestamp: 0 } as BlockHeader;
  const itemsAt = (path: string) => (path.endsWith('/bisopolicies') ? [{ metadata: { name: 'new' } }, { metadata: { name: 'gold' }, status: { latestReceipt: { height: receipt } } }] : []);
  const [get, warn] = [vi.fn((path: string) => Promise.resolve({ metadata: {}, items: itemsAt(path) })), vi.fn()];
  return { clock, head, get, warn, missed: new MissedPolicies({ api: { get: get as never }, client: { policyHead: () => head }, logger: { warn }, blockTimeMs: 2_000, now: () => clock.now }) };
}

it('asks the API server nothing while blocks come', async () => {
  const { missed, get } = makeReplica(101, 12_000);
  await missed.look();
  expect([missed.fault, get.mock.calls]).toEqual([undefined, []]);
});

it('goes on without blocks while no policy has changed, as when all validators are down', async () => {
  const { missed, get, warn } = makeReplica(100, 3_600_000);
  await missed.look();
  expect(get).toHaveBeenCalledTimes(3);
  expect([missed.fault, warn.mock.calls]).toEqual([undefined, []]);
});

it.each([
  ['has that block', { height: 101 }],
  ['has a block of now, on a chain that went back', { height: 50, timestamp: 12_000 }],
])('knows that it has missed a policy, says so once, and until it %s', async (_name, later) => {
  const { missed, head, warn } = makeReplica(101, 12_001);
  await missed.look();
  await missed.look();
  expect(missed.fault).toBe('this webhook replica knows the policies of block 100, and BisoPolicy gold has a receipt in block 101');
  expect(warn).toHaveBeenCalledOnce();
  Object.assign(head, later);
  expect(missed.fault).toBeUndefined();
});

it('knows it as soon with a clock that is behind', async () => {
  const { missed, clock } = makeReplica(101, -300_000);
  await missed.look();
  clock.now += 12_001;
  await missed.look();
  expect(missed.fault).toBeDefined();
});

it('says so when it may not look', async () => {
  const { missed, get, warn } = makeReplica(101, 60_000);
  get.mockRejectedValueOnce(new Error('forbidden'));
  await missed.look();
  expect(warn).toHaveBeenCalledWith(expect.stringMatching(/cannot be told: .*forbidden/), expect.anything());
  await missed.look();
  expect(missed.fault).toBeDefined();
});
