// The state root, written down a second time: a compact sparse Merkle tree over sha256(key), built at once from all records.
import { sha256 } from './format.js';

interface Leaf {
  path: Buffer;
  digest: Buffer;
}

const EMPTY = Buffer.alloc(32);
const PATH_BITS = 256;

/** A leaf alone stands for its subtree at whatever depth; more are parted by their paths' bits, the most significant first. */
function subtree(leaves: readonly Leaf[], depth: number): Buffer {
  if (leaves.length <= 1) return leaves[0]?.digest ?? EMPTY;
  if (depth === PATH_BITS) throw new Error('a key stands twice in the state');
  const side = (bit: number) => subtree(leaves.filter(({ path }) => ((path[depth >> 3]! >> (7 - (depth & 7))) & 1) === bit), depth + 1);
  return sha256(Uint8Array.of(1), side(0), side(1));
}

/** Leaf: sha256(0x00 ‖ sha256(key) ‖ sha256(value)). Inner node: sha256(0x01 ‖ left ‖ right). Nothing: 32 zero bytes. */
export function stateRoot(records: readonly (readonly [key: string, value: string])[]): string {
  const leaves = records.map(([key, value]) => {
    const path = sha256(key);
    return { path, digest: sha256(Uint8Array.of(0), path, sha256(value)) };
  });
  return subtree(leaves, 0).toString('hex');
}
