// Sends one CloudEvent by POST, to nowhere that only this program's own machine can reach. Redirects are not followed, and of the answer only the status is read.
import dns from 'node:dns';
import https from 'node:https';
import type { LookupFunction } from 'node:net';
import { http, refuseUpgrade } from '../../api/http.js';
import { isForbiddenAddress, recipientFault } from '../../api/noticeRecipient.js';

export type PostEvent = (to: string, event: object) => Promise<void>;

/** `NoticeRefused`: the recipient answered, and may take another one; `RecipientUnreachable`: it takes none at present. */
export class NoticeError extends Error {
  constructor(
    readonly code: 'NoticeRefused' | 'RecipientUnreachable',
    message: string,
    options?: ErrorOptions,
  ) {
    super(message, options);
  }
}

const WITHIN_MS = 10_000;

/** The connection goes to the very addresses that were looked at. */
export const lookupAllowed =
  (lookup: typeof dns.lookup = dns.lookup): LookupFunction =>
  (hostname, options, callback) =>
    lookup(hostname, { ...options, all: true }, (error, addresses) => {
      if (error) return callback(error, '');
      const forbidden = addresses.find(({ address }) => isForbiddenAddress(address));
      if (forbidden) return callback(new NoticeError('RecipientUnreachable', `${hostname} is ${forbidden.address}, where no notice may go`), '');
      if (options.all) return callback(null, addresses);
      callback(null, addresses[0]!.address, addresses[0]!.family);
    });

/** Resolves when the recipient took it: with any 2xx. */
export function post(to: string, event: object, lookup: LookupFunction, withinMs = WITHIN_MS): Promise<void> {
  const url = new URL(to);
  const body = Buffer.from(JSON.stringify(event));
  const headers = { 'content-type': 'application/cloudevents+json; charset=utf-8', 'content-length': body.length };
  return new Promise((resolve, reject) => {
    const { request: begin } = url.protocol === 'https:' ? https : http;
    // A connection of its own: notices are rare.
    const request = begin(url, { method: 'POST', headers, lookup, agent: false, signal: AbortSignal.timeout(withinMs) }, (response) => {
      const { statusCode = 0 } = response;
      response.on('error', () => undefined).destroy();
      if (statusCode >= 200 && statusCode < 300) resolve();
      else reject(new NoticeError('NoticeRefused', `${url.host} answered ${statusCode}${statusCode >= 300 && statusCode < 400 ? '; redirects are not followed' : ''}`));
    });
    refuseUpgrade(request);
    request.on('error', (error) => {
      const isLate = error.name === 'AbortError' || error.name === 'TimeoutError';
      const why = isLate ? `did not answer within ${withinMs / 1_000} s` : `cannot be reached: ${error.message || (error as NodeJS.ErrnoException).code}`;
      reject(new NoticeError('RecipientUnreachable', `${url.host} ${why}`, { cause: error }));
    });
    request.end(body);
  });
}

export const postEvent: PostEvent = (to, event) => {
  const fault = recipientFault(to);
  return fault === undefined ? post(to, event, lookupAllowed()) : Promise.reject(new NoticeError('RecipientUnreachable', `${to} ${fault}`));
};
