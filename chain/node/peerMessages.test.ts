// No message of a peer crashes or hangs a validator: real ones of every type, with a value exchanged or bytes damaged, go to the real handlers.
import * as fc from 'fast-check';
import { afterEach, expect, it, onTestFinished, vi } from 'vitest';
import { fromUtf8, toHex, utf8 } from '../../crypto/encoding.js';
import { checkpointText, validatorCosignature } from '../../receipts/log/cosignedCheckpoint.js';
import { createSigning } from '../consensus/signing.js';
import type { Payload, Signed } from '../consensus/types.js';
import { changed, damaged, FUZZ_TIMEOUT_MS, fuzzing, turns, wild, type Json } from '../testing/fuzz.js';
import { receiptBundle } from './api/receiptRoutes.js';
import { ChainState } from './chainState.js';
import type { NodeConfig } from './config.js';
import { levelAnswers } from './levels/levelLinks.js';
import { LevelMeter, type LevelMeterHooks } from './levels/levelMeter.js';
import { NO_RECEIPT } from './levels/receiptProbe.js';
import { PeerMesh, type MeshHandlers } from './links/peerMesh.js';
import type { Logger } from './logger.js';
import { PeerDialogue, type DialogueHooks } from './peerDialogue.js';
import { decodePeerMessage, encodePeerMessage, type PeerMessages, type PeerMessageType } from './peerMessages.js';
import { SnapshotFiles } from './snapshot/snapshotFiles.js';
import { temporaryDirectory } from './testing/temporaryDirectory.js';
import { meteredChain, testCertificate, testReport } from './testing/testChain.js';
import { Validator } from './validator.js';

const network = meteredChain(4, 2);
const { chainId, genesis, keys } = network;
const SELF = 3;
/** Of the first block; it sends every message. */
const PEER = 1;
/** Between two messages: a peer that was refused is listened to again. */
const PAUSE_MS = 600_000;
const EDGES: Json[] = [null, 0, 2 ** 32, 'ab'.repeat(32), [], {}];

afterEach(() => {
  vi.useRealTimers();
  vi.restoreAllMocks();
});

function signed(from: number, payload: Payload): Signed {
  const signing = createSigning({ chainId, keys: { ed25519: keys[from]!.ed25519.privateKey, bls: keys[from]!.bls.privateKey }, blockMatches: () => true });
  return { from, payload, signature: signing.sign(payload) };
}

/** A chain of one block, and all that is said about that block. */
async function firstBlock() {
  const chain = await ChainState.open(temporaryDirectory(), genesis);
  onTestFinished(() => chain.store.close());
  const transactions = [testReport(network, 'web')];
  const executed = chain.build(transactions, chain.header.timestamp + 1_000, PEER);
  const { digest, block: { header } } = executed;
  const certificate = testCertificate(network, 1, digest);
  await chain.commit(executed, certificate);
  const id = executed.execution.results[0]!.transactionId;
  const leaves = transactions.map((raw) => toHex(chain.reader.leafOf(raw)));
  const bundle = receiptBundle({ store: chain.store, keys: keys[PEER]!, sets: () => chain.sets }, id);
  const vote = { height: 1, round: 0, digest };
  const prepares = [0, 1, 2].map((from) => signed(from, { type: 'prepare', ...vote }));
  const line = validatorCosignature(chainId, network.set.validators[PEER]!.address, keys[PEER]!.ed25519, checkpointText(chainId, header), 5);
  const samples: { [T in PeerMessageType]: PeerMessages[T][] } = {
    status: [{ height: 1 }],
    reminder: [{ height: 0 }],
    consensus: [{ message: prepares[PEER] }, { message: { ...signed(PEER, { type: 'roundChange', height: 1, round: 1, preparedRound: null, preparedDigest: null }), prepares: [], block: null } }],
    yourVotes: [{ votes: [signed(SELF, { type: 'prepare', ...vote })] }],
    compact: [
      { message: { ...signed(PEER, { type: 'proposal', ...vote }), block: { header }, justification: { roundChanges: [], prepares: [] } }, leaves },
      { message: { ...signed(PEER, { type: 'roundChange', height: 1, round: 2, preparedRound: 0, preparedDigest: digest }), block: { header }, prepares }, leaves },
    ],
    getBodies: [{ leaves }],
    bodies: [{ transactions }],
    announce: [{ ids: [id] }],
    wanted: [{ ids: [id] }],
    transactions: [{ transactions }],
    getBlocks: [{ from: 1, limit: 3 }],
    blocks: [{ blocks: [{ header, certificate, transactions }] }],
    getSnapshot: [{}],
    // What was asked for is read in snapshot/snapshot.test.ts.
    snapshot: [{ manifest: { header, certificate } }],
    getPart: [{ height: 1, depth: 0, index: 0, from: 0 }],
    part: [{ height: 1, index: 0, records: [['key', 'value']] }],
    cosignature: [{ height: 1, logSize: header.logSize, logRoot: header.logRoot, line }],
    getReceipt: [{ id }],
    receipt: [{ id, bundle }],
    verify: [{ id, bundle }],
    verified: [{ id, ok: true }],
  };
  const of = (...types: PeerMessageType[]): Uint8Array[] => types.flatMap((type) => samples[type].map((content) => encodePeerMessage(type, content)));
  return { chain, executed, of, all: of(...(Object.keys(samples) as PeerMessageType[])) };
}

const jsonOf = (bytes: Uint8Array) => JSON.parse(fromUtf8(bytes)) as { type: string } & Record<string, Json>;

