// kubectl enc report: what it writes can be checked with these files alone, and the period is the one that was asked for.
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { Command } from 'commander';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { ChainError } from '../../chain/client/chainError.js';
import { testHistory } from '../../receipts/testing/testHistory.js';
import { testBundles, testFacts } from '../../receipts/testing/testReceipts.js';
import { testValidators } from '../../receipts/testing/testValidators.js';
import type { HistoryRange } from '../../receipts/verify/verifyHistory.js';
import { verifySavedHistory } from '../../receipts/verify/verifySavedHistory.js';
import { addReportCommand } from './reportCommand.js';
import { runEnc } from './testing/runEnc.js';
import { temporaryFolder } from './testing/temporaryFolder.js';

const validators = testValidators(4);
const genesis = { chainId: 'enc-test', validatorSet: validators.set };
const day = (text: string) => Date.parse(`2026-03-${text}T12:00:00Z`);
const details = { operation: 'CREATE', violations: [] };
/** Of three days, each in a block of its own. */
const facts = ['01', '02', '03'].map((text, index) => testFacts(index, { blockHeight: 3 + index, timestamp: day(text), outcome: 'allowed', details }));
const client = {
  chainId: 'enc-test',
  head: () => testHistory(validators, facts, { scope: 'namespace/shop', from: 1, to: 9 }).saved.parts[0]!.header,
  headerAt: (height: number) => Promise.resolve({ timestamp: facts.findLast(({ blockHeight }) => blockHeight <= height)?.timestamp ?? 0 }),
  history: vi.fn((range: HistoryRange) => Promise.resolve(testHistory(validators, range.scope === 'namespace/shop' ? facts : [], range))),
  receipt: (id: string) => Promise.resolve(testBundles(validators, facts.map((fact) => ({ ...fact, blockHeight: 7, timestamp: 1_790_000_000_000 }))).find((_, index) => facts[index]!.receiptId === id)),
};
vi.mock('./withChain.js', () => ({ withChain: (_flags: unknown, use: (chain: unknown) => unknown) => use({ client, genesis }) }));

const report = async (...arguments_: string[]) => {
  const out = path.join(temporaryFolder(), 'report');
  return { out, ...(await runEnc(addReportCommand, ['report', '--in', 'shop', '--out', out, ...arguments_])) };
};

