// A node's signed promise of resources and the region it stands in (agreement 1.2, ResourceCommitment).
import { LRUCache } from 'lru-cache';
import { bls } from '../../../crypto/bls.js';
import { canonicalJson } from '../../../crypto/canonicalJson.js';
import { fromHex } from '../../../crypto/encoding.js';
import { sha256Hex } from '../../../crypto/hash.js';
import { commitmentMessage } from '../../signedMessages.js';
import type { NodeCommitment } from '../../types.js';

// Results of a pure check that costs 15 to 130 ms, by the machine, and is asked at submission, proposal and execution.
const checked = new LRUCache<string, CommitmentFault | 'none'>({ max: 4_096 });

export type CommitmentFault = 'BadCommitment' | 'BadPossession';

export function commitmentFault(chainId: string, commitment: NodeCommitment): CommitmentFault | undefined {
  const key = sha256Hex(canonicalJson({ chainId, commitment }));
  let fault = checked.get(key);
  if (fault === undefined) checked.set(key, (fault = check(chainId, commitment)));
  return fault === 'none' ? undefined : fault;
}

function check(chainId: string, commitment: NodeCommitment): CommitmentFault | 'none' {
  const { blsPublicKey, blsProofOfPossession, commitmentSignature } = commitment;
  if (!bls.verify(blsPublicKey, commitmentMessage(chainId, commitment), fromHex(commitmentSignature))) return 'BadCommitment';
  return bls.verifyPossession(blsPublicKey, fromHex(blsProofOfPossession)) ? 'none' : 'BadPossession';
}
