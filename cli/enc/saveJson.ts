// What --save writes into one file.
import { writeFileSync } from 'node:fs';
import { writeFault } from '../../api/textFile.js';
import { CliError } from '../bpci/cliError.js';

/** Throws CliError. */
export function saveJson(file: string, value: object): void {
  try {
    writeFileSync(file, `${JSON.stringify(value)}\n`);
  } catch (cause) {
    throw new CliError(`--save ${file}: ${writeFault(cause)}`, 2, { cause });
  }
}
