import { readFileSync } from 'node:fs';
import path from 'node:path';
import { expect, describe, it, vi } from 'vitest';
import { parse, stringify } from 'yaml';
import type { PolicyException } from '../../api/index.js';
import { sample } from '../../api/testing/samples.js';
import { exceptionSignatureErrors } from '../../chain/client/exceptionSignatures.js';
import { writeKeyFile } from '../../chain/client/keyFile.js';
import { withdrawalErrors } from '../../chain/client/withdrawals.js';
import { testGenesis } from '../../chain/ledger/testing/testGenesis.js';
import { generateEd25519 } from '../../crypto/ed25519.js';
import { addExceptionCommand } from './exceptionCommand.js';
import { runEnc } from './testing/runEnc.js';
import { temporaryFolder } from './testing/temporaryFolder.js';

const warnings: string[] = [];
vi.mock('../runProgram.js', () => ({ remark: (text: string) => warnings.push(text) }));

const sign = (...flags: string[]) => runEnc(addExceptionCommand, ['exception', 'sign', ...flags]);
function prepared() {
  const exception = sample('PolicyException');
  const folder = temporaryFolder({ 'exception.yaml': `# kept comment\n${stringify(exception)}`, 'rule.yaml': stringify(sample('TrafficRule')), 'bad.yaml': stringify({ ...exception, spec: { ...exception.spec, reason: 'so' } }), 'half.yaml': 'a: [', 'genesis.json': JSON.stringify(testGenesis()) });
  const keys = ['dpo', 'ciso'].map((name) => {
    const pair = generateEd25519();
    writeKeyFile(path.join(folder, name), pair);
    return pair;
  });
  return { folder, keys, at: (name: string) => path.join(folder, name) };
}

