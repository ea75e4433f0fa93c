// Rewards go by heartbeats and certificates: nobody is heard for another, or credited without a quorum's seals, twice, or late.
import { beforeEach, describe, expect, it } from 'vitest';
import { testCertificate } from '../../../receipts/testing/testValidators.js';
import type { BlockHeader } from '../../../receipts/types.js';
import { GovernedChain, VALIDATOR_KEYS } from '../testing/governedChain.js';
import { keyOf, validators } from '../testing/testGenesis.js';
import { nodeParticipant, validatorParticipant } from './participants.js';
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

describe('participation.report', () => {
  const report = (header: BlockHeader, certificate = testCertificate(validators, header, [0, 1, 2])) =>
    chain.asValidator(0, 'participation.report', { certificates: [{ certificate }] }).code;

  it('credits nobody whom the bitmap names and who has not signed', () => {
    const { header } = chain;
    expect(report(header, { ...testCertificate(validators, header, [0, 1, 2]), signers: '0f' })).toBe('BadCertificate');
  });

  it('credits a signature once', () => {
    const { header } = chain;
    expect([report(header), report(header)]).toEqual(['Credited', 'Unchanged']);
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
