// The consensus core with this validator's keys, configuration and the votes of its last run.
import { votesOf } from '../consensus/consensusState.js';
import { awaitedProposal, dueRound } from '../consensus/rounds.js';
import { createSigning } from '../consensus/signing.js';
import { restore, step } from '../consensus/step.js';
import type { VoteRecord } from '../consensus/types.js';
import { ROUTINE } from '../patience.js';
import type { Block } from '../types.js';
import { blockBinding } from './blockBinding.js';
import type { NodeConfig } from './config.js';
import type { ConsensusCore } from './consensusDriver.js';
import { Moment } from './moment.js';

/**
 * A block of a chain at rest waits so long for the commits of all. Then all have the same certificate, which credits everybody: one report of it does, and nobody
 * has to verify it again. Otherwise each has the first quorum that it saw, and several are reported for each height.
 */
const LINGER_MS = 50;
/** By its text: one that only looks so delays its own block. */
const looksRoutine = (raw: string): boolean => ROUTINE.some((type) => raw.includes(`"type":"${type}"`));

/** `votes` = those of heights that are not final, in the order in which they were cast. */
export function createCore({ genesis, keys }: Pick<NodeConfig, 'genesis' | 'keys'>, votes: VoteRecord<Block>[], leafOf?: (raw: string) => Uint8Array): ConsensusCore {
  const { chainId, consensus } = genesis;
  const { blockTimeMs, baseTimeoutMs, maxTimeoutMs } = consensus;
  const crypto = createSigning<Block>({
    chainId,
    keys: { ed25519: keys.ed25519.privateKey, bls: keys.bls.privateKey },
    blockMatches: blockBinding(consensus, leafOf),
  });
  const lingerMs = ({ transactions }: Block): number => (transactions.every(looksRoutine) ? Math.min(LINGER_MS, blockTimeMs / 40) : 0);
  let state = restore<Block>({ baseTimeoutMs, maxTimeoutMs, blockIntervalMs: blockTimeMs, lingerMs, crypto }, votes);
  let due: { round: number; since: Moment } | undefined;
  return {
    get round() {
      return state.round;
    },
    get roundTimer() {
      return state.roundTimer;
    },
    awaitedProposal: () => awaitedProposal(state),
    awaitedVotes: () => {
      if (!due) return undefined;
      const { round, since } = due;
      return { since, from: [...state.set.validators.keys()].filter((validator) => votesOf(state, validator).every(({ payload }) => payload.round < round)) };
    },
    votesOf: (validator) => votesOf(state, validator),
    step: (event) => {
      const next = step(state, event);
      state = next.state;
      const round = dueRound(state);
      if (round !== due?.round) due = round === undefined ? undefined : { round, since: new Moment() };
      return next.effects;
    },
  };
}
