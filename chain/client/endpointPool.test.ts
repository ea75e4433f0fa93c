// Which validator a client asks first, while some of those it was told of do not answer.
import { expect, it } from 'vitest';
import { EndpointPool } from './endpointPool.js';
import { DEFAULT_TIMING } from './timing.js';

it('those that answer come before those that never did, also when the pause after a failure is over', () => {
  const pool = new EndpointPool(['http://a', 'http://b', 'http://c'], DEFAULT_TIMING);
  const [absent, slow, quick] = pool.endpoints as [EndpointPool['endpoints'][number], EndpointPool['endpoints'][number], EndpointPool['endpoints'][number]];
  const order = (now: number) => pool.ordered(now).map(({ url }) => url);
  slow.answered(200);
  quick.answered(20);
  expect(order(0)).toEqual(['http://a', 'http://c', 'http://b']);
  absent.failed(0);
  expect(order(60_000)).toEqual(['http://c', 'http://b', 'http://a']);
  absent.answered(10);
  expect(order(60_000)).toEqual(['http://a', 'http://c', 'http://b']);
});

it('does not ask for steps for a while who took long to show none, unless all did', () => {
  const pool = new EndpointPool(['http://a', 'http://b'], DEFAULT_TIMING);
  const [a, b] = [pool.endpoints[0]!, pool.endpoints[1]!];
  a.showedNoSteps(0, 100);
  expect([pool.isAskedForSteps(a, 3_000), pool.isAskedForSteps(b, 3_000), pool.isAskedForSteps(a, 3_300)]).toEqual([false, true, true]);
  b.showedNoSteps(0, 100);
  expect(pool.isAskedForSteps(a, 3_000)).toBe(true);
});
