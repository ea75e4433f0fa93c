import { expect, it, vi } from 'vitest';
import type { Tampering } from './configurationWatch.js';
import { TamperingReceipts } from './tamperingReceipts.js';

const done = (operation: Tampering['operation'], hook: string, kind: Tampering['object']['kind'] = 'ValidatingWebhookConfiguration'): Tampering => ({ kind, operation, hooks: [hook], object: { kind, metadata: { name: hook } } });

it.each(['UPDATE', 'DELETE'] as const)('keeps all that comes while validators do not answer as one, in which harmless changes hide no %s', async (operation) => {
  let answer = (): void => undefined;
  const away = new Promise<void>((resolve) => (answer = resolve));
  const record = vi.fn((_tampering: Tampering) => away);
  const receipts = new TamperingReceipts(record);
  for (let change = 0; change <= 1_000; change++) receipts.add(change === 500 ? done(operation, 'admission') : done('UPDATE', 'evictions'));
  receipts.add(done('UPDATE', 'identity', 'MutatingWebhookConfiguration'));
  answer();
  await expect.poll(() => record.mock.calls.flat()).toMatchObject([{ hooks: ['evictions'] }, { hooks: ['identity'] }, { operation, hooks: ['evictions', 'admission'], changes: 1_000 }]);
});
