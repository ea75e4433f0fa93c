// libsodium, where it loads: it does Ed25519 and short ciphertexts in half of OpenSSL's time or less. No answer may depend on whether it is there (ADR 24).
import { createRequire } from 'node:module';

/** What is used of sodium-native, which has no types; functions write into their first arguments, and throw when they fail. */
interface Sodium {
  crypto_sign_seed_keypair(publicKey: Uint8Array, secretKey: Uint8Array, seed: Uint8Array): void;
  crypto_sign_detached(signature: Uint8Array, message: Uint8Array, secretKey: Uint8Array): void;
  crypto_sign_verify_detached(signature: Uint8Array, message: Uint8Array, publicKey: Uint8Array): boolean;
  crypto_aead_chacha20poly1305_ietf_encrypt(sealed: Uint8Array, plaintext: Uint8Array, associated: Uint8Array, unused: null, nonce: Uint8Array, key: Uint8Array): void;
  crypto_aead_chacha20poly1305_ietf_decrypt(plaintext: Uint8Array, unused: null, sealed: Uint8Array, associated: Uint8Array, nonce: Uint8Array, key: Uint8Array): void;
}

function load(): Sodium | undefined {
  try {
    return createRequire(import.meta.url)('sodium-native') as Sodium;
  } catch {
    return undefined;
  }
}

export const sodium = load();
