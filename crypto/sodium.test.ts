// With libsodium and without, the same bytes and the same answers, also on the signatures that verifiers disagree about.
import { createHash } from 'node:crypto';
import type * as Crypto from 'node:crypto';
import { ED25519_TORSION_SUBGROUP, ed25519 as portable } from '@noble/curves/ed25519.js';
import { bytesToNumberLE, numberToBytesLE } from '@noble/curves/utils.js';
import * as fc from 'fast-check';
import { expect, it, vi } from 'vitest';
import { concatBytes, fromHex, toHex } from './encoding.js';
import { sodium } from './sodium.js';

// Refuses points of small order, as Node.js 24.24 and 26.10 do, whichever runs this.
vi.mock('node:crypto', async (original) => {
  const real = await original<typeof Crypto>();
  const isSmall = (point: Uint8Array) => portable.utils.isValidPublicKey(point, true) && portable.Point.fromBytes(point, true).isSmallOrder();
  const verify = (...[algorithm, message, key, signature, done]: [null, Uint8Array, Crypto.KeyObject, Uint8Array, never]) => {
    const isRefused = isSmall(key.export({ format: 'der', type: 'spki' }).subarray(-32)) || isSmall(signature.subarray(0, 32));
    return real.verify(algorithm, message, key, isRefused ? new Uint8Array(64).fill(255) : signature, done);
  };
  return { ...real, verify };
});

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

const borderline = [Uint8Array.of(), Uint8Array.of(1), Uint8Array.of(2)].flatMap((message) => [...borderlineSignatures(message)].map((one) => ({ ...one, message })));

it.each([
  ['libsodium', withIt.verifyEd25519],
  ['OpenSSL', without.verifyEd25519],
  ['the thread pool', withIt.verifyEd25519Async],
])('%s accepts the borderline signatures that node:crypto of Node.js 20.20.2 does, and no others', async (_, verify) => {
  const answers = await Promise.all(borderline.map(({ key, message, signature }) => Promise.resolve(verify(toHex(key), message, signature))));
  expect({ valid: answers.filter(Boolean).length, hash: createHash('sha256').update(answers.join()).digest('hex').slice(0, 16) }).toEqual({ valid: 134, hash: 'ba7214b44d75abe8' });
});

it('refuses a signature of small order that is another message’s, or whose key is no point', () => {
  const ofSmallOrder = borderline.filter(({ key, message, signature }) => withIt.verifyEd25519(toHex(key), message, signature) && !sodium!.crypto_sign_verify_detached(signature, message, key));
  const ofRealKeys = ofSmallOrder.filter(({ key }) => !Point.fromBytes(key, true).isSmallOrder());
  expect(ofRealKeys).not.toEqual([]);
  for (const { key, message, signature } of ofRealKeys) {
    expect(withIt.verifyEd25519(toHex(key), Uint8Array.of(9), signature)).toBe(false);
    expect(withIt.verifyEd25519('02'.padEnd(64, '0'), message, signature)).toBe(false);
  }
});

it('signs as OpenSSL does, and refuses a signature with bytes after it', async () => {
  await fc.assert(
    fc.property(bytes(32).map(toHex), anyBytes, (seed, message) => {
      const signature = withIt.signEd25519(seed, message);
      expect(signature).toEqual(without.signEd25519(seed, message));
      expect(withIt.verifyEd25519(withIt.ed25519FromSeed(seed).publicKey, message, Uint8Array.of(...signature, 0))).toBe(false);
    }),
  );
});

it('seals as OpenSSL does, and opens nothing that was changed', async () => {
  const [zeros, empty] = [new Uint8Array(32), new Uint8Array(0)];
  await fc.assert(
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
