// The BLS key of each node: read from its file, made when there is none.
import { existsSync, mkdirSync, rmSync, statSync } from 'node:fs';
import path from 'node:path';
import { ChainError } from '../../chain/client/chainError.js';
import { hashOfJson } from '../../chain/client/hashOfJson.js';
import { createNodeKey, loadNodeKeyFile, writeKeyFile, type NodeKey } from '../../chain/client/keyFile.js';

/** A file's name has at most 255 bytes, a node's 253. */
const fileOf = (name: string): string => `${name.length > 251 ? hashOfJson(name) : name}.key`;

function loaded(file: string): NodeKey {
  try {
    return loadNodeKeyFile(file);
  } catch (cause) {
    throw cause instanceof ChainError ? new ChainError(cause.code, `${cause.message}. Or delete it: the node is then committed with a new key`, {}, { cause }) : cause;
  }
}

/** Throws ChainError 'BadKeyFile'. */
export function nodeKeys(folder: string, names: readonly string[]): Map<string, NodeKey> {
  mkdirSync(folder, { recursive: true, mode: 0o700 });
  return new Map(
    names.map((name) => {
      const file = path.join(folder, fileOf(name));
      // Left by who was killed while he made it.
      if (statSync(file, { throwIfNoEntry: false })?.size === 0) rmSync(file);
      if (!existsSync(file)) writeKeyFile(file, createNodeKey());
      return [name, loaded(file)];
    }),
  );
}
