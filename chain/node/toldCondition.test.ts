import { expect, it, vi } from 'vitest';
import type { Logger } from './logger.js';
import { ToldCondition } from './toldCondition.js';

it('does not say that the chain goes on where catching up has brought no block', () => {
  const [info, states] = [vi.fn(), [] as string[]];
  const condition = new ToldCondition({ info, warn: vi.fn() } as unknown as Logger, ({ state }) => states.push(state));
  condition.halted({ since: 0, missing: [] }, 24);
  condition.report({ state: 'syncing', text: '' });
  condition.runs(24);
  expect(info).not.toHaveBeenCalled();
  condition.runs(25);
  expect([states, info.mock.calls]).toEqual([['halted', 'syncing', 'halted', 'running'], [['the chain goes on', { height: 25 }]]]);
});
