// Before there are fewer validators' pods: none of those that would end may be a member.
import { setTimeout as sleep } from 'node:timers/promises';
import { CliError } from '../cliError.js';
import { votersAmong, type StandingOf } from './quorumGuard.js';

const LOOK_EVERY_MS = 500;

interface ShrinkOptions {
  standingOf: StandingOf;
  /** The network plugin lets a new pod through only after some seconds. */
  timeoutMs: number;
  print: (line: string) => void;
}

/** `pods`: those that there are, by ordinal. Rejects with CliError; not where nobody answers, for the change may be their cure. */
export async function mayShrink(pods: readonly string[], replicas: number, { standingOf, timeoutMs, print }: ShrinkOptions): Promise<void> {
  const ending = pods.slice(replicas);
  if (ending.length === 0) return print('no pod of a validator ends');
  const deadline = Date.now() + timeoutMs;
  let standings = await Promise.all(pods.map(standingOf));
  while (!standings.some(Boolean)) {
    if (Date.now() > deadline) return print(`no validator answers, so it is not known whether these still vote: ${ending.join(', ')}`);
    await sleep(LOOK_EVERY_MS);
    standings = await Promise.all(pods.map(standingOf));
  }
  const voters = votersAmong(ending, standings);
  if (voters.length === 0) return print(`none of these is a member: ${ending.join(', ')}`);
  const cure = `Keep it at ${pods.length}, or remove them from the set first (docs/operations/scale-validators.md#remove). After a rollback or --atomic, see docs/operations/README.md#roll-back`;
  throw new CliError(`validators.replicas would be ${replicas}, which ends pods that still vote: ${voters.join(', ')}. Nothing was changed. ${cure}`, 2);
}
