// A part of any size up to the limit gets over a link, and no peer can draw that out or make it larger.
import { describe, expect, it } from 'vitest';
import { utf8 } from '../../../crypto/encoding.js';
import { MAX_MESSAGE_BYTES } from '../links/channels.js';
import { decodePeerMessage } from '../peerMessages.js';
import { temporaryDirectory } from '../testing/temporaryDirectory.js';
import type { SnapshotManifest, StateRecord } from './manifest.js';
import { PIECE_BYTES, wholePart, type Piece } from './pieces.js';
import { linesOf, SnapshotFiles } from './snapshotFiles.js';

async function serving(records: StateRecord[]): Promise<{ ask: (from?: number) => Promise<unknown>; asked: (number | undefined)[] }> {
  const files = new SnapshotFiles(temporaryDirectory());
  await files.begin(1);
  await files.append(1, 0, linesOf(records));
  await files.finish({ header: { height: 1 }, depth: 0, parts: [{ digest: '' }] } as SnapshotManifest, 0);
  const asked: (number | undefined)[] = [];
  const ask = async (from?: number) => {
    asked.push(from);
    const message = utf8(`{"type":"part","height":1,"index":0,"records":${await files.part(1, 0, 0, from)}}`);
    expect(message.length).toBeLessThanOrEqual(MAX_MESSAGE_BYTES);
    return (decodePeerMessage(message) as { records: unknown }).records;
  };
  return { ask, asked };
}
const large = (count: number) => Array.from({ length: count }, (_, i): StateRecord => [`proposal/${i}`, '"€\n'.repeat(70_000)]);

describe('a part', () => {
  it.each<[string, StateRecord[], (number | undefined)[]]>([
    ['that fits a message goes whole, as earlier versions take it', large(8), [undefined]],
    ['of very short records too', Array.from({ length: 80_000 }, (_, i) => [`k/${i}`.padEnd(40, '0'), '1']), [undefined]],
    ['that does not goes in pieces, which may end within a character', large(14), [undefined, PIECE_BYTES, 2 * PIECE_BYTES]],
  ])('%s', async (_, records, expected) => {
    const { ask, asked } = await serving(records);
    expect(JSON.stringify(await wholePart(ask)) === JSON.stringify(records)).toBe(true);
    expect(asked).toEqual(expected);
  });

  it.each<[string, Partial<Piece>, RegExp]>([
    ['is said to be endless', { of: 2 ** 40 }, /piece.of/],
    ['comes in smaller pieces', { base64: 'AAAA' }, /not the piece from byte 0/],
    ['holds what is no record', { base64: Buffer.from('{}\n'.repeat(PIECE_BYTES / 3)).toString('base64') }, /more than 1000000 values/],
    ['repeats its first piece', { from: 0 }, /not the piece from byte 3000000/],
  ])('is refused when it %s', async (_, lie, says) => {
    const { ask } = await serving(large(14));
    await expect(wholePart(async (from) => ({ ...((await ask(from)) as Piece), ...lie }))).rejects.toThrow(says);
  });
});

it('a line without end is not kept to the end of its part', async () => {
  const base64 = Buffer.alloc(PIECE_BYTES, 0xff).toString('base64');
  const asked: number[] = [];
  await expect(wholePart(async (from = 0) => (asked.push(from), { from, of: 20 * PIECE_BYTES, base64 }))).rejects.toThrow('a longer record than any is');
  expect(asked).toHaveLength(5);
});

it('very short records are not kept to the end of their part', async () => {
  const base64 = Buffer.from('["k","1234567"]\n'.repeat(PIECE_BYTES / 16)).toString('base64');
  const asked: number[] = [];
  await expect(wholePart(async (from = 0) => (asked.push(from), { from, of: 4 * PIECE_BYTES, base64 }))).rejects.toThrow('more than a part does');
  expect(asked).toHaveLength(2);
});

it('no more is asked for after what is no record', async () => {
  const base64 = Buffer.from('[1,2]\n'.padEnd(PIECE_BYTES)).toString('base64');
  expect(await wholePart(async (from = 0) => ({ from, of: 20 * PIECE_BYTES, base64 }))).toEqual([[1, 2]]);
});
