// A link certificate counts only with both signatures of the validator that it names.
import { describe, expect, it, vi } from 'vitest';
import { generateX25519 } from '../../../crypto/x25519.js';
import { testSet } from '../testing/testSet.js';
import { certifyLink, checkLinkCertificate, checkOwnCertificate, encodeLinkCertificate, type LinkCertificate } from './linkCertificate.js';

const { chainId, set, keys } = testSet(2);
const staticKey = generateX25519().publicKey;
const [own, peers] = keys.map((key) => certifyLink(chainId, key, staticKey, 1)) as [LinkCertificate, LinkCertificate];

it("costs no pairing, and none of a validator's time, where a stranger has only written its name", () => {
  const charge = vi.fn();
  const named = encodeLinkCertificate({ ...peers, validator: own.validator });
  expect(() => checkLinkCertificate(named, staticKey, { chainId, allowed: set.validators }, charge)).toThrow('wrong Ed25519 signature');
  expect(charge).not.toHaveBeenCalled();
});

describe('that a peer shows as of a later run, for which a validator would end itself,', () => {
  const check = (shown: LinkCertificate) => checkOwnCertificate(encodeLinkCertificate(shown), chainId, set.validators[0]!);

  it('is believed when its own keys signed it', () => expect(check(own)).toMatchObject({ startedAt: 1, staticKey }));

  it.each<[string, LinkCertificate, string]>([
    ["is the peer's", peers, "another validator's"],
    ['has a later time than was signed', { ...own, startedAt: 2 }, 'wrong Ed25519 signature'],
    ['is of another chain', certifyLink('other-chain', keys[0]!, staticKey, 2), 'wrong Ed25519 signature'],
    ["has the peer's BLS signature", { ...own, blsSignature: peers.blsSignature }, 'wrong BLS signature'],
  ])('is refused when it %s', (_, shown, message) => expect(() => check(shown)).toThrow(message));
});
