// The HTTPS server: two paths that take an AdmissionReview, and limits that no input gets past.
import https from 'node:https';
import express, { type ErrorRequestHandler, type Express, type Request, type RequestHandler, type Response } from 'express';
import { limitServer } from '../api/limitServer.js';
import { HeldBytes } from '../api/heldBytes.js';
import { KEEP_ALIVE_MS } from '../api/http.js';
import { oneAtATime } from '../api/oneAtATime.js';
import { parseAnswer } from '../api/parseAnswer.js';
import { isPersonalName } from '../receipts/personalCommitment.js';
import { cutText } from '../receipts/write/buildStatement.js';
import { ReviewError, readReview, writeReview, type AdmissionRequest } from './admission/review.js';
import type { Answered } from './answer.js';
import { inRooms } from './inRooms.js';
import type { Logger } from './logger.js';
import type { Metrics } from './metrics.js';
import { registrationFor } from './registry.js';

/** What etcd stores at most (1.5 MiB), each character escaped as six, before a change and after it. About what is larger nobody could be asked, and where nobody is held up it would pass without a receipt. */
export const MAX_BODY_BYTES = 20 * 1024 * 1024;
/** In what etcd stores, a value takes two bytes at least. */
const MAX_VALUES = 2_000_000;
/** Of all answers that are not taken yet: one can quote its request. */
const UNREAD_BYTES = 32 * 1024 * 1024;
const HEADERS_TIMEOUT_MS = 5_000;
const REQUEST_TIMEOUT_MS = 10_000;
/** Node looks for requests that take too long only so often. */
const CHECK_CONNECTIONS_MS = 5_000;
const MAX_CONNECTIONS = 1_024;
/** A Service spreads connections, and the API server keeps its own: a new replica would get none. Not by age, for without load there is nothing to spread, and a new connection may lead to a node that has just died. */
export const REQUESTS_A_CONNECTION = 250;
const MAX_HEADER_BYTES = 16 * 1024;
/** Of each text in a line of the log; a stack fits. */
const MAX_LOGGED_BYTES = 4 * 1024;
const logged = (text: string | undefined) => text && cutText(text, MAX_LOGGED_BYTES);

export const PATHS = { validate: '/validate', mutate: '/mutate' } as const;
export type Answer = (request: AdmissionRequest) => Promise<Answered>;

const refuseBody: ErrorRequestHandler = (error: { status?: number; message?: string }, _request, response, _next) => {
  const status = error.status && error.status >= 400 && error.status < 500 ? error.status : 400;
  response.status(status).json({
    error: {
      code: status === 413 ? 'TooLarge' : 'MalformedRequest',
      message: status === 413 ? `the body is larger than ${MAX_BODY_BYTES} bytes` : (error.message ?? 'unreadable request'),
    },
  });
};

type Handler = (body: unknown, response: Response) => Promise<void>;

const raw = express.raw({ limit: MAX_BODY_BYTES, type: () => true, inflate: false });

/** Undefined where there is none, or its client has gone. Nothing of it is left on the request, which lives until its answer is taken. */
function bodyOf(incoming: Request, response: Response): Promise<Buffer | undefined> {
  return new Promise((resolve, reject) => {
    const end = (error?: Error) => {
      const body = incoming.body as Buffer | undefined;
      incoming.body = undefined;
      response.off('close', end);
      return error ? reject(error) : resolve(body);
    };
    raw(incoming, response.once('close', end), end);
  });
}

function parsing(inRoom: ReturnType<typeof inRooms>, unread: HeldBytes, handle: Handler): RequestHandler {
  return (incoming, response) => {
    const length = incoming.headers['content-length'];
    const work = async (body: Buffer | undefined) => {
      if (!response.destroyed) await handle(body?.length ? parseAnswer(String(body), MAX_VALUES) : undefined, response);
      unread.add(response, response.writableLength);
    };
    return inRoom({ length: length === undefined ? undefined : Number(length), asker: response, read: () => bodyOf(incoming, response), work });
  };
}