describe('kubectl enc report', () => {
  it.each<[string, string[], number[]]>([
    ['all there is', [], [3, 4, 5]],
    ['one day', ['--from', '2026-03-02', '--to', '2026-03-03'], [4]],
    ['the time up to a day', ['--to', '2026-03-02'], [3]],
    ['the time before the first receipt', ['--to', '2026-02-01'], []],
    ['a time without a receipt', ['--from', '2026-03-02T13:00:00Z', '--to', '2026-03-03T11:00Z'], []],
  ])('of %s has its receipts, and the proof that these are all', async (_, period, blocks) => {
    const { exitCode, out, text } = await report(...period);
    expect(exitCode).toBe(0);
    expect(readdirSync(out).toSorted()).toEqual(['assessment-results.json', 'history.json', 'receipts', 'report.html']);
    expect(readdirSync(path.join(out, 'receipts'))).toHaveLength(blocks.length);
    const verdict = verifySavedHistory(JSON.parse(readFileSync(path.join(out, 'history.json'), 'utf8')), genesis);
    expect(verdict).toMatchObject({ ok: true });
    expect(verdict.ok && verdict.statements.map(({ predicate }) => predicate.blockHeight)).toEqual(expect.arrayContaining(blocks));
    const page = readFileSync(path.join(out, 'report.html'), 'utf8');
    const command = /kubectl enc report --offline history.json --genesis genesis.json (--from \S+ --to \S+)<\/code>/.exec(page)![1]!;
    const trusted = path.join(temporaryFolder({ 'genesis.json': genesis }), 'genesis.json');
    expect(await runEnc(addReportCommand, ['report', '--offline', path.join(out, 'history.json'), '--genesis', trusted, ...command.split(' ')])).toMatchObject({ exitCode: 0 });
    expect(page).toContain(`${blocks.length} receipts of namespace shop`);
    expect(text).toContain(`worked out from all ${blocks.length} receipts of namespace shop`);
    expect(text.includes('these statements say nothing')).toBe(blocks.length === 0);
  });

  it.each<[string[], { from: number; to: number }]>([
    [[], { from: 1, to: 9 }],
    [['--from', '2026-03-03'], { from: 5, to: 9 }],
    [['--from', '2026-03-02', '--to', '2026-03-03'], { from: 4, to: 4 }],
    [['--from', '2026-03-02T13:00:00Z', '--to', '2026-03-03T11:00Z'], { from: 5, to: 5 }],
  ])('asks for no receipts but the period\'s, for validators cannot prove what was long before: %j', async (period, blocks) => {
    client.history.mockClear();
    await report(...period);
    expect(client.history.mock.calls).toEqual([[{ scope: 'namespace/shop', ...blocks }]]);
  });

  it.each([
    ['2026-03-03', 0, /from all 1 receipts/],
    ['2026-03-01', 2, /no blocks before 4, and there are receipts of the period before that/],
  ])('from %s, by validators that have no headers before block 4, ends with %i', async (from, exitCode, text) => {
    const { headerAt } = client;
    onTestFinished(() => void (client.headerAt = headerAt));
    client.headerAt = (height) => (height < 4 ? Promise.reject(new ChainError('Pruned', 'dropped')) : headerAt(height));
    expect(await report('--from', from)).toMatchObject({ exitCode, text: expect.stringMatching(text) as string });
  });

  it('is worked out again by whoever has its history and the genesis, whatever was written into it since', async () => {
    const { out, text } = await report('--from', '2026-03-02', '--to', '2026-03-03');
    const folder = temporaryFolder({ 'genesis.json': genesis, 'others.json': { ...genesis, validatorSet: testValidators(4, 67, 2).set } });
    const again = (trusted: string, ...arguments_: string[]) => runEnc(addReportCommand, ['report', '--offline', path.join(out, 'history.json'), '--genesis', path.join(folder, trusted), ...arguments_]);
    const command = /kubectl enc report --offline history.json --genesis genesis.json (--from \S+ --to \S+)<\/code>/.exec(readFileSync(path.join(out, 'report.html'), 'utf8'))![1]!;
    const [statements] = text.split('\n\n') as [string];
    expect(statements).toMatch(/^satisfied .*: 1 pod asked for, 0 refused/);
    expect(await again('genesis.json', ...command.split(' '))).toEqual({ exitCode: 0, text: expect.stringMatching(/worked out from all 1 receipts of namespace shop from 2026-03-02T00:00:00.000Z to 2026-03-03T00:00:00.000Z/) as string });
    expect((await again('genesis.json', ...command.split(' '))).text.split('\n\n')[0]).toBe(statements);
    expect(await again('genesis.json', '--from', '2026-03-01')).toEqual({ exitCode: 1, text: expect.stringMatching(/^not proved: .* holds all receipts after 2026-03-01T12:00:00.000Z and before 2026-03-03T12:00:00.000Z/) as string });
    expect(await again('genesis.json', '--agreement', 'pay')).toMatchObject({ exitCode: 0 });
    expect(await again('others.json')).toEqual({ exitCode: 1, text: expect.stringMatching(/^not proved: .*the trusted set is/) as string });
    expect(await again('genesis.json', '--in', 'shop')).toEqual({ exitCode: 2, text: expect.stringMatching(/says itself of which tenant/) as string });
  });

  it('is worked out of nothing for no time that cannot be, and of no namespace that has no receipt at all', async () => {
    const [{ out }, { out: period }] = [await report(), await report('--from', '2026-03-02')];
    const folder = temporaryFolder({ 'genesis.json': genesis, 'none.json': testHistory(validators, [], { scope: 'namespace/shpo', from: 1, to: 9 }).saved });
    const again = (history: string, ...arguments_: string[]) => runEnc(addReportCommand, ['report', '--offline', history, '--genesis', path.join(folder, 'genesis.json'), ...arguments_]);
    const whole = path.join(out, 'history.json');
    expect(await again(whole, '--from', '2026-03-03', '--to', '2026-03-01')).toEqual({ exitCode: 2, text: expect.stringMatching(/^--from 2026-03-03T00:00:00.000Z is after --to 2026-03-01/) as string });
    for (const elsewhere of [['--from', '2027-01-01'], ['--to', '2025-01-01']]) expect(await again(path.join(period, 'history.json'), ...elsewhere)).toMatchObject({ exitCode: 1, text: expect.stringMatching(/^not proved/) as string });
    expect(await again(path.join(folder, 'none.json'))).toEqual({ exitCode: 2, text: expect.stringMatching(/the chain has no receipt of namespace shpo/) as string });
  });

  it('says its defaults in words', () => {
    const program = new Command();
    addReportCommand(program, () => undefined);
    expect(program.commands[0]!.helpInformation()).not.toMatch(/default:\s+\d/);
  });

  it('does not call a namespace in order of which there is no receipt', async () => {
    expect(await report('--in', 'shpo')).toMatchObject({ exitCode: 2, text: expect.stringMatching(/^--in shpo: the chain has no receipt of this namespace/) as string });
  });

  it('takes the place of a former report of the same tenant, and adds no receipts to those of another', async () => {
    const { out } = await report();
    const again = () => runEnc(addReportCommand, ['report', '--in', 'shop', '--out', out, '--to', '2026-03-02']);
    expect(await again()).toMatchObject({ exitCode: 0 });
    expect(readdirSync(path.join(out, 'receipts'))).toHaveLength(1);
    const history = path.join(out, 'history.json');
    writeFileSync(path.join(out, 'receipts', `${'0'.repeat(64)}.json`), '{}');
    writeFileSync(history, readFileSync(history, 'utf8').replace('namespace/shop', 'namespace/bank'));
    expect(await again()).toMatchObject({ exitCode: 2, text: expect.stringMatching(/holds 1 files that are not of this tenant/) as string });
    expect(readdirSync(path.join(out, 'receipts'))).toHaveLength(2);
  });

  it.each(['2026-02-30', '2026-03-02T12:00', '2026-03-02 noon', 'yesterday', '2026-13-01'])('refuses the day %s', async (text) => {
    expect(await report('--from', text)).toMatchObject({ exitCode: 2, text: expect.stringMatching(/Expected a day or time in UTC/) as string });
  });
});
