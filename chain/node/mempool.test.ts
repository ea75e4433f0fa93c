// The mempool never exceeds its limits, never holds a transaction twice and gives every sender's in order.
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { Mempool, type Waiting } from './mempool.js';

const entry = (id: string, sender = 'a', bytes = 10, validUntil = 100): Waiting => ({
  id,
  raw: `raw ${id}`,
  leaf: `leaf ${id}`,
  sender,
  bytes,
  validUntil,
  patient: false,
  since: 0,
  own: true,
  durable: Promise.resolve(),
});

describe('Mempool', () => {
  it('counts right whatever is added, removed and expired', async () => {
    const operation = fc.oneof(
      fc.record({ kind: fc.constant('add' as const), id: fc.nat(20), sender: fc.nat(2), bytes: fc.integer({ min: 1, max: 40 }), validUntil: fc.nat(10) }),
      fc.record({ kind: fc.constant('remove' as const), id: fc.nat(20) }),
      fc.record({ kind: fc.constant('expire' as const), height: fc.nat(12) }),
    );
    await fc.assert(
      fc.property(fc.array(operation, { maxLength: 60 }), (operations) => {
        const pool = new Mempool({ transactions: 8, bytes: 150, perSender: 4 });
        const model = new Map<string, Waiting>();
        for (const op of operations) {
          if (op.kind === 'add') {
            const one = entry(`${op.id}`, `s${op.sender}`, op.bytes, op.validUntil);
            if (pool.add(one) === 'added') model.set(one.id, one);
          } else if (op.kind === 'remove') {
            pool.remove(`${op.id}`);
            model.delete(`${op.id}`);
          } else {
            pool.expire(op.height);
            for (const [id, { validUntil }] of model) if (validUntil < op.height) model.delete(id);
          }
          const all = [...model.values()];
          expect([...pool.all()]).toEqual(all);
          expect(pool.bytes).toBe(all.reduce((sum, { bytes }) => sum + bytes, 0));
          expect(pool.size <= 8 && pool.bytes <= 150).toBe(true);
          for (const sender of ['s0', 's1', 's2']) expect(all.filter((one) => one.sender === sender).length).toBeLessThanOrEqual(4);
        }
      }),
    );
  });

  it.each([
    ['the same one', entry('x', 'a'), 'known'],
    ['one more of a sender with its share', entry('y', 'a'), 'SenderFull'],
    ['one that exceeds the bytes', entry('y', 'b', 91), 'Full'],
    ['one of another sender', entry('y', 'b'), 'added'],
  ] as const)('answers %s', (_, more, outcome) => {
    const pool = new Mempool({ transactions: 3, bytes: 100, perSender: 1 });
    pool.add(entry('x', 'a'));
    expect(pool.add(more)).toBe(outcome);
  });

  it('has room for others whatever one sender fills it with', () => {
    const pool = new Mempool({ transactions: 10, bytes: 1_000, perSender: 4 });
    expect([pool.add(entry('a', 'a', 300)), pool.add(entry('b', 'a', 101)), pool.add(entry('c', 'a', 100)), pool.add(entry('d', 'b', 300))]).toEqual(['added', 'SenderFull', 'added', 'added']);
  });

  it('has room for those who have little there, however many have all that they may', () => {
    const pool = new Mempool({ transactions: 1_000, bytes: 1e6, perSender: 400 });
    const add = (sender: string, count: number) => Array.from({ length: count }, (_, i) => pool.add(entry(`${sender}${i}`, sender))).filter((outcome) => outcome === 'added').length;
    expect([add('a', 500), add('b', 500), add('c', 500), add('d', 1)]).toEqual([400, 400, 11, 1]);
  });

  it('has a smaller room for what grows stale, which is shared likewise and which nothing else takes', () => {
    const pool = new Mempool({ transactions: 9_000, bytes: 1e6, perSender: 2_000 }, { transactions: 1_000, bytes: 1e6, perSender: 400 });
    let made = 0;
    const add = (sender: string, count: number, isPerishable = true) => Array.from({ length: count }, () => pool.add({ ...entry(`${made++}`, sender), isPerishable })).filter((outcome) => outcome === 'added').length;
    expect([add('party', 1_500, false), add('a', 500), add('b', 500), add('c', 500), add('a', 50, false)]).toEqual([1_500, 400, 400, 11, 50]);
    for (const { id, sender } of [...pool.all()]) if (sender === 'b') pool.remove(id);
    expect([add('a', 1), add('c', 500)]).toEqual([0, 389]);
  });

  it('gives accounts that anybody can open one turn between them, and keeps room free of them', () => {
    const pool = new Mempool({ transactions: 1_000, bytes: 1e6, perSender: 400 });
    const outcomes = Array.from({ length: 300 }, (_, i) => pool.add({ ...entry(`stranger ${i}`, `${i % 150}`, 4_096), isStranger: true }));
    expect(outcomes.filter((outcome) => outcome === 'added')).toHaveLength(Math.floor(800_000 / 4_096));
    expect([0, 1].map((i) => pool.add(entry(`verdict ${i}`, 'webhook', 4_096)))).toEqual(['added', 'added']);
    expect(pool.inTurns({ transactions: 5, bytes: 1e6 }).map(({ id }) => id)).toEqual(['stranger 0', 'verdict 0', 'stranger 1', 'verdict 1', 'stranger 2']);
  });

  it('begins with another sender after a block', () => {
    const pool = new Mempool();
    for (const id of ['a1', 'a2', 'b1', 'b2']) pool.add(entry(id, id[0]));
    const first = () => pool.inTurns({ transactions: 1, bytes: 1e6 })[0]!.id;
    const order: string[] = [];
    for (let id = first(); order.push(id) < 4; id = first()) pool.remove(id);
    expect(order).toEqual(['a1', 'b1', 'a2', 'b2']);
  });

  it('gives each sender its turn, by bytes, and of each the oldest first', () => {
    const pool = new Mempool();
    for (let i = 0; i < 50; i++) pool.add(entry(`many ${i}`, 'many', 2_048));
    for (let i = 0; i < 4; i++) pool.add(entry(`large ${i}`, 'large', 20_000));
    for (let i = 0; i < 3; i++) pool.add(entry(`few ${i}`, 'few', 4_096));
    const order = pool.inTurns({ transactions: 14, bytes: 1e6 }).map(({ id }) => id);
    expect(order.join(', ')).toBe('many 0, many 1, large 0, few 0, many 2, many 3, few 1, many 4, many 5, few 2, many 6, many 7, many 8, many 9');
    expect(pool.inTurns({ transactions: 1e6, bytes: 1e9 })).toHaveLength(57);
  });

  it("gives each namespace its turn within its webhook's, and the webhook no more turns by that", () => {
    const pool = new Mempool();
    const add = (namespace: string, count: number) => Array.from({ length: count }, (_, i) => pool.add({ ...entry(`${namespace} ${i}`, 'webhook', 4_096), namespace }));
    add('flood', 1_000);
    add('shop', 2);
    add('lab', 1);
    for (let i = 0; i < 3; i++) pool.add(entry(`placement ${i}`, 'operator', 4_096));
    const order = pool.inTurns({ transactions: 10, bytes: 1e6 }, 0).map(({ id }) => id);
    expect(order.join(', ')).toBe('flood 0, placement 0, shop 0, placement 1, lab 0, placement 2, flood 1, shop 1, flood 2, flood 3');
  });

  it('takes verdicts that have waited for half a minute out of turn, before they are stale', () => {
    const pool = new Mempool();
    for (const [id, since] of [['many 0', 0], ['many 1', 0], ['many 2', 1], ['many 3', 1], ['few 0', 2]] as const) pool.add({ ...entry(id, 'webhook', 4_096), namespace: id.slice(0, -2), since }); // prettier-ignore
    const order = (now: number) => pool.inTurns({ transactions: 5, bytes: 1e6 }, now).map(({ id }) => id).join(', ');
    expect([order(30_000), order(30_001)]).toEqual(['many 0, few 0, many 1, many 2, many 3', 'many 0, many 1, many 2, few 0, many 3']);
  });

  it('selects as many as fit and keeps them', () => {
    const pool = new Mempool();
    for (const [id, bytes] of [['a', 10], ['b', 30], ['c', 5]] as const) pool.add(entry(id, 's', bytes)); // prettier-ignore
    const ids = (limits: { transactions: number; bytes: number }) => pool.inTurns(limits).map(({ id }) => id);
    expect(ids({ transactions: 2, bytes: 100 })).toEqual(['a', 'b']);
    expect(ids({ transactions: 9, bytes: 39 })).toEqual(['a']);
    expect(ids({ transactions: 9, bytes: 45 })).toEqual(['a', 'b', 'c']);
    expect(pool.size).toBe(3);
  });

  it('says whether a placement came before the verdict that lets its pod in', () => {
    const pool = new Mempool();
    const lacks = (since: number, known: string[] = []) => pool.lacksVerdict(since, (uid) => known.includes(uid));
    pool.add({ ...entry('verdict a'), letsIn: 'a' });
    pool.add({ ...entry('placement a'), places: 'a', since: 5 });
    expect(lacks(0)).toBe(false);
    pool.add({ ...entry('placement b'), places: 'b', since: 7 });
    expect([lacks(0), lacks(7), lacks(8), lacks(0, ['b'])]).toEqual([true, true, false, false]);
    pool.add({ ...entry('verdict b'), letsIn: 'b' });
    expect(lacks(0)).toBe(false);
    pool.remove('verdict a');
    expect([lacks(0), lacks(0, ['a'])]).toEqual([true, false]);
    pool.remove('placement a');
    expect(lacks(0)).toBe(false);
  });
});
