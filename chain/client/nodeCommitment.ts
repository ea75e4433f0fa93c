// A node's signed promise of resources and region, for the program that commits nodes (agreement 1.2, ResourceCommitment).
import { bls } from '../../crypto/bls.js';
import { toHex } from '../../crypto/encoding.js';
import { commitmentMessage } from '../signedMessages.js';
import type { NodeCommitment } from '../types.js';

export type NodeCommitmentFields = Omit<NodeCommitment, 'blsPublicKey' | 'blsProofOfPossession' | 'commitmentSignature'>;

/** `nodeSecretKey` = BLS secret, hex. */
export function signNodeCommitment({ chainId, ...fields }: NodeCommitmentFields & { chainId: string }, nodeSecretKey: string): NodeCommitment {
  const keys = { blsPublicKey: bls.publicKey(nodeSecretKey), blsProofOfPossession: toHex(bls.provePossession(nodeSecretKey)) };
  const unsigned = { ...fields, ...keys };
  return { ...unsigned, commitmentSignature: toHex(bls.sign(nodeSecretKey, commitmentMessage(chainId, unsigned))) };
}
