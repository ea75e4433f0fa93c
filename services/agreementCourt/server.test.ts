import type { AddressInfo } from 'node:net';
import type { Server } from 'node:http';
import { gzipSync } from 'node:zlib';
import * as fc from 'fast-check';
import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest';
import { HeldBytes } from '../../api/heldBytes.js';
import { askAhead } from '../../api/testing/askAhead.js';
import { sample } from '../../api/testing/samples.js';
import { unendingPost } from '../../api/testing/unendingPost.js';
import { ChainError } from '../../chain/client/chainError.js';
import type { Courier } from '../../chain/client/types.js';
import type { CaseRecord } from '../../chain/courtTypes.js';
import type { Genesis } from '../../chain/types.js';
import { latestThreshold, mustAgree } from './start.js';
import { serve, courtApplication } from './server.js';
import { courtRoutes, type CourtContext } from './routes.js';

const DEEP = '['.repeat(50_000) + ']'.repeat(50_000);
const ID = 'ab'.repeat(32);
const one = { id: ID, state: 'Decided', category: 'Economic', evidence: [{ type: 'record' }], decisions: [{ tier: 1 }] } as unknown as CaseRecord;
const records: Record<string, unknown> = { [`case/${ID}`]: one, [`agreement/${ID}`]: { agreementId: 'payments', state: 'InForce' } };
const handOn = vi.fn<Courier['handOn']>(() => Promise.reject(new ChainError('Unreachable', 'nobody answers')));
const refusal = (code: string, message: string, by: 'Refused' | 'Unreachable' = 'Refused') => new ChainError(by, `${code}: ${message}`, { refusal: { code, message } });
const context: CourtContext = {
  client: {
    getState: <T>(key: string) => (key.includes('ff'.repeat(32)) ? Promise.reject(new ChainError('Unreachable', 'nobody answers')) : Promise.resolve({ value: records[key] as T | undefined, height: 9 })),
    listState: <T>(prefix: string) => Promise.resolve(Object.entries(records).filter(([key]) => key.startsWith(prefix)).map(([key, value]) => ({ key, value: value as T }))),
    head: () => ({ chainId: 'enc-test', height: 9 }) as never,
    handOn,
  },
  jurisdiction: 'US-DE',
  arbitrationThreshold: () => Promise.resolve(200),
  legalFrameworkVersion: 'v1.0',
  ready: () => true,
};
const reported: unknown[] = [];
let server: Server;
let base: string;

beforeAll(async () => {
  server = await serve(courtApplication(context, (error) => reported.push(error), new HeldBytes(1_000_000)), '127.0.0.1', 0);
  base = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
});
afterAll(() => new Promise((resolve) => server.close(resolve)));

async function ask(method: string, path: string, body?: unknown): Promise<{ status: number; body: Record<string, unknown> & { error?: { code: string; message: string } } }> {
  const response = await fetch(`${base}${path}`, { method, ...(body === undefined ? {} : { headers: { 'content-type': 'application/json' }, body: typeof body === 'string' ? body : JSON.stringify(body) }) });
  return { status: response.status, body: (await response.json()) as never };
}
const signed = (type: string, payload: unknown = {}) => ({ transaction: JSON.stringify({ body: { type, payload }, signature: '' }) });

