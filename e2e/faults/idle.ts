// What the mainnet costs while nobody asks it anything: processor time and memory, from /proc.
import { setTimeout as sleep } from 'node:timers/promises';
import { MINUTE_MS } from '../../api/durations.js';
import { cachedMiB, processorSeconds, proportionalMiB } from '../../bench/processFigures.js';
import { OPERATORS, RELAYS, VALIDATORS, validatorName, WEBHOOKS, type Bed } from './bed.js';
import { Load } from './load.js';

/** Of the whole mainnet, at most. */
export const IDLE_AIM = { percent: 5, memoryMiB: 600 } as const;

/** Starting costs time that idling does not. */
export const STARTED_AFTER_MS = 15_000;
/** Until V8 has compiled what every block needs; blocks at rest take half an hour to be as many. */
export const WORK_MS = 2 * MINUTE_MS;
/** From the start of the programs: after ten minutes they give memory back (cli/restingMemory.ts). */
const SETTLED_AFTER_MS = 11 * MINUTE_MS;
/** Whatever is done now and then is done once in so long. */
export const ROUND_MS = 5 * MINUTE_MS;

export interface IdleCost {
  what: string;
  /** Of one core. */
  percent: number;
  /** Each page once, though several programs share Node's own. */
  memoryMiB: number;
  /** Of that, pages of the block stores, which grow with the chain. */
  storesMiB: number;
}

/** Of the first minute. */
export async function measureNew(bed: Bed): Promise<IdleCost[]> {
  await sleep(STARTED_AFTER_MS);
  return measure(bed, MINUTE_MS);
}

/** Of a mainnet that has worked and rested since. `readyAt`: when all programs ran, by performance.now(). */
export async function measureSettled(bed: Bed, readyAt: number): Promise<IdleCost[]> {
  const load = new Load(bed);
  await load.start();
  await sleep(WORK_MS);
  await load.stop();
  await load.removePods();
  await sleep(Math.max(0, readyAt + SETTLED_AFTER_MS - performance.now()));
  return measure(bed, ROUND_MS);
}

async function measure(bed: Bed, ms: number): Promise<IdleCost[]> {
  const validators = Array.from({ length: VALIDATORS }, (_, i) => validatorName(i));
  const groups: [what: string, programs: string[]][] = [
    ['the 4 validators', validators],
    ['each relay', RELAYS],
    ['each operator', OPERATORS],
    ['each webhook replica', WEBHOOKS],
    ['node agent', ['node-agent']],
    ['traffic light', ['traffic-light']],
    ['all: 4 validators, 2 relays, 2 operators, 2 webhooks, agent, traffic light', [...validators, ...RELAYS, ...OPERATORS, ...WEBHOOKS, 'node-agent', 'traffic-light']],
  ];
  const sum = (programs: string[], of: (pid: number) => number) => programs.reduce((all, name) => all + of(bed.keeper.pid(name)!), 0);
  const used = () => groups.map(([, programs]) => sum(programs, processorSeconds));
  const before = used();
  const began = performance.now();
  await sleep(ms);
  const seconds = (performance.now() - began) / 1_000;
  return used().map((cpuSeconds, index) => {
    const [what, programs] = groups[index]!;
    const each = what.startsWith('each') ? programs.length : 1;
    return { what, percent: (100 * (cpuSeconds - before[index]!)) / seconds / each, memoryMiB: sum(programs, proportionalMiB) / each, storesMiB: sum(programs, (pid) => cachedMiB(pid, 'data.mdb')) / each };
  });
}
