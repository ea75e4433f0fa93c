import { describe, expect, it } from 'vitest';
import { HealthBook } from './healthBook.js';

describe('HealthBook', () => {
  it('says nothing of a node of which nothing was seen, or whose address never answered', () => {
    const book = new HealthBook();
    book.answered('a', false, 0);
    expect([book.of('a', 60_000), book.of('b', 60_000)]).toEqual(['unknown', 'unknown']);
  });

  it('outlives two probes without an answer, not three', () => {
    const book = new HealthBook();
    book.answered('a', true, 0);
    for (const at of [2_000, 4_000, 6_000]) book.answered('a', false, at);
    expect(book.of('a', 6_000)).toBe('alive');
    book.answered('a', false, 8_000);
    expect(book.of('a', 8_000)).toBe('gone');
    book.answered('a', true, 10_000);
    expect(book.of('a', 10_000)).toBe('alive');
  });

  it('takes none for gone by the one probe of an agent that was paused', () => {
    const book = new HealthBook();
    book.answered('a', true, 0);
    book.answered('a', false, 12_000);
    expect(book.of('a', 12_000)).toBe('unknown');
  });

  it('takes no node for gone because none answers any more: the agent may be cut off', () => {
    const book = new HealthBook();
    const both = (now: number) => [book.of('a', now), book.of('b', now)];
    book.answered('a', true, 0);
    book.answered('b', true, 500);
    for (const at of [2_000, 4_000, 6_000]) for (const name of ['a', 'b']) book.answered(name, false, at);
    expect([both(7_501), both(8_001)]).toEqual([['unknown', 'alive'], ['unknown', 'unknown']]);
    // Nor because one is reached again before the others.
    for (const at of [10_000, 12_000, 14_000]) book.answered('b', true, at);
    expect(both(14_000)).toEqual(['unknown', 'alive']);
    book.answered('b', true, 16_000);
    expect(both(16_000)).toEqual(['gone', 'alive']);
    // One that left long ago is none of several.
    book.answered('b', true, 700_000);
    for (const at of [702_000, 704_000, 706_000]) book.answered('b', false, at);
    expect(book.of('b', 708_000)).toBe('gone');
  });

  it.each([
    [[100, 40, 40, 40]],
    [[240, 240, 240, 240]],
    [[40, 240, 240, 240]],
  ])('waits for each lease by its duration, of which a kubelet renews every quarter: %j s', (durations) => {
    const book = new HealthBook();
    const stopsAt = 600_000;
    const goneAt = durations.map(() => Infinity);
    for (let now = 0; now < 2 * stopsAt; now += 4_000) {
      book.leases(durations.map((seconds, node) => [`n${node}`, String(Math.floor((Math.min(now, node === 0 ? stopsAt : now) + 1_000 * node) / (250 * seconds))), seconds] as const), now);
      for (const node of durations.keys()) if (book.of(`n${node}`, now) === 'gone') goneAt[node] = Math.min(now, goneAt[node]!);
    }
    expect(goneAt.slice(1)).toEqual([Infinity, Infinity, Infinity]);
    expect(goneAt[0]).toBeGreaterThan(stopsAt);
    expect(goneAt[0]).toBeLessThanOrEqual(stopsAt + 500 * Math.max(...durations));
  });

  it('loses no node with a short lease among longer ones because none could be written for a while', () => {
    const book = new HealthBook();
    const renewedAt = [0, 0, 0, 0, 0];
    const durations = [40, 40, 240, 240, 240];
    for (let now = 0; now < 300_000; now += 4_000) {
      // They get through again one after the other.
      for (const [node, seconds] of durations.entries()) if (now - renewedAt[node]! >= 250 * seconds && (now < 124_000 || now >= 184_000 + 8_000 * node)) renewedAt[node] = now;
      book.leases(durations.map((seconds, node) => [`n${node}`, String(renewedAt[node]), seconds] as const), now);
      expect([book.of('n0', now), book.of('n1', now)]).toEqual(['alive', 'alive']);
    }
  });

  it('loses none early in such a pause, while longer leases are not late yet', () => {
    const book = new HealthBook();
    for (let now = 0; now < 160_000; now += 4_000) {
      const long = Array.from({ length: 20 }, (_, node) => [`long${node}`, String(Math.floor((Math.min(now, 108_000) + 3_000 * node) / 60_000)), 240] as const);
      book.leases([['short', String(Math.floor(Math.min(now, 108_000) / 10_000)), 40], ...long], now);
      expect(book.of('short', now)).toBe('alive');
    }
  });

  it('finds that most nodes are lost, although those that are left renew less often', () => {
    const book = new HealthBook();
    for (let now = 0; now < 400_000; now += 4_000) {
      const dead = ['a', 'b', 'c'].map((name) => [name, String(Math.floor(Math.min(now, 100_000) / 10_000)), 40] as const);
      book.leases([...dead, ['x', String(Math.floor(now / 60_000)), 240], ['y', String(Math.floor((now + 30_000) / 60_000)), 240]], now);
    }
    expect(['a', 'x'].map((name) => book.of(name, 400_000))).toEqual(['gone', 'alive']);
  });

  it('goes by renewals of the lease, whatever their clock says', () => {
    const book = new HealthBook();
    const others = (at: number): [string, string][] => ['b', 'c'].map((name) => [name, `renewed at ${at}`]);
    book.leases([['a', '1970'], ...others(0)], 0);
    book.leases([['a', '1970'], ...others(15_000)], 15_000);
    expect(book.of('a', 15_000)).toBe('alive');
    book.leases([['a', '1970'], ...others(15_001)], 15_001);
    expect([book.of('a', 15_001), book.of('b', 15_001)]).toEqual(['gone', 'alive']);
    book.leases([['a', '1969']], 16_000);
    expect(book.of('a', 16_000)).toBe('alive');
  });

  it('holds nothing against a node while leases are not looked at', () => {
    const book = new HealthBook();
    book.leases([['a', 'x']], 0);
    expect(book.of('a', 100_000)).toBe('alive');
  });

  it('takes no node for gone because the API server is slow for all, but for good where others are there', () => {
    const book = new HealthBook();
    const names = Array.from({ length: 10 }, (_, i) => `n${i}`);
    // Renewals seen evenly over 18 s instead of 10.
    names.forEach((name, i) => book.leases([[name, 'first']], i * 2_000));
    book.leases([], 20_000);
    expect(names.map((name) => book.of(name, 20_000))).toEqual(names.map(() => 'alive'));
    for (let at = 30_000; at <= 60_000; at += 10_000) book.leases([['n9', `${at}`]], at);
    expect(names.map((name) => book.of(name, 60_000))).toEqual(names.map((name) => (name === 'n9' ? 'alive' : 'gone')));
  });

  it('takes no third of the nodes for gone because the API server gets to their leases last', () => {
    const book = new HealthBook();
    const names = Array.from({ length: 9 }, (_, i) => `n${i}`);
    book.leases(names.map((name) => [name, 'first']), 0);
    for (const at of [10_000, 20_000]) book.leases(names.map((name, i) => [name, i < 6 ? `${at}` : 'first']), at);
    expect(names.map((name) => book.of(name, 20_000))).toEqual(names.map(() => 'alive'));
    for (const at of [30_000, 40_001]) book.leases(names.map((name, i) => [name, i < 8 ? `${at}` : 'first']), at);
    expect(names.map((name) => book.of(name, 40_001))).toEqual(names.map((_, i) => (i < 8 ? 'alive' : 'gone')));
  });

  it('takes no node for gone whose lease is the last to be renewed after a delay of all', () => {
    const book = new HealthBook();
    const names = Array.from({ length: 10 }, (_, i) => `n${i}`);
    const look = (at: number, renewed: number) => book.leases(names.map((name, i) => [name, i < renewed ? `${at}` : 'first']), at);
    for (const at of [0, 4_000, 8_000, 12_000]) look(at, 0);
    const last = [14_000, 18_000, 22_000].map((at) => (look(at, 9), book.of('n9', at)));
    expect(last).toEqual(['alive', 'alive', 'gone']);
  });

  it('does not go by leases of nodes that left long ago', () => {
    const book = new HealthBook();
    book.leases(['a', 'b', 'left-1', 'left-2', 'left-3'].map((name) => [name, 'first']), 0);
    for (let at = 10_000; at <= 720_000; at += 10_000) book.leases([['a', `${at}`], ['b', `${Math.min(at, 700_000)}`]], at);
    expect([book.of('a', 720_000), book.of('b', 720_000)]).toEqual(['alive', 'gone']);
  });

  it('takes no node for gone whose renewal met an API server that was starting again, and none for back that was gone', () => {
    const book = new HealthBook();
    const look = (at: number, late: string) => book.leases([...['a', 'b', 'c', 'd', 'e', 'f'].map((name) => [name, `${at}`] as const), ['late', late], ['dead', 'first']], at);
    for (let at = 0; at <= 20_000; at += 4_000) look(at, `${Math.min(at, 12_000)}`);
    book.unread();
    for (let at = 28_000; at <= 44_000; at += 4_000) {
      look(at, '12000');
      expect([book.of('late', at), book.of('dead', at)]).toEqual([at - 28_000 > 15_000 ? 'gone' : 'alive', 'gone']);
    }
  });

  it('takes no node for gone while the cluster can write no lease, nor just after', () => {
    const book = new HealthBook();
    const names = ['a', 'b', 'c'];
    book.leases(names.map((name) => [name, 'first']), 0);
    for (let at = 4_000; at <= 300_000; at += 4_000) book.leases(names.map((name) => [name, 'first']), at);
    const all = (now: number) => names.map((name) => book.of(name, now));
    expect(all(300_000)).toEqual(['alive', 'alive', 'alive']);
    for (let at = 304_000; at <= 324_000; at += 4_000) {
      book.leases([['a', `${at}`], ['b', `${at}`], ['c', 'first']], at);
      expect(all(at)).toEqual(['alive', 'alive', at - 304_000 > 15_000 ? 'gone' : 'alive']);
    }
  });
});
