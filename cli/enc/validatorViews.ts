// What each validator says of itself, and what the others say of those that do not answer: informative, believed by nobody.
import type { NodeStatus } from '../../chain/node/api/context.js';
import { isCutOff } from '../../chain/node/nodeStatus.js';
import { nodeStatusAnswer } from '../../chain/node/nodeStatusAnswer.js';
import { faulty } from '../../receipts/quorum.js';
import { askMember } from '../bpci/cluster/askMember.js';

const TIMEOUT_MS = 3_000;

export interface ValidatorView {
  address: string;
  /** 'running'; 'syncing'; 'cut off' from the others, who may go on; 'not heard' by the others; 'not asked' when no endpoint of it is known and nobody speaks of it. */
  state: 'running' | 'syncing' | 'cut off' | 'not heard' | 'not asked';
  /** Highest block known of it; null when nothing is. */
  height: number | null;
  haltedSince: number | null;
}

/** A halt counts that more than f tell of, or all that can. */
export function viewsOf(addresses: readonly string[], answers: readonly NodeStatus[]): ValidatorView[] {
  const inTouch = answers.filter((answer) => !isCutOff(answer));
  const isHalted = inTouch.filter(({ halted }) => halted).length >= Math.min(faulty(addresses.length) + 1, inTouch.length);
  return addresses.map((address): ValidatorView => {
    const claims = answers.filter((answer) => answer.address === address);
    // One can be reached by two endpoints, and one can speak under the name of another.
    const own = claims.find((claim) => !claim.syncing && !isCutOff(claim)) ?? claims[0];
    if (own && isCutOff(own)) return { address, state: 'cut off', height: own.height, haltedSince: null };
    if (own) return { address, state: own.syncing ? 'syncing' : 'running', height: own.height, haltedSince: isHalted ? (own.halted?.since ?? null) : null };
    const heard = answers.flatMap(({ validators }) => validators.filter((validator) => validator.address === address));
    const heights = heard.flatMap(({ lastHeight }) => lastHeight ?? []);
    const state = heard.length === 0 ? 'not asked' : heard.some(({ connected }) => connected) ? 'running' : 'not heard';
    return { address, state, height: heights.length === 0 ? null : Math.max(...heights), haltedSince: null };
  });
}

/** One view for each, in their order. */
export async function askValidators(endpoints: readonly string[], addresses: readonly string[]): Promise<ValidatorView[]> {
  const answers = await Promise.all(endpoints.map((endpoint) => askMember(endpoint, '/v1/status', nodeStatusAnswer, { timeoutMs: TIMEOUT_MS })));
  return viewsOf(addresses, answers.filter((answer) => answer !== undefined));
}
