// One signature over many things of one signer: over the RFC 9162 root of their ids; each carries its way to the root and stands for itself.
import { fromHex, isHex, toHex } from '../crypto/encoding.js';
import { HASH_BYTES, leafHash, nodeHash } from '../receipts/merkle/treeHash.js';
import { integer, object, pattern, type Shape } from '../receipts/shape.js';

/** Where in its batch a thing is. */
export interface BatchPlace {
  index: number;
  /** How many were signed together. */
  size: number;
  /** The hashes beside the way from the leaf up to the root, hex, one after the other. */
  path: string;
}

export const MAX_BATCH = 512;
const DEEPEST = Math.log2(MAX_BATCH);
const HASH_DIGITS = 2 * HASH_BYTES;

function isPath(path: string): boolean {
  const hashes = path.length / HASH_DIGITS;
  return Number.isInteger(hashes) && hashes >= 1 && hashes <= DEEPEST && isHex(path, hashes * HASH_BYTES);
}

export const batchPlaceShape: Shape<BatchPlace> = object({
  index: integer(0, MAX_BATCH - 1),
  size: integer(2, MAX_BATCH),
  path: pattern({ test: isPath }, `1 to ${DEEPEST} hashes as lower-case hex`),
});

/** The root that an id's place leads to; undefined when the place fits no batch of that size. `id` = 32 bytes as hex; the place has its shape. */
export function batchRoot(id: string, { index, size, path }: BatchPlace): Uint8Array | undefined {
  if (index >= size) return undefined;
  let hash = toHex(leafHash(fromHex(id, HASH_BYTES)));
  let used = 0;
  for (let height = 0, at = index, last = size - 1; last > 0; height++, at >>= 1, last >>= 1) {
    if ((at ^ 1) > last) continue;
    if (used === path.length) return undefined;
    const sibling = path.slice(used, (used += HASH_DIGITS));
    hash = at % 2 === 0 ? parentOf(hash, sibling, height) : parentOf(sibling, hash, height);
  }
  return used === path.length ? fromHex(hash) : undefined;
}

/** The last of each height, hex. Those of a batch come one after the other, and neighbours share most of their way: so each node is hashed once. */
const lastNodes: { left: string; right: string; hash: string }[] = [];

function parentOf(left: string, right: string, height: number): string {
  const known = lastNodes[height];
  if (known?.left === left && known.right === right) return known.hash;
  const hash = toHex(nodeHash(fromHex(left, HASH_BYTES), fromHex(right, HASH_BYTES)));
  lastNodes[height] = { left, right, hash };
  return hash;
}

/** Root and places of 2 to MAX_BATCH ids, in their order. */
export function makeBatch(ids: readonly string[]): { root: Uint8Array; places: BatchPlace[] } {
  if (ids.length < 2 || ids.length > MAX_BATCH) throw new RangeError(`a batch of ${ids.length}; 2 to ${MAX_BATCH} can be signed together`);
  const paths = ids.map(() => '');
  let level = ids.map((id) => leafHash(fromHex(id, HASH_BYTES)));
  for (let height = 0; level.length > 1; height++) {
    const hexes = level.map(toHex);
    paths.forEach((path, index) => {
      const sibling = (index >> height) ^ 1;
      if (sibling < level.length) paths[index] = path + hexes[sibling]!;
    });
    level = Array.from({ length: Math.ceil(level.length / 2) }, (_, i) => (2 * i + 1 < level.length ? nodeHash(level[2 * i]!, level[2 * i + 1]!) : level[2 * i]!));
  }
  return { root: level[0]!, places: paths.map((path, index) => ({ index, size: ids.length, path })) };
}
