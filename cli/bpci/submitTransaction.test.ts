// Who does not learn what came of a transaction is told which one it is, and that it may still be executed.
import { writeFileSync } from 'node:fs';
import path from 'node:path';
import { afterEach, expect, it, vi } from 'vitest';
import { temporaryDirectory } from '../../chain/node/testing/temporaryDirectory.js';
import { encodeKeyFile } from '../../chain/node/validatorKeys.js';
import { generateEd25519 } from '../../crypto/ed25519.js';
import { submitted } from './submitTransaction.js';

afterEach(() => {
  vi.useRealTimers();
  vi.restoreAllMocks();
});

/** To a validator of a halted chain that is gone after so many answers; each request takes four seconds. */
function transfer(answers: number): { ended: Promise<string>; remarks: string[] } {
  const [key, pair, remarks] = [path.join(temporaryDirectory(), 'bank.key'), generateEd25519(), [] as string[]];
  writeFileSync(key, encodeKeyFile(pair), { mode: 0o600 });
  vi.useFakeTimers({ toFake: ['Date'] });
  vi.spyOn(process.stderr, 'write').mockImplementation((text) => remarks.push(String(text)) > 0);
  let asked = 0;
  vi.spyOn(globalThis, 'fetch').mockImplementation(async (url) => {
    vi.setSystemTime(Date.now() + 4_000);
    if ((asked += 1) > answers) throw new Error('ECONNREFUSED');
    if ((url as string).endsWith('/v1/status')) return Response.json({ chainId: 'test-chain', height: 7, validators: [] });
    return (url as string).endsWith('/v1/transactions') ? Response.json({ refusals: [] }) : Response.json({}, { status: 404 });
  });
  return { ended: submitted({ endpoint: 'http://validator', key }, 'account.transfer', { account: pair.publicKey, amount: 1 }), remarks };
}

it('names a transaction that was taken: once while it waits, and when the validator stays away', async () => {
  const { ended, remarks } = transfer(6);
  const taken = /transaction ([0-9a-f]{64}) was taken and can be executed up to block 507; look with "bpci tx \1" before you send it again/;
  await expect(ended).rejects.toMatchObject({ exitCode: 1, message: expect.stringMatching(`^${taken.source}.*ECONNREFUSED`) });
  expect(remarks).toEqual([expect.stringMatching(taken)]);
});

it('names one that was sent and not answered', async () => {
  await expect(transfer(1).ended).rejects.toThrow(/^transaction [0-9a-f]{64} may have been taken and can be executed up to block 507/);
});

it('names none where nothing was sent', async () => {
  await expect(transfer(0).ended).rejects.toThrow(/^--endpoint http:\/\/validator: no answer/);
});
