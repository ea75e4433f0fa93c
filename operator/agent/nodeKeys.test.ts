import { mkdtempSync, rmSync } from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { nodeKeys } from './nodeKeys.js';

it('each node keeps a key of its own, also with the longest name that Kubernetes takes', () => {
  const folder = mkdtempSync(path.join(os.tmpdir(), 'enc-node-keys-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const names = [251, 252, 253].map((length) => 'n'.repeat(length));
  const keys = nodeKeys(folder, names);
  expect(new Set([...keys.values()].map(({ publicKey }) => publicKey)).size).toBe(3);
  expect(nodeKeys(folder, names)).toEqual(keys);
});
