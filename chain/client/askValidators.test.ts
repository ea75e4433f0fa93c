// A round of questions ends, whichever validators are silent, slow or behind, and in whichever order they are asked.
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';
import { expect, it, onTestFinished, vi } from 'vitest';
import { Validators } from './askValidators.js';
import { EndpointPool } from './endpointPool.js';
import { BehindError } from './faults.js';
import type { KnownSets } from './knownSets.js';
import { DEFAULT_TIMING } from './timing.js';

const timing = { ...DEFAULT_TIMING, hedgeMs: 20 };
const validatorsOf = (pool: EndpointPool) => new Validators(pool, { latest: { validators: pool.endpoints } } as unknown as KnownSets, timing, { debug: vi.fn(), info: vi.fn(), warn: vi.fn(), error: vi.fn() }, new AbortController().signal);
const ROLES: Record<string, (asked: number) => Promise<string>> = {
  answers: () => Promise.resolve('list'),
  slow: () => sleep(200, 'list'),
  behind: (asked) => (asked === 1 ? Promise.reject(new BehindError('a block behind')) : Promise.resolve('list')),
  lagging: (asked) => (asked <= 3 ? Promise.reject(new BehindError('some blocks behind')) : Promise.resolve('list')),
  /** As one that buys time with blanks. */
  endless: () => new Promise(() => undefined),
};

it.each(['answers endless behind behind', 'endless answers behind behind', 'behind behind answers endless', 'answers behind endless behind', 'slow behind behind behind', 'lagging endless answers endless'])('a large answer comes from two of: %s', async (order) => {
  const roles = order.split(' ');
  const pool = new EndpointPool(roles.map((_, index) => `http://validator-${index}`), timing);
  const validators = validatorsOf(pool);
  const asked = roles.map(() => 0);
  vi.spyOn(validators, 'askOne').mockImplementation((endpoint) => {
    const index = pool.endpoints.indexOf(endpoint);
    return ROLES[roles[index]!]!(++asked[index]!);
  });
  expect(await validators.askSeveral({ path: '/v1/state-list', read: String, timeoutMs: 60_000, isLarge: true }, 2)).toEqual(['list', 'list']);
});

it('waits beyond the time of a call for an answer that takes long to gather', async () => {
  const server = createServer((_, response) => void setTimeout(() => response.end('"part"'), 200)).listen(0, '127.0.0.1');
  await once(server, 'listening');
  const pool = new EndpointPool([`http://127.0.0.1:${(server.address() as AddressInfo).port}`], timing);
  onTestFinished(() => void server.close().closeAllConnections());
  const ask = (more: object) => validatorsOf(pool).ask({ path: '/v1/history', read: String, timeoutMs: 20, ...more });
  await expect(ask({})).rejects.toMatchObject({ code: 'Unreachable' });
  expect(await ask({ requestMs: 60_000 })).toBe('part');
});
