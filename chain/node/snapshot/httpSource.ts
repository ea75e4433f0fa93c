// A peer's snapshots over its HTTP API.
import type { Endpoint } from '../../client/endpointPool.js';
import { ANSWER_WITHIN_MS, type SnapshotSource } from './snapshotSource.js';

/** `to`: only the newest of this block or before is of use. */
export function httpSource({ url, transport }: Endpoint, to?: number): SnapshotSource {
  const get = async (path: string): Promise<unknown> => {
    const { status, body } = await transport.request({ path, timeoutMs: ANSWER_WITHIN_MS });
    if (status === 200) return body;
    if (status === 404) return undefined;
    throw new Error(`${path} was answered with status ${status}`);
  };
  return {
    name: url,
    manifest: () => get(to === undefined ? '/v1/snapshot' : `/v1/snapshot?to=${to}`),
    part: (height, depth, index, from) => get(`/v1/snapshot/${height}/${depth}/${index}${from === undefined ? '' : `?from=${from}`}`),
  };
}
