// A validator's chain follows a change of the validator set: each height's certificate by its own set, after a restart, by sync and in a replay.
import { describe, expect, it, onTestFinished } from 'vitest';
import { generateEd25519, signEd25519 } from '../../crypto/ed25519.js';
import { toHex } from '../../crypto/encoding.js';
import { headerHash } from '../../receipts/headerHash.js';
import type { BlockHeader, SetStep } from '../../receipts/types.js';
import { changeMessage } from '../ledger/validators/changeMessage.js';
import type { FinalisedBlock, UnsignedValidatorsChange } from '../types.js';
import { setSteps } from './api/validatorRoutes.js';
import { ChainState } from './chainState.js';
import { Intake } from './intake.js';
import { Mempool } from './mempool.js';
import { replayChain } from './replayChain.js';
import { edgeOf, verifyManifest, verifyPart, type SnapshotManifest } from './snapshot/manifest.js';
import { temporaryDirectory } from './testing/temporaryDirectory.js';
import { genesisWith, testCertificate, testChain, testReport, testTransaction } from './testing/testChain.js';
import { testSet } from './testing/testSet.js';

const network = testChain(4);
const five = testSet(5);
const expected = { expectedSetHash: '', expectedSince: 0, add: [], remove: [], reason: 'a test' };

function changeTransaction(chain: ChainState, changes: Partial<UnsignedValidatorsChange>): string {
  const { hash, since, set } = chain.sets.at(-1)!;
  const change = { ...expected, expectedSetHash: hash, expectedSince: since, ...(chain.genesis.protocol === 2 ? { expiresAt: chain.header.timestamp + 60_000 } : {}), ...changes };
  const message = changeMessage(network.chainId, change);
  const signatures = set.validators.map(({ ed25519PublicKey }) => {
    const { privateKey } = five.keys.find(({ ed25519 }) => ed25519.publicKey === ed25519PublicKey)!.ed25519;
    return { validator: ed25519PublicKey, signature: toHex(signEd25519(privateKey, message)) };
  });
  return testTransaction(network, 'validators.change', { ...change, signatures });
}

async function addBlock(chain: ChainState, transactions: string[]): Promise<void> {
  const executed = chain.build(transactions, chain.header.timestamp + 5, 1);
  const height = chain.height + 1;
  const members = chain.setAt(height).set.validators;
  const signing = five.keys.filter(({ ed25519 }) => members.some(({ ed25519PublicKey }) => ed25519PublicKey === ed25519.publicKey));
  await chain.commit(executed, testCertificate({ ...five, keys: signing }, height, executed.digest));
}

/** 4 validators, 5 from block 4 on, and without validator-1 from block 7 on. */
async function grown(directory: string, genesis = network.genesis): Promise<ChainState> {
  const chain = await ChainState.open(directory, genesis);
  await addBlock(chain, []);
  await addBlock(chain, [changeTransaction(chain, { add: [{ ...five.set.validators[4]!, endpoint: '127.0.0.1:1' }] })]);
  await addBlock(chain, []);
  await addBlock(chain, []);
  await addBlock(chain, [changeTransaction(chain, { remove: [five.set.validators[1]!.ed25519PublicKey] })]);
  for (let i = 0; i < 3; i++) await addBlock(chain, []);
  return chain;
}
const blocksOf = ({ store }: ChainState): FinalisedBlock[] => Array.from({ length: store.height }, (_, i) => store.block(i + 1)!);
const sizes = (chain: ChainState) => Array.from({ length: chain.height + 2 }, (_, i) => chain.setAt(i + 1).set.validators.length);

