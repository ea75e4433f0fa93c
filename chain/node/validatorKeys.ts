// A validator's two identity keys, Ed25519 for messages and BLS for commit seals: how they are made, and what is public of them.
import { bls } from '../../crypto/bls.js';
import { generateEd25519, type Ed25519KeyPair } from '../../crypto/ed25519.js';
import { toHex, utf8 } from '../../crypto/encoding.js';
import type { Validator } from '../../receipts/types.js';
import { createNodeKey, type ValidatorKeys } from '../client/keyFile.js';

export const generateValidatorKeys = (): ValidatorKeys => ({ ed25519: generateEd25519(), bls: createNodeKey() });

/** The public part with its proof of possession, as genesis lists it. */
export function validatorOf(address: string, keys: ValidatorKeys): Validator {
  return {
    address,
    blsPublicKey: keys.bls.publicKey,
    blsProofOfPossession: toHex(bls.provePossession(keys.bls.privateKey)),
    ed25519PublicKey: keys.ed25519.publicKey,
  };
}

export function encodeKeyFile(keys: ValidatorKeys | Ed25519KeyPair): Uint8Array {
  return utf8(`${JSON.stringify(keys, null, 2)}\n`);
}