describe('reading', () => {
  it.each([`/v1/cases/${ID}`, `/v1/agreements/${ID}`])('goes by no single validator for %s', async (path) => {
    const getState = vi.spyOn(context.client, 'getState');
    await ask('GET', path);
    expect(getState.mock.lastCall?.[1]).toEqual({ confirm: 'always' });
    getState.mockRestore();
  });

  it('makes no list for each of a thousand requests in one packet', async () => expect(await askAhead(server, '/v1/cases')).toBeLessThan(2));

  it.each<[string, unknown]>([
    ['/v1/status', { jurisdiction: 'US-DE', arbitrationThreshold: 200, legalFrameworkVersion: 'v1.0', chainId: 'enc-test', height: 9 }],
    ['/v1/agreements', [{ hash: ID, agreementId: 'payments', state: 'InForce' }]],
    [`/v1/agreements/${ID}`, { agreementId: 'payments', state: 'InForce' }],
    ['/v1/cases', [one]],
    ['/v1/cases?state=Closed', []],
    ['/v1/cases?category=Economic&state=Decided', [one]],
    [`/v1/cases/${ID}/evidence`, one.evidence],
    [`/v1/cases/${ID}/decisions`, one.decisions],
  ])('%s', async (path, expected) => expect(await ask('GET', path)).toEqual({ status: 200, body: expected }));

  it('lists the newest cases first, so that none of them is behind the last that fits', async () => {
    const ids = Array.from({ length: 1_001 }, (_, height) => `case/${String(height).padStart(64, '0')}`);
    for (const [height, key] of ids.entries()) records[key] = { id: key, state: 'Closed', category: 'Performance', height };
    const { body } = await ask('GET', '/v1/cases?category=Performance');
    for (const key of ids) delete records[key];
    expect((body as unknown as { height: number }[]).map(({ height }) => height)).toEqual(Array.from({ length: 1_000 }, (_, i) => 1_000 - i));
  });

  it('costs validators one reading of a list, however many ask for it at once', async () => {
    const listState = vi.fn(context.client.listState);
    const cases = courtRoutes({ ...context, client: { ...context.client, listState: listState as never } }).find(({ path }) => path === '/v1/cases')!;
    const all = () => Promise.all(Array.from({ length: 100 }, () => cases.handle({ path: {}, query: {}, body: undefined })));
    expect(new Set(await all())).toContainEqual([one]);
    expect(listState).toHaveBeenCalledTimes(1);
    await all();
    expect(listState).toHaveBeenCalledTimes(2);
  });

  it('tells that it is there', async () => expect((await ask('GET', '/healthz')).status).toBe(200));

  it('has an OpenAPI document with every path', async () => {
    const { body } = await ask('GET', '/openapi.json');
    expect(Object.keys(body['paths'] as object)).toContain('/v1/cases/{id}/appeals');
    expect(JSON.stringify((body['paths'] as Record<string, object>)['/v1/cases'])).toContain('"required":["transaction"]');
  });
});

describe('agreements are verified', () => {
  it('by their hash, what is wrong, and who has still to sign', async () => {
    const { body } = await ask('POST', '/v1/agreements/verify', sample('Agreement').spec);
    expect(body).toMatchObject({ hash: expect.stringMatching(/^[0-9a-f]{64}$/) as string, missing: ['processor'], errors: [{ path: expect.stringContaining('signatures') as string }] });
    expect((await ask('POST', '/v1/agreements/verify', {})).body).toMatchObject({ errors: [{ path: 'spec.agreementId', message: 'nothing is given' }] });
    expect((await ask('POST', '/v1/agreements/verify', `{"terms":${DEEP}}`)).body).toMatchObject({ hash: null, errors: [{ message: 'nested more than 128 levels' }] });
    expect((await ask('POST', '/v1/agreements/verify', { ...sample('Agreement').spec, jurisdiction: '\ud800' })).body).toMatchObject({ hash: null, errors: [{ path: 'spec.jurisdiction' }] });
    expect((await ask('POST', '/v1/agreements/verify', {})).body).toMatchObject({ hash: null });
    const withTerms = async (terms: object) => (await ask('POST', '/v1/agreements/verify', { ...sample('Agreement').spec, terms: { ...sample('Agreement').spec.terms, ...terms } })).body;
    expect(await withTerms({ name: 'payments' })).toMatchObject({ hash: expect.any(String) as string });
    expect(await withTerms({ chainId: 'another' })).toMatchObject({ hash: null, errors: [{ path: 'spec.terms.chainId' }] });
    const endless = { ...sample('Agreement').spec, parties: Array.from({ length: 100_000 }, () => ({})) };
    expect((await ask('POST', '/v1/agreements/verify', endless)).body).toMatchObject({ hash: null, errors: [{ path: 'spec.parties' }] });
  });
});

