// Tells which EncCluster, if any, enforces a namespace.
import { EXEMPT_NAMESPACES, LABELS } from '../api/labels.js';
import { compilePolicySet } from './compiledPolicySet.js';
import { selects } from './labelSelector.js';
import type { PolicySet, Violation } from './types.js';
import { guard } from './violation.js';

/** Name of the first EncCluster (by name) whose enforcedNamespaceSelector selects the namespace; null for none and for namespaces exempt by name. */
export function enforcingCluster(set: PolicySet, namespace: { name: string; labels: Record<string, string> }): string | null {
  if (EXEMPT_NAMESPACES.includes(namespace.name)) return null;
  return compilePolicySet(set).clusters.find(({ spec }) => selects(spec.enforcedNamespaceSelector, namespace.labels))?.name ?? null;
}

/** Whether its labels say that it is to be enforced, be there an EncCluster for it or not. */
export const asksForEnforcement = ({ name, labels }: { name: string; labels: Record<string, string> }): boolean => labels[LABELS.enforced] === 'true' && !EXEMPT_NAMESPACES.includes(name);

/** For a new pod of a namespace that asks for enforcement and has none: it would run unchecked, as while a backup is restored. */
export const noEncCluster = (namespace: string): Violation =>
  guard(
    'NoEncCluster',
    `namespace ${namespace} is labelled ${LABELS.enforced}=true, but no registered EncCluster selects it`,
    'apply an EncCluster that does, and wait until it is Ready; or remove the label, if nothing is to be enforced there',
  );
