// HTTP to one validator: connections kept alive, answers bounded in size and time, errors with a code.
import type { Agent, IncomingMessage } from 'node:http';
import https from 'node:https';
import { urlToHttpOptions } from 'node:url';
import { http, refuseUpgrade } from '../../api/http.js';
import { knownAddresses } from '../../api/knownAddresses.js';
import { parseAnswer, parseMessage } from '../../api/parseAnswer.js';
import { readBody } from '../../api/readBody.js';
import { parseJson } from '../../crypto/parseJson.js';
import { LARGE_BYTES, whenLate } from '../inflow.js';

export type TransportErrorCode = 'BadEndpoint' | 'Unreachable' | 'TimedOut' | 'TooLarge' | 'BadAnswer' | 'Busy' | 'Gone';
/** The status of what a validator has dropped, or never had (RFC 9110, 15.5.11). */
export const GONE = 410;

export class TransportError extends Error {
  override readonly name = 'TransportError';
  constructor(
    readonly code: TransportErrorCode,
    message: string,
    options?: ErrorOptions,
  ) {
    super(message, options);
  }
}

export interface Request {
  method?: 'GET' | 'POST';
  path: string;
  /** JSON text. */
  body?: string;
  timeoutMs: number;
  /** Of one without a body. */
  headers?: Record<string, string>;
  signal?: AbortSignal;
  /** Of an answer that may be large: its bytes are counted here, and those counted buy it time beyond `timeoutMs`. */
  inflow?: Inflow | undefined;
  /** Of an answer that is asked for often, and never large: one that is padded would take the client's time. */
  most?: AnswerSize | undefined;
}
export interface AnswerSize {
  bytes: number;
  /** Of its JSON, members counted twice. */
  values: number;
}
export interface Inflow {
  count: (chunk: Buffer) => void;
  arrived: () => number;
}
/** What all large answers to one client share: the bytes of each buy time for all that are waited for. */
export class Line {
  #bytes = 0;

