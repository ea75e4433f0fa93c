// kubectl enc replay against the real ledger: right verdicts come out the same, a wrong one and a wrong block do not.
import { afterAll, afterEach, beforeAll, describe, expect, it, vi } from 'vitest';
import type { FinalisedBlock } from '../../chain/types.js';
import { ReadyChain } from '../../chain/ledger/testing/readyChain.js';
import { validators } from '../../chain/ledger/testing/testGenesis.js';
import { testCertificate } from '../../receipts/testing/testValidators.js';
import { predicateIn } from '../../receipts/predicateIn.js';
import type { ReceiptBundle, ReceiptPredicate, Statement } from '../../receipts/types.js';
import { addReplayCommand } from './replayCommand.js';
import { runEnc } from './testing/runEnc.js';
import { serveSnapshot, type ServedState, type SnapshotServer } from './testing/snapshotServer.js';

const ready = new ReadyChain();
let validator: SnapshotServer;
/** Of the block before the placement's. */
let before: ServedState;
let certified: FinalisedBlock[] = [];
const blocks = () => certified;
let tamper: (block: FinalisedBlock) => FinalisedBlock = (block) => block;
const client = {
  head: () => ready.header,
  getState: (key: string) => Promise.resolve({ value: ready.record(key), height: ready.header.height }),
  headerAt: (height: number) => Promise.resolve(blocks()[height - 1]!.header),
  receipt: (id: string) => Promise.resolve({ id } as unknown as ReceiptBundle),
  onBlock: (listener: (block: FinalisedBlock) => void, from: number) => {
    const timer = setImmediate(() => blocks().slice(from - 1).forEach((block) => listener(tamper(block))));
    return () => clearImmediate(timer);
  },
};
vi.mock('./withChain.js', () => ({ withChain: (_flags: unknown, use: (chain: unknown) => unknown) => use({ client, genesis: ready.genesis, endpoints: [validator.url] }) }));
/** What a quorum that lies makes of a receipt. */
let lie: Partial<ReceiptPredicate> = {};
vi.mock('./readReceipts.js', () => ({
  mustVerify: ({ id }: { id: string }) => {
    const statements = blocks().flatMap((block) => block.statements.map((text) => ({ statement: JSON.parse(text) as Statement, height: block.header.height })));
    const { statement, height } = statements.find((one) => one.statement.predicate.receiptId === id)!;
    return { statement: { ...statement, predicate: { ...statement.predicate, ...lie } }, height };
  },
}));
const replay = (...arguments_: string[]) => runEnc(addReplayCommand, ['replay', ...arguments_]);
const idOf = (type: string) => blocks().flatMap((block) => block.statements.map(predicateIn)).find(({ operationType }) => operationType === type)!.receiptId;

beforeAll(async () => {
  validator = await serveSnapshot();
  ready.admit('good');
  const records = ready.state.entries();
  ready.place('good');
  certified = ready.blocks.map((block) => ({ ...block, certificate: testCertificate(validators, block.header, [0, 1, 2]) }));
  const { header, certificate } = certified[1]!;
  before = { header, certificate, records, statements: certified.slice(0, 2).flatMap(({ statements }) => statements) };
});
afterAll(() => validator.stop());
afterEach(() => {
  Object.assign(validator, { served: undefined, firstBlock: 1 });
  tamper = (block) => block;
  lie = {};
});

