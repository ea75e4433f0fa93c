// Asks a validator that may be another party's, and faulty: what it answers is bounded before it is read.
import { SMALL } from '../../../chain/client/answers.js';
import { requestOnce, type Request } from '../../../chain/client/transport.js';
import type { Shape } from '../../../receipts/shape.js';

const TIMEOUT_MS = 10_000;

/** Undefined where no answer of that shape comes; it is not proved. */
export async function askMember<T>(url: string, path: string, shape: Shape<T>, limits: Partial<Pick<Request, 'most' | 'timeoutMs'>> = {}): Promise<T | undefined> {
  // The timers of a request keep no process alive, nor does a connection that went away unheard.
  const alive = setInterval(() => undefined, TIMEOUT_MS);
  try {
    const { status, body } = await requestOnce(url, { path, timeoutMs: TIMEOUT_MS, most: SMALL, ...limits });
    return status === 200 ? shape(body, 'answer') : undefined;
  } catch {
    return undefined;
  } finally {
    clearInterval(alive);
  }
}
