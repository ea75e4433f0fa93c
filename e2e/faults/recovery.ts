// Measures how soon things go on: after the leader is killed, a quorum is back, a partition heals, the leading operator is killed, a webhook replica is killed under load.
import { setTimeout as sleep } from 'node:timers/promises';
import { waitFor } from '../stack/waitFor.js';
import { VALIDATORS, WEBHOOKS, validatorName } from './bed.js';
import type { FaultContext } from './fault.js';
import { leadingOperator } from './leadingOperator.js';

const PATIENCE_MS = 60_000;
const STOPPED_MS = 4_000;
const CREATORS = 8;
const BEFORE_MS = 1_500;
const AFTER_MS = 4_000;

/** Kills who proposes the next block; the longest time without a block, in milliseconds, until its turn has come again. */
export async function leaderKilled({ bed, watch }: FaultContext): Promise<number> {
  await bed.keeper.kill(validatorName((watch.height + 1) % VALIDATORS));
  const killed = performance.now();
  // The next block alone shows nothing: it may have been proposed already.
  await watch.above(watch.height + VALIDATORS, PATIENCE_MS);
  const took = watch.longestPause(killed, performance.now());
  await bed.ready();
  return took;
}

/** Pauses f + 1 validators, which halts the chain; milliseconds from when they go on to the next block. */
export async function quorumBack({ bed, watch, random }: FaultContext): Promise<number> {
  const first = random(VALIDATORS);
  const names = [first, (first + 1 + random(VALIDATORS - 1)) % VALIDATORS].map(validatorName);
  for (const name of names) bed.keeper.signal(name, 'SIGSTOP');
  await sleep(STOPPED_MS);
  const { height } = watch;
  for (const name of names) bed.keeper.signal(name, 'SIGCONT');
  const took = await watch.above(height, PATIENCE_MS);
  await bed.ready();
  return took;
}

/** Parts the validators into halves for `ms`, which halts the chain; milliseconds from when packets pass again to the next block. */
export async function partitionHealed({ bed, watch, random }: FaultContext, ms: number): Promise<number> {
  const network = bed.network!;
  const half = [0, 1 + random(VALIDATORS - 1)];
  await network.cut(half, network.except(...half));
  await sleep(ms / 2);
  const { height } = watch;
  await sleep(ms / 2);
  if (watch.height > height) throw new Error(`block ${watch.height} was made while no quorum could reach one another`);
  await network.heal();
  const took = await watch.above(height, PATIENCE_MS);
  await bed.ready();
  return took;
}

/** Milliseconds from the kill to the first pod bound by the other one. */
export async function operatorKilled({ bed, load }: FaultContext): Promise<number> {
  const leader = await leadingOperator(bed);
  await bed.keeper.hold(leader);
  const killed = performance.now();
  try {
    // A binding that was on its way when it was killed is the old leader's.
    const bound = await waitFor('a pod to be bound', async () => [...load.bound.values()].find(({ at }) => at > killed + 300), { timeoutMs: PATIENCE_MS, everyMs: 20 });
    return bound.at - killed;
  } finally {
    bed.keeper.release(leader);
    await bed.ready();
  }
}

export interface WebhookKill {
  asked: number;
  /** Not answered, and asked before the replica was gone: its in-flight ones at most. */
  inFlight: number;
  /** Not answered though asked after that. */
  lost: number;
}

/** Creates without a pause, while one replica is killed. */
export async function webhookKilled({ bed, load, random }: FaultContext): Promise<WebhookKill> {
  const result: WebhookKill = { asked: 0, inFlight: 0, lost: 0 };
  const end = performance.now() + BEFORE_MS + AFTER_MS;
  let [killed, gone] = [Infinity, Infinity];
  const creator = async () => {
    while (performance.now() < end) {
      const began = performance.now();
      const answered = await load.createPod();
      result.asked++;
      if (answered) continue;
      if (began < gone && performance.now() >= killed) result.inFlight++;
      else result.lost++;
    }
  };
  const creators = Array.from({ length: CREATORS }, creator);
  await sleep(BEFORE_MS);
  killed = performance.now();
  await bed.keeper.kill(WEBHOOKS[random(WEBHOOKS.length)]!);
  gone = performance.now();
  await Promise.all(creators);
  await bed.ready();
  return result;
}
