// Puts a Deployment's template or strategy back whole, where an apply would merge it with what somebody else has written there, or with a default.
import { isDeepStrictEqual } from 'node:util';
import { FIELD_MANAGER, TEMPLATE_MARK } from '../../api/labels.js';
import type { KubeApi } from '../../kube/kubeApi.js';
import { isKubeError } from '../../kube/kubeError.js';
import { RESOURCES, type Deployment, type KubeObject } from '../../kube/kubeObject.js';

interface Managed {
  metadata: { managedFields?: { manager?: string; operation?: string; fieldsV1?: { 'f:spec'?: Record<string, object> } }[] };
}

const isRolledBack = ({ metadata: { labels, annotations } }: KubeObject): boolean => labels?.[TEMPLATE_MARK] !== annotations?.[TEMPLATE_MARK];

export const WHOLE_FIELDS = ['strategy', 'template'];

/** Those of the fields that it states, in one write. An apply has to follow, which makes its fields the operator's again. */
export async function replaceWhole(api: Pick<KubeApi, 'patch'>, wanted: KubeObject, fields: readonly string[]): Promise<void> {
  const { metadata: { name, namespace }, spec } = wanted as Deployment;
  const stated = fields.filter((field) => field in spec);
  const replace = (values: [path: string, value: unknown][]) =>
    api.patch<Managed>(RESOURCES.Deployment.path(name, namespace), 'application/json-patch+json', values.map(([path, value]) => ({ op: 'replace', path, value })), { fieldManager: FIELD_MANAGER, fieldValidation: 'Strict' });
  const { managedFields = [] } = (await replace(stated.map((field) => [`/spec/${field}`, spec[field]]))).metadata;
  // No apply takes out what another writer has too, and this very patch counts as one.
  const kept = managedFields.filter(({ manager, operation, fieldsV1 }) => (manager === FIELD_MANAGER && operation === 'Apply') || !stated.some((field) => fieldsV1?.['f:spec']?.[`f:${field}`]));
  await replace([['/metadata/managedFields', kept]]);
}

/** The template after a rollback, which leaves the strategy as it is; all of one that is adopted. Without our label that is not in the copy of the cluster, which `known` is of. */
export async function fieldsOfOthers(api: Pick<KubeApi, 'get'>, wanted: KubeObject, known: KubeObject | undefined): Promise<string[]> {
  const { metadata: { name, namespace }, spec } = wanted as Deployment;
  const live = known ?? (await api.get<KubeObject>(RESOURCES.Deployment.path(name, namespace)).catch((error: unknown) => {
    if (!isKubeError(error, 'NotFound')) throw error;
  }));
  if (!live) return [];
  if ((live.metadata.ownerReferences ?? []).length > 0) return known !== undefined && isRolledBack(known) ? ['template'] : [];
  return isDeepStrictEqual((live as Deployment).spec['selector'], spec['selector']) ? WHOLE_FIELDS : [];
}
