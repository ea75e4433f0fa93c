// With libsodium and without, the same bytes and the same answers, also on the signatures that verifiers disagree about.
import { createHash } from 'node:crypto';
import { ED25519_TORSION_SUBGROUP, ed25519 as portable } from '@noble/curves/ed25519.js';
import { bytesToNumberLE, numberToBytesLE } from '@noble/curves/utils.js';
import fc from 'fast-check';
import { expect, it, vi } from 'vitest';
import { concatBytes, fromHex, toHex } from './encoding.js';
import { sodium } from './sodium.js';

const load = async () => ({ ...(await import('./ed25519.js')), ...(await import('./chachaPoly.js')) });
const withIt = await load();
vi.resetModules();
vi.doMock('./sodium.js', () => ({ sodium: undefined }));
const without = await load();

const { Point } = portable;
const { ORDER } = Point.Fn;
const bytes = (length: number) => fc.uint8Array({ minLength: length, maxLength: length });
const anyBytes = fc.uint8Array({ maxLength: 300 });

/** Points with their logarithms but for torsion: of small order, of mixed order, and of small order in encodings that are not canonical. */
function borderlinePoints(logarithm: bigint): [Uint8Array, bigint][] {
  const notCanonical = [`01${'00'.repeat(30)}80`, `ec${'ff'.repeat(31)}`, ...['ed', 'ee'].flatMap((low) => ['7f', 'ff'].map((high) => `${low}${'ff'.repeat(30)}${high}`))];
  return [
    ...[...ED25519_TORSION_SUBGROUP, ...notCanonical].map((hex): [Uint8Array, bigint] => [fromHex(hex), 0n]),
    ...ED25519_TORSION_SUBGROUP.map((hex): [Uint8Array, bigint] => [Point.BASE.multiply(logarithm).add(Point.fromHex(hex)).toBytes(), logarithm]),
  ];
}

/** All of them fulfil the cofactored equation; every other one has an S that is not reduced. */
function* borderlineSignatures(message: Uint8Array): Iterable<{ key: Uint8Array; signature: Uint8Array }> {
  const nonces = borderlinePoints(99n);
  for (const [key, secret] of borderlinePoints(77n)) {
    for (const [R, nonce] of nonces) {
      const s = (nonce + bytesToNumberLE(createHash('sha512').update(concatBytes(R, key, message)).digest()) * secret) % ORDER;
      for (const S of [s, s + ORDER]) yield { key, signature: concatBytes(R, numberToBytesLE(S, 32)) };
    }
  }
}

it('accepts no signature that OpenSSL refuses, and leaves those that it refuses to OpenSSL', () => {
  const seen = new Set<string>();
  for (const message of [Uint8Array.of(), Uint8Array.of(1), Uint8Array.of(2)]) {
    for (const { key, signature } of borderlineSignatures(message)) {
      const openssl = without.verifyEd25519(toHex(key), message, signature);
      expect(withIt.verifyEd25519(toHex(key), message, signature)).toBe(openssl);
      seen.add(`libsodium ${sodium!.crypto_sign_verify_detached(signature, message, key)}, OpenSSL ${openssl}`);
    }
  }
  expect([...seen].toSorted()).toEqual(['libsodium false, OpenSSL false', 'libsodium false, OpenSSL true', 'libsodium true, OpenSSL true']);
});

it('signs as OpenSSL does, and refuses a signature with bytes after it', () => {
  fc.assert(
    fc.property(bytes(32).map(toHex), anyBytes, (seed, message) => {
      const signature = withIt.signEd25519(seed, message);
      expect(signature).toEqual(without.signEd25519(seed, message));
      expect(withIt.verifyEd25519(withIt.ed25519FromSeed(seed).publicKey, message, Uint8Array.of(...signature, 0))).toBe(false);
    }),
  );
});

it('seals as OpenSSL does, and opens nothing that was changed', () => {
  const [zeros, empty] = [new Uint8Array(32), new Uint8Array(0)];
  fc.assert(
    fc.property(bytes(32), bytes(12), fc.tuple(anyBytes, anyBytes), fc.nat(), (key, nonce, [plaintext, associated], place) => {
      const sealed = withIt.seal(key, nonce, plaintext, associated);
      expect(sealed).toEqual(without.seal(key, nonce, plaintext, associated));
      const changed = sealed.map((byte, at) => (at === place % sealed.length ? byte ^ 1 : byte));
      for (const { open } of [withIt, without]) {
        expect(open(key, nonce, sealed, associated)).toEqual(plaintext);
        expect(() => open(key, nonce, changed, associated)).toThrow();
      }
    }),
    { examples: [[zeros, zeros.subarray(0, 12), [empty, empty], 0]] },
  );
});
