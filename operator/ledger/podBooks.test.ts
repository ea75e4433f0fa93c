// The books against a real ledger: whatever happens to pods, and whenever the list is read, they say what the ledger says, or nothing.
import * as fc from 'fast-check';
import { expect, it, vi } from 'vitest';
import type { ChainClient } from '../../chain/client/types.js';
import { ReadyChain } from '../../chain/ledger/testing/readyChain.js';
import { podFacts, uidOf } from '../../chain/ledger/testing/samplePayloads.js';
import { stateKeys, type AdmissionRecord, type FinalisedBlock, type SchedulingDecision } from '../../chain/types.js';
import { MemoryChain } from '../testing/memoryChain.js';
import { silentLogger } from '../testing/silentLogger.js';
import { PodBooks } from './podBooks.js';

const PODS = ['alone', 'ring-1', 'ring-2'];
const step = fc.record({ pod: fc.constantFrom(...PODS), what: fc.constantFrom('admit', 'place', 'place', 'Running', 'Completed', 'Failed', 'Released') });
type Step = typeof step extends fc.Arbitrary<infer T> ? T : never;
const steps = fc.array(step, { maxLength: 8 });

function happen(chain: ReadyChain, { pod, what }: Step): void {
  if (what === 'admit') chain.admit(pod, pod === 'alone' ? {} : { pod: { ...podFacts().pod!, constraints: { group: { name: 'ring', size: 2 } } } });
  else if (what === 'place') chain.place(pod);
  else chain.move(pod, what);
}

/** Books whose client hears of blocks, and gets the lists that it asks for, when the test says so. */
function booksOf(chain: ReadyChain) {
  const memory = new MemoryChain(chain);
  let [heard, listener] = [chain.blocks.length, (_block: FinalisedBlock): void => undefined];
  const hear = () => chain.blocks.slice(heard, (heard = chain.blocks.length)).forEach((block) => listener(block as FinalisedBlock));
  const listState = vi.fn<ChainClient['listState']>((prefix, isWanted) => memory.listState(prefix, isWanted));
  const client = { listState, onBlock: (one: typeof listener) => (listener = one) } as unknown as ChainClient;
  return { books: new PodBooks(client, silentLogger()), hear, listState, memory };
}

function inLedger(chain: ReadyChain, uid: string) {
  const decision = chain.record<SchedulingDecision>(stateKeys.decision(uid));
  return { facts: chain.record<AdmissionRecord>(stateKeys.admission(uid))?.facts, decision: decision && { targetNode: decision.targetNode, height: decision.height, state: decision.state } };
}

function begun(before: Step[]): ReadyChain {
  const chain = new ReadyChain();
  for (const one of [...PODS.map((pod): Step => ({ pod, what: 'admit' })), ...before]) happen(chain, one);
  return chain;
}

it('know every pod from one list and the blocks after it', async () => {
  const property = fc.property(steps, steps, async (before, after) => {
    const chain = begun(before);
    const { books, hear } = booksOf(chain);
    await books.start();
    for (const one of after) {
      happen(chain, one);
      hear();
      for (const uid of PODS.map(uidOf)) expect({ facts: books.admissions.known(uid), decision: books.decisions.known(uid) }).toEqual(inLedger(chain, uid));
    }
  });
  await fc.assert(property, { numRuns: 30 });
});

it('say nothing that is over where the list is older or newer than the blocks that were heard meanwhile', async () => {
  const property = fc.property(steps, steps, steps, fc.boolean(), async (before, untilListed, untilAnswered, isHeardFirst) => {
    const chain = begun(before);
    const { books, hear, listState, memory } = booksOf(chain);
    listState.mockImplementation(async (prefix, isWanted) => {
      for (const one of untilListed) happen(chain, one);
      const list = memory.listState(prefix);
      for (const one of untilAnswered) happen(chain, one);
      if (isHeardFirst) hear();
      return (await list).filter(({ key, value }) => isWanted?.(value, key) ?? true);
    });
    await books.start();
    hear();
    for (const uid of PODS.map(uidOf)) {
      const { facts, decision } = inLedger(chain, uid);
      expect(books.admissions.known(uid)).toEqual(facts);
      expect([decision, undefined]).toContainEqual(books.decisions.known(uid));
    }
  });
  await fc.assert(property, { numRuns: 30 });
});

it('read again only the list that could not be read', async () => {
  const { books, listState } = booksOf(begun([]));
  listState.mockResolvedValueOnce([]).mockRejectedValueOnce(new Error('nobody answered'));
  await expect(books.start()).rejects.toThrow('nobody answered');
  expect(books.synced).toBe(false);
  await Promise.all([books.start(), books.start()]);
  expect([books.synced, listState.mock.calls.map(([prefix]) => prefix)]).toEqual([true, ['admission/', 'decision/', 'decision/']]);
});