/** Once for each place in it: chance seldom comes to the deep ones. */
function eachChanged(value: Json, by: Json): Json[] {
  if (typeof value !== 'object' || value === null) return value === by ? [] : [by];
  if (Array.isArray(value)) return [by, ...value.flatMap((item, at) => eachChanged(item, by).map((other) => value.with(at, other)))];
  return [by, ...Object.entries(value).flatMap(([key, item]) => eachChanged(item, by).map((other) => ({ ...value, [key]: other })))];
}

/** Most stay JSON, or few would get past the decoder. */
function spoilt(samples: Uint8Array[]): fc.Arbitrary<Uint8Array> {
  const exchanged = fc.tuple(fc.constantFrom(...samples.map(jsonOf)), turns, wild).map(([{ type, ...content }, where, by]) => utf8(JSON.stringify({ ...(changed(content, [...where, 0], by) as object), type })));
  return fc.oneof({ arbitrary: exchanged, weight: 4 }, { arbitrary: damaged(samples), weight: 1 });
}

/** A validator without blocks, whose links are a function. `faults`: what it could not deal with. */
async function startValidator() {
  const faults: unknown[] = [];
  let links!: MeshHandlers;
  vi.useFakeTimers({ toFake: ['performance'] });
  vi.spyOn(PeerMesh.prototype, 'start').mockImplementation(async function (this: PeerMesh) {
    links = (this as unknown as { handlers: MeshHandlers }).handlers;
  });
  vi.spyOn(PeerMesh.prototype, 'send').mockReturnValue(true);
  const quiet = (): undefined => undefined;
  const logger = { info: quiet, isDebugEnabled: quiet, error: (...said: unknown[]) => faults.push(said), warn: (_: string, facts: { code?: string }) => facts.code === 'MessageFailed' && faults.push(facts) };
  const any = { host: '127.0.0.1', port: 0 };
  const config: NodeConfig = { home: temporaryDirectory(), name: 'validator-3', keys: keys[SELF]!, genesis, logLevel: 'info', api: any, metrics: any, peer: any, peers: [], snapshotSyncAbove: 0 };
  const validator = new Validator(config, { logger: logger as unknown as Logger, report: quiet, fatal: (error) => faults.push(error), restart: quiet });
  await validator.start();
  const hear = async (bytes: Uint8Array, from = PEER): Promise<void> => {
    vi.advanceTimersByTime(PAUSE_MS);
    links.message(from, 'bulk', bytes);
    await new Promise(setImmediate);
  };
  return { validator, faults, hear };
}

/** Each of them is dealt with, and the validator takes the next block afterwards. `real`: the samples of some types. */
async function expectToSurvive(messages: Uint8Array[], real: (...types: PeerMessageType[]) => Uint8Array[]): Promise<void> {
  const { validator, faults, hear } = await startValidator();
  try {
    for (const bytes of messages) {
      await hear(bytes);
      expect(faults, Buffer.from(bytes).toString('utf8')).toEqual([]);
    }
    await vi.waitFor(async () => {
      for (const from of [0, PEER, 2]) for (const bytes of real('status', 'blocks')) await hear(bytes, from);
      expect(validator.status().height).toBe(1);
    }, 15_000);
  } finally {
    await validator.stop();
  }
  expect(faults).toEqual([]);
}

it('a validator deals with an edge value at each place of each message', async () => {
  const { all, of } = await firstBlock();
  for (const sample of all) expect(() => decodePeerMessage(sample)).not.toThrow();
  const messages = all.flatMap((sample) => EDGES.flatMap((by) => eachChanged(jsonOf(sample), by))).map((value) => utf8(JSON.stringify(value)));
  // So that it has the transactions of a compact block, and has asked for blocks when they come.
  await expectToSurvive([...of('transactions'), ...messages.flatMap((bytes) => [...of('status'), bytes])], of);
}, FUZZ_TIMEOUT_MS);

it('and with any values and bytes, in any order, among real messages', async () => {
  const { all, of } = await firstBlock();
  const message = fc.oneof({ arbitrary: spoilt(all), weight: 4 }, { arbitrary: fc.constantFrom(...all), weight: 1 });
  await fc.assert(
    fc.property(fc.array(message, { minLength: 200, maxLength: 200 }), (messages) => expectToSurvive(messages, of)),
    { ...fuzzing(4), endOnFailure: true },
  );
}, FUZZ_TIMEOUT_MS);

it('and with a receipt that it has asked for, or is asked to verify', async () => {
  const { chain, executed, of } = await firstBlock();
  const peer = keys[PEER]!.ed25519.publicKey;
  let challenged = 0;
  const hooks = { rank: () => SELF, now: () => 0, random: () => 0, ask: () => true, challenge: () => ++challenged > 0 } as Partial<LevelMeterHooks> as LevelMeterHooks;
  await fc.assert(
    fc.property(spoilt(of('receipt', 'verify')), async (bytes) => {
      // Anew each time: it takes one answer to a question, and one receipt in a second.
      const meter = new LevelMeter(chain, keys[SELF]!.ed25519, hooks);
      await meter.committed(executed);
      const failed = vi.fn();
      const handlers: Partial<DialogueHooks> = { ...levelAnswers(genesis, () => meter, () => peer), answer: () => undefined, malformed: () => undefined, failed };
      const dialogue = new PeerDialogue(chain.store, new SnapshotFiles('/nowhere'), handlers as DialogueHooks);
      dialogue.received(PEER, encodePeerMessage('receipt', { id: NO_RECEIPT, bundle: null }));
      dialogue.received(PEER, bytes);
      expect(failed.mock.calls).toEqual([]);
    }),
    fuzzing(400),
  );
  expect(challenged, 'receipts that were taken as an answer').toBeGreaterThan(0);
}, FUZZ_TIMEOUT_MS);
