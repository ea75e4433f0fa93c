// An approver's word that it takes back all that it has signed under one name of a PolicyException (ADR 39).
import type { FieldError } from '../../api/fieldError.js';
import type { ExceptionWithdrawal, PolicyExceptionSpec } from '../../api/index.js';
import { sha256OfJson } from '../../crypto/canonicalJson.js';
import { signEd25519, verifyEd25519Hex } from '../../crypto/ed25519.js';
import { concatBytes, fromHex, toHex, utf8 } from '../../crypto/encoding.js';
import type { AccountKey } from './keyFile.js';

const TAG = concatBytes(utf8('enc-exception-withdrawal-v1'), Uint8Array.of(0));

/** utf8('enc-exception-withdrawal-v1') ‖ 0x00 ‖ sha256(canonicalJson({chainId, name})) */
const messageOf = (chainId: string, name: string) => concatBytes(TAG, fromHex(sha256OfJson({ chainId, name }), 32));

export function signWithdrawal(chainId: string, name: string, { publicKey, privateKey }: AccountKey): ExceptionWithdrawal {
  return { publicKey, signature: toHex(signEd25519(privateKey, messageOf(chainId, name))) };
}

export function isWithdrawal(chainId: string, name: string, { publicKey, signature }: ExceptionWithdrawal): boolean {
  return verifyEd25519Hex(publicKey, messageOf(chainId, name), signature);
}

/** Those that were not signed for this name on this chain. */
export function withdrawalErrors(chainId: string, name: string, { withdrawals = [] }: PolicyExceptionSpec): FieldError[] {
  return withdrawals.flatMap((one, index) => {
    if (isWithdrawal(chainId, name, one)) return [];
    const cure = "have its owner sign with this chain's genesis (kubectl enc exception withdraw), or leave it out if it is of another exception";
    return [{ path: `spec.withdrawals[${index}].signature`, value: one.signature, message: `is not the signature of ${one.publicKey} for the name ${name} on chain ${chainId}`, cure }];
  });
}
