// EncClusters: what one says anew ends no namespace's enforcement and takes none from another. So a selector frees nobody, and nobody lets himself in by a cluster of his own.
import { withDefaults } from '../../api/defaults.js';
import type { EncCluster } from '../../api/index.js';
import { EXEMPT_NAMESPACES } from '../../api/labels.js';
import { enforcingCluster } from '../../policy/enforcingCluster.js';
import { selects } from '../../policy/labelSelector.js';
import { takenNamespaces } from '../../policy/takenNamespaces.js';
import type { Violation } from '../../policy/types.js';
import { guard } from '../../policy/violation.js';
import type { AdmissionRequest } from '../admission/review.js';
import type { CheckContext, Warn } from './check.js';
import { enforcementBegins, hostNamespace } from './namespace.js';

const CURE = 'select what is selected now and more, and nothing of another EncCluster; delete a namespace to end its enforcement';

export async function freedNamespaces({ object, name }: AdmissionRequest, context: CheckContext): Promise<Violation[]> {
  const { metadata, spec } = object as unknown as EncCluster;
  const namespaces = await context.namespaces();
  const taken = takenNamespaces(context.client.policySet(), { name: name || (metadata.name ?? ''), spec }, namespaces);
  const { enforcedNamespaceSelector } = withDefaults('EncCluster', spec);
  const hosts = namespaces.filter((one) => context.hostNamespaces.includes(one.name) && selects(enforcedNamespaceSelector, one.labels)).map((one) => one.name);
  return [...(taken === undefined ? [] : [guard('NamespaceLeavesEnforcement', taken, CURE)]), ...(hosts.length === 0 ? [] : [hostNamespace(hosts.join(', '))])];
}

/** What runs in the namespaces that it brings under enforcement. */
export const warnOfSelected: Warn = async ({ object }, { client, namespaces }) => {
  const { enforcedNamespaceSelector } = withDefaults('EncCluster', (object as unknown as EncCluster).spec);
  const begun = (await namespaces()).filter((one) => !EXEMPT_NAMESPACES.includes(one.name) && enforcingCluster(client.policySet(), one) === null && selects(enforcedNamespaceSelector, one.labels));
  return begun.length === 0 ? [] : enforcementBegins(begun.map(({ name }) => name));
};
