// The gathered checkpoint: published when a quorum cosigned the same head, never by less, and never with a line that does not fit.
import { describe, expect, it } from 'vitest';
import { ed25519FromSeed } from '../../crypto/ed25519.js';
import { sha256Hex } from '../../crypto/hash.js';
import { checkpointText, openCheckpoint, validatorCosignature } from '../../receipts/log/cosignedCheckpoint.js';
import type { BlockHeader } from '../../receipts/types.js';
import { Cosigner, type Cosignature } from './cosigner.js';
import { testSet } from './testing/testSet.js';

const { chainId, set, keys } = testSet(4);
const cosigners = () => keys.map(({ ed25519 }) => new Cosigner({ chainId, ed25519 }, last));
const last = { timestamp: 8_100, logSize: 0 };
const header = (height: number, timestamp: number): BlockHeader =>
  ({ height, timestamp, logSize: height * 3, logRoot: height.toString(16).padStart(64, '0') }) as BlockHeader;
const opened = (note: string | undefined) => note && openCheckpoint(note, chainId, set);

describe('Cosigner', () => {
  it('publishes the head that a quorum cosigned, whatever the order in which lines and blocks arrive', () => {
    const [a, b, c] = cosigners() as [Cosigner, Cosigner, Cosigner];
    const lines = [b, c].map((other) => other.committed(header(5, 9_000), set)!);
    expect(a.received(lines[0]!)).toBe(true);
    a.committed(header(5, 9_000), set);
    expect(a.note).toBeUndefined();
    a.received(lines[1]!);
    expect(opened(a.note)).toMatchObject({ logSize: 15, cosigners: [0, 1, 2] });
  });

  it('publishes no more signatures than other tools read', () => {
    const many = Array.from({ length: 100 }, (_, i) => ed25519FromSeed(sha256Hex(`cosigner ${i}`)));
    const large = { ...set, validators: many.map(({ publicKey }, i) => ({ ...set.validators[0]!, address: `validator-${i}`, ed25519PublicKey: publicKey })) };
    const one = new Cosigner({ chainId, ed25519: many[0]! }, last);
    const own = one.committed(header(5, 9_000), large)!;
    for (const [i, key] of many.entries()) one.received({ ...own, line: validatorCosignature(chainId, `validator-${i}`, key, checkpointText(chainId, header(5, 9_000)), 9) });
    expect(one.note!.split('\n').filter((line) => line.startsWith('— '))).toHaveLength(100);
    expect(openCheckpoint(one.note!, chainId, large).cosigners).toHaveLength(99);
  });

  it('takes no line that brings a text of its own: the note would be none', () => {
    const [a, b, c] = cosigners() as [Cosigner, Cosigner, Cosigner];
    const [head, ...others] = [a, b, c].map((one) => one.committed(header(5, 9_000), set)!);
    const text = `${checkpointText(chainId, header(5, 9_000))}\nx\n`;
    const bad = validatorCosignature(chainId, set.validators[3]!.address, keys[3]!.ed25519, text, 9);
    expect(a.received({ ...head!, line: `x\n\n${bad}` })).toBe(false);
    expect(a.received({ ...others[0]!, line: `${others[0]!.line}— somebody AAAAAAAA\n` })).toBe(false);
    for (const line of others) a.received(line);
    expect(opened(a.note)).toMatchObject({ cosigners: [0, 1, 2] });
  });

  it('cosigns once a second of block time', () => {
    const [a] = cosigners() as [Cosigner];
    const due = [8_999, 9_000, 9_400, 10_050].map((time, i) => a.committed(header(i + 1, time), set) !== undefined);
    expect(due).toEqual([false, true, false, true]);
  });

  it('cosigns a log that does not grow every 10 s, and one that has grown with the next second: at the same blocks after a restart', () => {
    const heads: [time: number, logSize: number][] = [[9_000, 3], [11_000, 3], [11_500, 4], [13_000, 4], [15_000, 4], [19_999, 4], [20_000, 4], [22_000, 4]];
    const dueAt = (from: number) => {
      const [timestamp, logSize] = heads[from - 1] ?? [last.timestamp, last.logSize];
      const a = new Cosigner({ chainId, ed25519: keys[0]!.ed25519 }, { timestamp, logSize });
      return heads.slice(from).flatMap(([time, size], i) => (a.committed({ ...header(i + 1, time), logSize: size }, set) ? [time] : []));
    };
    expect([dueAt(0), dueAt(2), dueAt(5)]).toEqual([[9_000, 11_000, 13_000, 20_000], [13_000, 20_000], [20_000]]);
  });

  it('cosigns beats with the next 10 s, or with whatever else comes before', () => {
    const [a] = cosigners() as [Cosigner];
    const [beat, verdict] = ['node.beat', 'admission.verdict'].map((operationType) => JSON.stringify({ predicate: { operationType } })) as [string, string];
    const blocks: [time: number, statements: string[]][] = [[9_000, [beat]], [11_000, []], [13_000, [beat]], [15_000, []], [17_000, [beat, verdict]], [17_500, [verdict]], [19_000, [beat]]];
    let logSize = 0;
    const cosigned = blocks.flatMap(([time, statements], i) => a.committed({ ...header(i + 1, time), logSize: (logSize += statements.length) }, set, statements)?.logSize ?? []);
    expect(cosigned).toEqual([1, 4, 6]);
  });

  it('keeps the published head when a newer one lacks cosigners', () => {
    const all = cosigners();
    const exchange = (height: number, time: number, members: Cosigner[]) => {
      const lines = members.map((member) => member.committed(header(height, time), set)!);
      for (const member of members) for (const line of lines) member.received(line);
    };
    exchange(5, 9_000, all);
    exchange(6, 10_000, all.slice(0, 2));
    expect(opened(all[0]!.note)).toMatchObject({ logSize: 15, cosigners: [0, 1, 2, 3] });
  });

  it('takes a line that comes after a newer head was published, once, and keeps the newer note', () => {
    const taken: [number, string][] = [];
    const a = new Cosigner({ chainId, ed25519: keys[0]!.ed25519 }, last, undefined, (height, publicKey) => taken.push([height, publicKey]));
    const others = cosigners().slice(1);
    const [first, second] = [header(5, 9_000), header(6, 10_000)].map((head) => [a, ...others].map((one) => one.committed(head, set)!));
    for (const line of [...second!.slice(1, 3), first![3]!, first![3]!]) expect(a.received(line)).toBe(true);
    for (const line of first!.slice(1, 3)) a.received(line);
    expect(opened(a.note)).toMatchObject({ logSize: 18, cosigners: [0, 1, 2] });
    const others5 = taken.filter(([height, publicKey]) => height === 5 && publicKey !== keys[0]!.ed25519.publicKey);
    expect(others5).toEqual([3, 1, 2].map((index) => [5, keys[index]!.ed25519.publicKey]));
  });

  it.each<[string, (lines: Cosignature[]) => Cosignature]>([
    ['for another head', (lines) => ({ ...lines[1]!, line: new Cosigner({ chainId, ed25519: keys[1]!.ed25519 }, last).committed(header(6, 9_000), set)!.line })],
    ['by a stranger', (lines) => ({ ...lines[1]!, line: new Cosigner({ chainId, ed25519: testSet(5).keys[4]!.ed25519 }, last).committed(header(5, 9_000), testSet(5).set)!.line })],
    ['that is no line', (lines) => ({ ...lines[1]!, line: '— a b\n\n— c' })],
  ])('refuses a cosignature %s', (_, forged) => {
    const misfits: Cosignature[] = [];
    const a = new Cosigner({ chainId, ed25519: keys[0]!.ed25519 }, last, (one) => misfits.push(one));
    const [, b] = cosigners() as [Cosigner, Cosigner];
    const lines = [a, b].map((member) => member.committed(header(5, 9_000), set)!);
    expect(a.received(forged(lines))).toBe(false);
    expect(misfits).toEqual([forged(lines)]);
    expect(a.note).toBeUndefined();
  });

  it('keeps only so many lines of a peer for heads to come, and those of others all the same', () => {
    const misfits: Cosignature[] = [];
    const a = new Cosigner({ chainId, ed25519: keys[0]!.ed25519 }, last, (one) => misfits.push(one));
    const lines = cosigners().map((member) => member.committed(header(5, 9_000), set)!);
    for (const from of [1, 2]) a.received(lines[from]!, from);
    for (let i = 0; i < 100; i++) a.received({ ...lines[3]!, line: `made up ${i}` }, 3);
    a.committed(header(5, 9_000), set);
    expect(misfits).toHaveLength(16);
    expect(opened(a.note)).toMatchObject({ cosigners: [0, 1, 2] });
  });

  it('is one of the followers when it is no member', () => {
    const follower = new Cosigner({ chainId, ed25519: testSet(5).keys[4]!.ed25519 }, last);
    expect(follower.committed(header(5, 9_000), set)).toBeUndefined();
    for (const member of cosigners().slice(0, 3)) follower.received(member.committed(header(5, 9_000), set)!);
    expect(opened(follower.note)).toMatchObject({ cosigners: [0, 1, 2] });
  });
});
