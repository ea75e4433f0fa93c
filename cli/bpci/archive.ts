// bpci export and bpci replay: the chain as a file of JSON lines, and its independent re-execution.
import { createReadStream, createWriteStream, existsSync } from 'node:fs';
import { once } from 'node:events';
import path from 'node:path';
import { createInterface } from 'node:readline';
import { pipeline } from 'node:stream/promises';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Command } from 'commander';
import { readFault, writeFault } from '../../api/textFile.js';
import { finalisedBlock } from '../../chain/client/answers.js';
import { homeFiles, loadGenesis } from '../../chain/node/config.js';
import { replayChain } from '../../chain/node/replayChain.js';
import { NodeError } from '../../chain/node/nodeError.js';
import { BlockStore } from '../../chain/node/storage/blockStore.js';
import { disk, syncDirectory, syncPath } from '../../chain/node/storage/durableFile.js';
import { genesisHash, validateGenesis } from '../../chain/ledger/genesis.js';
import type { FinalisedBlock, Genesis } from '../../chain/types.js';
import { ShapeError } from '../../receipts/shape.js';
import { remark } from '../runProgram.js';
import { CliError } from './cliError.js';
import { DEFAULT_DATA_DIR } from './config.js';
import { height } from './flags.js';
import { homeOf } from './network.js';
import { facts } from './table.js';

const PROGRESS_EVERY = 1_000;
const STANDARD_OUTPUT = '-';

export function addArchiveCommands(program: Command, print: (text: string) => void): void {
  const defaultHome = homeOf(DEFAULT_DATA_DIR, 0);
  program
    .command('export')
    .description('write genesis and final blocks as JSON lines')
    .option('--home <dir>', "a validator's home directory or a relay's data directory; it may be running", defaultHome)
    .requiredOption('--out <file>', 'a file that is not there yet, or - for the standard output')
    .option('--to <height>', 'last block', height)
    .action(async (flags: { home: string; out: string; to?: number }) => (flags.out === STANDARD_OUTPUT ? remark : print)(await exportChain(flags)));
  program
    .command('replay')
    .description('execute the chain again from genesis and compare every certificate and root')
    .option('--home <dir>', "a validator's home directory or a relay's data directory; it may be running", defaultHome)
    .option('--file <file>', 'an exported chain instead')
    .option('--genesis <file>', 'the genesis document that is trusted: the chain must begin with it')
    .action(async ({ home, file, genesis: trusted }: { home: string; file?: string; genesis?: string }) => {
      const started = Date.now();
      const { genesis, blocks } = await (file === undefined ? openHome(home) : openFile(file));
      const hash = genesisHash(genesis);
      if (trusted !== undefined && genesisHash(loadGenesis(trusted)) !== hash) throw new CliError(`--genesis ${trusted}: the chain of ${file ?? home} begins with another genesis, ${hash}`, 1);
      const result = await replayChain(genesis, blocks, (at) => {
        if (at % PROGRESS_EVERY === 0) print(`block ${at} is right`);
      });
      print(
        facts([
          ['chain', genesis.chainId],
          ['genesis', `${hash}${trusted === undefined && file !== undefined ? ', as the file says: whoever wrote it may have made that up, so give --genesis' : ''}`],
          ['blocks', `${result.height}, every certificate valid`],
          ['transactions', result.transactions],
          ['state root', `${result.stateRoot}, the same`],
          ['receipt log', `${result.logSize} entries, root ${result.logRoot}, the same`],
          ['took', `${Date.now() - started} ms`],
        ]),
      );
    });
}

interface Chain {
  genesis: Genesis;
  blocks: AsyncIterable<FinalisedBlock>;
}

async function openHome(home: string): Promise<Chain & { height: number }> {
  const files = homeFiles(home);
  if (!existsSync(files.genesis)) throw new CliError(`--home ${home}: there is no genesis.json; name a validator's home directory or a relay's data directory`);
  const genesis = loadGenesis(files.genesis);
  const store = await BlockStore.openReadOnly(files.blocks, { chainId: genesis.chainId, genesisHash: genesisHash(genesis) });
  if (store.bodiesFrom > 1) {
    throw new CliError(`${home} no longer has block 1 to block ${store.bodiesFrom - 1}: they were dropped (--retain-blocks), or its chain began with a snapshot; export and replay need every block, so name the home of an archive node, or --file with a chain exported before`);
  }
  const { height } = store;
  return { genesis, blocks: blocksOf(store, height), height };
}

/** LMDB ends a read only when timers run. Until then a node that writes to the store can use no page again, and its file grows. */
const BLOCKS_IN_ONE_READ = 50;

