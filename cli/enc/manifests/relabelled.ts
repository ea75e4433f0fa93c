// The labels that namespaces have once the files are applied, and the changes of them that the webhooks would refuse. Pure.
import type { PolicySet } from '../../../policy/types.js';
import { relabellingGuards } from '../../../webhooks/checks/namespace.js';

type ByNamespace = ReadonlyMap<string, Record<string, string>>;

/** `there`: as the cluster has them, whose webhooks ask `set`. Where a change is refused they stay, and one sentence says why. */
export function relabelled(set: PolicySet | undefined, there: ByNamespace, own: ByNamespace): { labels: ByNamespace; refused: string[] } {
  const labels = new Map(there);
  const refused: string[] = [];
  for (const [name, given] of own) {
    const before = there.get(name);
    // Applying leaves the labels that others gave a namespace.
    const after = { ...before, ...given };
    const guards = set && before ? relabellingGuards(set, name, { metadata: { labels: before } }, { metadata: { labels: after } }) : [];
    if (guards.length === 0) labels.set(name, after);
    refused.push(...guards.map((guard) => `the cluster would refuse to change Namespace ${name} (${guard.name}): ${guard.message}`));
  }
  return { labels, refused };
}
