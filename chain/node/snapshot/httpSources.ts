// Peers' snapshots over their HTTP APIs.
import { faulty } from '../../../receipts/quorum.js';
import type { Endpoint } from '../../client/endpointPool.js';
import { TransportError, type Request, type Transport } from '../../client/transport.js';
import { ANSWER_WITHIN_MS, partWithinMs, type SnapshotSource } from './snapshotSource.js';

type Peer = Pick<Endpoint, 'url'> & { transport: Pick<Transport, 'request'> };

async function get({ transport }: Peer, request: Request): Promise<unknown> {
  const { status, body } = await transport.request(request);
  if (status === 200) return body;
  if (status === 404) return undefined;
  throw new Error(`${request.path} was answered with status ${status}`);
}

/** For one attempt. `to`: only the newest of this block or before is of use. */
export function httpSources(peers: readonly Peer[], { to, signal }: { to?: number; signal?: AbortSignal } = {}): SnapshotSource[] {
  const late = new Set<Peer>();
  const getPart = (peer: Peer, path: string): Promise<unknown> =>
    get(peer, { path, timeoutMs: partWithinMs(late.size, faulty(peers.length)), signal }).catch((error: unknown) => {
      if (error instanceof TransportError && error.code === 'TimedOut') late.add(peer);
      throw error;
    });
  return peers.map((peer) => ({
    name: peer.url,
    manifest: () => get(peer, { path: to === undefined ? '/v1/snapshot' : `/v1/snapshot?to=${to}`, timeoutMs: ANSWER_WITHIN_MS, signal }),
    part: (height, depth, index, from) => getPart(peer, `/v1/snapshot/${height}/${depth}/${index}${from === undefined ? '' : `?from=${from}`}`),
  }));
}
