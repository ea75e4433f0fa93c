// A directory with keys in it is made whole or not at all, so that a command that failed can be given again.
import { existsSync, readdirSync, rmSync } from 'node:fs';
import { rename } from 'node:fs/promises';
import path from 'node:path';
import { homeFiles } from '../../chain/node/config.js';
import { disk, makeDirectory, syncDirectory } from '../../chain/node/storage/durableFile.js';
import { CliError } from './cliError.js';

export interface NewDirectory {
  directory: string;
  /** That names it, for messages. */
  flag: string;
  /** What it is to hold, in a word. */
  what: string;
}

/** Comes last: without it there is nothing. */
const GENESIS = homeFiles('').genesis;

/** `write` fills a folder beside the directory, or in it if it is there, which is renamed at the end. Throws CliError when the directory holds something. */
export async function fillDirectory<T>(wanted: NewDirectory, write: (folder: string) => Promise<T>): Promise<T> {
  const { directory, flag } = wanted;
  const isThere = existsSync(directory);
  if (isThere) mustBeEmpty(wanted);
  const parent = path.dirname(path.resolve(directory));
  const temporary = isThere ? path.join(directory, `.${process.pid}.tmp`) : path.join(parent, `.${path.basename(directory)}.${process.pid}.tmp`);
  await makeDirectory(disk, temporary).catch((cause: unknown) => {
    throw new CliError(`${flag} ${directory}: no folder can be made there (${(cause as NodeJS.ErrnoException).code}); name another one, or let this user write there`, 2, { cause });
  });
  try {
    const written = await write(temporary);
    if (isThere) await moveInto(directory, temporary);
    else await rename(temporary, directory);
    await syncDirectory(disk, isThere ? directory : parent);
    return written;
  } finally {
    rmSync(temporary, { recursive: true, force: true });
  }
}

function mustBeEmpty({ directory, flag, what }: NewDirectory): void {
  // A new volume has a folder of its file system's own.
  const names = readdirSync(directory).filter((name) => name !== 'lost+found');
  if (names.length === 0) return;
  const at = `${flag} ${directory}: the directory`;
  if (names.includes(GENESIS)) throw new CliError(`${at} holds a ${what} already; nothing was overwritten, name another one`);
  const unfinished = names.find((name) => /^\.\d+\.tmp$/.test(name));
  if (unfinished) throw new CliError(`${at} holds ${unfinished}, a ${what} that was begun and not finished; empty the directory if no other bpci is writing it, or name another one`);
  throw new CliError(`${at} is not empty and holds no ${what}; nothing was overwritten, name another one`);
}

/** Nothing can take the place of a volume or of the working directory. */
async function moveInto(directory: string, temporary: string): Promise<void> {
  const names = [...readdirSync(temporary).filter((name) => name !== GENESIS), GENESIS];
  for (const [moved, name] of names.entries()) {
    await rename(path.join(temporary, name), path.join(directory, name)).catch((cause: unknown) => {
      for (const own of names.slice(0, moved)) rmSync(path.join(directory, own), { recursive: true, force: true });
      throw cause;
    });
  }
}
