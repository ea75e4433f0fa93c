// Real quotes of a TPM 2.0 (swtpm), taken by the ledger's rules; and what is no proof, refused.
import { execFileSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import type { EncClusterSpec } from '../../api/index.js';
import { signNodeCommitment } from '../../chain/client/nodeCommitment.js';
import { SUPPORTED_PROTOCOL } from '../../chain/ledger/protocol/protocol.js';
import { ReadyChain } from '../../chain/ledger/testing/readyChain.js';
import { testGenesis } from '../../chain/ledger/testing/testGenesis.js';
import { nodeCommit, nodeReport } from '../../chain/ledger/testing/samplePayloads.js';
import { stateKeys, type NodeCommitment, type NodeRecord } from '../../chain/types.js';
import { bls } from '../../crypto/bls.js';
import { ChainWriter } from '../ledger/chainWriter.js';
import { createMetrics } from '../runtime/metrics.js';
import { MemoryChain } from '../testing/memoryChain.js';
import { startSoftwareTpm, type SoftwareTpm } from '../testing/swtpm.js';
import type { NodePlace } from './config.js';
import { ownCommitments } from './ownCommitments.js';
import { Tpm } from './tpm.js';

const NODE_SECRET = bls.keyFromSeed(new Uint8Array(32).fill(7));
const identity = { name: 'eu-tpm', blsPublicKey: bls.publicKey(NODE_SECRET) };

let software: SoftwareTpm;
let tpm: Tpm;

beforeAll(async () => {
  software = await startSoftwareTpm();
  tpm = new Tpm(software.tcti);
});
afterAll(() => software?.stop());

const ready = (cluster: Partial<EncClusterSpec> = {}) => new ReadyChain(cluster, testGenesis({ protocol: SUPPORTED_PROTOCOL }));

function commitmentWith(chain: ReadyChain, attestationProof: NodeCommitment['attestationProof']): NodeCommitment {
  const { blsPublicKey: _key, blsProofOfPossession: _proof, commitmentSignature: _signature, ...fields } = nodeCommit(identity.name);
  return signNodeCommitment({ chainId: chain.genesis.chainId, ...fields, attestationProof }, NODE_SECRET);
}
const challenge = (chain: ReadyChain, wait = 0) => (chain.run('node-operator', 'node.challenge', { name: identity.name }, chain.nextTime + wait).details as { blockHash: string }).blockHash;

/** A challenge, the real quote over its nonce, and the commitment with what `change` makes of it. */
async function commit(chain: ReadyChain, change: (quote: NonNullable<NodeCommitment['attestationProof']>) => NodeCommitment['attestationProof'] = (quote) => quote, wait = 0) {
  const quote = await tpm.quote(challenge(chain), identity);
  return chain.run('node-operator', 'node.commit', commitmentWith(chain, change(quote)), chain.nextTime + wait);
}

describe('a commitment with a TPM quote', () => {
  it('is taken, and what the TPM attests is on record', async () => {
    const chain = ready();
    expect(await commit(chain)).toMatchObject({ outcome: 'applied', details: { attested: true } });
    const { attested } = chain.record<NodeRecord>(stateKeys.node(identity.name))!;
    expect(Object.keys(attested!.pcrs)).toEqual(['0', '1', '2', '3', '4', '5', '6', '7']);
    expect(attested!.keyHash).toMatch(/^[0-9a-f]{64}$/);
  });

  const flipped = (hex: string) => (hex.startsWith('0') ? '1' : '0') + hex.slice(1);
  it.each<[string, Parameters<typeof commit>[1], RegExp]>([
    ['with another PCR value than the TPM attests', (quote) => ({ ...quote, pcrs: { ...quote.pcrs, 4: 'ab'.repeat(32) } }), /PCR values/],
    ['with fewer PCRs than were quoted', ({ pcrs: { 7: _, ...pcrs }, ...quote }) => ({ ...quote, pcrs: pcrs as Record<string, string> }), /PCR values/],
    ['with a changed signature', (quote) => ({ ...quote, signature: flipped(quote.signature) }), /signature/],
    ['of another key', (quote) => ({ ...quote, key: flipped(quote.key) }), /signature/],
    ['that no TPM made', (quote) => ({ ...quote, attested: flipped(quote.attested) }), /no quote/],
  ])('is refused %s', async (_name, change, says) => {
    const result = await commit(ready(), change);
    expect(result).toMatchObject({ outcome: 'refused', code: 'BadAttestation' });
    expect(result.reason).toMatch(says);
  });

  it('is refused when it is late, answers an earlier challenge, or none', async () => {
    const chain = ready();
    expect((await commit(chain, undefined, 61_000)).reason).toMatch(/after its challenge/);
    const old = await tpm.quote(challenge(chain), identity);
    // A challenge stands for 30 s.
    challenge(chain, 30_000);
    expect(chain.run('node-operator', 'node.commit', commitmentWith(chain, old)).reason).toMatch(/nonce/);
    expect(chain.run('node-operator', 'node.commit', commitmentWith(ready(), old))).toMatchObject({ code: 'BadAttestation' });
    expect(ready().run('node-operator', 'node.commit', commitmentWith(chain, old)).reason).toMatch(/answers no challenge/);
  });
});

describe('a class of data that demands attested nodes', () => {
  const demanding = (attestation: object) => ready({ attestation: { classifications: ['Restricted'], pcrs: [], keys: [], maxAgeSeconds: 86_400, ...attestation } } as Partial<EncClusterSpec>);
  async function placed(chain: ReadyChain): Promise<{ code: string; reason: string }> {
    await commit(chain);
    chain.run('operator', 'node.report', nodeReport(identity.name));
    chain.admit('pod-1');
    return chain.place('pod-1');
  }
  it('is placed on the node with the quote, and on no other', async () => {
    const chain = demanding({});
    chain.admit('pod-0');
    expect(chain.place('pod-0').reason).toContain('1 node without a TPM quote');
    expect(await placed(chain)).toMatchObject({ code: 'Placed', details: { node: identity.name } });
  });
  it.each([
    ['whose PCR has another value', { pcrs: [{ index: 0, sha256: ['ab'.repeat(32)] }] }, 'with a value of PCR 0 that is not allowed'],
    ['whose key is not allowed', { keys: ['ab'.repeat(32)] }, 'with an attestation key that is not allowed'],
  ])('waits for a node %s', async (_name, attestation, says) => {
    const result = await placed(demanding(attestation));
    expect(result.code).toBe('Waiting');
    expect(result.reason).toContain(says);
  });
});

describe('an agent that holds the node’s key', () => {
  it('quotes when the node is committed, anew before that grows old, and withdraws the quote when it has no TPM any more', async () => {
    const ledger = ready();
    const client = new MemoryChain(ledger, 'node-operator');
    const place: NodePlace = { name: identity.name, region: 'EU', zone: '', tpm: software.tcti };
    const commitments = ownCommitments({
      client,
      chain: new ChainWriter(client, createMetrics()),
      places: new Map([[place.name, place]]),
      keys: new Map([[place.name, { publicKey: identity.blsPublicKey, privateKey: NODE_SECRET }]]),
      networkBandwidth: 0,
    });
    const node = { metadata: { name: place.name }, status: { allocatable: { cpu: '4', memory: '8Gi', pods: '110' } } };
    const record = () => ledger.record<NodeRecord>(stateKeys.node(place.name));
    for (const _time of ['first', 'six hours later']) {
      const decision = await commitments(place.name, node, record());
      if ('quiet' in decision) throw new Error(decision.quiet);
      expect(ledger.run('node-operator', 'node.commit', decision.commitment)).toMatchObject({ outcome: 'applied', details: { attested: true } });
      expect(await commitments(place.name, node, record())).toEqual({ quiet: 'it is committed so', againMs: 3_600_000 });
      ledger.commit([], ledger.nextTime + 6 * 3_600_000);
    }
    delete place.tpm;
    const { commitment } = (await commitments(place.name, node, record())) as { commitment: NodeCommitment };
    expect(ledger.run('node-operator', 'node.commit', commitment).outcome).toBe('applied');
    expect([record()!.attested, await commitments(place.name, node, record())]).toEqual([undefined, { quiet: 'it is committed so' }]);
  });
});

describe('the attestation key', () => {
  it('is the one that tpm2-tools derive, so that an administrator can list it; and no quote leaves a key in the TPM', async () => {
    const folder = mkdtempSync(path.join(os.tmpdir(), 'enc-ak-'));
    const tool = (name: string, ...arguments_: string[]) => execFileSync(name, ['-T', software.tcti, ...arguments_], { cwd: folder, encoding: 'utf8' });
    try {
      const { key } = await tpm.quote('ab'.repeat(32), identity);
      expect(tool('tpm2_getcap', 'handles-transient')).toBe('');
      const attributes = 'fixedtpm|fixedparent|sensitivedataorigin|userwithauth|restricted|sign';
      tool('tpm2_createprimary', '-C', 'e', '-G', 'ecc256:ecdsa-sha256:null', '-g', 'sha256', '-a', attributes, '-c', 'ak.ctx');
      tool('tpm2_readpublic', '-c', 'ak.ctx', '-f', 'der', '-o', 'ak.der');
      expect(readFileSync(path.join(folder, 'ak.der')).toString('hex').endsWith(key)).toBe(true);
      tool('tpm2_flushcontext', '-t');
    } finally {
      rmSync(folder, { recursive: true });
    }
  });
});

it.each([
  ['device:/dev/no-such-tpm', /TPM device:\/dev\/no-such-tpm: ENOENT.*there is none/],
  ['device:/dev/null', /the structure ends early/],
  ['swtpm:host=127.0.0.1,port=1', /ECONNREFUSED/],
])('says what is wrong with %s', async (tcti, message) => {
  await expect(new Tpm(tcti).quote('ab'.repeat(32), identity)).rejects.toMatchObject({ code: 'TpmFailed', message: expect.stringMatching(message) as string });
});