describe('what parties signed is handed on', () => {
  const appeal = (caseId = ID) => ask('POST', `/v1/cases/${ID}/appeals`, signed('case.appeal', { caseId }));

  it('and taken when validators have signed for it; to none when it is about another case', async () => {
    handOn.mockClear();
    expect(await appeal()).toMatchObject({ status: 503 });
    const acknowledgements = [0, 2].map((validator) => ({ transactionId: ID, validator, height: 9, signature: ID + ID }));
    handOn.mockResolvedValueOnce(acknowledgements);
    expect(await appeal()).toEqual({ status: 202, body: { acknowledgements, refusals: [] } });
    expect(await appeal('cd')).toMatchObject({ status: 400 });
    expect(handOn.mock.calls).toEqual(Array(2).fill(['case.appeal', signed('case.appeal', { caseId: ID }).transaction]));
  });

  it('and what too few refuse is to be sent again', async () => {
    handOn.mockRejectedValueOnce(refusal('CaseClosed', 'do not send it again', 'Unreachable'));
    expect((await appeal()).status).toBe(503);
  });

  it('and what is beyond its sender’s rate is to be sent again', async () => {
    handOn.mockRejectedValueOnce(refusal('RateLimited', 'in a minute'));
    expect(await appeal()).toMatchObject({ status: 503, body: { error: { message: expect.stringContaining('RateLimited: in a minute') as string } } });
  });

  it('and the validators’ refusal is the answer', async () => {
    handOn.mockRejectedValueOnce(refusal('BadSignature', 'not by its sender'));
    expect(await ask('POST', '/v1/cases', signed('case.open'))).toMatchObject({ status: 422, body: { error: { message: 'BadSignature: not by its sender' } } });
  });

  it('unless the agreement belongs to another jurisdiction', async () => {
    expect(await ask('POST', '/v1/agreements', signed('agreement.deploy', { spec: { jurisdiction: 'DE' } }))).toMatchObject({ status: 422, body: { error: { field: 'spec.jurisdiction' } } });
  });
});

