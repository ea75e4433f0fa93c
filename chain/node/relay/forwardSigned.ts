// What only a validator can sign is asked of one: receipts, whose envelopes carry its signature, the log's cosigned checkpoint, and who is missing while the chain is halted. Who reads them verifies them. Receipts that no validator gives, the relay gives itself, as an archive's copies.
import { randomUUID } from 'node:crypto';
import type { RequestListener } from 'node:http';
import type { HeldBytes } from '../../../api/heldBytes.js';
import { settlesWithin } from '../../../api/settlesWithin.js';
import type { Endpoint, EndpointPool } from '../../client/endpointPool.js';
import { GONE } from '../../client/transport.js';
import { ApiError } from '../api/apiError.js';
import { firstKeptIn } from '../api/pruned.js';
import { UNCONFIRMED } from '../api/receiptRoutes.js';

/** No dot, percent sign or backslash in the path: "receipts/../blocks" would be asked as another. */
const SIGNED = /^\/v1\/(receipts(\/[\w/-]*)?(\?|$)|log\/checkpoint$|halt$)/;
const ONE_RECEIPT = /^\/v1\/receipts\/([0-9a-f]{64})$/;
const SEARCH = '/v1/receipts?';
/** The last member of a search's answer, which can have megabytes. */
const PRUNED_BEFORE = /"prunedBefore":(\d+)\}$/;
const CHECKPOINT = '/v1/log/checkpoint';
/** The header that names the relays that a request has come through: they may follow each other. */
const PASSED = 'bpci-relays';
/** Each may ask all that it follows, so the requests multiply with each. */
const MAX_RELAYS = 3;

interface Answer {
  status: number;
  type: string;
  body: string;
}

export interface Forwarding {
  pool: EndpointPool;
  timeoutMs: number;
  /** Whether the relay's own log has so many entries, at once or in a moment. */
  reaches: (logSize: number) => Promise<boolean>;
  /** Whether it has this receipt itself. */
  has: (receiptId: string) => boolean;
  /** Whether it has the newest receipts, and some from before this height. */
  hasBefore: (height: number) => boolean;
  /** Whether it has every block before this height. */
  hasAllBefore: (height: number) => boolean;
}

/** Everything else goes to `own`. */
export function forwardSigned(forwarding: Forwarding, own: RequestListener, held: HeldBytes): RequestListener {
  const self = randomUUID();
  return (request, response) => {
    const { method, url = '' } = request;
    if (method !== 'GET' || !SIGNED.test(url)) return own(request, response);
    const reply = ({ status, type, body }: Answer): void => {
      response.writeHead(status, { 'content-type': type, 'content-length': Buffer.byteLength(body), 'cache-control': 'no-cache' });
      response.end(body);
      held.add(response, response.writableLength);
    };
    const passed = request.headers[PASSED]?.toString().split(',') ?? [];
    if (passed.includes(self) || passed.length >= MAX_RELAYS) return reply(notYet(`no validator answers within ${MAX_RELAYS} relays; try again, or ask one of them`));
    const asked = ask(forwarding, url, { [PASSED]: [...passed, self].join(',') });
    void whyOwn(forwarding, url, asked).then(async (why) => {
      if (why === 'unanswered') request.headers[UNCONFIRMED] = 'true';
      return why ? own(request, response) : reply(await asked);
    });
  };
}

/** Why the relay answers itself, if it does: it knows of older receipts than the validators, or they give none while the caller still waits. */
async function whyOwn({ has, hasBefore, hasAllBefore, timeoutMs }: Forwarding, path: string, asked: Promise<Answer>): Promise<'older' | 'unanswered' | undefined> {
  const id = ONE_RECEIPT.exec(path)?.[1];
  if (id === undefined && !path.startsWith(SEARCH)) return undefined;
  // With all blocks that the validator lacks, it knows that there is none.
  if (id !== undefined && !has(id)) return asked.then(({ status, body }) => (status === GONE && hasAllBefore(firstKeptIn(body)) ? 'older' : undefined));
  if (!(await settlesWithin(asked, (2 * timeoutMs) / 3))) return 'unanswered';
  const { status, body } = await asked;
  if (status !== 200) return 'unanswered';
  const prunedBefore = PRUNED_BEFORE.exec(body.slice(-40))?.[1];
  return prunedBefore !== undefined && hasBefore(Number(prunedBefore)) ? 'older' : undefined;
}

/** The best first, and the next beside one that is slow, until one has what is asked for; else the refusal that tells most. */
async function ask(forwarding: Forwarding, path: string, headers: Record<string, string>): Promise<Answer> {
  const answers: Answer[] = [];
  const withStatus = (code: number) => answers.find(({ status }) => status === code);
  // Of the one that lacks most: another may be behind, or lie, to have the relay deny what it has not got yet.
  const gone = () => answers.filter(({ status }) => status === GONE).toSorted((a, b) => firstKeptIn(b.body) - firstKeptIn(a.body))[0];
  const absent = () => gone() ?? withStatus(404);
  const open = new Set<Promise<void>>();
  const turnMs = forwarding.timeoutMs / 3;
  for (const endpoint of forwarding.pool.ordered(performance.now())) {
    const asked: Promise<void> = askOne(forwarding, endpoint, path, headers).then((answer) => {
      open.delete(asked);
      if (answer) answers.push(answer);
    });
    open.add(asked);
    await settlesWithin(Promise.race(open), turnMs);
    if (withStatus(200)) break;
  }
  // With an answer at hand, one that is silent must not use up the time that the caller waits.
  while (open.size > 0 && !withStatus(200)) {
    if (!(await settlesWithin(Promise.race(open), turnMs)) && absent()) break;
  }
  return withStatus(200) ?? absent() ?? withStatus(400) ?? answers[0] ?? notYet('no validator answers this relay at the moment; try again, or ask one of them');
}

async function askOne({ timeoutMs, reaches }: Forwarding, endpoint: Endpoint, path: string, headers: Record<string, string>): Promise<Answer | undefined> {
  const answer = await endpoint.transport.text(path, timeoutMs, headers).catch(() => endpoint.failed(performance.now()));
  // Node's client takes any three digits for a status; its server throws at some.
  if (!answer || answer.status < 200 || answer.status >= 600) return undefined;
  // Its reader asks here for the tiles next. The size is a checkpoint's second line.
  if (answer.status !== 200 || path !== CHECKPOINT || (await reaches(Number(answer.body.split('\n', 2)[1])))) return answer;
  return notYet('this relay does not have the entries of the newest checkpoint yet; try again, or ask a validator');
}

function notYet(message: string): Answer {
  const { status, body } = new ApiError('NotYet', message);
  return { status, type: 'application/json; charset=utf-8', body: JSON.stringify(body) };
}
