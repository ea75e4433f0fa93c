// Puts a Deployment's template back whole, where an apply would merge it with what somebody else has written there.
import { FIELD_MANAGER, TEMPLATE_MARK } from '../../api/labels.js';
import type { KubeApi } from '../../kube/kubeApi.js';
import { RESOURCES, type Deployment, type KubeObject } from '../../kube/kubeObject.js';

interface Managed {
  metadata: { managedFields?: { manager?: string; operation?: string; fieldsV1?: { 'f:spec'?: { 'f:template'?: object } } }[] };
}

export const isRolledBack = ({ metadata: { labels, annotations } }: KubeObject): boolean => labels?.[TEMPLATE_MARK] !== annotations?.[TEMPLATE_MARK];

/** An apply has to follow, which makes its fields the operator's again. */
export async function replaceTemplate(api: Pick<KubeApi, 'patch'>, wanted: KubeObject): Promise<void> {
  const { metadata: { name, namespace }, spec } = wanted as Deployment;
  const replace = (path: string, value: unknown) =>
    api.patch<Managed>(RESOURCES.Deployment.path(name, namespace), 'application/json-patch+json', [{ op: 'replace', path, value }], { fieldManager: FIELD_MANAGER, fieldValidation: 'Strict' });
  const { managedFields = [] } = (await replace('/spec/template', spec['template'])).metadata;
  // No apply takes out what another writer has too, and this very patch counts as one.
  const kept = managedFields.filter(({ manager, operation, fieldsV1 }) => (manager === FIELD_MANAGER && operation === 'Apply') || !fieldsV1?.['f:spec']?.['f:template']);
  await replace('/metadata/managedFields', kept);
}

/** Nothing is kept of what whoever made it has written into its template. */
export const isAdopted = ({ metadata }: KubeObject): boolean => (metadata.ownerReferences ?? []).length === 0;
