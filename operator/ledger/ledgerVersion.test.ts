import { expect, it } from 'vitest';
import type { ChainClient } from '../../chain/client/types.js';
import { LedgerVersion } from './ledgerVersion.js';

it('goes by rules that a vote has decided only from the height at which they begin', async () => {
  let height = 99;
  const version = new LedgerVersion({ getState: async () => ({ value: { version: 1, next: { version: 2, height: 100 } }, height }) } as unknown as ChainClient);
  expect(await version.isSecond()).toBe(false);
  height = 100;
  expect(await version.isSecond()).toBe(true);
});
