// What the validators' own status says against a step of a rollout, or against fewer pods. Pods do not show it: a member may have none, and those of a halted chain are ready.
import type { NodeStatus } from '../../../chain/node/api/context.js';
import { nodeStatusAnswer } from '../../../chain/node/nodeStatusAnswer.js';
import { faulty, quorum } from '../../../receipts/quorum.js';
import { askMember } from './askMember.js';
import { endpointsOf } from './check.js';
import type { ClusterSettings } from './settings.js';

export type Standing = Pick<NodeStatus, 'height' | 'index' | 'validators' | 'halted'> & { quorum: number };
/** Undefined when the validator in that pod does not answer. */
export type StandingOf = (pod: string) => Promise<Standing | undefined>;

const BRING_BACK = 'Bring back who is missing; if validators.replicas was lowered, as by a rollback, raise it again (docs/operations/README.md#roll-back)';

export const standingsIn = (settings: ClusterSettings): StandingOf => async (pod) => {
  const endpoint = endpointsOf(settings).find(({ name }) => name === pod);
  const status = endpoint && (await askMember(endpoint.url, '/v1/status', nodeStatusAnswer));
  // Version 0.1.0 does not say its quorum.
  return status && { ...status, quorum: status.quorum ?? quorum(status.validators.length, settings.finalityThreshold) };
};

/** Blocks; who is further behind is catching up, and does not vote. */
const FAR_BEHIND = 100;
const missingOf = ({ validators, height }: Standing): string[] =>
  validators.filter(({ connected, lastHeight }) => !connected || (lastHeight ?? height) < height - FAR_BEHIND).map(({ address }) => address);

const spare = (standing: Standing) => standing.validators.length - missingOf(standing).length - standing.quorum;
const whoIsMissing = (standing: Standing) => `${standing.quorum} of ${standing.validators.length} validators are needed, missing: ${missingOf(standing).join(', ')}`;

/** What to wait for before this ready pod is replaced, by what it says itself; undefined for nothing. */
export function beforeReplacing(pod: string, standing: Standing | undefined): string | undefined {
  if (!standing) return `${pod} to tell the Job its status, or to be deleted by hand`;
  const toleratesNone = standing.validators.length === standing.quorum;
  // A chain that is halted loses nothing, and the new template may be its cure.
  if (standing.halted || standing.index === null || toleratesNone || spare(standing) > 0) return undefined;
  return `a quorum without ${pod}: ${whoIsMissing(standing)}. ${BRING_BACK}. Or delete the pod yourself, and the chain halts until it is back`;
}

/** The same for a pod that is not ready. It may vote all the same, as one that has just fetched a block; if it does not answer or sees no quorum, nobody counts on it. */
export const beforeReplacingUnready = (pod: string, standing: Standing | undefined): string | undefined =>
  standing && spare(standing) === 0 ? beforeReplacing(pod, standing) : undefined;

/** Those with the latest blocks, an honest one among them: one that is behind may only be cut off, and `liars` can claim any height. */
function foremost(standings: readonly (Standing | undefined)[]): { ahead: Standing[]; liars: number } {
  const answers = standings.filter((standing) => standing !== undefined).toSorted((a, b) => b.height - a.height);
  const liars = answers.length === 0 ? 0 : faulty(answers.length);
  return { ahead: answers.filter(({ height }) => height >= answers[liars]!.height), liars };
}

/** Of pods that are to end, those that are members, by any of the validators with the latest blocks. */
export function votersAmong(ending: readonly string[], standings: readonly (Standing | undefined)[]): string[] {
  const members = foremost(standings).ahead.flatMap(({ validators }) => validators);
  // One that has made a new key has the start of it behind its pod's name (home.ts).
  return ending.filter((pod) => members.some(({ address }) => address === pod || address.replace(/-[0-9a-f]{8}$/, '') === pod));
}

/** What to wait for before a rollout is a success; undefined for nothing. */
export function beforeEnding(standings: readonly (Standing | undefined)[]): string | undefined {
  const { ahead, liars } = foremost(standings);
  if (ahead.length === 0) return 'a validator to tell the Job its status';
  // A chain that has yet to begin may wait long for other parties.
  if (ahead[0]!.height === 0) return undefined;
  const halted = ahead.filter((standing) => standing.halted !== null || spare(standing) < 0)[liars];
  if (!halted) return undefined;
  return spare(halted) < 0 ? `the halted chain: ${whoIsMissing(halted)}. ${BRING_BACK}` : 'the halted chain, of which a quorum is connected (docs/operations/runbooks/chain-halted.md)';
}