describe('kubectl enc exception sign', () => {
  it('adds one signature after another, each good, and keeps the file\'s comments', async () => {
    const { at, keys } = prepared();
    expect((await sign(at('exception.yaml'), '--key', at('dpo'), '-o', at('1.yaml'))).text).toMatch(/signed PolicyException sample-policyexception, hash [0-9a-f]{64}, until 2030/);
    const { text } = await sign(at('1.yaml'), '--key', at('ciso'));
    const { metadata, spec } = parse(text) as PolicyException;
    expect(text).toMatch(/^# kept comment/);
    expect(spec.approvals.map(({ publicKey }) => publicKey)).toEqual(keys.map(({ publicKey }) => publicKey));
    expect(exceptionSignatureErrors(metadata.name, spec)).toEqual([]);
    expect(exceptionSignatureErrors(metadata.name, { ...spec, scope: { namespaces: ['other'] } })).toHaveLength(2);
  });

  it('signs a break-glass as the API server stores it, with its defaults and without what is empty', async () => {
    const { spec: { targets: _targets, ...spec }, ...exception } = sample('PolicyException');
    const folder = temporaryFolder({ 'a.yaml': stringify({ ...exception, spec: { ...spec, breakGlass: { cluster: 'eu' }, approvals: null } }) });
    const signed = parse((await sign(path.join(folder, 'a.yaml'), '--key', prepared().at('dpo'))).text) as PolicyException;
    expect([signed.spec.approvals.length, exceptionSignatureErrors(signed.metadata.name, { ...signed.spec, targets: [] })]).toEqual([1, []]);
  });

  it('prints what was signed, also where a text has characters that a terminal is not shown', async () => {
    const exception = sample('PolicyException');
    const { at } = prepared();
    for (const reason of ['\u05d1\u05d3\u05d9\u05e7\u05d4\u200f (lab)', 'two lines\nwith \u{e0067} and \x85']) {
      const folder = temporaryFolder({ 'a.yaml': stringify({ ...exception, spec: { ...exception.spec, reason } }) });
      const { text } = await sign(path.join(folder, 'a.yaml'), '--key', at('dpo'));
      const { metadata, spec } = parse(text) as PolicyException;
      expect(spec.reason).toBe(reason);
      expect(exceptionSignatureErrors(metadata.name, spec)).toEqual([]);
    }
  });

  it.each<[number, string[], object?]>([[-1, ['is past']], [30, []], [400, ['more than 366 days ahead']], [1, ['more than 12 hours ahead'], { targets: [], breakGlass: { cluster: 'eu' } }]])('warns if the validators would not take an end in %i days', async (days, says, more = {}) => {
    const exception = sample('PolicyException');
    const folder = temporaryFolder({ 'a.yaml': stringify({ ...exception, spec: { ...exception.spec, ...more, expiresAt: new Date(Date.now() + days * 86_400_000).toISOString() } }) });
    warnings.length = 0;
    expect(await sign(path.join(folder, 'a.yaml'), '--key', prepared().at('dpo'))).toMatchObject({ exitCode: 0 });
    expect(warnings).toEqual(says.map((part) => expect.stringContaining(part) as string));
  });

  it.each([
    ['another kind', 'rule.yaml', /kind is "TrafficRule", expected a PolicyException/],
    ['a bad field', 'bad.yaml', /spec\.reason/],
    ['half a document', 'half.yaml', /is neither YAML nor JSON/],
    ['no file', 'nowhere.yaml', /there is no such file/],
  ])('refuses %s with exit code 2', async (_name, file, says) => {
    const { at } = prepared();
    expect(await sign(at(file), '--key', at('dpo'))).toMatchObject({ exitCode: 2, text: expect.stringMatching(says) as string });
  });
});

describe('kubectl enc exception withdraw', () => {
  const withdraw = (at: (name: string) => string, file: string, key: string) => runEnc(addExceptionCommand, ['exception', 'withdraw', at(file), '--key', at(key), '--genesis', at('genesis.json'), '-o', at(file)]);

  it('puts the withdrawal in the place of the approval, once, and leaves the others good', async () => {
    const { at, keys } = prepared();
    for (const key of ['dpo', 'ciso']) await sign(at('exception.yaml'), '--key', at(key), '-o', at('exception.yaml'));
    warnings.length = 0;
    for (let times = 0; times < 2; times++) expect((await withdraw(at, 'exception.yaml', 'dpo')).text).toMatch(/on chain enc-test\n.*it counts only when that is applied/);
    const { metadata, spec } = parse(readFileSync(at('exception.yaml'), 'utf8')) as PolicyException;
    expect(spec).toMatchObject({ approvals: [{ publicKey: keys[1]!.publicKey }], withdrawals: [{ publicKey: keys[0]!.publicKey }] });
    expect([...exceptionSignatureErrors(metadata.name, spec), ...withdrawalErrors('enc-test', metadata.name, spec), ...warnings]).toEqual([]);
    expect(await sign(at('exception.yaml'), '--key', at('dpo'))).toMatchObject({ exitCode: 2, text: expect.stringContaining('sign an exception of another name') as string });
  });

  it.each([[[]], [['--sender', 'any.key']]])('refuses the genesis of another chain than the exception names, with %j', async (more) => {
    const { at } = prepared();
    const exception = sample('PolicyException');
    const file = path.join(temporaryFolder({ signed: stringify({ ...exception, spec: { ...exception.spec, chainId: 'production' } }) }), 'signed');
    const answer = await runEnc(addExceptionCommand, ['exception', 'withdraw', file, '--key', at('dpo'), '--genesis', at('genesis.json'), ...more]);
    expect(answer).toMatchObject({ exitCode: 2, text: expect.stringMatching(/spec\.chainId.*is not this chain, enc-test.*--genesis/) as string });
  });

  it('warns of a key that has not signed the file', async () => {
    warnings.length = 0;
    expect(await withdraw(prepared().at, 'exception.yaml', 'dpo')).toMatchObject({ exitCode: 0 });
    expect(warnings).toEqual([expect.stringContaining('has no approval of this key')]);
  });
});
