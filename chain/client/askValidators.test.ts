// A round of questions ends, whichever validators are silent, slow or behind, and in whichever order they are asked.
import { once } from 'node:events';
import { createServer, type RequestListener } from 'node:http';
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

async function serve(listener: RequestListener): Promise<string> {
  const server = createServer(listener).listen(0, '127.0.0.1');
  await once(server, 'listening');
  onTestFinished(() => void server.close().closeAllConnections());
  return `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
}

it('waits beyond the time of a call for an answer that takes long to gather', async () => {
  const pool = new EndpointPool([await serve((_, response) => void setTimeout(() => response.end('"part"'), 200))], timing);
  const ask = (more: object) => validatorsOf(pool).ask({ path: '/v1/history', read: String, timeoutMs: 20, ...more });
  await expect(ask({})).rejects.toMatchObject({ code: 'Unreachable' });
  expect(await ask({ requestMs: 60_000 })).toBe('part');
});

/** Three answer with `status`; the fourth refuses so many times with 503 and `code`, and then answers. */
async function askBeside(status: number, code: string, times: number, more: object = {}): Promise<string> {
  const refusal = (said: string) => JSON.stringify({ error: { code: said, message: said } });
  const others = await Promise.all([0, 1, 2].map(() => serve((_, response) => void response.writeHead(status).end(refusal('none here')))));
  const archive = await serve((_, response) => void (times-- > 0 ? response.writeHead(503).end(refusal(code)) : response.end('"part"')));
  return validatorsOf(new EndpointPool([...others, archive], timing)).ask({ path: '/v1/history', read: String, timeoutMs: 60_000, isLarge: true, ...more });
}

it('asks the only archive again that was busy', async () => expect(await askBeside(410, 'Busy', 3)).toBe('part'));

it('tells of an archive that stays busy, and does not say that all have dropped it', () =>
  expect(askBeside(410, 'Busy', Infinity, { timeoutMs: 1_000 })).rejects.toMatchObject({ code: 'Pruned', message: expect.stringContaining('503: Busy') as string, details: { isUnanimous: false } }));

it('does not wait for one that is busy with something small, which no honest one is', () => expect(askBeside(410, 'Busy', 1, { isLarge: undefined })).rejects.toMatchObject({ code: 'Pruned' }));

it.each([[404, 'Busy', 'NotFound'], [410, 'Internal', 'Pruned']])('where the others answer %i, one that says %s is not waited for', (status, said, code) => expect(askBeside(status, said, 1)).rejects.toMatchObject({ code }));
