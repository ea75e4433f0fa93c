// A node's signed promise of resources and the region it stands in (agreement 1.2, ResourceCommitment).
import { LRUCache } from 'lru-cache';
import { bls } from '../../../crypto/bls.js';
import { canonicalJson } from '../../../crypto/canonicalJson.js';
import { fromHex } from '../../../crypto/encoding.js';
import { sha256Hex } from '../../../crypto/hash.js';
import { commitmentMessage } from '../../signedMessages.js';
import type { NodeCommitment } from '../../types.js';

// Results of a pure check that is asked again in each round, and under version 1 costs 15 to 130 ms, by the machine.
const checked = new LRUCache<string, CommitmentFault | 'none'>({ max: 4_096 });

export type CommitmentFault = 'BadCommitment' | 'BadPossession';

/**
 * From protocol `version` 2 on `blsProofOfPossession` is not checked. The signature covers the key that makes it, which proves the same
 * (message augmentation, draft-irtf-cfrg-bls-signature, 3.2), and the keys of nodes are never aggregated.
 */
export function commitmentFault(chainId: string, commitment: NodeCommitment, version: number): CommitmentFault | undefined {
  const key = sha256Hex(canonicalJson({ chainId, commitment, version }));
  let fault = checked.get(key);
  if (fault === undefined) checked.set(key, (fault = check(chainId, commitment, version)));
  return fault === 'none' ? undefined : fault;
}

function check(chainId: string, commitment: NodeCommitment, version: number): CommitmentFault | 'none' {
  const { blsPublicKey, blsProofOfPossession, commitmentSignature } = commitment;
  if (!bls.verify(blsPublicKey, commitmentMessage(chainId, commitment), fromHex(commitmentSignature))) return 'BadCommitment';
  return version >= 2 || bls.verifyPossession(blsPublicKey, fromHex(blsProofOfPossession)) ? 'none' : 'BadPossession';
}
