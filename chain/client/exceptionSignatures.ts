// Approvers' signatures under a PolicyException: made with an approver's key, and checked one by one.
import { EXCEPTION_SIGNATURE_DOMAIN, exceptionSubject } from '../../api/exceptionSubject.js';
import type { FieldError } from '../../api/fieldError.js';
import type { PolicyExceptionSpec } from '../../api/index.js';
import { notThisChain } from '../../api/notThisChain.js';
import { sha256OfJson } from '../../crypto/canonicalJson.js';
import { signEd25519, verifyEd25519Hex } from '../../crypto/ed25519.js';
import { concatBytes, fromHex, toHex, utf8 } from '../../crypto/encoding.js';
import { protocolOf, type PolicySet } from '../../policy/types.js';
import type { AccountKey } from './keyFile.js';
import { withdrawalErrors } from './withdrawals.js';

const TAG = concatBytes(utf8(EXCEPTION_SIGNATURE_DOMAIN), Uint8Array.of(0));

/** sha256 of the canonical JSON of what is signed, hex. */
export const exceptionHash = (name: string, spec: PolicyExceptionSpec): string => sha256OfJson(exceptionSubject(name, spec));
const messageOf = (name: string, spec: PolicyExceptionSpec) => concatBytes(TAG, fromHex(exceptionHash(name, spec), 32));

/** The spec with the key's signature put in the place of its earlier one. */
export function signException(name: string, spec: PolicyExceptionSpec, { publicKey, privateKey }: AccountKey): PolicyExceptionSpec {
  const others = (spec.approvals ?? []).filter((given) => given.publicKey !== publicKey);
  return { ...spec, approvals: [...others, { publicKey, signature: toHex(signEd25519(privateKey, messageOf(name, spec))) }] };
}

/** Signatures that do not fit the exception's text. */
export function exceptionSignatureErrors(name: string, spec: PolicyExceptionSpec): FieldError[] {
  const message = messageOf(name, spec);
  return (spec.approvals ?? []).flatMap(({ publicKey, signature }, index) => {
    if (verifyEd25519Hex(publicKey, message, signature)) return [];
    const cure = 'have its owner sign this name and text (kubectl enc exception sign)';
    return [{ path: `spec.approvals[${index}].signature`, value: signature, message: `is not the signature of ${publicKey} under this exception`, cure }];
  });
}

/** The same, and what keeps it from that chain with the rules of that version. */
export function exceptionErrorsOn({ chainId, protocol }: { chainId: string; protocol: number }, name: string, spec: PolicyExceptionSpec): FieldError[] {
  const tooNew = (['chainId', 'withdrawals'] as const).filter((member) => protocol < 2 && spec[member] !== undefined);
  return [
    ...tooNew.map((member) => ({ path: `spec.${member}`, value: spec[member], message: 'needs protocol version 2, which is not in force', cure: 'vote for that first; until then, an exception ends by being deleted' })),
    ...notThisChain('spec.chainId', spec.chainId, chainId, 'have the approvers sign for this one'),
    ...exceptionSignatureErrors(name, spec),
    ...withdrawalErrors(chainId, name, spec),
  ];
}

/** The same by the policies in force. Those of the genesis name no version, whichever the chain has: then the ledger is left to say what is too new. */
export const exceptionErrorsBy = (chainId: string, set: PolicySet, name: string, spec: PolicyExceptionSpec): FieldError[] =>
  exceptionErrorsOn({ chainId, protocol: set.policyHeight === 0 ? Infinity : protocolOf(set) }, name, spec);
