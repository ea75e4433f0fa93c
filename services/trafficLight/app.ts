// The decision API over HTTP: POST /v1/decisions and /v1/decisions/batch; whatever is sent, the answer is a decision or an error that names its fault.
import type { Socket } from 'node:net';
import { setImmediate } from 'node:timers/promises';
import express, { type ErrorRequestHandler, type Express, type RequestHandler } from 'express';
import { Backlog, type Waits } from '../../api/backlog.js';
import { HeldBytes } from '../../api/heldBytes.js';
import { SharedBudget } from '../../api/sharedBudget.js';
import { ChainError, reasonCodeOf } from '../../chain/client/chainError.js';
import { cureForAccount } from '../../chain/client/refusals.js';
import type { FlowRequest } from '../../policy/trafficLight/evaluateFlow.js';
import { ShapeError } from '../../receipts/shape.js';
import { StalePolicies, type Decision } from './decide.js';
import type { Metrics } from './metrics.js';
import { MAX_BATCH, openApi } from './openApi.js';
import { readRequest, type Asked } from './readRequest.js';

export const MAX_BODY_BYTES = 1_048_576;
const TURN_MS = 5;
/** Decisions, of which one address can have half. Each takes kilobytes until the validators have it, also if its client has gone. */
const MOST_UNDER_WAY = 32 * MAX_BATCH;
/** Recorded ones that no block has yet. Well below what validators let wait of one sender (chain/node/mempoolRoom.ts): beyond that they refuse some of every batch, and record the rest for nobody. */
const MOST_WAITING = 8 * MAX_BATCH;

class Busy extends Error {}

export interface AppParts {
  now(): number;
  /** Where a request does not say. */
  records: boolean;
  decide(request: FlowRequest, record: boolean, waits: Waits): Promise<Decision>;
  ready(): boolean;
  status(): Promise<object>;
  metrics: Metrics;
  /** Of what went wrong here rather than in the request. */
  failed(error: unknown): void;
  held?: HeldBytes;
}

interface Fault {
  status: number;
  code: string;
  message: string;
}

const UNREADABLE: Readonly<Record<number, Fault>> = {
  413: { status: 413, code: 'TooLarge', message: `the body is larger than ${MAX_BODY_BYTES} bytes; send fewer flows at once` },
  415: { status: 415, code: 'UnsupportedMediaType', message: 'send JSON in UTF-8, without a content encoding' },
};

function faultOf(error: unknown): Fault {
  if (error instanceof ShapeError) return { status: 422, code: 'InvalidRequest', message: error.message };
  if (error instanceof Busy) return { status: 503, code: 'Busy', message: `not decided, because too many decisions ${error.message}; try again in a moment` };
  if (error instanceof ChainError) {
    const cure = cureForAccount(error, 'this traffic light') ?? 'try again when the validators answer';
    return { status: 503, code: reasonCodeOf(error), message: `not decided, because the decision could not be recorded: ${error.message}; ${cure}` };
  }
  if (error instanceof StalePolicies) return { status: 503, code: error.code, message: `not decided, because ${error.message}` };
  const status = (error as { status?: unknown } | null)?.status;
  if (typeof status === 'number' && status >= 400 && status < 500) return UNREADABLE[status] ?? { status: 400, code: 'MalformedRequest', message: 'the body is no JSON object; send a flow with data, source and destination' };
  return { status: 500, code: 'InternalError', message: 'not decided, because the program failed; its log says why' };
}

function flowsOf(body: unknown): unknown[] {
  const flows = typeof body === 'object' && body !== null && Object.keys(body).join() === 'flows' ? (body as { flows: unknown }).flows : undefined;
  if (!Array.isArray(flows) || flows.length === 0 || flows.length > MAX_BATCH) throw new ShapeError('$.flows', `1 to ${MAX_BATCH} flows and nothing beside`, flows);
  return flows;
}

/** Others are heard between the decisions of a batch, which can take seconds together. Those to be recorded wait for the validators all at once. */
async function inTurns(asked: readonly Asked[], decide: (one: Asked) => Promise<Decision>): Promise<Decision[]> {
  const decisions: Promise<Decision>[] = [];
  let turnBegan = performance.now();
  for (const one of asked) {
    if (performance.now() - turnBegan > TURN_MS) turnBegan = await setImmediate().then(() => performance.now());
    const decision = decide(one);
    // It may fail before the last has begun.
    decision.catch(() => undefined);
    decisions.push(decision);
  }
  await Promise.allSettled(decisions);
  return Promise.all(decisions);
}

export function createApp({ now, records, decide, ready, status, metrics, failed, held = new HeldBytes() }: AppParts): Express {
  const app = express().disable('x-powered-by');
  const json = express.json({ limit: MAX_BODY_BYTES, type: () => true, inflate: false });
  const only = (method: string): RequestHandler => (request, response) =>
    void response.status(405).set('allow', method).json({ error: { code: 'MethodNotAllowed', message: `use ${method} on ${request.path}` } });
  const underWay = new SharedBudget(MOST_UNDER_WAY);
  const backlog = new Backlog(MOST_WAITING);
  const busy = (because: string) => Promise.reject(new Busy(because));
  const decideAll = ({ remoteAddress = '' }: Socket, asked: readonly Asked[]) => {
    const recorded = asked.filter(({ record = records }) => record).length;
    const work = (waits: Waits) => inTurns(asked, ({ request, record = records }) => decide(request, record, waits));
    return underWay.during(remoteAddress, asked.length, () => backlog.during(remoteAddress, recorded, work) ?? busy('wait for a block')) ?? busy('are under way');
  };

  app.use(held.addBody);
  app.post('/v1/decisions', json, async ({ body, socket }, response) => void response.json((await decideAll(socket, [readRequest(body, now())]))[0]));
  app.post('/v1/decisions/batch', json, async ({ body, socket }, response) => {
    // All are read before the first is decided: a batch with a fault leaves no record.
    const asked = flowsOf(body).map((flow, index) => readRequest(flow, now(), `$.flows[${index}]`));
    response.json({ decisions: await decideAll(socket, asked) });
  });
  for (const path of ['/v1/decisions', '/v1/decisions/batch']) app.all(path, only('POST'));
  app.get('/v1/status', async (_request, response) => void response.json(await status()));
  app.get('/openapi.json', (_request, response) => void response.json(openApi));
  app.get('/healthz', (_request, response) => void response.send('ok'));
  app.get('/readyz', (_request, response) => void response.status(ready() ? 200 : 503).send(ready() ? 'ok' : 'the chain is not followed'));
  app.get('/metrics', async (_request, response) => void response.type(metrics.registry.contentType).send(await metrics.registry.metrics()));
  app.use((_request, response) => void response.status(404).json({ error: { code: 'NotFound', message: `paths are ${Object.keys(openApi.paths).join(', ')}, /openapi.json, /healthz, /readyz and /metrics` } }));

  const onError: ErrorRequestHandler = (error: unknown, _request, response, _next) => {
    const { status: code, ...fault } = faultOf(error);
    metrics.refused.inc({ code: fault.code });
    if (error instanceof Busy) response.set('retry-after', '1');
    else if (code >= 500) failed(error);
    response.status(code).json({ error: fault });
  };
  app.use(onError);
  return app;
}