  /** From now on. */
  inflow(): Inflow {
    const before = this.#bytes;
    return { count: (chunk) => void (this.#bytes += chunk.length), arrived: () => Math.min(LARGE_BYTES, this.#bytes - before) };
  }
}
export interface Answer {
  status: number;
  /** Parsed JSON. */
  body: unknown;
}

type GiveUp = (reason: Error) => void;

const MAX_SOCKETS = 32;
export const MAX_ANSWER_BYTES = 16 * 1024 * 1024;
const NO_SUCCESS: AnswerSize = { bytes: 64 * 1024, values: 1_000 };

/** What a validator says of its refusal, in an answer that is no success. */
export function reasonIn(body: unknown): string {
  const message = (body as { error?: { message?: unknown } } | null)?.error?.message;
  return typeof message === 'string' ? message.slice(0, 300) : 'without a reason';
}

export class Transport {
  readonly #base: URL;
  readonly #client: typeof http | typeof https;
  readonly #agent: Agent;

  /** Throws TransportError 'BadEndpoint'. */
  constructor(readonly endpoint: string) {
    const base = URL.parse(endpoint);
    if (!base) throw new TransportError('BadEndpoint', `endpoint "${endpoint}" is no URL; write it as http://127.0.0.1:21001`);
    this.#base = base;
    // It would be in every error that names the endpoint, also in answers to strangers.
    if (this.#base.username + this.#base.password !== '') throw new TransportError('BadEndpoint', `the endpoint at ${this.#base.host} has a user or password in its URL; leave them out`);
    if (!/^https?:$/.test(this.#base.protocol)) throw new TransportError('BadEndpoint', `endpoint "${endpoint}" is neither http nor https`);
    this.#client = this.#base.protocol === 'https:' ? https : http;
    this.#agent = new this.#client.Agent({ keepAlive: true, maxSockets: MAX_SOCKETS, scheduling: 'lifo', lookup: knownAddresses.lookup });
  }

  /** Any status is an answer; what is no JSON, too large or too late is a TransportError. */
  async request(request: Request): Promise<Answer> {
    // Not by a signal of its own: listening to one costs much of what a request does.
    let giveUp: GiveUp | undefined;
    let late = false;
    const callOff = whenLate(request.timeoutMs, request.inflow?.arrived, () => {
      late = true;
      giveUp?.(new Error('late'));
    });
    try {
      const response = await this.#send(request, (begun) => (giveUp = begun));
      if (request.inflow) response.on('data', request.inflow.count);
      const { statusCode: status = 0 } = response;
      const most = status < 300 ? request.most : NO_SUCCESS;
      return { status, body: parse(await readText(response, most?.bytes), request.path, most) };
    } catch (cause) {
      if (cause instanceof TransportError) throw cause;
      if (late) throw new TransportError('TimedOut', `no answer ${knownAddresses.isAwaited(this.#host) ? 'of the name servers ' : ''}within ${request.timeoutMs} ms`, { cause });
      throw new TransportError('Unreachable', reasonOf(cause), { cause });
    } finally {
      callOff();
    }
  }

  /** An answer as it is, whatever its type and status. Rejects with what the connection failed of. */
  async text(path: string, timeoutMs: number, headers?: Request['headers']): Promise<{ status: number; type: string; body: string }> {
    const response = await this.#send({ path, timeoutMs, headers, signal: AbortSignal.timeout(timeoutMs) });
    return { status: response.statusCode ?? 0, type: response.headers['content-type'] ?? 'text/plain', body: await readText(response) };
  }

  /** Opens a stream; anything but 200 is a TransportError. It ends when the signal is aborted. */
  async stream(path: string, { timeoutMs, signal, headers }: Required<Pick<Request, 'timeoutMs' | 'signal' | 'headers'>>): Promise<IncomingMessage> {
    const opening = new AbortController();
    const timer = setTimeout(() => opening.abort(), timeoutMs);
    try {
      const response = await this.#send({ path, timeoutMs, headers, signal: AbortSignal.any([signal, opening.signal]) });
      if (response.statusCode === 200) return response;
      response.destroy();
      throw new TransportError(response.statusCode === GONE ? 'Gone' : 'BadAnswer', `${path} was answered with status ${response.statusCode}`);
    } catch (cause) {
      if (cause instanceof TransportError) throw cause;
      throw new TransportError(opening.signal.aborted ? 'TimedOut' : 'Unreachable', reasonOf(cause), { cause });
    } finally {
      clearTimeout(timer);
    }
  }

  /** So that its address is known when the name servers fail. */
  lookUp(): void {
    knownAddresses.refresh(this.#host);
  }

  close(): void {
    this.#agent.destroy();
  }

  get #host(): string {
    return urlToHttpOptions(this.#base).hostname!;
  }

  #send(request: Request, begun?: (giveUp: GiveUp) => void): Promise<IncomingMessage> {
    const { method = 'GET', path, body, signal } = request;
    const headers = body === undefined ? request.headers : { 'content-type': 'application/json', 'content-length': Buffer.byteLength(body) };
    return new Promise((resolve, reject) => {
      let isAnswered = false;
      const sent = this.#client.request(new URL(path, this.#base), { method, headers, signal, agent: this.#agent }, (response) => {
        isAnswered = true;
        // Answered unread, it would keep its connection for ever, and 32 such all others waiting.
        resolve(response.once('end', () => sent.writableFinished || sent.destroy()));
      });
      // One that waits for a connection says only when it gets one that it was given up.
      const giveUp: GiveUp = (reason) => {
        sent.destroy(reason);
        reject(reason);
      };
      begun?.(giveUp);
      if (signal && Object.keys(this.#agent.requests).length > 0) {
        const aborted = () => giveUp(signal.reason as Error);
        signal.addEventListener('abort', aborted, { once: true });
        sent.once('close', () => signal.removeEventListener('abort', aborted));
      }
      refuseUpgrade(sent);
      sent.on('error', (error: NodeJS.ErrnoException) => {
        // The validator closed a kept connection just as it was taken up again: nothing was received, a new one is tried.
        if (sent.reusedSocket && !isAnswered && error.code === 'ECONNRESET' && !signal?.aborted) this.#send(request, begun).then(resolve, reject);
        else reject(error);
      });
      sent.end(body);
    });
  }
}

/** Over a connection of its own. Instead of `fetch`, which inflates and parses whatever it is sent. */
export async function requestOnce(endpoint: string, request: Request): Promise<Answer> {
  const transport = new Transport(endpoint);
  return transport.request(request).finally(() => transport.close());
}

const readText = (response: IncomingMessage, most = MAX_ANSWER_BYTES): Promise<string> => readBody(response, most, () => new TransportError('TooLarge', `the answer is larger than ${most} bytes`));

function parse(text: string, path: string, most: AnswerSize | undefined): unknown {
  try {
    return most ? parseMessage(text, most.values) : parseAnswer(text, undefined, parseJson);
  } catch (cause) {
    throw new TransportError('BadAnswer', `${path.split('?')[0]} was answered with what is no JSON: ${(cause as Error).message.slice(0, 100)}`, { cause });
  }
}

function reasonOf(cause: unknown): string {
  const { code, message } = cause as NodeJS.ErrnoException;
  return code ?? message ?? String(cause);
}
