// make soak: four real validators under load and random kill -9, then everything they promised checked from their own data: node dist/e2e/soak/main.js [seconds].
import { setTimeout as sleep } from 'node:timers/promises';
import { reasonOf } from '../../api/reasonOf.js';
import { ProcessSet, until } from '../../chain/node/testing/processSet.js';
import { report, submit } from '../../chain/node/testing/testClient.js';
import { check, type Finding } from '../faults/checker/check.js';
import { replay } from '../faults/replay.js';

const SIZE = 4;
const PER_REQUEST = 5;
/** Milliseconds between kills: an hour of one kill a minute in a minute and a half. */
const KILL_EVERY = { least: 1_000, span: 1_000 };
/** How many are killed at once, in turn; however short the run, each has its turn. */
const VICTIMS = [1, 1, 2, 1, 1, SIZE, 1, 1, 3];
/** Transactions that have to be acknowledged after each loss of the quorum; the last of them has to become final. */
const LEAST_ACKNOWLEDGED = 50;
const PATIENCE_MS = 120_000;
const seconds = Number(process.argv[2] ?? 180);
/** Ids, oldest first. */
const acknowledged: string[] = [];
/** Of validators that nobody killed. */
const ends: string[] = [];
let lastFailure = 'none';

function start(set: ProcessSet, indices: number[]): void {
  set.start(...indices);
  // Its next kill and start would hide that.
  for (const index of indices) void set.ended(index).then(({ code, output }) => code && ends.push(`validator ${index} with ${code}: ${output.trim().split('\n').at(-1)}`));
}

/** To one validator after the other; one that is just down is passed over. */
async function offer(set: ProcessSet, signal: AbortSignal): Promise<void> {
  for (let turn = 0; !signal.aborted; turn++) {
    const index = turn % SIZE;
    try {
      const { height } = await set.status(index);
      const { acknowledgements, refusals } = await submit(set, index, Array.from({ length: PER_REQUEST }, () => report(set, height + 900)));
      acknowledged.push(...acknowledgements.map(({ transactionId }) => transactionId));
      if (refusals.length > 0) lastFailure = JSON.stringify(refusals[0]);
    } catch (error) {
      // It was killed, most likely: what it has not acknowledged it has not promised.
      lastFailure = reasonOf(error);
    }
    await sleep(60);
  }
}

/** Throws unless transactions are taken and made final again. */
async function recovered(set: ProcessSet): Promise<void> {
  const wanted = acknowledged.length + LEAST_ACKNOWLEDGED;
  await until(`${LEAST_ACKNOWLEDGED} acknowledgements`, async () => acknowledged.length >= wanted, PATIENCE_MS).catch((error: unknown) => {
    throw new Error(`${reasonOf(error)}; the last failure: ${lastFailure}`);
  });
  await until('a block with the last of them', () => set.get(0, `/v1/transactions/${acknowledged[wanted - 1]}`), PATIENCE_MS);
}

async function killAtRandom(set: ProcessSet): Promise<void> {
  const began = Date.now();
  const counts: number[] = [];
  while (counts.length < VICTIMS.length || Date.now() < began + seconds * 1_000) {
    const left = set.all;
    const victims = Array.from({ length: VICTIMS[counts.length % VICTIMS.length]! }, () => left.splice(Math.floor(Math.random() * left.length), 1)[0]!);
    await set.kill('SIGKILL', ...victims);
    counts.push(victims.length);
    start(set, victims);
    if (victims.length > 1) await recovered(set);
    await sleep(KILL_EVERY.least + Math.random() * KILL_EVERY.span);
  }
  const kills = set.all.map((less) => `${counts.filter((count) => count === less + 1).length} of ${less + 1}`).join(', ');
  console.log(`kills in ${Math.round((Date.now() - began) / 1_000)} s: ${kills} at once; ${acknowledged.length} transactions acknowledged`);
}

/** Until nothing waits anywhere, and all have the blocks that any has then. */
async function settle(set: ProcessSet): Promise<void> {
  const statuses = () => Promise.all(set.all.map((index) => set.status(index)));
  await until('empty mempools', async () => (await statuses()).every(({ mempool }) => mempool.size === 0), PATIENCE_MS);
  const top = Math.max(...(await statuses()).map(({ height }) => height));
  await until(`height ${top} everywhere`, async () => (await statuses()).every(({ height }) => height >= top), PATIENCE_MS);
}

async function judge(set: ProcessSet): Promise<Finding[]> {
  const homes = set.all.map((index) => set.home(index));
  const { findings, stateRoots } = await check(homes, set.genesis, { transactions: acknowledged, admitted: [], bound: [] });
  return [...findings, replay(homes, stateRoots)];
}

const set = await ProcessSet.create(SIZE, '--block-time', '500ms');
const findings: Finding[] = [];
try {
  start(set, set.all);
  await until('a first block', async () => (await set.status(0)).height > 0);
  const load = new AbortController();
  await Promise.all([offer(set, load.signal), killAtRandom(set).finally(() => load.abort())]);
  await settle(set);
  await set.kill('SIGTERM', ...set.all);
  findings.push(...(await judge(set)));
} finally {
  findings.push({ what: 'no validator ends by itself', holds: ends.length === 0, detail: ends[0] ?? 'none did' });
  for (const { what, holds, detail } of findings) console.log(`${holds ? 'ok  ' : 'FAIL'} ${what}: ${detail}`);
  if (findings.some(({ holds }) => !holds)) process.exitCode = 1;
  await set.destroy();
}
