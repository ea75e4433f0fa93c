import { mkdtempSync, rmSync, truncateSync } from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import { beforeEach, expect, it } from 'vitest';
import { nodeKeys } from './nodeKeys.js';

let folder: string;
beforeEach(() => {
  folder = mkdtempSync(path.join(os.tmpdir(), 'enc-node-keys-'));
  return () => rmSync(folder, { recursive: true });
});

it('a key that is half written says that it may be deleted', () => {
  nodeKeys(folder, ['eu-1']);
  truncateSync(path.join(folder, 'eu-1.key'), 40);
  expect(() => nodeKeys(folder, ['eu-1'])).toThrow(/eu-1\.key is malformed: .* Or delete it: the node is then committed with a new key$/);
});

it('each node keeps a key of its own, also with the longest name that Kubernetes takes', () => {
  const names = [251, 252, 253].map((length) => 'n'.repeat(length));
  const keys = nodeKeys(folder, names);
  expect(new Set([...keys.values()].map(({ publicKey }) => publicKey)).size).toBe(3);
  expect(nodeKeys(folder, names)).toEqual(keys);
});
