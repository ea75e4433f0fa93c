// The log keeps every record it reported durable: after a torn tail, a failing disk at every call, and a rewrite; damage is told from tearing.
import { appendFileSync, constants, readFileSync, truncateSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { fromUtf8, utf8 } from '../../../crypto/encoding.js';
import { faultyDisk } from '../testing/faultyDisk.js';
import { temporaryDirectory } from '../testing/temporaryDirectory.js';
import { AppendLog } from './appendLog.js';
import { disk, type Disk } from './durableFile.js';
import { encodeFrame, encodeLog, LOG_MAGIC, parseLog, SECTOR_BYTES } from './logFrames.js';

const HEADER_BYTES = 16;

const reopen = async (file: string): Promise<string[]> => {
  const { log, payloads } = await AppendLog.open(file);
  await log.close();
  return payloads.map(fromUtf8);
};

describe('parseLog', () => {
  it('of any prefix gives the whole frames before the cut, and calls the rest torn unless it is zeros', async () => {
    const payloads = fc.array(fc.uint8Array({ minLength: 1, maxLength: 40 }), { maxLength: 6 });
    await fc.assert(
      fc.property(payloads, fc.nat(), (list, cut) => {
        const frames = list.map((payload) => encodeFrame(payload, 0));
        const whole = Buffer.concat([LOG_MAGIC, ...frames]);
        const part = whole.subarray(0, cut % (whole.length + 1));
        const parsed = parseLog(part);
        expect(list.map((p) => Buffer.from(p)).slice(0, parsed.payloads.length)).toEqual(parsed.payloads.map((p) => Buffer.from(p)));
        expect(parsed.tail).toBe(part.subarray(parsed.end).some((byte) => byte !== 0) ? 'torn' : 'clean');
        if (part.length === whole.length) expect(parsed.payloads.length).toBe(list.length);
      }),
    );
  });

  it('never throws and never invents a record, whatever the bytes', async () => {
    await fc.assert(
      fc.property(fc.uint8Array({ maxLength: 200 }), (bytes) => {
        expect(parseLog(Buffer.concat([LOG_MAGIC, bytes])).payloads).toEqual([]);
      }),
    );
  });

  /** A durable record that ends at `at`, then `texts` in one write, then zeros. */
  function withLastWrite(at: number, texts: readonly string[]): { bytes: Buffer; end: number } {
    const durable = Buffer.concat([LOG_MAGIC, encodeFrame(Buffer.alloc(at - LOG_MAGIC.length - HEADER_BYTES, '.'), LOG_MAGIC.length)]);
    const content = Buffer.concat([durable, ...texts.map((text) => encodeFrame(utf8(text), at))]);
    return { bytes: Buffer.concat([content, Buffer.alloc(2 * SECTOR_BYTES)]), end: content.length };
  }
  /** Half of them put a header across two sectors. */
  const offsets = fc.oneof(fc.integer({ min: SECTOR_BYTES - HEADER_BYTES, max: SECTOR_BYTES }), fc.integer({ min: 100, max: 2 * SECTOR_BYTES }));
  const texts = fc.array(fc.integer({ min: 1, max: 1_200 }).map((length) => 'v'.repeat(length)), { minLength: 1, maxLength: 3 });

  it('calls nothing damaged that a power cut leaves of the last write, whichever of its sectors were written', async () => {
    await fc.assert(
      fc.property(offsets, texts, fc.iterator(fc.boolean(), { minLength: Infinity }), (at, list, lost) => {
        const { bytes } = withLastWrite(at, list);
        for (let sector = 0; sector < bytes.length; sector += SECTOR_BYTES) if (lost.next().value) bytes.subarray(Math.max(at, sector), sector + SECTOR_BYTES).fill(0);
        const { tail, payloads } = parseLog(bytes);
        expect(tail).not.toBe('corrupt');
        expect(payloads.slice(1).map(fromUtf8)).toEqual(list.slice(0, payloads.length - 1));
      }),
      { numRuns: 3_000 },
    );
  });

  it('nor a last write that ends at any byte', async () => {
    await fc.assert(
      fc.property(offsets, texts, fc.oneof(fc.nat(2 * HEADER_BYTES), fc.nat()), (at, list, written) => {
        const { bytes, end } = withLastWrite(at, list);
        expect(parseLog(bytes.fill(0, at + (written % (end - at)))).tail).not.toBe('corrupt');
      }),
      { numRuns: 3_000 },
    );
  });

  it.each([
    ['a record that was written alone', 100, ['v'.repeat(600)]],
    ['one whose header lies in two sectors', SECTOR_BYTES - 6, ['v'.repeat(300)]],
    ['records that were written together', 100, ['first', 'v'.repeat(500), 'last']],
  ])('sees any flipped bit in the last write: %s', (_, at, list) => {
    const { bytes, end } = withLastWrite(at, list);
    for (let bit = 8 * at; bit < 8 * end; bit++) {
      const damaged = Buffer.from(bytes);
      damaged[bit >> 3]! ^= 1 << bit % 8;
      expect(parseLog(damaged).tail, `bit ${bit - 8 * at}`).toBe('corrupt');
    }
  });

  it.each([[[]], [['written with it']]])('sees a damaged record wherever in a sector it begins, before %j', (others) => {
    for (let at = 100; at < 100 + SECTOR_BYTES; at++) {
      const { bytes } = withLastWrite(at, ['v'.repeat(200), ...others]);
      expect(parseLog(bytes.fill('w', at + 100, at + 101)).tail, `at ${at}`).toBe('corrupt');
    }
  });

  it('sees other data in place of the whole last record', () => {
    const { bytes, end } = withLastWrite(100, ['v'.repeat(200)]);
    expect(parseLog(bytes.fill('of another file', 100, end)).tail).toBe('corrupt');
  });

  it('sees a sector of zeros in a record that a later one says was durable', () => {
    const { bytes, end } = withLastWrite(100, ['v'.repeat(3 * SECTOR_BYTES)]);
    bytes.fill(0, SECTOR_BYTES, 2 * SECTOR_BYTES);
    expect(parseLog(bytes).tail).toBe('torn');
    encodeFrame(utf8('later'), end).copy(bytes, end);
    expect(parseLog(bytes).tail).toBe('corrupt');
  });

  it('sees damage anywhere in a rewritten log', () => {
    const bytes = encodeLog([utf8('one'), utf8('two')]);
    for (let at = LOG_MAGIC.length; at < bytes.length - 16; at++) {
      const damaged = Buffer.from(bytes);
      damaged[at]! ^= 4;
      expect(parseLog(damaged).tail).toBe('corrupt');
    }
  });
});

describe('AppendLog', () => {
  it('gives the records back in order, also those appended together', async () => {
    const file = path.join(temporaryDirectory(), 'votes');
    const { log } = await AppendLog.open(file);
    await Promise.all(['a', 'b', 'c'].map((text) => log.append(utf8(text))));
    await log.append(utf8('d'));
    await log.close();
    expect(await reopen(file)).toEqual(['a', 'b', 'c', 'd']);
  });

  it('goes on in the file that it made longer than it needs, beyond that too, and after a restart', async () => {
    const file = path.join(temporaryDirectory(), 'votes');
    const written: string[] = [];
    for (let run = 0; run < 3; run++) {
      const { log, payloads } = await AppendLog.open(file, { allocate: 100 });
      expect(payloads.map(fromUtf8)).toEqual(written);
      for (let i = 0; i < 4; i++) {
        const text = `${run}/${i}`.padEnd(45, '.');
        await log.append(utf8(text));
        written.push(text);
      }
      expect(readFileSync(file).length).toBeGreaterThanOrEqual(log.size);
      await log.close();
    }
    expect(parseLog(readFileSync(file)).payloads.map(fromUtf8)).toEqual(written);
  });

  it('cuts a torn tail off and goes on', async () => {
    const file = path.join(temporaryDirectory(), 'votes');
    const { log } = await AppendLog.open(file);
    await log.append(utf8('kept'));
    await log.close();
    appendFileSync(file, encodeFrame(utf8('lost'), 0).subarray(0, 18));
    const again = await AppendLog.open(file);
    await again.log.append(utf8('next'));
    await again.log.close();
    expect(await reopen(file)).toEqual(['kept', 'next']);
  });

  it('refuses a damaged file and leaves it alone', async () => {
    const file = path.join(temporaryDirectory(), 'votes');
    const { log } = await AppendLog.open(file);
    await log.append(utf8('first'));
    await log.append(utf8('second'));
    await log.close();
    const bytes = readFileSync(file);
    bytes[LOG_MAGIC.length + 17]! ^= 1;
    writeFileSync(file, bytes);
    await expect(AppendLog.open(file)).rejects.toMatchObject({ code: 'CorruptLog', message: expect.stringContaining(`${file} is damaged at byte 8`) });
    expect(readFileSync(file)).toEqual(bytes);
  });

  it('rewrites between appends and drops the rest', async () => {
    const file = path.join(temporaryDirectory(), 'votes');
    const { log } = await AppendLog.open(file);
    await log.append(utf8('old'));
    await Promise.all([log.rewrite(() => [utf8('live')]), log.append(utf8('after'))]);
    await log.close();
    expect(await reopen(file)).toEqual(['live', 'after']);
  });

  it('keeps what it acknowledged, whichever call to the disk fails', async () => {
    for (let failAt = 1; failAt < 40; failAt++) {
      const file = path.join(temporaryDirectory(), 'votes');
      const acknowledged: string[] = [];
      const run = async () => {
        const { log } = await AppendLog.open(file, { disk: faultyDisk(failAt) });
        try {
          for (const text of ['a', 'b', 'c']) {
            await log.append(utf8(text));
            acknowledged.push(text);
          }
          await log.rewrite(() => acknowledged.map(utf8));
          await log.append(utf8('d'));
          acknowledged.push('d');
        } finally {
          await log.close();
        }
      };
      const failure = await run().then(
        () => undefined,
        (error: unknown) => error,
      );
      const found = await reopen(file);
      expect(found.slice(0, acknowledged.length), `failing call ${failAt}`).toEqual(acknowledged);
      if (!failure) return;
    }
    throw new Error('the disk never stopped failing');
  });

  it('fails every append after one failed', async () => {
    const file = path.join(temporaryDirectory(), 'votes');
    const { log } = await AppendLog.open(file, { disk: faultyDisk(6) });
    const answers = await Promise.allSettled([log.append(utf8('a')), log.append(utf8('b'))]);
    answers.push(...(await Promise.allSettled([log.append(utf8('c'))])));
    await log.close();
    expect(answers.map(({ status }) => status)).toEqual(['rejected', 'rejected', 'rejected']);
  });

  it('fails every later one also where the disk has room again', async () => {
    const file = path.join(temporaryDirectory(), 'votes');
    const full = faultyDisk(6);
    const { log } = await AppendLog.open(file, { disk: full });
    await expect(log.append(utf8('a'))).rejects.toMatchObject({ code: 'StorageFailed' });
    full.calls = -Infinity;
    await expect(log.append(utf8('b'))).rejects.toMatchObject({ code: 'StorageFailed' });
    await log.close();
  });

  it('appends by writes that the system makes durable, also after a rewrite', async () => {
    const file = path.join(temporaryDirectory(), 'votes');
    let flagsOfLast: string | number = 0;
    const watched: Disk = { ...disk, open: (name, flags, mode) => (name === file && (flagsOfLast = flags), disk.open(name, flags, mode)) };
    const { log } = await AppendLog.open(file, { disk: watched });
    expect(flagsOfLast & constants.O_DSYNC).toBe(constants.O_DSYNC);
    await log.rewrite(() => []);
    expect(flagsOfLast & constants.O_DSYNC).toBe(constants.O_DSYNC);
    await log.close();
  });

  it('takes no file for empty that cannot be read', async () => {
    const file = path.join(temporaryDirectory(), 'votes');
    writeFileSync(file, encodeLog([utf8('kept')]));
    const unreadable: Disk = { ...disk, readFile: () => Promise.reject(Object.assign(new Error('i/o error'), { code: 'EIO' })) };
    await expect(AppendLog.open(file, { disk: unreadable })).rejects.toMatchObject({ code: 'StorageFailed' });
    expect(await reopen(file)).toEqual(['kept']);
  });

  it('starts anew when a crash left an empty or half-written header', async () => {
    const file = path.join(temporaryDirectory(), 'votes');
    await AppendLog.open(file).then(({ log }) => log.close());
    truncateSync(file, 3);
    expect(await reopen(file)).toEqual([]);
    expect(await reopen(file)).toEqual([]);
  });
});
