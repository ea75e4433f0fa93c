import { readFileSync, statSync } from 'node:fs';
import path from 'node:path';
import { describe, expect, it } from 'vitest';
import { parse, stringify } from 'yaml';
import { withDefaults } from '../../api/defaults.js';
import type { Agreement } from '../../api/index.js';
import { sample } from '../../api/testing/samples.js';
import { verifyAgreementSignatures } from '../../chain/client/agreementSignatures.js';
import { hashOfJson } from '../../chain/client/hashOfJson.js';
import type { PolicySet } from '../../policy/types.js';
import { addAgreementCommand, uidOf } from './agreementCommand.js';
import { runEnc } from './testing/runEnc.js';
import { temporaryFolder } from './testing/temporaryFolder.js';

const run = (...arguments_: string[]) => runEnc(addAgreementCommand, ['agreement', ...arguments_]);

async function keyIn(folder: string, name: string): Promise<{ file: string; publicKey: string }> {
  const file = path.join(folder, `${name}.key`);
  const { text } = await run('keygen', name, '--out', file);
  return { file, publicKey: /publicKey: ([0-9a-f]{64})/.exec(text)![1]! };
}

async function prepared() {
  const folder = temporaryFolder();
  const bank = await keyIn(folder, 'bank');
  const processor = await keyIn(folder, 'processor');
  const agreement = sample('Agreement');
  agreement.spec.parties[0]!.publicKey = bank.publicKey;
  agreement.spec.parties[1]!.publicKey = processor.publicKey;
  agreement.spec.signatures = [];
  const files = temporaryFolder({ 'agreement.yaml': `# kept comment\n${stringify(agreement)}`, 'workload.yaml': stringify(sample('Workload')), 'broken.yaml': 'a: [', 'empty.yaml': '# nothing yet\n', 'two.yaml': 'a: 1\n---\nb: 2\n', 'bad.yaml': stringify({ ...agreement, spec: { ...agreement.spec, version: 'one' } }) });
  return { folder, bank, processor, file: (name: string) => path.join(files, name) };
}

