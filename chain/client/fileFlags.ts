// Parsers of flags that name a file, for the programs that follow the chain.
import { existsSync } from 'node:fs';
import { InvalidArgumentError } from 'commander';
import type { Genesis } from '../types.js';
import { readGenesisFile } from './genesisFile.js';

export function readable(file: string): string {
  if (!existsSync(file)) throw new InvalidArgumentError('there is no such file');
  return file;
}

export function genesisFile(file: string): Genesis {
  try {
    return readGenesisFile(file);
  } catch (error) {
    throw new InvalidArgumentError(`is no genesis file: ${(error as Error).message}`);
  }
}
