// Large requests wait for one another, light ones for nobody; who gives up while it waits makes room, and work keeps its room until it is over.
import { EventEmitter } from 'node:events';
import { setImmediate as turn } from 'node:timers/promises';
import { expect, it } from 'vitest';
import { inRooms } from './inRooms.js';

const MIB = 1024 * 1024;

function stand() {
  const inRoom = inRooms();
  const names: string[] = [];
  const ask = (name: string, length?: number, text = '') => {
    const asker = Object.assign(new EventEmitter(), { destroyed: false });
    const one = { end: (): void => undefined, fail: (): void => undefined, leave: () => void asker.emit('close') };
    const work = () => new Promise<void>((end, fail) => void (names.push(name), Object.assign(one, { end, fail })));
    inRoom({ length, asker: asker as never, read: () => Promise.resolve(Buffer.from(text)), work }).catch(() => undefined);
    return one;
  };
  return { begun: () => turn().then(() => names.toSorted()), ask };
}

it('lets in what there is room for, in order', async () => {
  const { begun, ask } = stand();
  const first = ask('1', 2.4 * MIB);
  ask('2', 2.4 * MIB);
  ask('3', 0.8 * MIB);
  ask('short', 128 * 1024);
  expect(await begun()).toEqual(['1', 'short']);
  first.end();
  expect(await begun()).toEqual(['1', '2', '3', 'short']);
});

it('lets in alone what is larger than the room, or does not say how large it is', async () => {
  const { begun, ask } = stand();
  const [huge, unsaid] = [ask('1 huge', 20 * MIB), ask('2 unsaid')];
  ask('3 long', 128 * 1024 + 1);
  expect(await begun()).toEqual(['1 huge']);
  huge.fail();
  expect(await begun()).toEqual(['1 huge', '2 unsaid']);
  unsaid.end();
  expect(await begun()).toEqual(['1 huge', '2 unsaid', '3 long']);
});

it('forgets who gave up while it waited, but not work whose client has gone', async () => {
  const { begun, ask } = stand();
  const [first, second] = [ask('1', 4 * MIB), ask('2', 4 * MIB), ask('3', 4 * MIB)];
  await begun();
  second.leave();
  first.leave();
  expect(await begun()).toEqual(['1']);
  first.end();
  expect(await begun()).toEqual(['1', '3']);
});

it('has few heavy short bodies in work, more ordinary ones, and keeps no light one waiting', async () => {
  const { begun, ask } = stand();
  const bodies = { heavy: '[]'.repeat(64 * 1024), ordinary: 'x'.repeat(128 * 1024), light: 'x'.repeat(10_000) };
  const [first] = Object.entries(bodies).flatMap(([kind, text]) => Array.from({ length: 200 }, () => ask(kind, text.length, text)));
  const counts = async () => begun().then((names) => Object.keys(bodies).map((kind) => names.filter((name) => name === kind).length));
  expect(await counts()).toEqual([8, 128, 200]);
  first!.end();
  expect(await counts()).toEqual([9, 128, 200]);
});

it('has room for a burst of everyday pods, which wait for their turns in it', async () => {
  const { begun, ask } = stand();
  for (let pod = 0; pod < 800; pod++) ask('pod', 20_000, 'x'.repeat(20_000));
  expect(await begun()).toHaveLength(800);
});