describe('a chain whose validator set changes', () => {
  it('knows the set of every height, again after a restart and when it is fetched block by block', async () => {
    const directory = temporaryDirectory();
    const chain = await grown(directory);
    expect(sizes(chain)).toEqual([4, 4, 4, 5, 5, 5, 4, 4, 4, 4]);
    expect(chain.setAt(7).set.validators.map(({ address }) => address)).toEqual(['validator-0', 'validator-2', 'validator-3', 'validator-4']);
    const blocks = blocksOf(chain);
    await chain.store.close();
    const again = await ChainState.open(directory, network.genesis);
    expect(sizes(again)).toEqual([4, 4, 4, 5, 5, 5, 4, 4, 4, 4]);
    const other = await ChainState.open(temporaryDirectory(), network.genesis);
    for (const block of blocks) await other.commit(other.checkFinal(block), block.certificate);
    expect(other.header).toEqual(again.header);
    expect(await replayChain(network.genesis, blocks)).toMatchObject({ height: 8, stateRoot: again.header.stateRoot });
    await again.store.close();
    await other.store.close();
  });

  it('limits the rate of a validator that has left, and not of one that has joined', async () => {
    const chain = await grown(temporaryDirectory(), genesisWith(network, { protocol: 2 }));
    onTestFinished(() => chain.store.close());
    const keys = [five.keys[1]!.ed25519, five.keys[4]!.ed25519];
    await addBlock(chain, keys.flatMap(({ publicKey: account }) => [testTransaction(network, 'stake.bond', { account, name: 'validator', amount: 1 }), testTransaction(network, 'account.transfer', { account, amount: 1_000 })]));
    const intake = new Intake(chain, new Mempool(), { append: () => Promise.resolve() } as never, { index: () => 0, privateKey: five.keys[0]!.ed25519.privateKey }, { added: () => undefined, accepted: () => undefined });
    const opening = (operator: (typeof keys)[0]) => testTransaction({ ...network, operator }, 'stake.bond', { account: generateEd25519().publicKey, name: 'new', amount: 1 });
    const answers = await Promise.all(keys.map((key) => intake.submit(Array.from({ length: 16 }, () => opening(key)))));
    expect(answers.map(({ refusals }) => refusals.map(({ code }) => code))).toEqual([['RateLimited'], []]);
  });

  it('believes no certificate of a set whose time is not or no longer', async () => {
    const chain = await grown(temporaryDirectory());
    const blocks = blocksOf(chain);
    const other = await ChainState.open(temporaryDirectory(), network.genesis);
    for (const block of blocks) {
      const { header } = block;
      const strangers = { ...five, keys: header.height < 4 || header.height > 6 ? five.keys : five.keys.filter((_, i) => i !== 1) };
      const certificate = testCertificate(strangers, header.height, block.certificate.blockHash);
      expect(() => other.checkFinal({ ...block, certificate })).toThrow(expect.objectContaining({ code: 'BadBlock' }));
      await expect(replayChain(network.genesis, blocks.slice(0, header.height).with(-1, { ...block, certificate }))).rejects.toMatchObject({ code: 'Diverged' });
      await other.commit(other.checkFinal(block), block.certificate);
    }
    await chain.store.close();
    await other.store.close();
  });
});

