// Votes come back after a torn tail, a rewrite, and a disk that fails at any call; a log that was put back to an earlier state is refused.
import { copyFileSync, readFileSync, rmSync, truncateSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { describe, expect, it } from 'vitest';
import { faultyDisk } from '../testing/faultyDisk.js';
import { temporaryDirectory } from '../testing/temporaryDirectory.js';
import { AppendLog } from './appendLog.js';
import { MempoolLog } from './mempoolLog.js';
import { VoteLog } from './voteLog.js';

interface Vote {
  height: number;
  said: string;
}
const vote = (height: number, said = 'yes'): Vote => ({ height, said });
const newFile = () => path.join(temporaryDirectory(), 'votes.log');

/** Casts a vote at each height, and closes. */
async function cast(file: string, ...heights: number[]): Promise<number> {
  const log = await VoteLog.open<Vote>(file);
  for (const height of heights) await log.append(vote(height));
  const count = log.cast;
  await log.close();
  return count;
}
async function reopened(file: string): Promise<{ count: number; heights: number[]; since: number }> {
  const log = await VoteLog.open<Vote>(file);
  const found = { count: log.cast, heights: log.from(0).map(({ height }) => height), since: log.since };
  await log.close();
  return found;
}

describe('VoteLog', () => {
  it('counts the votes of all runs, also when those of final heights were dropped, and knows from which height on it has all', async () => {
    const file = newFile();
    expect(await cast(file, 1, 1, 2)).toBe(3);
    const log = await VoteLog.open<Vote>(file, { rewriteAbove: 0 });
    await log.append(vote(3));
    await log.finalised(3);
    await log.close();
    expect(await reopened(file)).toEqual({ count: 4, heights: [3], since: 3 });
    const emptied = await VoteLog.open<Vote>(file, { rewriteAbove: 0 });
    await emptied.finalised(4);
    // It follows the chain from the beginning again.
    await emptied.finalised(1);
    await emptied.close();
    expect(await reopened(file)).toEqual({ count: 4, heights: [], since: 4 });
  });

  it('counts no vote before it is durable: after a crash the log would seem an older copy', async () => {
    const log = await VoteLog.open<Vote>(newFile());
    const appending = log.append(vote(1));
    expect(log.cast).toBe(0);
    await appending;
    expect(log.cast).toBe(1);
    await log.close();
  });

  it('reads what was written before votes were counted', async () => {
    const file = newFile();
    const { log } = await AppendLog.open(file);
    for (const height of [1, 2]) await log.append(Buffer.from(JSON.stringify(vote(height))));
    await log.close();
    expect(await cast(file, 3)).toBe(3);
    expect(await reopened(file)).toEqual({ count: 3, heights: [1, 2, 3], since: 0 });
  });

  it('has every vote that was reported durable, whichever call to the disk fails', async () => {
    for (let failAt = 1; ; failAt++) {
      const file = newFile();
      const durable: number[] = [];
      let known = 0;
      const failure = await (async () => {
        const log = await VoteLog.open<Vote>(file, { disk: faultyDisk(failAt), rewriteAbove: 0 });
        try {
          for (const height of [1, 2, 3]) {
            await log.append(vote(height));
            durable.push(height);
            known = log.cast;
            await log.finalised(height);
          }
        } finally {
          await log.close();
        }
      })().then(
        () => undefined,
        (error: unknown) => error,
      );
      const { count, heights } = await reopened(file);
      expect(count, `failing call ${failAt}`).toBeGreaterThanOrEqual(known);
      if (durable.length > 0) expect(heights, `failing call ${failAt}`).toContain(durable.at(-1));
      if (!failure) return expect(failAt).toBeGreaterThan(20);
    }
  });
});

describe('a vote log', () => {
  const check = async (file: string, known: number) => {
    const log = await VoteLog.open<Vote>(file, { known });
    await log.close();
  };

  it('that an older copy replaced is refused with exit code 2, and left as it is', async () => {
    const file = newFile();
    await cast(file, 1, 1);
    copyFileSync(file, `${file}.backup`);
    const known = await cast(file, 2, 2);
    await expect(check(file, known)).resolves.toBeUndefined();
    copyFileSync(`${file}.backup`, file);
    const before = readFileSync(file);
    await expect(check(file, known)).rejects.toMatchObject({ code: 'RolledBack', exitCode: 2, message: expect.stringContaining('holds 2 of the 4 votes') as string });
    expect(readFileSync(file)).toEqual(before);
  });

  it('that lacks only the last vote is refused', async () => {
    const file = newFile();
    await expect(check(file, (await cast(file, 1, 2)) + 1)).rejects.toThrow('holds 2 of the 3 votes');
  });

  it('whose last vote the disk damaged is refused, though no block has counted that vote, and left as it is', async () => {
    const file = newFile();
    await cast(file, 1, 2);
    const damaged = readFileSync(file);
    damaged[damaged.lastIndexOf('yes')]! ^= 1;
    writeFileSync(file, damaged);
    await expect(check(file, 1)).rejects.toMatchObject({ code: 'CorruptLog', exitCode: 2 });
    expect(readFileSync(file).equals(damaged)).toBe(true);
  });

  it.each([
    ['removed', (file: string) => rmSync(file)],
    ['emptied', (file: string) => writeFileSync(file, '')],
    ['cut at a record', (file: string) => truncateSync(file, 8)],
  ])('that was %s is refused', async (_, damage) => {
    const file = newFile();
    const known = await cast(file, 1, 2);
    damage(file);
    await expect(check(file, known)).rejects.toMatchObject({ code: 'RolledBack' });
  });
});

it.each([
  ['votes: a backup of them would be an older copy, with which it could contradict itself', (file: string) => VoteLog.open(file), 'join anew with a new key'],
  ['waiting transactions: no reason to give the key up', (file: string) => MempoolLog.open(file), 'move this file away and start again'],
])('says what to do about damaged %s', async (_what, open, cure) => {
  const file = newFile();
  writeFileSync(file, 'not a log at all');
  await expect(open(file)).rejects.toMatchObject({ code: 'CorruptLog', message: expect.stringContaining(cure) });
});
