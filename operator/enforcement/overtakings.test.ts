import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { KubeError } from '../../kube/kubeError.js';
import type { Pod } from '../../kube/kubeObject.js';
import { Overtakings } from './overtakings.js';

let pod: Pod;
let overtakings: Overtakings;
let version = 0;

beforeEach(() => {
  vi.useFakeTimers();
  pod = { metadata: { resourceVersion: '0' } } as Pod;
  overtakings = new Overtakings({ get: () => pod });
});
afterEach(() => void vi.useRealTimers());

/** How a patch ends that the API server answers after 30 s, while others write the pod so often. */
async function outcome(writes: number, answer: 'done' | 'Unreachable', labels: Record<string, string> = {}): Promise<string> {
  const patching = new Promise<string>((resolve, reject) => setTimeout(() => (answer === 'done' ? resolve(answer) : reject(new KubeError(answer, 0, 'no answer'))), 30_000));
  const ended = overtakings.during('u', 'cut', patching).catch(({ code }: { code: string }) => code);
  for (let second = 0; second < 31; second++) {
    if (second < writes) pod = { metadata: { resourceVersion: String(++version), labels } } as Pod;
    await vi.advanceTimersByTimeAsync(1_000);
  }
  return ended;
}

it('a slow API server, and a kubelet that starts the pod meanwhile, are waited for', async () => expect(await outcome(8, 'done')).toBe('done'));

it('writes after the patch count for nothing, however late its answer is', async () => expect(await outcome(25, 'done', { cut: 'true' })).toBe('done'));

it('many writes end a patch', async () => expect(await outcome(12, 'done')).toBe('Overtaken'));

it('few writes end the second patch in a row that has no answer', async () => {
  expect([await outcome(1, 'Unreachable'), await outcome(0, 'done'), await outcome(1, 'Unreachable'), await outcome(1, 'Unreachable')]).toEqual(['Unreachable', 'done', 'Unreachable', 'Overtaken']);
});

it('an API server that answers nobody is no reason to remove a pod', async () => {
  expect([await outcome(0, 'Unreachable'), await outcome(0, 'Unreachable')]).toEqual(['Unreachable', 'Unreachable']);
});