describe('bad input', () => {
  it.each<[method: string, path: string, body: unknown, status: number, code: string]>([
    ['GET', '/v1/cases/short', undefined, 400, 'BadRequest'],
    ['GET', `/v1/cases/${'0'.repeat(64)}`, undefined, 404, 'NotFound'],
    ['GET', `/v1/cases/${'ff'.repeat(32)}`, undefined, 503, 'Unavailable'],
    ['GET', '/v1/cases?sort=1', undefined, 400, 'BadRequest'],
    ['GET', '/v1/cases?state=open', undefined, 400, 'BadRequest'],
    ['GET', '/v1/cases?category=Economic&category=Security', undefined, 400, 'BadRequest'],
    ['GET', '/nowhere', undefined, 404, 'NotFound'],
    ['DELETE', `/v1/cases/${ID}`, undefined, 405, 'MethodNotAllowed'],
    ['POST', '/v1/cases', '{', 400, 'BadJson'],
    ['POST', '/v1/cases', {}, 400, 'BadRequest'],
    ['POST', '/v1/cases', { transaction: 'x' }, 400, 'BadRequest'],
    ['POST', '/v1/cases', { transaction: '{"body":{"type":"case.open","payload":{}},"signature":"\ud800"}' }, 400, 'BadRequest'],
    ['POST', '/v1/cases', signed('stake.bond'), 400, 'BadRequest'],
    ['POST', '/v1/cases', { transaction: `{"body":{"type":${DEEP}}}` }, 400, 'BadRequest'],
    ['POST', '/v1/agreements', { transaction: `{"body":{"type":"agreement.deploy","payload":{"spec":{"jurisdiction":${DEEP}}}}}` }, 422, 'Refused'],
    ['POST', '/v1/agreements/verify', [], 400, 'BadRequest'],
    ['POST', '/v1/cases', { transaction: 'x'.repeat(700 * 1024) }, 413, 'TooLarge'],
    ['POST', '/v1/cases', 'null', 400, 'BadRequest'],
    ['POST', '/v1/agreements/verify', '7', 400, 'BadRequest'],
  ])('%s %s is answered', async (method, path, body, status, code) => expect(await ask(method, path, body)).toMatchObject({ status, body: { error: { code } } }));

  it('that is compressed is refused: it could be a thousand times as large here', async () => {
    const headers = { 'content-type': 'application/json', 'content-encoding': 'gzip' };
    expect((await fetch(`${base}/v1/cases`, { method: 'POST', headers, body: gzipSync('{}') })).status).toBe(415);
  });

  it('with a body waits for validators with only so many others', async () => {
    const ends: (() => void)[] = [];
    const waiting = handOn.mockImplementation(() => new Promise((resolve) => ends.push(() => resolve([]))));
    const other = await serve(courtApplication(context, (error) => reported.push(error)), '127.0.0.1', 0);
    const open = async () => (await fetch(`http://127.0.0.1:${(other.address() as AddressInfo).port}/v1/cases`, { method: 'POST', body: JSON.stringify(signed('case.open')).padEnd(480 * 1024) })).status;
    const first = Array.from({ length: 32 }, open);
    await vi.waitFor(() => expect(ends).toHaveLength(32), 10_000);
    expect(await open()).toBe(503);
    waiting.mockResolvedValue([]);
    for (const end of ends) end();
    expect(new Set([...(await Promise.all(first)), await open()])).toEqual(new Set([202]));
    waiting.mockReset();
    other.close().closeAllConnections();
  });

  it('that does not end costs so much memory in all, and then the oldest is cut off', async () => {
    const slow = [];
    for (let i = 0; i < 3; i++) slow.push(await unendingPost(`${base}/v1/cases`, 500_000));
    expect(await slow[0]!.closed).toBe(true);
    expect((await ask('GET', '/v1/cases')).status).toBe(200);
    for (const { socket } of slow) socket.destroy();
  });

  it('of any kind is never an internal error', async () => {
    const path = fc.constantFrom('/v1/cases', '/v1/agreements', '/v1/agreements/verify', `/v1/cases/${ID}/evidence`, `/v1/cases/${ID}/reveals`);
    const body = fc.oneof(fc.json(), fc.string(), fc.jsonValue().map((transaction) => ({ transaction })), fc.jsonValue().map((payload) => signed('case.evidence', payload)));
    await fc.assert(
      fc.property(path, body, async (at, value) => {
        expect((await ask('POST', at, value)).status).not.toBe(500);
      }),
      { numRuns: 150 },
    );
    expect(reported).toEqual([]);
  });
});

describe('the threshold', () => {
  const at = (arbitrationThreshold?: number) => ({ getState: <T>() => Promise.resolve({ value: (arbitrationThreshold === undefined ? undefined : { arbitrationThreshold }) as T | undefined, height: 1 }) });
  it('is the ledger’s, or the court does not start', async () => {
    const genesis = {} as Genesis;
    await mustAgree(at(), genesis, 200);
    await mustAgree(at(5_000_000), genesis, 5);
    await expect(mustAgree(at(5_000_000), genesis, 200)).rejects.toThrow('--arbitration-threshold 200: the ledger has 5 BPI');
  });

  it('follows a vote, and is the last one known while validators fail or are silent', async () => {
    const getState = vi.fn(at(5_000_000).getState);
    const threshold = latestThreshold({ getState } as never, {} as Genesis, 200);
    expect(await threshold()).toBe(5);
    getState.mockRejectedValueOnce(new ChainError('Unreachable', 'nobody answers'));
    expect(await threshold()).toBe(5);
    getState.mockClear().mockReturnValueOnce(new Promise(() => undefined));
    expect(await Promise.all([threshold(), threshold()])).toEqual([5, 5]);
    expect(getState).toHaveBeenCalledOnce();
  });
});
