// The validator's HTTP API: the routes' table on express, with limits, and errors mapped in one place.
import type { RequestListener, Server } from 'node:http';
import express, { type ErrorRequestHandler, type Express, type RequestHandler } from 'express';
import { limitServer } from '../../../api/limitServer.js';
import { http, KEEP_ALIVE_MS } from '../../../api/http.js';
import { HeldBytes } from '../../../api/heldBytes.js';
import { oneAtATime } from '../../../api/oneAtATime.js';
import type { Port } from '../../../api/listen.js';
import { openPort } from '../openPort.js';
import { ApiError, errorAnswer } from './apiError.js';
import { blockRoutes } from './blockRoutes.js';
import type { ApiContext } from './context.js';
import { eventRoutes } from './eventRoutes.js';
import { historyRoutes } from './historyRoutes.js';
import { logRoutes } from './logRoutes.js';
import { LongReads } from './longReads.js';
import { openApiDocument } from './openApi.js';
import { receiptRoutes } from './receiptRoutes.js';
import { readParameters, type Route } from './route.js';
import { snapshotRoutes } from './snapshotRoutes.js';
import { stateRoutes } from './stateRoutes.js';
import { tileRoutes } from './tileRoutes.js';
import { statusRoutes } from './statusRoutes.js';
import { parsed, submissionListener } from './submissionListener.js';
import { MAX_BODY_BYTES, transactionRoutes } from './transactionRoutes.js';
import { Turns } from './turns.js';
import { validatorRoutes } from './validatorRoutes.js';

const HEADERS_TIMEOUT_MS = 10_000;
const REQUEST_TIMEOUT_MS = 30_000;
const CHECK_TIMEOUTS_EVERY_MS = 5_000;
const MAX_CONNECTIONS = 2_048;

function apiRoutes(context: ApiContext, held: HeldBytes): Route[] {
  const parts = [statusRoutes, blockRoutes, stateRoutes, transactionRoutes, receiptRoutes, historyRoutes, logRoutes, tileRoutes, eventRoutes, validatorRoutes, snapshotRoutes];
  const longReads = new LongReads();
  const routes = parts.flatMap((part) => part(context, longReads, held));
  const document: Route = {
    method: 'get',
    path: '/openapi.json',
    summary: 'This document',
    answer: { type: 'object' },
    handle: () => openApiDocument([...routes, document], context.version),
  };
  return [...routes, document];
}

/** `inFront` may answer some requests itself, within the same limits. */
export function apiListener(context: ApiContext, inFront = (own: RequestListener, _held: HeldBytes): RequestListener => own): RequestListener {
  const held = new HeldBytes();
  const [questions, submissions] = [new Turns(), new Turns()];
  const listener = inFront(submissionListener(context, submissions, apiApplication(context, held, submissions) as RequestListener), held);
  const reading: RequestListener = (request, response) => held.addBody(request, response, () => listener(request, response));
  // A body is read as it comes; its turn is when it is there.
  return oneAtATime((request, response) => (request.method === 'POST' ? reading(request, response) : questions.take(response, () => reading(request, response))));
}

function apiApplication(context: ApiContext, held: HeldBytes, submissions: Turns): Express {
  const app = express();
  app.disable('x-powered-by');
  app.disable('etag');
  app.use(express.raw({ type: 'application/json', limit: MAX_BODY_BYTES, inflate: false }), parseInTurn(submissions));
  const routes = apiRoutes(context, held);
  for (const route of routes) app[route.method](expressPath(route.path), run(route, held));
  for (const path of new Set(routes.map((route) => route.path))) {
    const allowed = routes.filter((route) => route.path === path).map(({ method }) => method.toUpperCase());
    app.all(expressPath(path), ({ method }, response) => {
      response.setHeader('allow', allowed.join(', '));
      throw new ApiError('MethodNotAllowed', `${method} is not possible here; use ${allowed.join(' or ')}`);
    });
  }
  app.use(({ method, path }) => {
    throw new ApiError('NotFound', `there is no ${method} ${path.slice(0, 120)}; see /openapi.json`);
  });
  app.use(answerError(context));
  return app;
}

/** {name*} takes the rest of the path, its slashes included. */
const expressPath = (path: string): string => path.replace(/\{(\w+)\*\}/g, '*$1').replace(/\{(\w+)\}/g, ':$1');
const joined = (parameters: Record<string, string | string[]>) => Object.fromEntries(Object.entries(parameters).map(([name, value]) => [name, Array.isArray(value) ? value.join('/') : value]));

function parseInTurn(turns: Turns): RequestHandler {
  return (request, response, next) => {
    const body: unknown = request.body;
    if (!Buffer.isBuffer(body)) return next();
    turns.take(response, () => {
      try {
        request.body = parsed(body);
      } catch (error) {
        return next(error);
      }
      next();
    });
  };
}

function run(route: Route, held: HeldBytes): RequestHandler {
  return async (request, response) => {
    const answer = await route.handle(readParameters(route, joined(request.params), request.query), request, response);
    if (!response.headersSent) response.status(route.status ?? 200).json(answer);
    held.add(response, response.writableLength);
  };
}

function answerError(context: ApiContext): ErrorRequestHandler {
  return (error: unknown, request, response, _next) => {
    const answer = errorAnswer(error, (unforeseen) => context.report(unforeseen, `${request.method} ${request.path}`));
    if (response.headersSent) {
      response.destroy();
      return;
    }
    response.status(answer.status).json(answer.body);
  };
}

/** Listens on the address. Throws NodeError 'PortInUse' naming `flag`. */
export async function listen(listener: RequestListener, at: Port): Promise<Server> {
  const timeouts = { headersTimeout: HEADERS_TIMEOUT_MS, requestTimeout: REQUEST_TIMEOUT_MS, keepAliveTimeout: KEEP_ALIVE_MS };
  const server = http.createServer({ ...timeouts, connectionsCheckingInterval: CHECK_TIMEOUTS_EVERY_MS }, listener);
  limitServer(server, MAX_CONNECTIONS);
  return openPort(server, at);
}

export async function closeServer(server: Server): Promise<void> {
  const closed = new Promise((resolve) => server.close(resolve));
  server.closeAllConnections();
  await closed;
}
