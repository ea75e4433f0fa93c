// Which of the votes that others show are believed, and what a validator does at their height.
import { describe, expect, it, vi } from 'vitest';
import { generateEd25519, signEd25519 } from '../../crypto/ed25519.js';
import { toHex } from '../../crypto/encoding.js';
import { signingInput } from '../consensus/signing.js';
import type { Payload, Signed, VoteRecord } from '../consensus/types.js';
import { ForgottenVotes } from './forgottenVotes.js';
import type { Logger } from './logger.js';

const own = generateEd25519();
const SELF = 2;
const digest = 'ab'.repeat(32);
const signed = (payload: Payload, { privateKey } = own, chainId = 'test'): Signed => ({ from: SELF, payload, signature: toHex(signEd25519(privateKey, signingInput(chainId, payload))) });
const prepare = (height: number): Payload => ({ type: 'prepare', height, round: 0, digest });
const commit: Payload = { type: 'commit', height: 5, round: 0, digest, seal: '00'.repeat(96) };
const roundChange: Payload = { type: 'roundChange', height: 5, round: 1, preparedRound: 0, preparedDigest: digest };

function validator(...records: VoteRecord<string>[]) {
  const happened: string[] = [];
  const log = {
    from: (height: number) => records.filter((record) => record.height >= height),
    append: async (record: VoteRecord<string>) => void (records.push(record), happened.push(`logged ${record.vote.payload.type} of ${record.vote.from} at ${record.height}`)),
  };
  const logger = { warn: (message: string) => happened.push(message.split('; ')[1]!) } as unknown as Logger;
  return { forgotten: new ForgottenVotes({ chainId: 'test', publicKey: own.publicKey }, log, { logger, restart: () => happened.push('restart') }), happened, log };
}

describe('ForgottenVotes', () => {
  it('writes them to the log once, under its own place in the set, and then starts again', async () => {
    const { forgotten, happened } = validator();
    forgotten.shown([{ ...signed(prepare(5)), from: 0 }, signed(prepare(5))], 5);
    expect(await Promise.all([forgotten.mayVote(5, SELF), forgotten.mayVote(5, SELF)])).toEqual([false, false]);
    expect(happened).toEqual(['it takes them up again', 'logged prepare of 2 at 5', 'restart']);
  });

  it('votes on nothing below the highest of them, and on everything above', async () => {
    const { forgotten, happened } = validator();
    forgotten.shown([signed(prepare(4)), signed(prepare(7)), signed(prepare(6))], 3);
    expect(await Promise.all([3, 4, 6, 8].map((height) => forgotten.mayVote(height, SELF)))).toEqual([false, false, false, true]);
    expect(happened).toEqual([]);
  });

  it.each([
    ['a commit', commit],
    ['a round change that names a prepared block', roundChange],
  ])('only follows after %s, for it could not show what was prepared', async (_, payload) => {
    const { forgotten, happened } = validator();
    forgotten.shown([signed(prepare(5)), signed(payload)], 5);
    expect([await forgotten.mayVote(5, SELF), await forgotten.mayVote(5, SELF), await forgotten.mayVote(6, SELF)]).toEqual([false, false, true]);
    expect(happened).toEqual(['it only follows until their block is final']);
  });

  it('takes up a round change whose prepared block the log still has', async () => {
    const { forgotten, happened } = validator({ height: 5, vote: signed(commit), prepared: { round: 0, digest, block: 'block', prepares: [] } });
    forgotten.shown([signed(commit), signed(roundChange)], 5);
    await forgotten.mayVote(5, SELF);
    expect(happened).toEqual(['it takes them up again', 'logged roundChange of 2 at 5', 'restart']);
  });

  it('only follows after a round change that names another prepared round than the log has', async () => {
    const { forgotten, happened } = validator({ height: 5, vote: signed(commit), prepared: { round: 0, digest, block: 'block', prepares: [] } });
    forgotten.shown([signed({ ...roundChange, round: 2, preparedRound: 1 })], 5);
    await forgotten.mayVote(5, SELF);
    expect(happened).toEqual(['it only follows until their block is final']);
  });

  it('takes up a vote of a later round than that which the log has', async () => {
    const { forgotten, happened } = validator({ height: 5, vote: signed(prepare(5)), prepared: null });
    forgotten.shown([signed({ ...prepare(5), round: 1 })], 5);
    expect([await forgotten.mayVote(5, SELF), happened]).toEqual([false, ['it takes them up again', 'logged prepare of 2 at 5', 'restart']]);
  });

  it('logs those of the highest height alone, whatever was shown before and after', async () => {
    const { forgotten, log } = validator();
    forgotten.shown([signed({ ...prepare(4), round: 1 }), signed(prepare(7)), signed(prepare(6))], 3);
    await forgotten.mayVote(7, SELF);
    expect(log.from(0).map(({ vote }) => vote.payload)).toEqual([prepare(7)]);
  });

  it('takes up those of a later height after it has only followed', async () => {
    const { forgotten, log } = validator();
    forgotten.shown([signed(commit)], 5);
    await forgotten.mayVote(5, SELF);
    forgotten.shown([signed(prepare(6))], 6);
    await forgotten.mayVote(6, SELF);
    expect(log.from(0).map(({ vote }) => vote.payload)).toEqual([prepare(6)]);
  });

  it('does not start again where the log does not take them', async () => {
    const { forgotten, happened, log } = validator();
    vi.spyOn(log, 'append').mockRejectedValue(new Error('no space left on device'));
    forgotten.shown([signed(prepare(5))], 5);
    await expect(forgotten.mayVote(5, SELF)).rejects.toThrow('no space');
    expect(happened).not.toContain('restart');
  });

  it.each([
    ['that the log has', signed(prepare(5))],
    ['of a height that is final', signed(prepare(4))],
    ['of another key', signed(prepare(6), generateEd25519())],
    ['of another chain', signed(prepare(6), own, 'other')],
    ['whose height was changed', { ...signed(prepare(5)), payload: prepare(1_000) }],
  ])('is not kept from voting by a vote %s', async (_, vote) => {
    const { forgotten, happened } = validator({ height: 5, vote: signed(prepare(5)), prepared: null });
    forgotten.shown([vote], 5);
    expect([await forgotten.mayVote(5, SELF), await forgotten.mayVote(6, SELF), happened]).toEqual([true, true, []]);
  });
});
