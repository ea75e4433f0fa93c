// The state of an earlier block for who has no chain of its own: fetched from the validators' snapshots, and proved by the genesis alone.
import { mkdtemp, rm } from 'node:fs/promises';
import os from 'node:os';
import path from 'node:path';
import { EndpointPool } from '../../client/endpointPool.js';
import { DEFAULT_TIMING } from '../../client/timing.js';
import { GONE } from '../../client/transport.js';
import { MemoryState } from '../../ledger/memoryState.js';
import type { Genesis } from '../../types.js';
import type { ReplayStart } from '../replayChain.js';
import { fetchSnapshot } from './fetchSnapshot.js';
import { httpSource } from './httpSource.js';
import type { IncomingSnapshot } from './incomingSnapshot.js';
import { logEdgeOf, type StateRecord } from './manifest.js';

/** From the newest snapshot before the block; undefined when nobody gives one. `endpoints`: HTTP APIs of validators, none of them believed. */
export async function stateBefore(height: number, { genesis, endpoints }: { genesis: Genesis; endpoints: readonly string[] }): Promise<ReplayStart | undefined> {
  const to = height - 1;
  const pool = new EndpointPool(endpoints, DEFAULT_TIMING);
  const directory = await mkdtemp(path.join(os.tmpdir(), 'enc-state-'));
  try {
    const snapshot = await fetchSnapshot({
      genesis,
      directory: path.join(directory, 'incoming'),
      above: 0,
      to,
      sources: pool.endpoints.map((endpoint) => httpSource(endpoint, to)),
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
