import { chmodSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import { inspect } from 'node:util';
import { afterAll, expect, it } from 'vitest';
import { loadKeyFile, loadSigningKey, loadValidatorKeys } from '../client/keyFile.js';
import { generateValidatorKeys } from './validatorKeys.js';

const folder = mkdtempSync(path.join(os.tmpdir(), 'enc-keys-'));
afterAll(() => rmSync(folder, { recursive: true }));
const { ed25519, bls } = generateValidatorKeys();
const secret = ed25519.privateKey;
const spoilt = { ...ed25519, privateKey: `${secret} ` };

it.each([
  ['a blank after the key of a validator', loadValidatorKeys, JSON.stringify({ ed25519: spoilt, bls })],
  ['a key in place of a pair', loadValidatorKeys, JSON.stringify({ ed25519: secret, bls })],
  ['a blank after the key of an account', loadSigningKey, JSON.stringify(spoilt)],
  ['that, read by a client', loadKeyFile, JSON.stringify(spoilt)],
  ['a key without quotes', loadKeyFile, `{"privateKey": x${secret}}`],
])('tells nothing of the private key for %s, nor do the causes', async (_what, load, text) => {
  const file = path.join(folder, 'spoilt.key');
  writeFileSync(file, text, { mode: 0o600 });
  const error = await Promise.resolve(file).then<unknown>(load).catch((thrown: unknown) => thrown);
  expect(error).toMatchObject({ code: 'BadKeyFile' });
  expect(inspect(error)).not.toContain(secret.slice(0, 8));
});

it.each([loadKeyFile, loadSigningKey, loadValidatorKeys])('%o does not quote a key that is given in place of its file', (load) => {
  expect(() => load(JSON.stringify(ed25519))).toThrow(/^a key was given in place of its file; write it to one with mode 600, and name that$/);
});

it.each([['an account', ed25519], ['a validator', { ed25519, bls }]])('signs with the key of %s, unless others may read it', (_whose, keys) => {
  const file = path.join(folder, 'signing.key');
  writeFileSync(file, JSON.stringify(keys));
  chmodSync(file, 0o600);
  expect(loadSigningKey(file)).toEqual(ed25519);
  chmodSync(file, 0o644);
  expect(() => loadSigningKey(file)).toThrow(/mode 0644, others may read it; run: chmod 600/);
});
