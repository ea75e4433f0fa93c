// Justifications made of good signatures over the wrong words: those of another height, or claims that contradict themselves.
import { expect, it } from 'vitest';
import { isProposalJustified, isRoundChangeJustified } from './justification.js';
import { digestOf, TestNetwork } from './testing/testNetwork.js';
import type { Payload, PreparePayload, RoundChangePayload, Signed } from './types.js';

const net = new TestNetwork(4);
net.lost = () => true;
net.start(2);
const { state } = net.nodes[0]!;
const block = { text: 'a block' };
const digest = digestOf(block);
const prepared = { preparedRound: 0, preparedDigest: digest };

const signed = <P extends Payload>(from: number, payload: P): Signed<P> => ({ from, payload, signature: net.config(from).crypto.sign(payload) });
/** Of a quorum; the last one says `last` instead. */
const quorum = <P extends Payload>(payload: P, last: Partial<P>) => [signed(1, payload), signed(2, payload), signed(3, { ...payload, ...last })];
const prepares = (last: Partial<PreparePayload> = {}) => quorum<PreparePayload>({ type: 'prepare', height: 2, round: 0, digest }, last);
const change: RoundChangePayload = { type: 'roundChange', height: 2, round: 1, preparedRound: null, preparedDigest: null };

it.each<[name: string, last: Partial<RoundChangePayload>, shown: Signed<PreparePayload>[], isJustified: boolean]>([
  ['round changes of its height', {}, [], true],
  ['a round change of the height before', { height: 1 }, [], false],
  ['prepares of its height', prepared, prepares(), true],
  ['a prepare of the height before', prepared, prepares({ height: 1 }), false],
  ['a round change that has prepared in the round that it asks for', { ...prepared, preparedRound: 1 }, [1, 2, 3].map((from) => signed(from, { type: 'prepare', height: 2, round: 1, digest })), false],
  ['a round change that names a prepared block without its round', { preparedDigest: digest }, [], false],
  ['a prepare of somebody who is no validator', prepared, prepares().map((one, i) => (i === 2 ? { ...one, from: 4 } : one)), false],
])('a proposal with %s', (_name, last, shown, isJustified) => {
  const proposal = signed(3, { type: 'proposal', height: 2, round: 1, digest });
  expect(isProposalJustified(state, { ...proposal, block, justification: { roundChanges: quorum(change, last), prepares: shown } })).toBe(isJustified);
});

it.each<[name: string, claim: Partial<RoundChangePayload>, shown: Signed<PreparePayload>[], isJustified: boolean]>([
  ['prepares of its height', prepared, prepares(), true],
  ['a prepare of the height before', prepared, prepares({ height: 1 }), false],
  ['prepares and no claim', {}, prepares(), false],
])('a round change with %s', (_name, claim, shown, isJustified) => {
  expect(isRoundChangeJustified(state, { ...signed(1, { ...change, ...claim }), prepares: shown, block: claim === prepared ? block : null })).toBe(isJustified);
});

// What was verified before is not verified again, so its signature must not pass for other words.
it.each<[name: string, claim: Partial<RoundChangePayload>, isJustified: boolean]>([
  ['what it said', {}, true],
  ['that it has prepared nothing', { preparedRound: null, preparedDigest: null }, false],
  ['another prepared round', { preparedRound: 1 }, false],
  ['another prepared block', { preparedDigest: digestOf({ text: 'another' }) }, false],
  ['another round', { round: 3 }, false],
])('a proposal with the signature of a known round change under %s', (_name, claim, isJustified) => {
  const known = signed(3, { ...change, ...prepared, round: 2 });
  const shown = { ...known, payload: { ...known.payload, ...claim } };
  const { round, preparedRound, preparedDigest } = shown.payload;
  const proposal = signed(1, { type: 'proposal', height: 2, round, digest: preparedDigest ?? digest });
  const justification = {
    roundChanges: [signed(1, { ...change, round }), signed(2, { ...change, round }), shown],
    prepares: quorum<PreparePayload>({ type: 'prepare', height: 2, round: preparedRound ?? 0, digest: proposal.payload.digest }, {}),
  };
  const knowing = { ...state, roundChanges: new Map([[3, { ...known, prepares: prepares(), block }]]) };
  expect(isProposalJustified(knowing, { ...proposal, block, justification })).toBe(isJustified);
});

it.each([
  ['the block that it named', digest, true],
  ['another block', digestOf({ text: 'another' }), false],
])('a round change with the signature of a known prepare under %s', (_name, named, isJustified) => {
  const known = prepares({ digest: named })[2]!;
  const shown = prepares().with(2, { ...known, payload: { ...known.payload, digest } });
  const knowing = { ...state, prepares: new Map([[0, new Map([[3, known]])]]) };
  expect(isRoundChangeJustified(knowing, { ...signed(1, { ...change, ...prepared }), prepares: shown, block })).toBe(isJustified);
});
