import { expect, it, vi } from 'vitest';
import { COSIGNATURE, NOTE_SIGNATURE, verifierKey } from '../../receipts/log/signedNote.js';
import { logOrigin } from '../../receipts/log/checkpoint.js';
import { testStep, testValidators } from '../../receipts/testing/testValidators.js';
import { addLogKeysCommand } from './logKeysCommand.js';
import { runEnc } from './testing/runEnc.js';

const [former, present] = [testValidators(4), testValidators(4, 67, 2)];
const chain = { client: { validatorChanges: async () => [testStep(former, present.set, { height: 3 })] }, genesis: { chainId: 'enc-test', validatorSet: former.set } };
vi.mock('./withChain.js', () => ({ withChain: (_flags: unknown, use: (open: unknown) => unknown) => use(chain) }));

it('prints the origin, the quorum, and both keys of each validator that is in the set now', async () => {
  const origin = logOrigin('enc-test');
  const keys = present.set.validators.flatMap(({ address, ed25519PublicKey: publicKey }) => [
    [`${address} as cosigner`, verifierKey({ name: `${origin}/${address}`, publicKey, type: COSIGNATURE })],
    [`${address} as log`, verifierKey({ name: origin, publicKey, type: NOTE_SIGNATURE })],
  ]);
  const { text } = await runEnc(addLogKeysCommand, ['log-keys']);
  expect(text.split('\n').map((line) => line.split(/ {2,}/))).toEqual([['origin', origin], ['cosigners needed', '3'], ...keys]);
});
