import { EventEmitter } from 'node:events';
import { expect, it, vi } from 'vitest';
import { endAsInit } from './endAsInit.js';

it.each([
  ['ends the first process of a container before its program listens', 1, false, [[143]]],
  ['leaves that to the program afterwards', 1, true, []],
  ['and to the kernel for any other process', 7, false, []],
])('SIGTERM %s', (_, pid, listens, exits) => {
  const [self, exit] = [Object.assign(new EventEmitter(), { pid }) as NodeJS.Process, vi.fn()];
  endAsInit(self, exit);
  if (listens) self.once('SIGTERM', () => undefined);
  self.emit('SIGTERM');
  expect(exit.mock.calls).toEqual(exits);
});
