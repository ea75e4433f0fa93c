import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { expect, it, onTestFinished } from 'vitest';
import { Transport, TransportError, type Request } from '../../client/transport.js';
import { httpSources } from './httpSources.js';
import { ANSWER_WITHIN_MS, NARROW_LINE_MS } from './snapshotSource.js';

it('waits longer for parts once more peers were late than can be faulty, and never for a manifest', async () => {
  let given = 0;
  const failing = (['TimedOut', 'TimedOut', 'Unreachable', 'TimedOut'] as const).map((code) => ({
    url: code,
    transport: { request: ({ timeoutMs }: Request) => ((given = timeoutMs), Promise.reject(new TransportError(code, 'no answer'))) },
  }));
  const sources = httpSources(failing);
  const waited = (peer: number, what: 'manifest' | 'part') => (what === 'part' ? sources[peer]!.part(1, 0, 0) : sources[peer]!.manifest()).catch(() => given);
  for (const [peer, what] of [[0, 'part'], [0, 'part'], [1, 'manifest'], [2, 'part'], [1, 'part']] as const) expect(await waited(peer, what)).toBe(ANSWER_WITHIN_MS);
  expect([await waited(3, 'part'), await waited(3, 'manifest')]).toEqual([NARROW_LINE_MS, ANSWER_WITHIN_MS]);
});

it('gives up on a part when it is stopped', async () => {
  const stopped = new AbortController();
  const silent = createServer(() => stopped.abort()).listen(0, '127.0.0.1');
  await once(silent, 'listening');
  onTestFinished(() => void silent.close());
  const url = `http://127.0.0.1:${(silent.address() as AddressInfo).port}`;
  const [source] = httpSources([{ url, transport: new Transport(url) }], { signal: stopped.signal });
  await expect(source!.part(1, 0, 0)).rejects.toMatchObject({ code: 'Unreachable', message: 'ABORT_ERR' });
});
