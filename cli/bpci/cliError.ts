// What ends a command: one line and the exit code, 2 when the input is at fault.
import { InvalidArgumentError } from 'commander';
import { reasonOf } from '../../api/reasonOf.js';
import { writeFault } from '../../api/textFile.js';
import { ChainError } from '../../chain/client/chainError.js';
import { NodeError } from '../../chain/node/nodeError.js';
import { KubeError } from '../../kube/kubeError.js';

export class CliError extends Error {
  override readonly name = 'CliError';
  constructor(
    message: string,
    readonly exitCode: 1 | 2 = 2,
    options?: ErrorOptions,
  ) {
    super(message, options);
  }
}

/** Exit code and line for anything thrown. */
export function endingOf(error: unknown): { exitCode: number; line: string } {
  const message = reasonOf(error).replaceAll('\n', ' ');
  if (error instanceof CliError || error instanceof NodeError) return { exitCode: error.exitCode, line: message };
  if (error instanceof KubeError) return { exitCode: 1, line: `the API server refused, or did not answer: ${message}` };
  if (error instanceof InvalidArgumentError || (error instanceof ChainError && error.code === 'BadKeyFile')) return { exitCode: 2, line: message };
  // A file or folder that was named, and that nobody looked at before.
  if (error instanceof Error && 'syscall' in error && 'path' in error) return { exitCode: 2, line: `${String(error.path)}: ${writeFault(error)}` };
  if (error instanceof Error && 'code' in error && ['ENOSPC', 'EDQUOT', 'EIO'].includes(String(error.code))) return { exitCode: 1, line: `a file could not be written: ${writeFault(error)}` };
  return { exitCode: 1, line: `${message}${placeOf(error)}; this is a fault of the program, please report it` };
}

/** Where it was thrown, for whoever mends it. */
function placeOf(error: unknown): string {
  const [, place] = /\/([^/\s]+:\d+):\d+\)?$/m.exec((error as Error).stack ?? '') ?? [];
  return place === undefined ? '' : ` (${place})`;
}
