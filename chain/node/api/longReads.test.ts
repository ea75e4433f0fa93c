// Long answers leave the thread to others, take turns, and are bounded in number.
import { setImmediate as turn } from 'node:timers/promises';
import { expect, it } from 'vitest';
import { LongReads, type Steps } from './longReads.js';

function* working(steps: number, log: string[] = [], name = ''): Generator<undefined, string> {
  for (let i = 0; i < steps; i++) {
    for (const until = performance.now() + 3; performance.now() < until; );
    log.push(name);
    yield;
  }
  return name;
}

function* large(log: string[] = [], name = ''): Steps<string> {
  yield 2 * 2 ** 20;
  log.push(`+${name}`);
  for (const _ of working(8)) yield 12 * 2 ** 20;
  log.push(`-${name}`);
  return 'whole';
}

it('leaves the thread to others again and again', async () => {
  let [turns, done] = [0, false];
  const answer = new LongReads().gather(working(30, [], 'all')).finally(() => (done = true));
  while (!done) {
    await turn();
    turns += 1;
  }
  expect(await answer).toBe('all');
  expect(turns).toBeGreaterThan(10);
});

it('takes turns between readers, and goes on after one that failed', async () => {
  const log: string[] = [];
  const reads = new LongReads();
  const failing = (function* (): Generator<undefined, string> {
    yield;
    throw new Error('gone');
  })();
  const answers = await Promise.allSettled([reads.gather(working(20, log, 'a')), reads.gather(failing), reads.gather(working(20, log, 'b'))]);
  expect(answers).toMatchObject([{ value: 'a' }, { reason: { message: 'gone' } }, { value: 'b' }]);
  expect(log.indexOf('b')).toBeLessThan(log.lastIndexOf('a'));
});

it('takes so many at once, and more when these are done', async () => {
  const reads = new LongReads();
  const busy = Array.from({ length: 16 }, () => reads.gather(working(1)));
  await expect(reads.gather(working(1))).rejects.toMatchObject({ code: 'Busy', status: 503 });
  await Promise.all(busy);
  expect(await reads.gather(working(1, [], 'next'))).toBe('next');
});

it('has a place for another address while one has them all', async () => {
  const reads = new LongReads();
  const answers = await Promise.allSettled([...Array.from({ length: 16 }, () => 'greedy'), 'other'].map((remoteAddress) => reads.gather(working(4, [], remoteAddress), { remoteAddress })));
  expect(answers.slice(14)).toMatchObject([{ value: 'greedy' }, { reason: { code: 'Busy' } }, { value: 'other' }]);
});

it('finishes all large answers, three at a time, for which addresses take turns', async () => {
  const [reads, log] = [new LongReads(), [] as string[]];
  await Promise.all([...'aaaaaaab'].map((remoteAddress) => reads.gather(large(log, remoteAddress), { remoteAddress })));
  const underWay = log.map((_, at) => log.slice(0, at + 1).reduce((sum, one) => sum + (one.startsWith('+') ? 1 : -1), 0));
  expect(Math.max(...underWay)).toBe(3);
  expect(log.filter((one) => one.startsWith('+')).indexOf('+b')).toBe(4);
});

it('gives a small answer while large ones of many addresses wait', async () => {
  const [reads, log] = [new LongReads(), [] as string[]];
  const others = Array.from({ length: 15 }, (_, index) => reads.gather(large(log), { remoteAddress: String(index) }));
  expect(await reads.gather(working(4, [], 'small'), { remoteAddress: 'operator' })).toBe('small');
  expect(log.length).toBeLessThan(30);
  await Promise.all(others);
});

it('lets go at once of what it has gathered for one that loses its place while it waits', async () => {
  const [reads, last] = [new LongReads(), large()];
  const greedy = Promise.allSettled([...Array.from({ length: 15 }, () => large()), last].map((steps) => reads.gather(steps, { remoteAddress: 'greedy' })));
  await reads.inTurn(() => undefined);
  const other = reads.gather(working(1), { remoteAddress: 'other' });
  expect(last.next().done).toBe(true);
  expect((await greedy).slice(14)).toMatchObject([{ value: 'whole' }, { reason: { code: 'Busy' } }]);
  await other;
});

it('gathers no more for who has gone', async () => {
  const [log, asker] = [[], { destroyed: false }];
  const answer = new LongReads().gather(working(30, log), asker);
  asker.destroyed = true;
  await expect(answer).rejects.toMatchObject({ code: 'Busy' });
  expect(log.length).toBeLessThan(3);
});

it('lets none lose what it has gathered to those of other addresses that came later', async () => {
  const reads = new LongReads();
  const first = reads.gather(large(), { remoteAddress: 'first' });
  await Promise.allSettled(Array.from({ length: 15 }, (_, index) => reads.gather(working(4), { remoteAddress: String(index) })));
  expect(await first).toBe('whole');
});
