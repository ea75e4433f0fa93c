// The verdict on a manifest: on its pod, and on each node that it could run on where nodes are given.
import { REGIONS } from '../../../api/labels.js';
import { compilePolicySet } from '../../../policy/compiledPolicySet.js';
import { evaluate, pinnedTo } from '../../../policy/evaluate.js';
import type { NodeFacts, PolicySet, Verdict } from '../../../policy/types.js';
import type { Asked } from './questionsOf.js';

export interface Judged extends Pick<Asked, 'file' | 'object' | 'skipped'> {
  verdict: Verdict;
}

/** Of the nodes' verdicts the first that allows, and else the first: where none will do, that one says why. */
function onNodes(set: PolicySet, { facts }: Asked, nodes: readonly NodeFacts[]): Verdict | undefined {
  const { pod } = facts;
  if (!pod) return undefined;
  const pinned = pod.pinnedRegions;
  const candidates = nodes.filter(({ region }) => pinned === null || pinned.includes(region));
  const verdicts = candidates.map((node) => evaluate(set, pinnedTo(node.region, facts), { node }));
  return verdicts.find(({ decision }) => decision === 'allow') ?? verdicts[0];
}

/** Placement asks again for each node: what is refused in every region would be let in and then wait for ever. */
function placedNowhere(set: PolicySet, { facts }: Asked): string[] {
  const { pod } = facts;
  if (!pod) return [];
  const regions = pod.pinnedRegions ?? REGIONS.filter((region) => region !== 'Global');
  const verdicts = regions.map((region) => evaluate(set, pinnedTo(region, facts)));
  return verdicts.some(({ decision }) => decision === 'allow') ? [] : [`it would be let in, and then wait, for no region is allowed: ${verdicts[0]!.message}`];
}

/** Only a warning, for a node that suits it may yet be committed. */
function onNoNode(set: PolicySet, asked: Asked, committed: readonly NodeFacts[]): string[] {
  const { pod, data } = asked.facts;
  if (!pod) return [];
  if (committed.length === 0) return data && compilePolicySet(set).asksForNode(data) ? ['rules about nodes were not asked, for no node is known in a region where it may run: add Nodes to the files'] : [];
  const verdict = onNodes(set, asked, committed);
  if (verdict?.decision === 'allow') return [];
  return [`it would be let in, and then wait, for no committed node is ${verdict ? `allowed: ${verdict.message}` : 'in a region that it is pinned to'}`];
}

/** `nodes`: of the files. `committed`: of the chain, asked where the files have none for it. */
export function judge(set: PolicySet, asked: Asked, nodes: readonly NodeFacts[], committed: readonly NodeFacts[] = []): Judged {
  const verdict = evaluate(set, asked.facts);
  const { facts: _facts, warnings, ...about } = asked;
  const told = (one: Verdict, more: string[] = []): Judged => ({ ...about, verdict: { ...one, warnings: [...one.warnings, ...more, ...warnings] } });
  if (verdict.decision === 'refuse') return told(verdict);
  const placed = onNodes(set, asked, nodes);
  if (placed) return told(placed);
  const nowhere = placedNowhere(set, asked);
  return told(verdict, nowhere.length > 0 ? nowhere : onNoNode(set, asked, committed));
}
