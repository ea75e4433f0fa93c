// Rewards go by heartbeats and certificates: nobody is heard for another, or credited without a quorum's seals, twice, or late.
import { beforeEach, describe, expect, it } from 'vitest';
import { HOUR_MS } from '../../../api/durations.js';
import { testCertificate, testValidators } from '../../../receipts/testing/testValidators.js';
import type { BlockHeader } from '../../../receipts/types.js';
import type { HourRecord, SlashRecord } from '../../economyTypes.js';
import { GovernedChain, governedGenesis, VALIDATOR_KEYS } from '../testing/governedChain.js';
import { nodeCommit } from '../testing/samplePayloads.js';
import { keyOf, validators } from '../testing/testGenesis.js';
import { hourOf, nodeParticipant, validatorParticipant } from './participants.js';
import { MAX_CERTIFICATE_AGE } from './rewardOperations.js';

let chain: GovernedChain;
beforeEach(() => {
  chain = new GovernedChain();
});

describe('node.heartbeat', () => {
  it("is taken from a validator's own key alone", () => {
    const participant = validatorParticipant(VALIDATOR_KEYS[0]!.publicKey);
    expect([1, 0].map((sender) => chain.asValidator(sender, 'node.heartbeat', { participant }).code)).toEqual(['NotOwner', 'Heard']);
  });

  it.each([
    ['a node that is not committed', nodeParticipant('absent')],
    ['an account that is no validator', validatorParticipant(keyOf('node-operator').publicKey)],
  ])('is refused for %s', (_name, participant) => {
    expect(chain.run('node-operator', 'node.heartbeat', { participant })).toMatchObject({ outcome: 'refused', code: 'UnknownNode' });
  });
});

describe.each([1, 2])('participation.report, by version %i', (protocol) => {
  beforeEach(() => {
    chain = new GovernedChain(governedGenesis({ protocol }));
  });
  const report = (header: BlockHeader, certificate = testCertificate(validators, header, [0, 1, 2])) =>
    chain.asValidator(0, 'participation.report', { certificates: [protocol === 1 ? { header, certificate } : { certificate }] }).code;

  it('credits nobody whom the bitmap names and who has not signed', () => {
    const { header } = chain;
    expect(report(header, { ...testCertificate(validators, header, [0, 1, 2]), signers: '0f' })).toBe('BadCertificate');
  });

  it('credits a signature once', () => {
    const { header } = chain;
    expect([report(header), report(header)]).toEqual(['Credited', 'Unchanged']);
  });

  it('counts a height once and credits each signer once, whichever quorums of it take turns', () => {
    const { header } = chain;
    const codes = [[0, 1, 2], [1, 2, 3], [0, 1, 2]].map((signers) => report(header, testCertificate(validators, header, signers)));
    expect([codes, chain.record<HourRecord>('rewards/hour')!.certified]).toEqual([['Credited', 'Credited', 'Unchanged'], 1]);
  });

  it('credits no height that is not decided yet', () => {
    expect(report({ ...chain.header, height: chain.header.height + 1 })).toBe('StaleEvidence');
  });

  it('credits no height of which it is forgotten who was credited', () => {
    const { header } = chain;
    while (chain.header.height < header.height + MAX_CERTIFICATE_AGE - 1) chain.pass(1);
    expect([report(header), report(header)]).toEqual(['Credited', 'StaleEvidence']);
  });
});

it.each([[1, 0], [2, 4]])('by version %i, %i of four validators that never gave a sign of life are penalised after a day', (protocol, count) => {
  chain = new GovernedChain(governedGenesis({ protocol }));
  for (let hour = 0; hour < 25; hour++) chain.pass(HOUR_MS);
  const offences = [...chain.state.list('slash/')].map(([, text]) => (JSON.parse(text) as SlashRecord).offence);
  expect(offences).toEqual(Array<string>(count).fill('serviceUnavailability'));
});

it.each([[1, true], [2, false]])('by version %i, nodes that take turns on one stake are paid: %s', (protocol, isPaid) => {
  chain = new GovernedChain(governedGenesis({ protocol }));
  const nodes = ['a', 'b', 'c'].map((name) => nodeCommit(name));
  const begins = hourOf(chain.header.timestamp) + HOUR_MS;
  const turn = (node: (typeof nodes)[number]) =>
    [chain.sign('owner-a', 'node.commit', node), chain.sign('owner-a', 'node.heartbeat', { participant: nodeParticipant(node.name) }), chain.sign('owner-a', 'node.remove', { name: node.name })];
  for (const minute of [0, 1]) chain.commit(nodes.flatMap(turn), begins + minute * 60_000);
  const { balance } = chain.account('owner-a');
  chain.commit([], begins + HOUR_MS);
  expect(chain.account('owner-a').balance > balance).toBe(isPaid);
});

it.each([[1, 2, 2], [2, 2, 1], [2, 3, 3]])('by version %i, of seven validators a height that ends in round %i counts as %i that failed', (protocol, round, failed) => {
  const seven = testValidators(7);
  chain = new GovernedChain(governedGenesis({ protocol, validatorSet: seven.set }));
  const { header } = chain;
  expect(chain.run('operator', 'participation.report', { certificates: [{ header, certificate: testCertificate(seven, header, [2, 3, 4, 5, 6], round) }] }).code).toBe('Credited');
  expect(chain.record<HourRecord>('rewards/hour')!.failedRounds).toBe(failed);
});