function handler(answer: Answer, metrics: Metrics, logger: Logger): Handler {
  return async (body, response) => {
    const began = process.hrtime.bigint();
    let request: AdmissionRequest;
    try {
      request = readReview(body);
    } catch (error) {
      metrics.malformed.inc();
      const message = error instanceof ReviewError ? error.message : 'unreadable AdmissionReview';
      response.status(400).json({ error: { code: 'MalformedReview', message } });
      return;
    }
    const { answer: given, decision, code, detail, receiptId } = await answer(request);
    // The API server would go on asking by this connection, though another replica reaches the validators, and this one is not even ready.
    if (given.status === 503) response.set('connection', 'close');
    response.json(writeReview(request.uid, given));
    const asked = request.subResource ? `${request.resource.resource}/${request.subResource}` : request.resource.resource;
    // Anybody may send any name here; a metric has a bounded set of them.
    const resource = registrationFor(request.resource.group, request.resource.resource, request.subResource)?.resource ?? 'other';
    const seconds = Number(process.hrtime.bigint() - began) / 1e9;
    metrics.answers.inc({ resource, operation: request.operation, decision, code });
    metrics.seconds.observe({ resource, decision }, seconds);
    const level = decision === 'failed' ? 'error' : decision === 'not-concerned' ? 'debug' : 'info';
    const { namespace, name, user, uid } = request;
    const milliseconds = Math.round(seconds * 10_000) / 10;
    if (!logger.isLevelEnabled(level)) return;
    logger.log(level, `${decision} ${request.operation} ${logged(asked)}`, {
      code,
      detail: logged(detail),
      namespace: logged(namespace),
      name: logged(name),
      // Beside a receipt's id it would tell who that was, also after the name was erased.
      user: isPersonalName(user) ? 'a person' : logged(user),
      uid: logged(uid),
      receiptId,
      milliseconds,
      dryRun: request.dryRun || undefined,
    });
  };
}

export function createApp(answers: { validate: Answer; mutate: Answer }, metrics: Metrics, logger: Logger): Express {
  const app = express().disable('x-powered-by').disable('etag');
  const [inRoom, unread] = [inRooms(), new HeldBytes(UNREAD_BYTES)];
  for (const name of ['validate', 'mutate'] as const) {
    app.post(PATHS[name], parsing(inRoom, unread, handler(answers[name], metrics, logger)));
    app.all(
      PATHS[name],
      (_request, response) => void response.status(405).json({ error: { code: 'MethodNotAllowed', message: 'use POST with an AdmissionReview' } }),
    );
  }
  app.use(
    (_request, response) =>
      void response.status(404).json({ error: { code: 'NotFound', message: `paths are ${Object.values(PATHS).join(' and ')}` } }),
  );
  app.use(refuseBody);
  return app;
}

const limits = {
  maxHeaderSize: MAX_HEADER_BYTES,
  headersTimeout: HEADERS_TIMEOUT_MS,
  requestTimeout: REQUEST_TIMEOUT_MS,
  connectionsCheckingInterval: CHECK_CONNECTIONS_MS,
  keepAliveTimeout: KEEP_ALIVE_MS,
};

/** With `clientAuthority` (PEM), only who shows a certificate of it is answered: the API server, when it is configured with one. */
export function createHttpsServer(app: Express, pair: { certificate: string; key: string }, clientAuthority?: string): https.Server {
  const clients = clientAuthority === undefined ? {} : { ca: clientAuthority, requestCert: true, rejectUnauthorized: true };
  const server = https.createServer(
    { ...limits, ...clients, cert: pair.certificate, key: pair.key, minVersion: 'TLSv1.2', handshakeTimeout: HEADERS_TIMEOUT_MS },
    oneAtATime(app),
  );
  server.maxRequestsPerSocket = REQUESTS_A_CONNECTION;
  // Node only says that it closes, and would answer whatever is asked ahead past `oneAtATime`.
  server.on('dropRequest', (_request, socket) => socket.destroy());
  limitServer(server, MAX_CONNECTIONS);
  server.on('tlsClientError', (_error, socket) => socket.destroy());
  return server;
}
