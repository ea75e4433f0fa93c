import { EventEmitter } from 'node:events';
import type { ServerResponse } from 'node:http';
import { expect, it, vi } from 'vitest';
import { Turns } from './turns.js';

const response = (destroyed = false) => Object.assign(new EventEmitter(), { destroyed }) as ServerResponse;

it('answers some at once, then one each time that others were heard, in order, and none to who is gone', async () => {
  let now = 0;
  const answered: string[] = [];
  const turns = new Turns(() => now);
  const ask = (name: string, { destroyed = false } = {}) =>
    turns.take(response(destroyed), () => {
      answered.push(name);
      now += 4;
    });
  for (let i = 0; i < 9; i++) ask(String(i), { destroyed: i === 5 });
  expect(answered).toEqual(['0', '1', '2']);
  await new Promise((resolve) => setImmediate(resolve));
  expect(answered.length).toBeLessThan(6);
  await vi.waitFor(() => expect(answered.slice(3)).toEqual(['3', '4', '6', '7', '8']));
  await new Promise((resolve) => setTimeout(resolve, 5));
  ask('later');
  expect(answered.at(-1)).toBe('later');
});

it('takes out of the queue at once who goes while it waits', async () => {
  let now = 0;
  const [turns, answered, leaving] = [new Turns(() => now), [] as string[], response()];
  turns.take(response(), () => (now += 100));
  turns.take(leaving, () => answered.push('gone'));
  turns.take(response(), () => answered.push('next'));
  leaving.emit('close');
  await new Promise((resolve) => setImmediate(resolve));
  expect(answered).toEqual(['next']);
});
