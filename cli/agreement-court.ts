#!/usr/bin/env node
// The program of the Agreement Court: agreement-court start, with the flags of the plan.
import { Command } from 'commander';
import { VERSION } from '../api/version.js';
import type { CourtConfig } from '../services/agreementCourt/config.js';
import { endAsInit } from './endAsInit.js';
import { runProgram } from './runProgram.js';

endAsInit();
const { courtOptions } = await import('../services/agreementCourt/config.js');
const { startCourt } = await import('../services/agreementCourt/start.js');

const print = (line: string): void => void process.stdout.write(`${new Date().toISOString()} ${line}\n`);

const program = new Command('agreement-court').description('agreements, cases and decisions of the mainnet').version(VERSION);
const start = courtOptions(program.command('start').description('serve the court\'s API'));
start.action(async (config: CourtConfig) => {
  const stop = await startCourt(config, print);
  for (const signal of ['SIGTERM', 'SIGINT'] as const) process.once(signal, () => void stop().then(() => process.exit(0)));
});

await runProgram(program, (error) => ({
  exitCode: (error as { code?: string }).code === 'BadRequest' ? 2 : 1,
  line: (error as Error).message.replaceAll('\n', ' '),
}));
