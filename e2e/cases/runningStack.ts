// A whole stack for the end-to-end cases: its own state folder and ports, so that a user's own stack is left alone.
import { mkdirSync, rmSync } from 'node:fs';
import path from 'node:path';
import { readClusterConfig } from '../cluster/config.js';
import type { Cluster } from '../cluster/provider.js';
import { checkout, layoutOf, type Layout } from '../stack/layout.js';
import { printedProgress } from '../stack/progress.js';
import { down, up } from '../stack/stack.js';

export const VALIDATORS = 4;
/** Why a case that needs a kubelet is shown as not run, rather than as passed. */
export const NO_REAL_NODE = 'no real node: that takes root, and make down if the cluster of make up has it';
const PORT_OFFSET = 2_000;

export interface RunningStack {
  layout: Layout;
  cluster: Cluster;
  stop(): Promise<void>;
  /** After `stop`, on what that has left. */
  startAgain(): Promise<Cluster>;
}

/** `E2E_STATE_DIR` keeps the state elsewhere than in .enc/e2e. */
export async function startStack(): Promise<RunningStack> {
  const stateDir = path.resolve(process.env.E2E_STATE_DIR ?? path.join(checkout, '.enc', 'e2e'));
  const layout = layoutOf({ stateDir, validators: VALIDATORS, portOffset: PORT_OFFSET });
  const progress = printedProgress();
  await down(layout, progress);
  if (readClusterConfig().provider !== 'existing') rmSync(stateDir, { recursive: true, force: true });
  mkdirSync(stateDir, { recursive: true });
  const start = () => up(layout, { validators: VALIDATORS, blockTime: '2s', finalityThreshold: 67 }, progress);
  const stop = () => down(layout, progress);
  try {
    return { layout, cluster: await start(), stop, startAgain: start };
  } catch (error) {
    // Nobody else gets to stop what has started. What went wrong first is what is told.
    await stop().catch((after: unknown) => console.log(`the stack could not be stopped: ${String(after)}`));
    throw error;
  }
}