describe('kubectl enc agreement', () => {
  it('makes a key that only its owner may read, and never writes over one', async () => {
    const folder = temporaryFolder();
    const { file } = await keyIn(folder, 'bank');
    expect(statSync(file).mode & 0o777).toBe(0o600);
    expect(await run('keygen', 'bank', '--out', file)).toMatchObject({ exitCode: 2, text: expect.stringMatching(/cannot be written: it is there already/) as string });
  });

  it('has both parties sign in turn, keeps the file\'s comments, and says who is missing', async () => {
    const { bank, processor, file, folder } = await prepared();
    const [once, twice] = [path.join(folder, '1.yaml'), path.join(folder, '2.yaml')];
    expect((await run('sign', file('agreement.yaml'), '--party', 'bank', '--key', bank.file, '-o', once)).text).toMatch(/nothing here carries out enforcementRules resource_fraud \(slash\);.*\n.*still to sign: processor$/);
    expect((await run('sign', once, '--party', 'processor', '--key', processor.file, '-o', twice)).text).toMatch(/all parties have signed/);
    const text = readFileSync(twice, 'utf8');
    expect(text).toMatch(/^# kept comment/);
    expect(verifyAgreementSignatures((parse(text) as Agreement).spec)).toEqual({ errors: [], missing: [] });
  });

  describe('with --policies', () => {
    const NAME = sample('Agreement').spec.terms.requiredPolicies[0]!;
    const policy = (description: string, name = NAME) => ({ ...sample('BisoPolicy'), metadata: { name }, spec: { ...sample('BisoPolicy').spec, description } });
    async function signing() {
      const { bank, processor, file } = await prepared();
      const folder = temporaryFolder({ 'strict.yaml': stringify(policy('strict')), 'weak.yaml': stringify(policy('weak')), 'ruled.yaml': `${stringify(policy('strict'))}---\n${stringify(sample('TrafficRule'))}`, 'rule.yaml': stringify(sample('TrafficRule')), 'other.yaml': stringify(policy('strict', 'other')), 'twice.yaml': `${stringify(policy('strict'))}spec: {}\n` });
      const agreement = file('agreement.yaml');
      const as = (party: string, key: string) => (...policies: string[]) =>
        run('sign', agreement, '--party', party, '--key', key, '-o', agreement, ...policies.flatMap((name) => ['--policies', path.join(folder, name)]));
      return { bank: as('bank', bank.file), processor: as('processor', processor.file), spec: () => (parse(readFileSync(agreement, 'utf8')) as Agreement).spec };
    }

    it('signs for their text, which the next party compares with its own', async () => {
      const { bank, processor, spec } = await signing();
      expect((await bank('strict.yaml', 'other.yaml')).text).not.toMatch(/--policies/);
      expect(spec().terms.policyHashes).toEqual({ [NAME]: hashOfJson(withDefaults('BisoPolicy', policy('strict').spec)) });
      expect(spec().terms.name).toBe(sample('Agreement').metadata.name);
      expect(await processor('weak.yaml')).toEqual({ exitCode: 1, text: expect.stringMatching(/is for another text of BisoPolicy geographic-data-sovereignty than yours/) as string });
      expect((await processor()).text).toMatch(/policyHashes was not compared/);
      await processor('strict.yaml');
      expect(verifyAgreementSignatures(spec())).toEqual({ errors: [], missing: [] });
    });

    it('says that a TrafficRule in the file of a required policy is not signed for', async () => {
      const { bank, processor } = await signing();
      expect((await bank('ruled.yaml')).text).toMatch(new RegExp(`^not signed for: TrafficRule ${sample('TrafficRule').metadata.name} in .*ruled\\.yaml;`, 'm'));
      expect((await processor('strict.yaml', 'rule.yaml')).text).toMatch(/^(?![^]*TrafficRule)[^]*all parties have signed/);
    });

    it('signs for no text that says a thing twice', async () => expect(await (await signing()).bank('twice.yaml')).toEqual({ exitCode: 2, text: expect.stringMatching(/keys must be unique/) as string }));

    it('says which terms it has read, and in which file each policy', async () => {
      const { text } = await (await signing()).bank('strict.yaml');
      expect(text).toContain(`\n  regions: ${JSON.stringify(sample('Agreement').spec.terms.regions)}\n`);
      expect(text).toMatch(/^BisoPolicy geographic-data-sovereignty as in .*strict\.yaml$/m);
    });

    it('does not choose among two texts of a name', async () => expect(await (await signing()).bank('strict.yaml', 'weak.yaml')).toEqual({ exitCode: 2, text: expect.stringMatching(/weak\.yaml has a second text/) as string }));

    it('needs each that is required', async () => expect(await (await signing()).bank('other.yaml')).toEqual({ exitCode: 2, text: expect.stringMatching(/has no BisoPolicy geographic-data-sovereignty/) as string }));

    it('warns who signs without, and does not make that signature void', async () => {
      const { bank, processor, spec } = await signing();
      expect((await bank()).text).toMatch(/signed for whatever text BisoPolicy geographic-data-sovereignty has at deployment/);
      expect(await processor('strict.yaml')).toEqual({ exitCode: 1, text: expect.stringMatching(/bank signed for any text/) as string });
      expect(verifyAgreementSignatures(spec())).toEqual({ errors: [], missing: ['processor'] });
    });
  });

  it('signs a file in place, but writes over no other, whose signatures would be lost', async () => {
    const { bank, processor, file, folder } = await prepared();
    const signed = path.join(folder, 'signed.yaml');
    const asProcessor = ['--party', 'processor', '--key', processor.file, '-o', signed];
    await run('sign', file('agreement.yaml'), '--party', 'bank', '--key', bank.file, '-o', signed);
    expect(await run('sign', file('agreement.yaml'), ...asProcessor)).toEqual({ exitCode: 2, text: expect.stringMatching(/signed\.yaml: is there already, .*; sign .*signed\.yaml itself/) as string });
    expect(await run('sign', signed, ...asProcessor)).toMatchObject({ exitCode: 0, text: expect.stringMatching(/all parties have signed/) as string });
  });

  it('prints the signed agreement where no output file is named', async () => {
    const { bank, file } = await prepared();
    const { text } = await run('sign', file('agreement.yaml'), '--party', 'bank', '--key', bank.file);
    expect((parse(text) as Agreement).spec.signatures).toEqual([{ party: 'bank', signature: expect.stringMatching(/^[0-9a-f]{128}$/) as string }]);
  });

  it('ends the agreement that the ledger has by this name', () => {
    const client = { policySet: () => ({ agreements: [{ name: 'payments', uid: 'a-uid' }] }) as unknown as PolicySet };
    expect(uidOf(client, 'payments')).toBe('a-uid');
    expect(() => uidOf(client, 'other')).toThrow(/other: the ledger has no such agreement/);
  });

  it.each<[string, (names: Awaited<ReturnType<typeof prepared>>) => string[], RegExp]>([
    ['a stranger', ({ file, bank }) => [file('agreement.yaml'), '--party', 'auditor', '--key', bank.file], /--party auditor: is no party .*; its parties are bank, processor/],
    ['another party\'s key', ({ file, bank }) => [file('agreement.yaml'), '--party', 'processor', '--key', bank.file], /--key .*bank.key: its publicKey [0-9a-f]{64} is not processor's/],
    ['a missing key file', ({ file }) => [file('agreement.yaml'), '--party', 'bank', '--key', '/nowhere.key'], /key file \/nowhere.key cannot be read/],
    ['another kind', ({ file, bank }) => [file('workload.yaml'), '--party', 'bank', '--key', bank.file], /kind is "Workload", expected an Agreement/],
    ['an empty file', ({ file, bank }) => [file('empty.yaml'), '--party', 'bank', '--key', bank.file], /empty\.yaml: is empty, expected an Agreement/],
    ['two objects in a file', ({ file, bank }) => [file('two.yaml'), '--party', 'bank', '--key', bank.file], /two\.yaml: holds 2 documents; put an Agreement into a file of its own/],
    ['broken YAML', ({ file, bank }) => [file('broken.yaml'), '--party', 'bank', '--key', bank.file], /is neither YAML nor JSON/],
    ['a bad field', ({ file, bank }) => [file('bad.yaml'), '--party', 'bank', '--key', bank.file], /spec.version: "one"/],
    ['no such file', ({ bank }) => ['none.yaml', '--party', 'bank', '--key', bank.file], /none.yaml: there is no such file/],
    ['an unwritable output', ({ file, bank }) => [file('agreement.yaml'), '--party', 'bank', '--key', bank.file, '-o', '/nowhere/x'], /--output \/nowhere\/x: its folder is not there/],
    ['no key', ({ file }) => [file('agreement.yaml'), '--party', 'bank'], /required option '--key <file>' not specified/],
  ])('refuses %s with exit code 2 and one line', async (_name, arguments_, message) => {
    const result = await run('sign', ...arguments_(await prepared()));
    expect(result).toEqual({ exitCode: 2, text: expect.stringMatching(message) as string });
    expect(result.text).not.toContain('\n');
  });
});
