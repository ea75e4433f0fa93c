// The court's HTTP server: the routes' table on express, its OpenAPI document, and every error mapped in one place.
import type { Server } from 'node:http';
import express, { type Express, type NextFunction, type Request, type Response } from 'express';
import { limitServer } from '../../api/limitServer.js';
import { http, KEEP_ALIVE_MS } from '../../api/http.js';
import { HeldBytes } from '../../api/heldBytes.js';
import { listen } from '../../api/listen.js';
import { oneAtATime } from '../../api/oneAtATime.js';
import { SharedBudget } from '../../api/sharedBudget.js';
import { CourtError, courtErrorOf } from './courtError.js';
import { courtRoutes, type CourtContext, type CourtRoute } from './routes.js';

const MAX_BODY_BYTES = 600 * 1024;
const MAX_CONNECTIONS = 1_024;
/** A request is kept until validators answer, also when its client has gone. */
const UNDER_WAY = { bytes: 32 * 1024 * 1024, besideEach: 32 * 1024 };

/** `report` gets what nobody foresaw. */
export function courtApplication(context: CourtContext, report: (error: unknown) => void, held = new HeldBytes()): Express {
  const routes = courtRoutes(context);
  const app = express();
  app.disable('x-powered-by');
  app.use(held.addBody);
  // Everything here takes JSON, whatever a client calls it.
  app.use(express.text({ limit: MAX_BODY_BYTES, type: ({ method }) => method === 'POST', inflate: false }));
  const underWay = new SharedBudget(UNDER_WAY.bytes);
  const counted = (route: CourtRoute, request: Request, response: Response): Promise<void> =>
    underWay.during(request.socket.remoteAddress ?? '', UNDER_WAY.besideEach + ((request.body as string | undefined)?.length ?? 0), () => answer(route, request, response)) ??
    Promise.reject(new CourtError('Unavailable', 'too many requests are under way; try again in a moment'));
  app.get('/healthz', (_request, response) => void response.json({}));
  app.get('/readyz', (_request, response) => void response.status(context.ready() ? 200 : 503).json({}));
  app.get('/openapi.json', (_request, response) => void response.json(openApi(routes)));
  for (const route of routes) {
    app[route.method](expressPath(route.path), (request, response, next) => void counted(route, request, response).then(() => held.add(response, response.writableLength)).catch(next));
  }
  for (const path of new Set(routes.map((route) => route.path))) {
    const allowed = routes.filter((route) => route.path === path).map(({ method }) => method.toUpperCase());
    app.all(expressPath(path), ({ method }, response) => {
      response.setHeader('allow', allowed.join(', '));
      throw new CourtError('MethodNotAllowed', `${method} is not possible here; use ${allowed.join(' or ')}`);
    });
  }
  app.use(({ method, path }) => {
    throw new CourtError('NotFound', `there is no ${method} ${path.slice(0, 120)}; see /openapi.json`);
  });
  app.use((error: unknown, _request: Request, response: Response, _next: NextFunction) => {
    const known = courtErrorOf(error);
    if (known.code === 'Internal') report(error);
    response.status(known.status).json(known.body);
  });
  return app;
}

/** Not to be kept while anything is awaited: it can take thirty times its length. Throws CourtError 'BadJson'. */
function parsed(text: unknown): unknown {
  try {
    return typeof text === 'string' && text !== '' ? JSON.parse(text) : {};
  } catch (cause) {
    throw new CourtError('BadJson', `the body is no JSON: ${(cause as Error).message}`, undefined, { cause });
  }
}

const expressPath = (path: string) => path.replace(/\{(\w+)\}/g, ':$1');

async function answer(route: CourtRoute, request: Request, response: Response): Promise<void> {
  const unknown = Object.keys(request.query).find((name) => !(route.query ?? []).includes(name));
  if (unknown !== undefined) throw new CourtError('BadRequest', `unknown parameter "${unknown.slice(0, 80)}"; there are ${(route.query ?? []).join(', ') || 'none here'}`, 'query');
  const result: unknown = await route.handle({ path: request.params as Record<string, string>, query: request.query, body: parsed(request.body) });
  response.status(route.status ?? 200).json(result);
}

const SIGNED = { type: 'object', required: ['transaction'], properties: { transaction: { type: 'string', description: 'the signed transaction, as canonical JSON' } } };

function openApi(routes: CourtRoute[]): object {
  const paths: Record<string, Record<string, object>> = {};
  for (const { method, path, summary, status = 200, query = [] } of routes) {
    const inPath = [...path.matchAll(/\{(\w+)\}/g)].map(([, name]) => ({ name, in: 'path', required: true, schema: { type: 'string', pattern: '^[0-9a-f]{64}$' } }));
    const inQuery = query.map((name) => ({ name, in: 'query', required: false, schema: { type: 'string' } }));
    const schema = path.endsWith('/verify') ? { type: 'object', description: 'spec of an Agreement' } : SIGNED;
    const body = method === 'post' ? { requestBody: { required: true, content: { 'application/json': { schema } } } } : {};
    (paths[path] ??= {})[method] = { summary, parameters: [...inPath, ...inQuery], ...body, responses: { [status]: { description: 'Answer' }, '4XX': { description: 'Refused' } } };
  }
  return { openapi: '3.1.0', info: { title: 'Agreement Court', version: '1', description: 'What is read is proved by a certified header; what is written was signed by whoever it binds.' }, paths };
}

/** Rejects with CourtError 'Unavailable' naming the port when it cannot be opened. */
export function serve(app: Express, host: string, port: number): Promise<Server> {
  const server = http.createServer({ headersTimeout: 10_000, requestTimeout: 30_000, keepAliveTimeout: KEEP_ALIVE_MS }, oneAtATime(app));
  limitServer(server, MAX_CONNECTIONS);
  return listen(server, { host, port, flag: '--court-api-port' }, (message, options) => new CourtError('Unavailable', message, 'court-api-port', options));
}
