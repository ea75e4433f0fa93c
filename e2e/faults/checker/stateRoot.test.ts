// The checker's state root is that of the project's tree, with which it shares no code.
import { describe, expect, it } from 'vitest';
import { SparseMerkleTree } from '../../../crypto/sparseMerkleTree.js';
import { stateRoot } from './stateRoot.js';

describe("the checker's state root", () => {
  it.each([0, 1, 2, 3, 5, 17, 1_000])("of %i records is the project's", (length) => {
    const records = Array.from({ length }, (_, i): [string, string] => [`key/é/${i}`, `välue ${i}`]);
    expect(stateRoot(records)).toBe(SparseMerkleTree.fromEntries(records).rootHex);
  });

  it('refuses a key that stands twice', () => {
    expect(() => stateRoot([['a', '1'], ['a', '2']])).toThrow('a key stands twice');
  });
});
