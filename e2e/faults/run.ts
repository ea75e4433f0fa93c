// One run: the bed at rest is measured, then under load faults are put in one after another, then recoveries are timed; what is left behind is for the checker.
import { Random } from '../../chain/sim/random.js';
import { withStory } from '../story/context.js';
import { clusterRegisters, policiesBecomeActive } from '../story/facts/foundations.js';
import type { Bed } from './bed.js';
import { BlockWatch } from './blockWatch.js';
import type { Claims } from './checker/claims.js';
import type { FaultContext } from './fault.js';
import { measureNew, measureSettled, type IdleCost } from './idle.js';
import { faults, inRandomOrder } from './kinds/all.js';
import { Load, type Answers } from './load.js';
import { leaderKilled, operatorKilled, partitionHealed, quorumBack, webhookKilled, type WebhookKill } from './recovery.js';

/** How often each recovery is timed. */
const TIMES = { leader: 5, quorum: 3, operator: 3, webhook: 2 };
/** The worst: each ends just after one of TCP's retransmissions, which come at 0.2 · (2ⁿ − 1) s. */
const PARTITIONS_MS = [1_700, 3_500, 7_000, 14_000];
/** That run through all faults, none of which is a node's; the two nodes in the EU have room for 220. */
const STAYING_PODS = 150;

interface Injected {
  kind: string;
  count: number;
  /** Between two blocks while it was in and until all were well again. */
  longestPauseMs: number;
}
export interface Run {
  firstBlockMs: number;
  readyMs: number;
  /** `settled` is empty where it was left out. */
  idle: Record<'first minute' | 'settled', IdleCost[]>;
  injected: Injected[];
  skipped: { kind: string; why: string }[];
  /** With at most f validators faulty. */
  longestPauseMs: number;
  blocks: number;
  seconds: number;
  answers: Record<string, Answers>;
  wrong: string[];
  /** Of the pods that were to stay. */
  removedPods: number;
  recovery: { leaderMs: number[]; quorumMs: number[]; partitionMs: number[]; operatorMs: number[]; webhooks: WebhookKill[] };
  ownEnds: string[];
  claims: Claims;
}
export interface RunOptions {
  /** Whether the idle cost is also measured after work and rest. */
  settle: boolean;
  seconds: number;
  /** 32 bits. */
  seed: number;
  log(text: string): void;
}

async function layFoundations(bed: Bed): Promise<void> {
  await withStory(bed, async (story) => {
    await clusterRegisters(story);
    await policiesBecomeActive(story);
  });
}

async function injectAll(context: FaultContext, { seconds, log }: RunOptions, skipped: Run['skipped']): Promise<Injected[]> {
  const injected = new Map<string, Injected>();
  const began = performance.now();
  let kinds = 0;
  for (const fault of inRandomOrder(context.random)) {
    // The time is for what comes again: every kind is put in once.
    if (kinds >= faults.length && performance.now() - began > seconds * 1_000) break;
    kinds++;
    const why = fault.impossible?.(context);
    if (why !== undefined) {
      if (!skipped.some(({ kind }) => kind === fault.kind)) skipped.push({ kind: fault.kind, why });
      continue;
    }
    const from = performance.now();
    const told = await fault.inject(context);
    await context.bed.ready().catch((cause: unknown) => Promise.reject(new Error(`not well again after "${fault.kind}" (${told})`, { cause })));
    const pause = context.watch.longestPause(from, performance.now());
    const known = injected.get(fault.kind) ?? { kind: fault.kind, count: 0, longestPauseMs: 0 };
    injected.set(fault.kind, { kind: fault.kind, count: known.count + 1, longestPauseMs: Math.max(known.longestPauseMs, pause) });
    log(`${fault.kind}: ${told}; all well after ${((performance.now() - from) / 1_000).toFixed(1)} s, longest without a block ${Math.round(pause)} ms`);
  }
  return [...injected.values()];
}

async function repeatedly<T>(times: number, what: string, log: (text: string) => void, act: (turn: number) => Promise<T>): Promise<T[]> {
  const results: T[] = [];
  for (let i = 0; i < times; i++) results.push(await act(i));
  log(`${what}: ${results.map((one) => (typeof one === 'number' ? `${Math.round(one)} ms` : JSON.stringify(one))).join(', ')}`);
  return results;
}

async function measureIdle(bed: Bed, readyAt: number, { settle, log }: RunOptions): Promise<Run['idle']> {
  const told = (when: string, costs: IdleCost[]): IdleCost[] => {
    for (const { what, percent, memoryMiB } of costs) log(`idle, ${when}, ${what}: ${percent.toFixed(2)} % of a core, ${Math.round(memoryMiB)} MiB`);
    return costs;
  };
  const first = told('first minute', await measureNew(bed));
  if (settle) log('work, rest, and the idle cost once more: a quarter of an hour, which SETTLE=no leaves out');
  return { 'first minute': first, settled: settle ? told('settled', await measureSettled(bed, readyAt)) : [] };
}

/** The bed is left with its load stopped, everything running. */
export async function run(bed: Bed, options: RunOptions): Promise<Run> {
  const { log, seed } = options;
  const began = performance.now();
  const firstBlockMs = await bed.startChain();
  log(`first certified block ${Math.round(firstBlockMs)} ms after "bpci init"`);
  await bed.startCluster();
  const readyMs = performance.now() - began;
  log(`everything is ready after ${(readyMs / 1_000).toFixed(1)} s`);
  await layFoundations(bed);
  const idle = await measureIdle(bed, began + readyMs, options);
  await bed.startOwnAgents();
  await bed.startServices();

  const watch = new BlockWatch(bed.layout.endpoints);
  const load = new Load(bed);
  const random = new Random(seed);
  const context: FaultContext = { bed, watch, load, random: (below) => random.below(below) };
  await load.makeStaying(STAYING_PODS);
  log(`${STAYING_PODS} pods run, and are to stay`);
  watch.start();
  await load.start();
  const from = performance.now();
  const first = watch.height;
  const skipped: Run['skipped'] = [];
  const injected = await injectAll(context, options, skipped);
  const longestPauseMs = watch.longestPause(from, performance.now());
  const recovery = {
    leaderMs: await repeatedly(TIMES.leader, 'leader killed → next block', log, () => leaderKilled(context)),
    quorumMs: await repeatedly(TIMES.quorum, 'quorum back → next block', log, () => quorumBack(context)),
    partitionMs: bed.network ? await repeatedly(PARTITIONS_MS.length, 'partition healed → next block', log, (turn) => partitionHealed(context, PARTITIONS_MS[turn]!)) : [],
    operatorMs: await repeatedly(TIMES.operator, 'leading operator killed → next pod bound', log, () => operatorKilled(context)),
    webhooks: await repeatedly(TIMES.webhook, 'webhook replica killed under load', log, () => webhookKilled(context)),
  };
  const seconds = (performance.now() - from) / 1_000;
  await load.stop();
  await bed.ready();
  await watch.stop();
  const removedPods = STAYING_PODS - (await load.staying());
  return {
    firstBlockMs, readyMs, idle, injected, skipped, longestPauseMs, blocks: watch.height - first, seconds, answers: load.answers, wrong: load.wrong, removedPods, recovery,
    ownEnds: bed.keeper.ownEnds.map(({ program, how }) => `${program} (${how})`), claims: load.claims,
  };
}
