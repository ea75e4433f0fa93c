// On a new chain, who only uses it starts after those who make it: a dozen programs that start at once keep one another from it on a small machine.
import { setTimeout as sleep } from 'node:timers/promises';
import { statusAnswer } from '../../../chain/client/answers.js';
import { askMember } from './askMember.js';
import { endpointsOf } from './check.js';
import type { ClusterSettings } from './settings.js';

const EVERY_MS = 500;
/** For one validator to answer, whose pod may not be there yet. */
const ANSWER_MS = 2_000;
/** Longer it is no matter of the machine, and each program waits for the chain itself and says so. */
const LONGEST_MS = 60_000;

/** Resolves when a validator of this cluster has a block, or after a minute. */
export async function awaitFirstBlock(settings: ClusterSettings, longestMs = LONGEST_MS): Promise<void> {
  const deadline = Date.now() + longestMs;
  const endpoints = endpointsOf(settings);
  const heightAt = async ({ url }: { url: string }) => (await askMember(url, '/v1/status', statusAnswer, { timeoutMs: ANSWER_MS }))?.height ?? 0;
  for (let turn = 0; endpoints.length > 0 && Date.now() < deadline; turn++) {
    if ((await heightAt(endpoints[turn % endpoints.length]!)) > 0) return;
    await sleep(EVERY_MS);
  }
}