describe('kubectl enc replay', () => {
  it('gives a verdict again from its recorded facts', async () => {
    const { text, exitCode } = await replay(idOf('admission.verdict'));
    expect(exitCode).toBe(0);
    expect(text).toMatch(/same +Green, allow: the verdict follows from its recorded facts\n.*Pod payments\/good\n(.|\n)*geographic-data-sovereignty/);
    expect(JSON.parse((await replay(idOf('admission.verdict'), '-o', 'json')).text)).toMatchObject({ same: true, verdict: { decision: 'allow' } });
  });

  it('gives a placement again by executing its block on the certified state before it', async () => {
    // The blocks before it are gone.
    Object.assign(validator, { served: before, firstBlock: 3 });
    const { text, exitCode } = await replay(idOf('placement.request'));
    expect(text).toMatch(/^executing 1 block on the certified state of block 2\nsame +placement.request applied \(\w+\): executing 1 transaction of 1 block again gives this receipt/);
    expect(text).toMatch(/executed on +the certified state of block 2\n/);
    expect(exitCode).toBe(0);
    expect(JSON.parse((await replay(idOf('placement.request'), '-o', 'json')).text)).toMatchObject({ same: true, from: 2, blocks: 1, transactions: 1 });
  });

  it.each<[string, string[], () => ServedState | undefined]>([
    ['nobody has a snapshot', [], () => undefined],
    ['the only snapshot is not what a quorum certified', [], () => ({ ...before, records: before.records.slice(1) })],
    ['that is asked for', ['--from-genesis'], () => before],
  ])('executes the chain from its genesis where %s', async (_, flags, served) => {
    validator.served = served();
    const { text, exitCode } = await replay(idOf('placement.request'), ...flags);
    expect(text).toMatch(/^executing 3 blocks on the genesis\nsame +placement.request applied \(\w+\): executing 8 transactions of 3 blocks again gives this receipt/);
    expect(exitCode).toBe(0);
  });

  it.each<[string, string[], RegExp]>([
    ['and no snapshot before it is there', [], /^no validator that answers has a snapshot of the state before block 3, nor block 1 any more.*--endpoints/],
    ['and all are asked for', ['--from-genesis'], /^no validator that answers has block 1 any more.*--endpoints/],
  ])('says so when blocks are gone %s', async (_, flags, message) => {
    validator.firstBlock = 3;
    expect(await replay(idOf('placement.request'), ...flags)).toEqual({ exitCode: 2, text: expect.stringMatching(message) as string });
  });

  it('does not pass a placement that its state does not give', async () => {
    validator.served = before;
    lie = { reason: 'because' };
    expect(await replay(idOf('placement.request'))).toEqual({ exitCode: 1, text: expect.stringMatching(/^not the same: executing block 3 again gives another receipt.predicate.reason/) as string });
  });

  it('says so when a verdict does not follow from its facts', async () => {
    const original = await replay(idOf('admission.verdict'));
    expect(original.exitCode).toBe(0);
    const spec = vi.spyOn(ready, 'record').mockImplementation((key: string) => {
      const value = JSON.parse(ready.state.get(key)!) as { rules?: { requirement: unknown }[] };
      return (value.rules ? { ...value, rules: value.rules.map((rule) => ({ ...rule, requirement: { regions: ['US'] } })) } : value) as never;
    });
    expect(await replay(idOf('admission.verdict'))).toEqual({ exitCode: 1, text: expect.stringMatching(/not the same: verdict\..* signed a wrong verdict/) as string });
    spec.mockRestore();
  });

  it.each<[string, Partial<ReceiptPredicate>, number, RegExp]>([
    ['refuses what its verdict allows', { outcome: 'refused', code: 'RefusedByPolicy' }, 1, /^not the same: receipt.outcome/],
    ['gives another reason', { reason: 'because' }, 1, /^not the same: receipt.reason/],
    ['names no policy that it is against', { details: { decision: 'allow' } }, 1, /^not the same: receipt.details/],
    ['is about another pod', { object: { kind: 'Pod', namespace: 'payments', name: 'other' } }, 1, /^not the same: receipt.object/],
    ['names another sender', { actor: 'ab'.repeat(32) }, 1, /^not the same: receipt.actor/],
    ['refuses the verdict itself', { outcome: 'refused', code: 'StaleVerdict', reason: 'too old' }, 1, /^not the same: executing block 2 again gives another receipt.predicate.code/],
  ])('does not pass a receipt that %s', async (_, told, exitCode, message) => {
    lie = told;
    expect(await replay(idOf('admission.verdict'))).toEqual({ exitCode, text: expect.stringMatching(message) as string });
  });

  it('says so when a block is not what the chain gives', async () => {
    tamper = (block) => (block.header.height === 2 ? { ...block, statements: block.statements.map((text) => text.replace('"allowed"', '"refused"')) } : block);
    expect(await replay(idOf('placement.request'), '--from-genesis')).toEqual({ exitCode: 1, text: expect.stringMatching(/not the same: block 2: receipt 0/) as string });
    tamper = (block) => (block.header.height === 2 ? { ...block, transactions: ['{}'] } : block);
    expect(await replay(idOf('admission.verdict'))).toEqual({ exitCode: 1, text: expect.stringMatching(/transaction 0 of block 2 is not the one/) as string });
  });

  it('refuses what is no receipt id', async () => {
    expect(await replay('abc')).toEqual({ exitCode: 2, text: expect.stringMatching(/expected a receipt id/) as string });
  });
});
