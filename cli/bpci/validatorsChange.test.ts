// A change of the set as its signers see it: by the names of the set that it is made on, which its author cannot make up.
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { loadGenesis } from '../../chain/node/config.js';
import { testValidators } from '../../receipts/testing/testValidators.js';
import { validatorsHash } from '../../receipts/validatorSet.js';
import { createNetwork, portsOf } from './network.js';
import { propose, sign } from './validatorsChange.js';

let folder: string;
const at = (name: string) => path.join(folder, name);
const file = () => at('change.json');

beforeAll(async () => {
  folder = mkdtempSync(path.join(os.tmpdir(), 'enc-change-'));
  await createNetwork({ dataDir: at('network'), chainId: 'test-chain', validators: 1, blockTimeMs: 1_000, finalityThreshold: 67, accounts: [], ports: portsOf(21_001, 21_101), peers: [] });
  const { validatorSet } = loadGenesis(at('network/genesis.json'));
  const later = testValidators(3).set.validators.map((one, i) => ({ ...one, address: `partner-${i}` }));
  const set = { ...validatorSet, validators: [...validatorSet.validators, ...later] };
  await propose({ sets: [{ since: 9, hash: validatorsHash(set), set, endpoints: {}, changedBy: null }], remove: ['partner-0'], reason: 'it moves\nthe change removes nobody', expiresAt: Date.parse('2030-01-01T00:00:00Z'), out: file() });
});
afterAll(() => rmSync(folder, { recursive: true }));

it('names members that the genesis does not, and its reason begins no line', async () => {
  expect(await sign(file(), at('network/validator-0'), () => undefined)).toMatch(/^the change removes partner-0 \(key [0-9a-f]{64}\); it can be sent until 2030-01-01T00:00:00.000Z; reason: "it moves\\nthe change removes nobody"\nvalidator-0 has signed: 1 of 4, 3 are needed$/);
});

it('is not signed by names that its author made up', async () => {
  writeFileSync(file(), readFileSync(file(), 'utf8').replace('partner-0', 'partner-9'));
  await expect(sign(file(), at('network/validator-0'), () => undefined)).rejects.toThrow(/its set is not the one that the change is made on/);
});
