// Where a cluster demands attestation for a class of data, its pods go only to nodes whose quote is good and fresh.
import { expect, it } from 'vitest';
import { aCluster, aNode, aPolicySet, NOON, someFacts } from '../testing/builders.js';
import type { LedgerNode } from '../types.js';
import { place } from './place.js';

const cluster = aCluster('eu-cluster');
const attestation = { classifications: ['Restricted' as const], pcrs: [{ index: 7, sha256: ['aa'] }], keys: ['key'], maxAgeSeconds: 60 };
const set = aPolicySet({ clusters: [{ ...cluster, spec: { ...cluster.spec, attestation } }] });
const good = { keyHash: 'key', pcrs: { '7': 'aa' }, time: NOON - 60_000 };

it.each<[reason: string, attested: LedgerNode['attested']]>([
  ['without a TPM quote', undefined],
  ['whose TPM quote is too old', { ...good, time: good.time - 1 }],
  ['with an attestation key that is not allowed', { ...good, keyHash: 'another' }],
  ['with a value of PCR 7 that is not allowed', { ...good, pcrs: { '7': 'bb' } }],
  ['with a value of PCR 7 that is not allowed', { ...good, pcrs: {} }],
])('passes over a node %s, but for data of another class', (reason, attested) => {
  const doubtful = aNode('a', { attested });
  expect(place([doubtful], set, someFacts())).toMatchObject({ node: null, explanation: [{ reason: expect.stringContaining(reason) as string }] });
  expect(place([doubtful, aNode('b', { attested: good })], set, someFacts()).node).toBe('b');
  expect(place([doubtful], set, someFacts({ data: { classification: 'Internal' } })).node).toBe('a');
});
