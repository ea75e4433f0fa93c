// Has the product execute one stopped validator's chain again from genesis (bpci replay), and compares the root that it reaches with the checker's.
import { spawnSync } from 'node:child_process';
import { BPCI, type ProcessEnd } from '../../chain/node/testing/processSet.js';
import type { Finding } from './checker/check.js';

export interface Replayed extends Finding {
  blocks: number;
}

/** Without the minute that tests give a command: a long run's chain takes longer. */
function bpciReplay(home: string): ProcessEnd {
  const { status, stdout, stderr, signal, error } = spawnSync(process.execPath, [BPCI, 'replay', '--home', home], { encoding: 'utf8' });
  return { code: status, stdout, stderr: error?.message ?? (signal === null ? stderr : `ended by ${signal}`) };
}

/** Of the first validator whose state root the checker has proved; both lists go by validator. */
export function replay(homes: readonly string[], stateRoots: readonly (string | null)[], execute = bpciReplay): Replayed {
  const what = 'the chain executed again from genesis gives the same state root (bpci replay)';
  const failed = (detail: string): Replayed => ({ what, holds: false, detail, blocks: 0 });
  const index = stateRoots.findIndex((root) => root !== null);
  if (index < 0) return failed('no validator has a proved state');
  const { code, stdout, stderr } = execute(homes[index]!);
  if (code !== 0) return failed(`validator ${index}: ${stderr.trim()}`);
  const root = /^state root +([0-9a-f]{64})/m.exec(stdout)?.[1];
  if (root !== stateRoots[index]) return failed(`validator ${index}: it reaches ${root ?? 'no root'}, the stored state has ${stateRoots[index]}`);
  const blocks = Number(/^blocks +(\d+)/m.exec(stdout)?.[1]);
  return { what, holds: true, detail: `validator ${index}, ${blocks} blocks, ${root}`, blocks };
}
