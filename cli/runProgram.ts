// Runs a command-line program to its end: help and errors in its own name, one line and an exit code for whatever goes wrong.
import { type Command, CommanderError } from 'commander';
import { safeExit } from '../api/safeExit.js';
import { visible } from './bpci/table.js';

export interface Ending {
  exitCode: number;
  line: string;
}

/** What a command says. */
export const print = (text: string): void => void process.stdout.write(`${visible(text)}\n`);
/** For the person at the terminal, where the output may go into a file. */
export const remark = (text: string): void => void process.stderr.write(`${visible(text)}\n`);

function subcommands(of: Command): Command[] {
  return of.commands.flatMap((sub) => [sub, ...subcommands(sub)]);
}

/** "kubectl enc agreement sign" */
const fullName = (command: Command): string => (command.parent ? `${fullName(command.parent)} ${command.name()}` : command.name());

/** `ending` of whatever a command threw. The exit code is process.exitCode: what was printed is written out first. */
export async function runProgram(program: Command, ending: (error: unknown) => Ending): Promise<void> {
  surviveClosedPipes(program.name());
  for (const command of [program, ...subcommands(program)]) {
    const help = `; see ${fullName(command)} --help`;
    command.exitOverride().configureOutput({ outputError: (text, write) => write(`${visible(text).trim().replace(/^error: /, `${program.name()}: `).replaceAll('\n', ' ')}${help}\n`) });
  }
  try {
    await program.parseAsync();
  } catch (error) {
    if (error instanceof CommanderError) {
      // Help and version were asked for and end well; everything else is bad input, already said in one line.
      process.exitCode = error.exitCode === 0 ? 0 : 2;
      return;
    }
    const { exitCode, line } = ending(error);
    process.stderr.write(`${program.name()}: ${visible(line)}\n`);
    process.exitCode = exitCode;
  }
}

/** Whoever reads the output may stop, as "| head -1" does; the command goes on to its exit code. What cannot be written for another reason is said. */
function surviveClosedPipes(name: string): void {
  process.stderr.on('error', () => undefined);
  process.stdout.on('error', (error: NodeJS.ErrnoException) => {
    if (error.code === 'EPIPE') return;
    process.stderr.write(`${name}: standard output cannot be written: ${error.message}\n`);
    void safeExit(1);
  });
}
