import { describe, expect, it, vi } from 'vitest';
import { silentLogger } from '../testing/silentLogger.js';
import { Controller, type ControllerOptions, type PassResult, type Reconciler } from './controller.js';
import { KubeError } from '../../kube/kubeError.js';
import { createMetrics } from './metrics.js';
import type { Timers } from './workQueue.js';

function makeController(passes: (() => PassResult)[], showFailure: Reconciler['showFailure'] = () => Promise.resolve(), options: Partial<ControllerOptions> = {}) {
  const logger = silentLogger();
  const metrics = createMetrics();
  const keys: string[] = [];
  const shown = vi.fn(showFailure);
  const reconciler: Reconciler = {
    name: 'Test',
    reconcile: (key) => {
      keys.push(key);
      return Promise.resolve().then(() => passes[keys.length - 1]?.() ?? { quiet: 'nothing left' });
    },
    showFailure: shown,
  };
  const controller = new Controller(reconciler, logger, metrics, { workers: 2, baseMs: 1, maxMs: 2, ...options });
  controller.start();
  return { controller, keys, shown, logger, metrics };
}
const fail = (code: string) => () => {
  throw new KubeError(code, 500, `it said ${code}`);
};

describe('Controller', () => {
  it('logs an object by the name that it had before the pass', async () => {
    const names = new Map([['uid', 'shop/cart']]);
    const { controller, logger } = makeController([fail('InternalError'), () => (names.clear(), { receiptId: 'r' })], undefined, { nameOf: (key) => names.get(key) });
    controller.queue.add('uid');
    await vi.waitFor(() => expect(logger.lines).toMatchObject([{ level: 'warn', object: 'shop/cart' }, { message: 'reconciled', object: 'shop/cart', receiptId: 'r' }]));
    await controller.stop();
  });

  it('logs and shows only the beginning of a long failure', async () => {
    const { controller, logger, shown } = makeController([() => Promise.reject(new KubeError('NotFound', 404, 'x'.repeat(900_000))) as never]);
    controller.queue.add('a');
    await vi.waitFor(() => expect(shown).toHaveBeenCalledOnce());
    expect(Math.max(logger.lines[0]!.message.length, shown.mock.calls[0]![1].message.length)).toBeLessThan(8_300);
    await controller.stop();
  });

  it('shows a failure, tries again, and forgets it after success', async () => {
    const { controller, keys, shown } = makeController([fail('InternalError'), fail('Conflict'), () => ({ receiptId: 'r' })]);
    controller.queue.add('a');
    await vi.waitFor(() => expect(keys).toEqual(['a', 'a', 'a']));
    await vi.waitFor(() => expect(controller.queue.failures('a')).toBe(0));
    expect(shown.mock.calls.map(([key, { code }, failures]) => [key, code, failures])).toEqual([
      ['a', 'InternalError', 1],
      ['a', 'Conflict', 2],
    ]);
    await controller.stop();
  });

  it('leaves a busy API server alone for a second, and tells nobody unless it stays busy', async () => {
    const pauses: number[] = [];
    const timers: Timers = { after: (ms, run) => (pauses.push(ms), setImmediate(run), () => undefined) };
    const busy = () => {
      throw new KubeError('TooManyRequests', 429, 'please try again later');
    };
    const { controller, keys, shown } = makeController([busy, busy, busy], undefined, { timers });
    controller.queue.add('a');
    await vi.waitFor(() => expect(keys).toHaveLength(4));
    await controller.stop();
    expect(pauses.every((ms) => ms >= 1_000)).toBe(true);
    expect(shown.mock.calls.map(([, , failures]) => failures)).toEqual([3]);
  });

  it('says at level debug why a pass was quiet, and counts passes by result', async () => {
    const { controller, logger, metrics } = makeController([() => ({ quiet: 'all is well' })]);
    controller.queue.add('a');
    await vi.waitFor(() => expect(logger.lines).toContainEqual({ level: 'debug', message: 'quiet: all is well', controller: 'Test', key: 'a' }));
    await controller.stop();
    expect(await metrics.registry.getSingleMetricAsString('enc_operator_passes_total')).toContain('controller="Test",result="quiet"} 1');
  });

  it('goes on when the failure cannot be shown, and names both in the log', async () => {
    const { controller, keys, logger } = makeController([fail('Unreachable')], () => Promise.reject(new KubeError('Forbidden', 403, 'not yours')));
    controller.queue.add('a');
    await vi.waitFor(() => expect(keys).toHaveLength(2));
    await controller.stop();
    expect(logger.lines.filter(({ level }) => level === 'warn').map(({ code }) => code)).toEqual(['Unreachable', 'Forbidden']);
  });

  it('comes back when a pass asks for it', async () => {
    const { controller, keys } = makeController([() => ({ quiet: 'wait', againMs: 1 })]);
    controller.queue.add('a');
    await vi.waitFor(() => expect(keys).toEqual(['a', 'a']));
    await controller.stop();
  });

  it('finishes the passes in flight before it stops', async () => {
    let finish: (result: PassResult) => void = () => undefined;
    const logger = silentLogger();
    const reconciler: Reconciler = {
      name: 'Slow',
      reconcile: () => new Promise((resolve) => (finish = resolve)),
      showFailure: () => Promise.resolve(),
    };
    const controller = new Controller(reconciler, logger, createMetrics(), { workers: 1 });
    controller.start();
    controller.queue.add('a');
    await Promise.resolve();
    const stopped = controller.stop();
    expect(await Promise.race([stopped.then(() => 'stopped'), Promise.resolve('running')])).toBe('running');
    finish({ receiptId: 'r' });
    await stopped;
    expect(logger.lines.at(-1)).toMatchObject({ message: 'reconciled', receiptId: 'r' });
  });
});