async function* blocksOf(store: BlockStore, last: number): AsyncIterable<FinalisedBlock> {
  for (let at = 1; at <= last; at++) {
    if (at % BLOCKS_IN_ONE_READ === 0) await sleep(1);
    const block = store.block(at);
    if (!block && at < store.bodiesFrom) throw new CliError(`block ${at} was dropped while the chain was read (--retain-blocks); nothing is wrong with the store, but it is no whole chain any more: name the home of an archive node`, 1);
    if (!block) throw new CliError(`block ${at} is missing from the store; move the store away and let the validator fetch it anew`, 1);
    yield block;
  }
}

async function exportChain({ home, out, to }: { home: string; out: string; to?: number }): Promise<string> {
  const { genesis, blocks, height: top } = await openHome(home);
  if (to !== undefined && to > top) throw new CliError(`--to ${to}: the last final block is ${top}`);
  const last = to ?? top;
  async function* lines(): AsyncIterable<string> {
    // The height tells a whole file from what a kill or a broken pipe has left.
    yield `${JSON.stringify({ genesis, height: last })}\n`;
    for await (const block of blocks) {
      if (block.header.height > last) return;
      yield `${JSON.stringify(block)}\n`;
    }
  }
  try {
    await (out === STANDARD_OUTPUT ? pipeline(lines, process.stdout, { end: false }) : writeWhole(out, lines));
  } catch (cause) {
    throw cause instanceof CliError || cause instanceof NodeError ? cause : new CliError(`--out ${out}: ${writeFault(cause)}`, 2, { cause });
  }
  return `${last} blocks of chain "${genesis.chainId}" written to ${out}`;
}

/** It has its name when it is whole and durable. */
async function writeWhole(out: string, lines: () => AsyncIterable<string>): Promise<void> {
  const cannot = (why: string, cause?: unknown) => new CliError(`--out ${out}: ${why}; name a file that can be made`, 2, { cause });
  if (existsSync(out)) throw cannot('it is there already');
  const unfinished = `${out}.unfinished`;
  if (existsSync(unfinished)) throw new CliError(`--out ${out}: another export is writing ${unfinished}, or was killed; in that case delete it`);
  const file = createWriteStream(unfinished, { flags: 'wx' });
  await once(file, 'open').catch((cause: unknown) => Promise.reject(cannot(writeFault(cause), cause)));
  try {
    await pipeline(lines, file);
    await syncPath(disk, unfinished);
    await disk.rename(unfinished, out);
  } catch (cause) {
    await disk.remove(unfinished);
    throw cause;
  }
  await syncDirectory(disk, path.dirname(out));
}

async function openFile(file: string): Promise<Chain> {
  const stream = createReadStream(file);
  const unreadable = (cause: unknown): Promise<never> => Promise.reject(new CliError(`--file ${file}: ${readFault(cause)}; use a file written by "bpci export"`, 2, { cause }));
  await once(stream, 'open').catch(unreadable);
  const lines = createInterface({ input: stream, crlfDelay: Infinity })[Symbol.asyncIterator]();
  const first = await lines.next().catch(unreadable);
  // Files of earlier versions do not say how far they go.
  const { genesis, height: last = 0 } = parse(file, 1, first.value) as { genesis?: Genesis; height?: number };
  const [fault] = genesis ? validateGenesis(genesis) : [];
  if (!genesis || fault) throw new CliError(`--file ${file}: line 1 is no valid genesis document${fault ? ` (${fault.path}: ${fault.message})` : ''}`);
  return { genesis, blocks: blocksIn(file, lines, last) };
}

async function* blocksIn(file: string, lines: AsyncIterator<string>, last: number): AsyncIterable<FinalisedBlock> {
  for (let line = 2; ; line++) {
    const { value, done } = await lines.next();
    if (done && line - 2 < last) throw new CliError(`--file ${file}: it ends after block ${line - 2}, but was to go up to block ${last}; export it again`);
    if (done) return;
    yield blockOf(file, line, parse(file, line, value));
  }
}

function blockOf(file: string, line: number, content: object): FinalisedBlock {
  try {
    return finalisedBlock(content, 'block');
  } catch (cause) {
    if (!(cause instanceof ShapeError)) throw cause;
    throw new CliError(`--file ${file}: line ${line} is no block: ${cause.message}`, 2, { cause });
  }
}

function parse(file: string, line: number, content: unknown): object {
  try {
    const value: unknown = JSON.parse(String(content));
    if (typeof value === 'object' && value !== null) return value;
  } catch {
    // reported below
  }
  throw new CliError(`--file ${file}: line ${line} is no JSON object; use a file written by "bpci export"`);
}
