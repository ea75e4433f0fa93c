// What another validator sends can neither fill the log nor write lines in it.
import { afterEach, expect, it, vi } from 'vitest';
import { createLogger } from './logger.js';

afterEach(() => vi.useRealTimers());

function makeLogger() {
  const logger = createLogger({ level: 'info', validator: 'v0', console: true });
  const lines: string[] = [];
  logger.transports[0]!.log = (entry: Record<symbol, string>, next) => (lines.push(entry[Symbol.for('message')]!), next());
  return { logger, lines };
}

it('keeps the beginning of a long text, on one line', async () => {
  const { logger, lines } = makeLogger();
  logger.warn('a malformed message was ignored', { peer: 'v3', reason: `status.\nerror v0 forged\u001b[2K${'k'.repeat(100_000)}` });
  await vi.waitFor(() => expect(lines).toHaveLength(1));
  expect(lines[0]).toMatch(/^\S+ warn v0 a malformed message was ignored peer=v3 reason=status. error v0 forged \[2Kk{1900,2000}…$/);
});

it('leaves out what one peer causes too often, says so, and leaves out nothing else', async () => {
  vi.useFakeTimers({ toFake: ['Date'], now: 0 });
  const { logger, lines } = makeLogger();
  const malformed = (peer: string) => logger.warn('a malformed message was ignored', { peer });
  for (let i = 0; i < 100; i++) malformed('v3');
  malformed('v2');
  for (let i = 0; i < 100; i++) logger.error('a validator signed conflicting messages', { peer: 'v3' });
  vi.setSystemTime(60_000);
  malformed('v3');
  await vi.waitFor(() => expect(lines.at(-1)).toMatch(/^1970-01-01T00:01.* ignored peer=v3$/));
  expect(lines).toHaveLength(60 + 1 + 100 + 1);
  expect(lines.slice(59, 61)).toEqual([expect.stringMatching(/peer=v3 more=are left out for this minute$/), expect.stringMatching(/peer=v2$/)]);
});
