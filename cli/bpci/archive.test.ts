// A file that is no exported chain, or a damaged one, is refused in one line that names the place.
import { mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { Command } from 'commander';
import { expect, it, vi } from 'vitest';
import { ChainState } from '../../chain/node/chainState.js';
import { homeFiles } from '../../chain/node/config.js';
import { testChain } from '../../chain/node/testing/testChain.js';
import { temporaryDirectory } from '../../chain/node/testing/temporaryDirectory.js';
import { addArchiveCommands } from './archive.js';
import { CliError } from './cliError.js';

const header = { version: 1, chainId: 'x' };

it.each([
  ['nothing', [], /line 1 is no JSON object/],
  ['no genesis', ['{}'], /line 1 is no valid genesis document/],
  ['a block without its receipts', ['genesis', JSON.stringify({ header, certificate: {}, transactions: [] })], /line 2 is no block: block\.header/],
  ['a line that was cut', ['genesis', '{"header":{'], /line 2 is no JSON object/],
])('replays no file with %s', async (_, lines, message) => {
  const file = path.join(temporaryDirectory(), 'chain.jsonl');
  writeFileSync(file, lines.map((line) => `${line === 'genesis' ? JSON.stringify({ genesis: testChain(1).genesis }) : line}\n`).join(''));
  const program = new Command();
  addArchiveCommands(program, () => undefined);
  const replay = program.parseAsync(['replay', '--file', file], { from: 'user' });
  await expect(replay).rejects.toThrow(message);
  await expect(replay).rejects.toBeInstanceOf(CliError);
});

it('replays no file that ends before the block that it names, but one that names none', async () => {
  const file = path.join(temporaryDirectory(), 'chain.jsonl');
  const replay = (height?: number) => {
    writeFileSync(file, `${JSON.stringify({ genesis: testChain(1).genesis, height })}\n`);
    const program = new Command();
    addArchiveCommands(program, () => undefined);
    return program.parseAsync(['replay', '--file', file], { from: 'user' });
  };
  await expect(replay(1)).rejects.toThrow('it ends after block 0, but was to go up to block 1');
  await expect(replay(0)).resolves.toBeDefined();
  await expect(replay()).resolves.toBeDefined();
});

async function emptyHome() {
  const home = temporaryDirectory();
  const { genesis } = testChain(1);
  writeFileSync(homeFiles(home).genesis, JSON.stringify(genesis));
  mkdirSync(homeFiles(home).blocks, { recursive: true });
  await (await ChainState.open(homeFiles(home).blocks, genesis)).store.close();
  return { home, genesis };
}

it('exports neither over an export that is whole, nor over one that may still be written', async () => {
  const [{ home, genesis }, folder] = [await emptyHome(), temporaryDirectory()];
  const out = path.join(folder, 'chain.jsonl');
  const exported = () => {
    const program = new Command();
    addArchiveCommands(program, () => undefined);
    return program.parseAsync(['export', '--home', home, '--out', out], { from: 'user' });
  };
  writeFileSync(`${out}.unfinished`, '{"gene');
  await expect(exported()).rejects.toThrow(`another export is writing ${out}.unfinished, or was killed`);
  rmSync(`${out}.unfinished`);
  await exported();
  await expect(exported()).rejects.toThrow('it is there already');
  expect([readdirSync(folder), JSON.parse(readFileSync(out, 'utf8'))]).toEqual([['chain.jsonl'], { genesis, height: 0 }]);
});

it('exports to the standard output, and nothing else there', async () => {
  const { home, genesis } = await emptyHome();
  const written: string[] = [];
  const stdout = vi.spyOn(process.stdout, 'write').mockImplementation((text) => written.push(String(text)) > 0);
  const program = new Command();
  addArchiveCommands(program, (text) => written.push(text));
  await program.parseAsync(['export', '--home', home, '--out', '-'], { from: 'user' }).finally(() => stdout.mockRestore());
  expect(written.map((line) => JSON.parse(line) as unknown)).toEqual([{ genesis, height: 0 }]);
});
