// Files that are named on the command line, "-" for standard input. Whatever is wrong with one ends the command with a line that names flag and file.
import { FileFault, readJsonFile, readTextFile } from '../api/textFile.js';
import { CliError } from './bpci/cliError.js';

export const STANDARD_INPUT = '-';

/** As messages and reports name it. */
export const inputName = (file: string): string => (file === STANDARD_INPUT ? 'standard input' : file);

/** Throws CliError, also where there is more than `maxBytes`. */
export const readInput = (flag: string, file: string, maxBytes?: number): string => reading(flag, file, (from) => readTextFile(from, maxBytes));
/** Throws CliError. */
export const readJsonInput = (flag: string, file: string): unknown => reading(flag, file, readJsonFile);

function reading<T>(flag: string, file: string, read: (from: string | number) => T): T {
  try {
    return read(file === STANDARD_INPUT ? 0 : file);
  } catch (cause) {
    if (cause instanceof FileFault) throw new CliError(`${flag} ${inputName(file)}: ${cause.message}`, 2, { cause });
    throw cause;
  }
}
