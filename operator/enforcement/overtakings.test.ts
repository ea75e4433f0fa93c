import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import type { Pod } from '../../kube/kubeObject.js';
import { Overtakings } from './overtakings.js';

let pod: Pod;
let overtakings: Overtakings;
let version = 0;

beforeEach(() => {
  vi.useFakeTimers();
  overtakings = new Overtakings({ get: () => pod });
});
afterEach(() => void vi.useRealTimers());

/** How a patch ends that the API server answers after 30 s, while others write the pod so often. */
async function outcome(writes: number, answer: 'done' | 'timed out', labels: Record<string, string> = {}): Promise<string> {
  const patching = new Promise<string>((resolve, reject) => setTimeout(() => (answer === 'done' ? resolve(answer) : reject(Object.assign(new Error(), { code: answer }))), 30_000));
  const ended = overtakings.during('u', 'cut', patching).catch(({ code }: { code: string }) => code);
  for (let second = 0; second < 31; second++) {
    if (second < writes) pod = { metadata: { resourceVersion: String(++version), labels } } as Pod;
    await vi.advanceTimersByTimeAsync(1_000);
  }
  return ended;
}

it('a slow API server, and a kubelet that starts the pod meanwhile, are waited for', async () => expect(await outcome(8, 'done')).toBe('done'));

it('writes after the patch count for nothing, however late its answer is', async () => expect(await outcome(25, 'done', { cut: 'true' })).toBe('done'));

it('few writes add up over patches that time out, until one gets through', async () => {
  expect([await outcome(8, 'timed out'), await outcome(0, 'done'), await outcome(8, 'timed out'), await outcome(8, 'timed out')]).toEqual(['timed out', 'done', 'timed out', 'Overtaken']);
});
