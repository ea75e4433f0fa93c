import { expect, it, onTestFinished, vi } from 'vitest';
import type { ChainClient } from '../../chain/client/types.js';
import type { PolicySet } from '../../policy/types.js';
import { watchQuotes } from './quoteWatch.js';

const takingFor = (maxAgeSeconds: number) => ({ clusters: [{ spec: { attestation: { maxAgeSeconds } } }] }) as unknown as PolicySet;

function watching() {
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
  const chain = { timestamp: 0, changeTo: (_set: PolicySet): void => undefined };
  const client = { head: () => chain, policySet: () => takingFor(600), onPolicySet: (listener: typeof chain.changeTo) => ((chain.changeTo = listener), () => undefined) };
  const mayBeDue = vi.fn();
  return { chain, mayBeDue, stop: watchQuotes(client as unknown as ChainClient, mayBeDue) };
}

it('tells once of the first block after a long halt, and of none before', () => {
  const { chain, mayBeDue, stop } = watching();
  for (; chain.timestamp < 600_000; chain.timestamp += 2_000) vi.advanceTimersByTime(2_000);
  vi.advanceTimersByTime(3_600_000);
  expect(mayBeDue).not.toHaveBeenCalled();
  chain.timestamp += 3_600_000;
  vi.advanceTimersByTime(20_000);
  expect(mayBeDue).toHaveBeenCalledTimes(1);
  stop();
  expect(vi.getTimerCount()).toBe(0);
});

it('tells when an EncCluster takes quotes for a shorter time than before', () => {
  const { chain, mayBeDue } = watching();
  const told = [1_200, 1_200, 900].map((seconds) => (chain.changeTo(takingFor(seconds)), mayBeDue.mock.calls.length));
  expect(told).toEqual([0, 0, 1]);
});
