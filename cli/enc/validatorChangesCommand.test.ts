import { readFileSync } from 'node:fs';
import path from 'node:path';
import { afterEach, describe, expect, it, vi } from 'vitest';
import { testBundles, testFacts } from '../../receipts/testing/testReceipts.js';
import { testStep, testValidators } from '../../receipts/testing/testValidators.js';
import { runEnc } from './testing/runEnc.js';
import { temporaryFolder } from './testing/temporaryFolder.js';
import { addValidatorChangesCommand } from './validatorChangesCommand.js';
import { addVerifyCommand } from './verifyCommand.js';

const [former, present] = [testValidators(4), testValidators(4, 67, 2)];
const genesis = { chainId: 'enc-test', validatorSet: former.set };
const step = testStep(former, present.set, { height: 3, timestamp: Date.parse('2026-01-01T00:00:00Z') });
const saved = { version: 1, chainId: 'enc-test', changes: [step] };
const validatorChanges = vi.fn(() => Promise.resolve([step]));
vi.mock('./withChain.js', () => ({ withChain: (_flags: unknown, use: (chain: unknown) => unknown) => use({ client: { validatorChanges }, genesis }) }));
afterEach(() => vi.unstubAllEnvs());

const folderOfFiles = () =>
  temporaryFolder({
    'genesis.json': genesis,
    'set.json': present.set,
    'forged.json': testBundles(former, [testFacts(0)])[0],
    'genuine.json': { ...testBundles(present, [testFacts(0)])[0], steps: [step] },
    'changes.json': saved,
    'strangers.json': { ...saved, changes: [testStep(present, former.set, { height: 3 })] },
    'elsewhere.json': { ...saved, chainId: 'enc-elsewhere', changes: [] },
    'altered.json': { ...saved, changes: [{ ...step, set: former.set }] },
  });
const verify = (folder: string, ...flags: string[]) => runEnc(addVerifyCommand, ['verify', ...flags.map((flag) => (flag.endsWith('.json') ? path.join(folder, flag) : flag))]);

describe('kubectl enc validator-changes', () => {
  it('lists and saves them, or says that there are none', async () => {
    const file = path.join(folderOfFiles(), 'saved.json');
    expect(await runEnc(addValidatorChangesCommand, ['validator-changes', '--save', file])).toEqual({ exitCode: 0, text: expect.stringMatching(/\n3 +2026-01-01T00:00:00.000Z +validator-0, .*\nsaved; /) as string });
    expect(JSON.parse(readFileSync(file, 'utf8'))).toEqual(saved);
    validatorChanges.mockResolvedValueOnce([]);
    expect((await runEnc(addValidatorChangesCommand, ['validator-changes'])).text).toBe('chain enc-test has the validators of its genesis');
  });
});

describe('verifying with the saved changes', () => {
  it('tells a receipt of former validators from a genuine one, by flag or by environment', async () => {
    const folder = folderOfFiles();
    const check = (receipt: string, ...flags: string[]) => verify(folder, '--offline', receipt, '--genesis', 'genesis.json', ...flags);
    const refused = { exitCode: 1, text: expect.stringMatching(/not verified: block 7 names validators whose last block was 3 \(FormerValidators\)$/) as string };
    expect((await check('forged.json')).exitCode).toBe(0);
    expect(await check('forged.json', '--validator-changes', 'changes.json')).toEqual(refused);
    vi.stubEnv('ENC_VALIDATOR_CHANGES', path.join(folder, 'changes.json'));
    expect(await check('forged.json')).toEqual(refused);
    expect((await check('genuine.json')).exitCode).toBe(0);
  });

  it.each([
    ['strangers.json', /not the changes of chain "enc-test" from its genesis on/],
    ['elsewhere.json', /not the changes of chain "enc-test"/],
    ['altered.json', /brings another set than its header names/],
    ['genesis.json', /save it with kubectl enc validator-changes/],
    ['missing.json', /--validator-changes .*missing.json/],
  ])('gives no answer with %s, which would protect against nothing', async (file, message) => {
    const run = await verify(folderOfFiles(), '--offline', 'forged.json', '--genesis', 'genesis.json', '--validator-changes', file);
    expect(run).toEqual({ exitCode: 2, text: expect.stringMatching(message) as string });
  });

  it('needs the genesis', async () => {
    const run = await verify(folderOfFiles(), '--offline', 'genuine.json', '--validator-set', 'set.json', '--validator-changes', 'changes.json');
    expect(run).toEqual({ exitCode: 2, text: expect.stringMatching(/give --genesis instead of --validator-set/) as string });
  });
});
