// The state of an earlier block for who has no chain of its own: fetched from the validators' snapshots, and held against the headers that its client has proved.
import { mkdtemp, rm } from 'node:fs/promises';
import os from 'node:os';
import path from 'node:path';
import { headerHash } from '../../../receipts/headerHash.js';
import type { BlockHeader } from '../../../receipts/types.js';
import { isPruned } from '../../client/chainError.js';
import { EndpointPool } from '../../client/endpointPool.js';
import { DEFAULT_TIMING } from '../../client/timing.js';
import { GONE } from '../../client/transport.js';
import type { ChainClient } from '../../client/types.js';
import { MemoryState } from '../../ledger/memoryState.js';
import type { Genesis } from '../../types.js';
import type { ReplayStart } from '../replayChain.js';
import { fetchSnapshot } from './fetchSnapshot.js';
import { httpSources } from './httpSources.js';
import type { IncomingSnapshot } from './incomingSnapshot.js';
import { logEdgeOf, type StateRecord } from './manifest.js';

interface Asked {
  genesis: Genesis;
  endpoints: readonly string[];
  client: Pick<ChainClient, 'headerAt'>;
}

/** Where the header that follows was dropped, so was its block: that is found out and said afterwards. */
const isContinued = (client: Asked['client'], header: BlockHeader): Promise<boolean> =>
  client.headerAt(header.height + 1).then(
    ({ previousHash }) => previousHash === headerHash(header),
    (error: unknown) => isPruned(error) || Promise.reject(error),
  );

/** From the newest snapshot before the block; undefined when nobody gives one. `endpoints`: HTTP APIs of validators, none of them believed. */
export async function stateBefore(height: number, { genesis, endpoints, client }: Asked): Promise<ReplayStart | undefined> {
  const to = height - 1;
  const pool = new EndpointPool(endpoints, DEFAULT_TIMING);
  const directory = await mkdtemp(path.join(os.tmpdir(), 'enc-state-'));
  try {
    const snapshot = await fetchSnapshot({
      genesis,
      directory: path.join(directory, 'incoming'),
      above: 0,
      to,
      sources: httpSources(pool.endpoints, { to }),
      isOfChain: (header) => isContinued(client, header),
      refused: () => undefined,
      stopped: new AbortController().signal,
    });
    return snapshot && (await startOf(snapshot));
  } finally {
    pool.close();
    await rm(directory, { recursive: true, force: true });
  }
}

async function startOf(snapshot: IncomingSnapshot): Promise<ReplayStart> {
  const records: StateRecord[] = [];
  for await (const part of snapshot.parts()) for (const record of part) records.push(record);
  const { manifest } = snapshot;
  return { header: manifest.header, state: new MemoryState(records), frontier: logEdgeOf(manifest) };
}

/** Whether all validators that answer say that they dropped the block, or never had it. */
export async function isGone(height: number, endpoints: readonly string[]): Promise<boolean> {
  const pool = new EndpointPool(endpoints, DEFAULT_TIMING);
  try {
    const ask = ({ transport }: (typeof pool.endpoints)[number]) => transport.request({ path: `/v1/blocks/${height}`, timeoutMs: DEFAULT_TIMING.callMs }).then(({ status }) => status, () => undefined);
    const answers = (await Promise.all(pool.endpoints.map(ask))).filter((status) => status !== undefined);
    return answers.length > 0 && answers.every((status) => status === GONE);
  } finally {
    pool.close();
  }
}
