// What was acknowledged and still waits outlasts the pruning of its log.
import path from 'node:path';
import { expect, it } from 'vitest';
import { temporaryDirectory } from '../testing/temporaryDirectory.js';
import { MempoolLog } from './mempoolLog.js';

it('drops what waits no more, and keeps what does and what comes meanwhile', async () => {
  const file = path.join(temporaryDirectory(), 'mempool.log');
  const { log } = await MempoolLog.open(file, { rewriteAbove: 0 });
  for (const raw of ['executed', 'waiting']) await log.append(raw);
  await Promise.all([log.prune(() => ['waiting']), log.append('meanwhile')]);
  await log.close();
  const again = await MempoolLog.open(file);
  await again.log.close();
  expect(again.found).toEqual(['waiting', 'meanwhile']);
});
