// ChaCha20-Poly1305 (RFC 8439, section 2.8) with a key of 32 bytes and a nonce of 12: by libsodium, else by OpenSSL.
import { createCipheriv, createDecipheriv } from 'node:crypto';
import { concatBytes, plainBytes } from './encoding.js';
import { sodium } from './sodium.js';

export const TAG_BYTES = 16;
const ALGORITHM = 'chacha20-poly1305';

/** The ciphertext, then its tag. */
export function seal(key: Uint8Array, nonce: Uint8Array, plaintext: Uint8Array, associated: Uint8Array): Uint8Array {
  if (sodium) {
    const sealed = Buffer.allocUnsafe(plaintext.length + TAG_BYTES);
    sodium.crypto_aead_chacha20poly1305_ietf_encrypt(sealed, plaintext, associated, null, nonce, key);
    return plainBytes(sealed);
  }
  const cipher = createCipheriv(ALGORITHM, key, nonce, { authTagLength: TAG_BYTES });
  cipher.setAAD(associated, { plaintextLength: plaintext.length });
  return concatBytes(cipher.update(plaintext), cipher.final(), cipher.getAuthTag());
}

/** The plaintext. Throws when `sealed` is not authentic. */
export function open(key: Uint8Array, nonce: Uint8Array, sealed: Uint8Array, associated: Uint8Array): Uint8Array {
  const length = sealed.length - TAG_BYTES;
  if (sodium) {
    const plaintext = Buffer.allocUnsafe(length);
    sodium.crypto_aead_chacha20poly1305_ietf_decrypt(plaintext, null, sealed, associated, nonce, key);
    return plainBytes(plaintext);
  }
  const decipher = createDecipheriv(ALGORITHM, key, nonce, { authTagLength: TAG_BYTES });
  decipher.setAAD(associated, { plaintextLength: length });
  decipher.setAuthTag(sealed.subarray(length));
  const plaintext = decipher.update(sealed.subarray(0, length));
  decipher.final();
  return plainBytes(plaintext);
}
