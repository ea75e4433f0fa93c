import { describe, expect, it } from 'vitest';
import { PartSources } from './partSources.js';
import type { SnapshotSource } from './snapshotSource.js';

const named = (name: string): SnapshotSource => ({ name, manifest: () => Promise.resolve(undefined), part: () => Promise.resolve(undefined) });
const [a, b, c] = [named('a'), named('b'), named('c')];

describe('who is asked for parts', () => {
  it('is not who failed three times in a row, sent what is wrong or lacks the snapshot', () => {
    const peers = new PartSources([a, b, c], 1);
    for (const how of ['Failed', 'Failed', 'Delivered', 'Failed', 'Failed'] as const) peers.answered(a, how);
    peers.answered(b, 'Wrong');
    peers.answered(c, 'LacksIt');
    expect([a, b, c].map((one) => peers.isAsked(one))).toEqual([true, false, false]);
    peers.answered(a, 'Failed');
    expect(peers.isAsked(a)).toBe(false);
    expect(peers.isUnknown).toBe(false);
  });

  it('is nobody once fewer have the snapshot than offer another', () => {
    const peers = new PartSources([a, b, c], 2);
    peers.answered(b, 'LacksIt');
    expect(peers.isAsked(a)).toBe(true);
    peers.answered(c, 'LacksIt');
    expect([peers.isAsked(a), peers.isUnknown]).toEqual([false, true]);
  });

  it('is two at most for one part, and the second only once', () => {
    const peers = new PartSources([a, b, c], 1);
    expect([a, b, c].map((one) => peers.assign(one, 7))).toEqual([true, true, false]);
    peers.release(b);
    expect([b, c].map((one) => peers.assign(one, 7))).toEqual([false, true]);
    peers.release(a);
    peers.release(c);
    expect(peers.assign(b, 7)).toBe(true);
  });
});
