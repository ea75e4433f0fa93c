import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { KubeError } from '../../kube/kubeError.js';
import type { Pod } from '../../kube/kubeObject.js';
import { Overtakings } from './overtakings.js';

let pod: Pod;
let overtakings: Overtakings;
let lastSignal: AbortSignal;
let version = 0;

beforeEach(() => {
  vi.useFakeTimers();
  pod = { metadata: { resourceVersion: '0' } } as Pod;
  overtakings = new Overtakings({ get: () => pod });
});
afterEach(() => void vi.useRealTimers());

/** How a patch ends that takes so many seconds, while others write the pod so often. */
async function outcome(writes: number, answer: 'done' | 'Unreachable', { seconds = 30, label = 'cut', labels = {} } = {}): Promise<string> {
  const patch = (signal: AbortSignal) => {
    lastSignal = signal;
    return new Promise<string>((resolve, reject) => setTimeout(() => (answer === 'done' ? resolve(answer) : reject(new KubeError(answer, 0, 'no answer'))), seconds * 1_000));
  };
  const ended = overtakings.during('u', label, patch).catch(({ code }: KubeError) => code);
  for (let second = 0; second <= seconds; second++) {
    if (second < writes) pod = { metadata: { resourceVersion: String(++version), labels } } as Pod;
    await vi.advanceTimersByTimeAsync(1_000);
  }
  return ended;
}

it('a slow API server, and a kubelet that starts the pod meanwhile, are waited for', async () => expect(await outcome(8, 'done')).toBe('done'));

it('writes after the patch count for nothing, however late its answer is', async () => expect(await outcome(25, 'done', { labels: { cut: 'true' } })).toBe('done'));

it('many writes end a patch, and it is called off: done later, it would have no receipt', async () => expect([await outcome(12, 'done'), lastSignal.aborted]).toEqual(['Overtaken', true]));

it.each<[string, () => Promise<string>, string]>([
  ['nothing', () => Promise.resolve(''), 'Overtaken'],
  ['one that got through', () => outcome(0, 'done'), 'Unreachable'],
  ['one that stalled while nobody wrote', () => outcome(0, 'Unreachable'), 'Unreachable'],
])('of two patches that stall while the pod is written once, with %s between them', async (_, between, last) => {
  expect(await outcome(1, 'Unreachable')).toBe('Unreachable');
  await between();
  expect(await outcome(1, 'Unreachable')).toBe(last);
});

it('a move that stalled takes no try from the cut', async () => expect([await outcome(1, 'Unreachable', { label: 'moving' }), await outcome(1, 'Unreachable')]).toEqual(['Unreachable', 'Unreachable']));

it.each([
  ['answers nobody', 0, 30],
  ['breaks connections off', 1, 2],
])('an API server that %s is no reason to remove a pod', async (_, writes, seconds) => {
  expect([await outcome(writes, 'Unreachable', { seconds }), await outcome(writes, 'Unreachable', { seconds })]).toEqual(['Unreachable', 'Unreachable']);
});
