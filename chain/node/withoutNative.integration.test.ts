// Four real validators, of which two have neither blst nor libsodium, as in an image built with --no-native: every quorum has both kinds, and they decide alike.
import { readFileSync } from 'node:fs';
import { afterAll, beforeAll, expect, it } from 'vitest';
import type { ReceiptBundle } from '../../receipts/types.js';
import { verifyReceipt } from '../../receipts/verify/verifyReceipt.js';
import type { FinalisedBlock } from '../types.js';
import { ProcessSet, until } from './testing/processSet.js';
import { report, submit } from './testing/testClient.js';

const NATIVE = [0, 1];
const PORTABLE = [2, 3];
/** Both packages are loaded by `require`, which the hooks of `register` do not see. */
const HIDE_PACKAGES = `import Module from 'node:module';
  const resolve = Module._resolveFilename;
  Module._resolveFilename = function (name, ...rest) {
    if (name === '@chainsafe/blst' || name === 'sodium-native') throw Object.assign(new Error('Cannot find module ' + name), { code: 'MODULE_NOT_FOUND' });
    return resolve.call(this, name, ...rest);
  };`;

let set: ProcessSet;
beforeAll(async () => {
  set = await ProcessSet.create(4);
  set.start(...NATIVE);
  set.startWith(['--import', `data:text/javascript,${encodeURIComponent(HIDE_PACKAGES)}`], ...PORTABLE);
  const ready = async () => (await Promise.all(set.all.map((index) => set.status(index)))).every(({ height, syncing, halted }) => height > 0 && !syncing && !halted);
  await until('readiness', ready, 120_000);
});
afterAll(() => set.destroy());

const listening = (index: number) => until(`validator ${index} to say that it listens`, async () => / listening .*\n/.exec(readFileSync(set.logFile(index), 'utf8'))?.[0]);

it('each says with what it signs, and why', async () => {
  for (const index of NATIVE) expect(await listening(index)).toContain(' bls=blst libsodium=true ');
  for (const index of PORTABLE) expect(await listening(index)).toMatch(/ bls=noble blsFallbackReason=.*Cannot find module @chainsafe\/blst libsodium=false /);
});

it.each([
  ['with', NATIVE[0]!],
  ['without', PORTABLE[0]!],
])('what one %s the native packages takes is in the same block at all, and the receipt of each verifies', async (_, taker) => {
  const transaction = report(set, (await set.status(taker)).height + 500);
  expect(await submit(set, taker, [transaction])).toMatchObject({ acknowledgements: [{ transactionId: transaction.id }], refusals: [] });
  const blocks: object[] = [];
  for (const index of set.all) {
    const receipt = await until(`the receipt at ${index}`, () => set.get<ReceiptBundle>(index, `/v1/receipts/${transaction.id}`));
    expect(verifyReceipt(receipt, { chainId: 'test-net', validatorSet: set.genesis.validatorSet })).toMatchObject({ ok: true });
    const { header, transactions } = await until(`its block at ${index}`, () => set.get<FinalisedBlock>(index, `/v1/blocks/${receipt.header.height}`));
    expect(transactions).toContain(transaction.raw);
    // Not the certificate: each may have the signatures of another quorum.
    blocks.push({ header, transactions });
  }
  expect(blocks).toEqual(set.all.map(() => blocks[0]));
});
