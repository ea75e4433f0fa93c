// What cases share that do something to a mainnet while it is asked about pods.
import { expect } from 'vitest';
import { withStory } from '../story/context.js';
import { agreementIsDeployed, clusterRegisters, policiesBecomeActive } from '../story/facts/foundations.js';
import { restrictedWorkloadRunsInTheEu } from '../story/facts/placement.js';
import { AdmissionLoad, type LoadResult, type Pace } from './load.js';
import type { RunningMainnet } from './runningMainnet.js';

/** The story's first facts, which put into force what the load is judged by. */
export async function expectFoundations(mainnet: RunningMainnet): Promise<void> {
  await withStory(mainnet, async (story) => {
    for (const fact of [clusterRegisters, policiesBecomeActive, agreementIsDeployed, restrictedWorkloadRunsInTheEu]) expect(await fact(story)).toMatchObject({ holds: true });
  });
}

/** What the load was answered while `work` ran. */
export async function underLoad(mainnet: RunningMainnet, what: string, pace: Pace, work: () => Promise<void>): Promise<LoadResult> {
  const load = new AdmissionLoad(mainnet, pace);
  load.start();
  let result: LoadResult;
  try {
    await work();
  } finally {
    result = await load.stop();
    console.log(`    ${what} under load: ${result.answers} answers, ${result.unanswered.length} refused by the API server because nobody could decide, ${result.receipts.length} receipts`);
    for (const why of result.unanswered.slice(0, 10)) console.log(`      ${why}`);
  }
  return result;
}

/** Every receipt that a refusal named is in the chain, certified, and verifies against the genesis. */
export async function expectNothingLost(mainnet: RunningMainnet, { wrong, receipts }: LoadResult): Promise<void> {
  expect(wrong).toEqual([]);
  expect(receipts.length).toBeGreaterThan(10);
  await withStory(mainnet, async (story) => {
    const lost: string[] = [];
    for (const id of receipts) await story.certified(id).catch((error: Error) => lost.push(`${id}: ${error.message}`));
    expect(lost).toEqual([]);
  });
}
