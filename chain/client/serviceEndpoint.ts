// An endpoint signed with its node's key, for the program that announces it (agreement 2.1, ServiceEndpoint).
import { bls } from '../../crypto/bls.js';
import { toHex } from '../../crypto/encoding.js';
import type { ServiceEndpoint } from '../endpointTypes.js';
import { endpointMessage } from '../signedMessages.js';

/** `nodeSecretKey` = BLS secret that the node is committed with, hex. */
export function signServiceEndpoint(chainId: string, fields: Omit<ServiceEndpoint, 'blsSignature'>, nodeSecretKey: string): ServiceEndpoint {
  return { ...fields, blsSignature: toHex(bls.sign(nodeSecretKey, endpointMessage(chainId, fields))) };
}
