// Signer and ledger share these bytes, so only fixed vectors notice a change, after which old blocks would not execute again.
import { describe, expect, it } from 'vitest';
import type { AgreementSpec } from '../api/index.js';
import { toHex } from '../crypto/encoding.js';
import { agreementHash, agreementMessage, commitmentMessage, endpointMessage, tpmNonce } from './signedMessages.js';

const node = { name: 'eu-1', region: 'EU', zone: 'a', cpuMillis: 4_000, memoryBytes: 8_192, storageBytes: 16_384, networkBandwidth: 1_000, pods: 110, blsPublicKey: 'ab'.repeat(48), blsProofOfPossession: 'cd'.repeat(96), attestationProof: null };
const endpoint = { serviceId: 'shop/api', nodeId: 'eu-1', endpointUrl: 'http://10.0.0.1:8080', capabilities: ['http'] };
const spec: AgreementSpec = {
  agreementId: 'payments',
  version: '1.0',
  parties: [{ name: 'bank', role: 'controller', publicKey: '12'.repeat(32) }],
  terms: { purpose: 'payments', classifications: ['Internal'], regions: ['EU'], regulations: ['GDPR'], validFrom: '2025-01-01T00:00:00Z', validUntil: '2035-01-01T00:00:00Z', requiredPolicies: [] },
  jurisdiction: 'US-DE',
  courtId: 'delaware',
  enforcementRules: [],
  signatures: [],
};
const SIGNATURE = 'ef'.repeat(96);
const AGREEMENT_HASH = '26a538989faee3240adc6804c2511486165412e78149e091a7b6951561ddf7e5';

describe('signed bytes', () => {
  it('of a commitment, with its signature or without', () => {
    const bytes = '656e632d6e6f64652d636f6d6d69742d763100913ce4167e63b346c27b61458c5eb7e394b85392daa0f271faddea109cbb68c9';
    expect(toHex(commitmentMessage('test-chain', node))).toBe(bytes);
    expect(toHex(commitmentMessage('test-chain', { ...node, commitmentSignature: SIGNATURE }))).toBe(bytes);
  });

  it("of a TPM's nonce", () => expect(toHex(tpmNonce('34'.repeat(32), node))).toBe('c7be71028859200dd1caa6378880e94b604226a020e88615aad1b51c003b2e6b'));

  it('of an endpoint, with its signature or without', () => {
    const bytes = '656e632d656e64706f696e742d763100173ea8e1553b50b58cc46a4a32499ef256fc1d979eeaaa9177fa10da5e225c2e';
    expect(toHex(endpointMessage('test-chain', endpoint))).toBe(bytes);
    expect(toHex(endpointMessage('test-chain', { ...endpoint, blsSignature: SIGNATURE }))).toBe(bytes);
  });

  it('of an agreement, whose hash no signature changes', () => {
    expect(agreementHash(spec)).toBe(AGREEMENT_HASH);
    expect(agreementHash({ ...spec, signatures: [{ party: 'bank', signature: 'ef'.repeat(64) }] })).toBe(AGREEMENT_HASH);
    expect(toHex(agreementMessage(AGREEMENT_HASH))).toBe('656e632d61677265656d656e742d76310026a538989faee3240adc6804c2511486165412e78149e091a7b6951561ddf7e5');
  });
});