describe('a chain with saved changes of the set', () => {
  async function genuine(): Promise<{ blocks: FinalisedBlock[]; changes: SetStep[] }> {
    const chain = await grown(temporaryDirectory());
    const found = { blocks: blocksOf(chain), changes: setSteps({ store: chain.store, sets: () => chain.sets }) };
    await chain.store.close();
    return found;
  }
  async function opened(changes: SetStep[] = [], blocks: FinalisedBlock[] = []): Promise<ChainState> {
    const chain = await ChainState.open(temporaryDirectory(), network.genesis, changes);
    onTestFinished(() => chain.store.close());
    for (const block of blocks) await chain.commit(chain.checkFinal(block), block.certificate);
    return chain;
  }
  const otherChain = { code: 'OtherChain', exitCode: 2, message: expect.stringMatching(/is not the one of --validator-changes/) as string };

  it('takes the genuine blocks, opens again after each, and knows the last set from the start', async () => {
    const { blocks, changes } = await genuine();
    const directory = temporaryDirectory();
    const early: boolean[] = [];
    for (const block of blocks) {
      const chain = await ChainState.open(directory, network.genesis, changes);
      expect(chain.knownSet).toMatchObject({ since: 7, hash: blocks[6]!.header.validatorsHash });
      await chain.commit(chain.checkFinal(block), block.certificate);
      early.push(chain.isBeforeTrustedSet);
      await chain.store.close();
    }
    expect(early).toEqual([true, true, true, true, true, false, false, false]);
  });

  it('goes on beyond them, and knows its own later set then', async () => {
    const { blocks, changes } = await genuine();
    expect((await opened(changes.slice(0, 1), blocks)).knownSet).toMatchObject({ since: 7 });
  });

  it('refuses another last block of a term, and takes the genuine one after that', async () => {
    const { blocks, changes } = await genuine();
    const forger = await opened([], blocks.slice(0, 2));
    await addBlock(forger, [testReport(network, 'made-up')]);
    const chain = await opened(changes, blocks.slice(0, 2));
    expect(() => chain.checkFinal(forger.store.block(3)!)).toThrow(expect.objectContaining({ code: 'BadBlock', message: 'block 3 is not the one that --validator-changes have' }));
    expect(chain.checkFinal(blocks[2]!).block.header).toEqual(blocks[2]!.header);
  });

  it('ends before the first validators lead it past their term, which they can without the changes', async () => {
    const forger = await opened();
    for (let i = 0; i < 8; i++) await addBlock(forger, []);
    expect((await opened([], blocksOf(forger))).height).toBe(8);
    await expect(opened((await genuine()).changes, blocksOf(forger))).rejects.toMatchObject({ ...otherChain, message: expect.stringMatching(/up to block 2,/) as string });
  });

  describe('and the genuine snapshot of block 8', () => {
    /** By the validators of the genesis. */
    const forged = (step: SetStep, change: Partial<BlockHeader>, set = step.set): SetStep => {
      const header = { ...step.header, ...change };
      return { header, certificate: testCertificate(network, header.height, headerHash(header)), set };
    };
    const unsigned = (step: SetStep): SetStep => ({ ...step, header: { ...step.header, timestamp: 1 } });
    const [NOT_LEADING, NOT_SAVED] = ['it has steps that do not lead to its validators', 'its steps are not those of --validator-changes'];

    it.each<[string, (steps: SetStep[]) => SetStep[], withoutChanges: string | undefined, withChanges: string | undefined]>([
      ['its steps', (steps) => steps, undefined, undefined],
      ['a step again that nobody signed', (steps) => [...steps, unsigned(steps[0]!)], NOT_LEADING, NOT_LEADING],
      ['another last block of the first term', ([first, second]) => [forged(first!, { timestamp: 1 }), second!], undefined, NOT_SAVED],
      ['one step for the two', ([first, second]) => [forged(first!, { nextValidatorsHash: second!.header.nextValidatorsHash }, second!.set)], 'the state at block 8 has other changes of the validator set than the steps that were offered with it', NOT_SAVED],
    ])('with %s', async (_, change, ...faults) => {
      const { blocks, changes } = await genuine();
      const { shownHead: { header, certificate, tree }, store } = await opened([], blocks);
      const edge = edgeOf(header.logSize, (level, index) => store.logTables.readTile(level, index));
      const manifest: SnapshotManifest = { version: 1, header, certificate: certificate!, steps: change(changes), depth: 0, parts: [tree.part(0, 0)], edge };
      const faultFor = ({ knownSet }: ChainState): string | undefined => {
        try {
          return void verifyPart(verifyManifest(network.genesis, manifest, knownSet), 0, [...store.list('')]);
        } catch (error) {
          return (error as Error).message;
        }
      };
      expect([faultFor(await opened()), faultFor(await opened(changes))]).toEqual(faults);
    });
  });

  it.each([2, 3, 4, 8])('does not open where %i blocks were made up before', async (height) => {
    const directory = temporaryDirectory();
    const forged = await ChainState.open(directory, network.genesis);
    while (forged.height < height) await addBlock(forged, []);
    await forged.store.close();
    await expect(ChainState.open(directory, network.genesis, (await genuine()).changes)).rejects.toMatchObject(otherChain);
  });
});
