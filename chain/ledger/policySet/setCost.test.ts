// Each kind has room of its own in memory.
import { expect, it } from 'vitest';
import { Overlay } from '../state.js';
import { TestChain } from '../testing/testChain.js';
import { testGenesis } from '../testing/testGenesis.js';
import { putMember } from './policySet.js';
import { mustBeAffordable } from './setCost.js';

it('exceptions take no more than theirs, and none of what is for other kinds', () => {
  const chain = new TestChain(testGenesis({ protocol: 2 }));
  const state = new Overlay(chain.state);
  const spec = { reason: 'x'.repeat(3 * 2 ** 20) };
  putMember(state, { genesis: chain.genesis, height: 1, timestamp: 0, previousTimestamp: 0 }, { kind: 'PolicyException', name: 'first', uid: 'u', generation: 1 }, spec);
  const putting = (kind: string, name: string) => () => mustBeAffordable(state, [{ kind, name, spec }]);
  expect(putting('PolicyException', 'second')).toThrow(/with PolicyException second, all of that kind may take \d+ bytes of memory/);
  expect(putting('PolicyException', 'first')).not.toThrow();
  expect(putting('EncCluster', 'second')).not.toThrow();
});
