// Reads files that people wrote; whatever is wrong with one is said in words, for a message that names the file.
import { closeSync, openSync, readSync } from 'node:fs';
import { fileText, FileTextError } from './fileText.js';

export class FileFault extends Error {
  override readonly name = 'FileFault';
}

const WORDS: Readonly<Record<string, string>> = {
  ENOENT: 'there is no such file',
  EACCES: 'this user may not read it',
  EPERM: 'this user may not read it',
  EISDIR: 'it is a folder',
  ENOTDIR: 'a part of its path is a file, not a folder',
};
const WRITING: Readonly<Record<string, string>> = {
  ...WORDS,
  ENOENT: 'its folder is not there',
  EACCES: 'this user may not write there',
  EPERM: 'this user may not write there',
  EEXIST: 'it is there already',
  EROFS: 'its disk is read-only',
  ENOSPC: 'its disk is full',
  EIO: 'its disk reports an error',
  EDQUOT: "this user's share of the disk is used up",
};

const said = (words: Readonly<Record<string, string>>, cause: unknown): string => {
  const { code = '', message } = cause as NodeJS.ErrnoException;
  return words[code] ?? message;
};
/** What node:fs threw when a file was to be read. */
export const readFault = (cause: unknown): string => said(WORDS, cause);
/** What node:fs threw when a file or folder was to be made or written. */
export const writeFault = (cause: unknown): string => said(WRITING, cause);

const CHUNK_BYTES = 64 * 1024;
const MIB = 1024 * 1024;
/** As much as a string can hold. */
const MAX_FILE_BYTES = 512 * MIB;

/** A link to a device, or a pipe, may never end. */
function readBytes(from: string | number, maxBytes: number): Uint8Array {
  const descriptor = typeof from === 'number' ? from : openSync(from, 'r');
  const chunks: Uint8Array[] = [];
  try {
    for (let length = 0; length <= maxBytes; ) {
      const chunk = Buffer.allocUnsafe(CHUNK_BYTES);
      const read = readSync(descriptor, chunk);
      if (read === 0) return Buffer.concat(chunks);
      chunks.push(chunk.subarray(0, read));
      length += read;
    }
  } finally {
    if (descriptor !== from) closeSync(descriptor);
  }
  throw new FileFault(`it has more than ${maxBytes / MIB} MiB; is it the right file?`);
}

/** `from`: a path, or the descriptor of an open file. Throws FileFault. */
export function readTextFile(from: string | number, maxBytes = MAX_FILE_BYTES): string {
  try {
    return fileText(readBytes(from, maxBytes));
  } catch (cause) {
    throw new FileFault(cause instanceof FileTextError ? cause.message : readFault(cause), { cause });
  }
}

/** Throws FileFault. */
export function readJsonFile(from: string | number): unknown {
  const text = readTextFile(from);
  if (text.trim() === '') throw new FileFault('it is empty');
  try {
    return JSON.parse(text);
  } catch (cause) {
    throw new FileFault(`it is not JSON (${(cause as Error).message})`, { cause });
  }
}
