import { expect, it, vi } from 'vitest';
import { KubeError } from '../../../kube/kubeError.js';
import { untilAnswered } from './untilAnswered.js';

const away = new KubeError('Unreachable', 0, 'no answer');

it('goes on when the API server is back, and says once that it waits', async () => {
  const print = vi.fn();
  expect(await untilAnswered(vi.fn().mockRejectedValueOnce(away).mockResolvedValue('done'), print)).toBe('done');
  expect(print.mock.calls).toEqual([['waiting for the API server: no answer']]);
});

it.each([
  ['what it refuses', new KubeError('Forbidden', 403, 'no'), 1],
  ['a fault of its own', new Error('no'), 1],
  ['one that stays away', away, 2],
])('fails by %s', async (_what, error, tries) => {
  const work = vi.fn().mockRejectedValue(error);
  await expect(untilAnswered(work, () => undefined, 1)).rejects.toBe(error);
  expect(work).toHaveBeenCalledTimes(tries);
});
