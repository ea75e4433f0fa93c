import { expect, it } from 'vitest';
import { Controller } from './controller.js';
import { createMetrics } from './metrics.js';
import { silentLogger } from '../testing/silentLogger.js';

it.each([1, 256])('lets timers run between the passes of %i workers that await nothing real', async (workers) => {
  const done: string[] = [];
  const reconcile = (key: string) => {
    for (const began = performance.now(); performance.now() - began < 0.2; );
    if (done.push(key) === 1) setTimeout(() => done.push('timer'));
    return Promise.resolve({ quiet: 'nothing to do' });
  };
  const controller = new Controller({ name: 'Busy', reconcile, showFailure: () => Promise.resolve() }, silentLogger(), createMetrics(), { workers });
  for (let key = 0; key < 1_000; key++) controller.queue.add(String(key));
  controller.start();
  await expect.poll(() => done.length, { timeout: 10_000 }).toBe(1_001);
  expect(done.indexOf('timer')).toBeLessThan(200);
  await controller.stop();
});
