// Before the chart is uninstalled: takes away what its programs made themselves and what would block others once nobody answers for it.
import { FINALIZER, GROUP, KINDS, PLURALS, VERSION } from '../../../api/labels.js';
import { MANAGED_SELECTOR } from '../../../operator/enforcement/networkPolicies.js';
import type { KubeApi } from '../../../kube/kubeApi.js';
import { KubeError } from '../../../kube/kubeError.js';
import type { Place } from './publication.js';

const WEBHOOKS = 'enc-mainnet';
const NETWORK_POLICIES = '/apis/networking.k8s.io/v1';
const CONFIGURATIONS = ['mutatingwebhookconfigurations', 'validatingwebhookconfigurations', 'mutatingadmissionpolicybindings', 'mutatingadmissionpolicies'];
/** Field managers that apply a rendered chart whole, and so make its hooks at an installation. Those that uninstall cannot be listed: each program with Helm in it has its own name. */
const KNOWS_NO_HOOKS = /^(?:kubectl(?:-|$)|kustomize-controller$)/;

interface Item {
  metadata: { name: string; namespace?: string; finalizers?: string[]; managedFields?: { manager: string; fieldsV1?: { 'f:spec'?: { 'f:template'?: object } } }[] };
}

/**
 * `bindings`: ClusterRoleBindings of the operator and the webhooks. Without them neither can write again what is taken away here.
 * `release`: Helm removes the objects of its last revision alone, and a Job that stays fails the next installation.
 * `job`: the one that runs this. Nothing is done unless it was made as a hook.
 * Every step can be repeated.
 */
export async function leave(api: KubeApi, { bindings = [], release, job }: { bindings?: readonly string[]; release?: Place; job?: Place }, print: (line: string) => void): Promise<void> {
  const why = job && (await whyNoHook(api, job));
  if (why) return print(`nothing is removed, for this is no uninstallation: ${why}. Render the chart with --no-hooks --skip-tests (docs/operations/README.md#rendered-manifests)`);
  for (const binding of bindings) await remove(api, `/apis/rbac.authorization.k8s.io/v1/clusterrolebindings/${binding}`);
  for (const kind of CONFIGURATIONS) await remove(api, `/apis/admissionregistration.k8s.io/v1/${kind}/${WEBHOOKS}`);
  print('admission goes on without the webhooks');
  // They name pods by labels that the operator gives: those that come later would be cut off.
  const { items } = await api.get<{ items: Item[] }>(`${NETWORK_POLICIES}/networkpolicies`, { labelSelector: MANAGED_SELECTOR });
  for (const { metadata } of items) await remove(api, `${NETWORK_POLICIES}/namespaces/${metadata.namespace}/networkpolicies/${metadata.name}`);
  if (items.length > 0) print(`${items.length} NetworkPolicies of traffic rules are gone`);
  for (const kind of KINDS) {
    const base = `/apis/${GROUP}/${VERSION}`;
    const list = await orNothing(api.get<{ items: Item[] }>(`${base}/${PLURALS[kind]}`));
    const held = (list?.items ?? []).filter(({ metadata }) => metadata.finalizers?.includes(FINALIZER));
    for (const { metadata } of held) {
      const at = metadata.namespace === undefined ? base : `${base}/namespaces/${metadata.namespace}`;
      const finalizers = metadata.finalizers!.filter((one) => one !== FINALIZER);
      await orNothing(api.patch(`${at}/${PLURALS[kind]}/${metadata.name}`, 'application/merge-patch+json', { metadata: { finalizers } }));
    }
    if (held.length > 0) print(`${held.length} ${PLURALS[kind]} can be deleted without the operator`);
  }
  if (release) await removeGenesisJobs(api, release);
}

async function whyNoHook(api: KubeApi, { namespace, name }: Place): Promise<string | undefined> {
  const [job] = (await api.get<{ items: Item[] }>(`/apis/batch/v1/namespaces/${namespace}/jobs`, { fieldSelector: `metadata.name=${name}` })).items;
  if (!job) return `the Job ${name} is gone`;
  const maker = job.metadata.managedFields?.find(({ manager, fieldsV1 }) => KNOWS_NO_HOOKS.test(manager) && fieldsV1?.['f:spec']?.['f:template']);
  return maker && `the Job ${name} was made by ${maker.manager}`;
}

async function removeGenesisJobs(api: KubeApi, { namespace, name }: Place): Promise<void> {
  const jobs = `/apis/batch/v1/namespaces/${namespace}/jobs`;
  const { items } = await api.get<{ items: Item[] }>(jobs, { labelSelector: `app.kubernetes.io/instance=${name},app.kubernetes.io/component=genesis` });
  for (const { metadata } of items) await orNothing(api.delete(`${jobs}/${metadata.name}`, { propagationPolicy: 'Background' }));
}

const remove = (api: KubeApi, path: string) => orNothing(api.delete(path));

/** What is gone already is as it should be. */
async function orNothing<T>(asked: Promise<T>): Promise<T | undefined> {
  try {
    return await asked;
  } catch (error) {
    if (error instanceof KubeError && error.status === 404) return undefined;
    throw error;
  }
}
