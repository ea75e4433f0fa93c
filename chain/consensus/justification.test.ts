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
