import { describe, expect, it } from 'vitest';
import { genesisHeader } from '../ledger/genesis.js';
import type { NodeStatus } from './api/context.js';
import { isReady, nodeStatus, type StatusInput } from './nodeStatus.js';
import { testChain } from './testing/testChain.js';

const halted = { since: 0, missing: [] };
const of = (given: object) => ({ height: 7, halted: null, syncing: false, peersConnected: 2, validators: [{ lastHeight: 7 }, { lastHeight: null }], ...given }) as unknown as NodeStatus;

it.each<[string, object, boolean]>([
  ['in sync', {}, true],
  ['without a block', { height: 0 }, false],
  ['catching up', { syncing: true }, false],
  ['in sync with those that are there, though they are no quorum', { halted }, true],
  ['without a block for long, while another is ahead', { halted, validators: [{ lastHeight: 9 }] }, false],
  ['cut off from all', { halted, peersConnected: 0 }, false],
])('a validator %s', (_what, status, ready) => expect(isReady(of(status))).toBe(ready));

it.each([true, false])('a relay without a block for long is ready as it is up to date: %s', (upToDate) => expect(isReady(of({ halted, peersConnected: 0, upToDate }))).toBe(upToDate));

describe('a halt in which the votes of 1 and 2 are awaited', () => {
  const { genesis, set } = testChain(4);
  const links = (...changes: object[]) => ({ peers: [1, 2, 3].map((index, at) => ({ index, connected: true, lastHeardAt: 900, since: 100, agoMs: 60_000, ...changes[at] })) });
  const awaitedFor = (agoMs: number) => ({ core: { round: 1, awaitedVotes: () => ({ since: { at: 2_000, agoMs }, from: [1, 2] }) } });
  const self = { key: set.validators[0]!.ed25519PublicKey, name: 'validator-0' };
  const input = { genesis, set, self, header: genesisHeader(genesis), heightOf: () => 0, syncing: false, progress: { at: 1_000, agoMs: 60_000 }, ...links(), ...awaitedFor(6_001) };
  const silent = (index: number) => ({ index, address: `validator-${index}`, since: 2_000, silent: true });
  const gone = (index: number) => ({ index, address: `validator-${index}`, since: 100 });

  it.each<[string, object, object[]]>([
    ['both', {}, [silent(1), silent(2)]],
    ['each once, where one has no link', links({}, { connected: false }), [silent(1), gone(2)]],
    ['nobody who has had little time', awaitedFor(6_000), []],
    ['nobody whose link is new', links({ agoMs: 6_000 }), [silent(2)]],
    ['nobody who has a later block', { heightOf: (index: number) => (index === 1 ? 1 : 0) }, [silent(2)]],
    ['nobody while this one catches up', { syncing: true }, []],
    ['only those without a link, where the rest are no quorum', links({}, { connected: false }, { connected: false }), [gone(2), gone(3)]],
  ])('names %s', (_what, changes, missing) => expect(nodeStatus({ ...input, ...changes } as unknown as StatusInput).halted?.missing).toEqual(missing));
});
