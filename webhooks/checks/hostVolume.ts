// PersistentVolumes that are folders of a node: a claim on one would reach into the node as a pod's own hostPath does.
import type { Violation } from '../../policy/types.js';
import { guard } from '../../policy/violation.js';
import type { AdmissionRequest } from '../admission/review.js';
import { factsOf, type Check, type CheckContext } from './check.js';
import { holdsNobodyUp } from './enforcement.js';
import { noted } from './outside.js';

/** What is hidden in a person's folder has keys, or lets its writer log in: .ssh, .kube, .profile. [!-.0-~] is any character of a name. */
const HIDDEN_AT_HOME = '[0-9A-Za-z_][!-.0-~]*/[.][!-.0-~]+';
/** Through which a node's pods, its container runtime or its kubelet's keys are reached; and what the node itself runs, for a volume is written to. */
const REACHING = [
  ...['proc', 'sys', 'dev', 'etc', 'root', 'run', 'var/run', 'var/log', 'var/spool/cron'],
  ...['bin', 'boot', 'lib', 'lib64', 'sbin', 'usr', 'opt/bin', 'opt/cni', 'opt/containerd', 'home/kubernetes'],
  ...[`home/${HIDDEN_AT_HOME}`, `var/home/${HIDDEN_AT_HOME}`, 'var/roothome', 'var/usrlocal', 'sysroot', 'ostree'],
  ...['(?:current|x?[0-9]+)', 'common/run', 'common/var'].map((folder) => `var/snap/microk8s/${folder}`),
  ...['cloud/scripts', 'kubelet', 'containerd', 'docker', 'containers', 'crio', 'cni', 'etcd', 'k0s', 'kubernetes', 'minikube', 'rancher/rke2', 'rancher/k3s/agent', 'rancher/k3s/data', 'rancher/k3s/server'].map((folder) => `var/lib/${folder}`),
];
const above = (folder: string) => folder.split('/').slice(0, -1).map((_part, index, parts) => parts.slice(0, index + 1).join('/'));
/** As the kernel reads a path: //, /./ and / are one. */
const TO = '/(?:[.]?/)*';
const FROM = '^(?:[.]?/)*';
const oneOf = (folders: readonly string[]) => `${FROM}(?:${folders.map((folder) => folder.replaceAll('/', TO)).join('|')})`;

/** Of paths that lead there, or are above it. In the syntax that CEL and JavaScript share: the API server asks about no other volume, so that no provisioner waits for an answer. */
export const REACHING_PATH = ['^[./]*$', '(?:^|/)[.][.](?:/|$)', `${oneOf([...new Set(REACHING.flatMap(above))])}[./]*$`, `${oneOf(REACHING)}(?:/|$)`].join('|');
/** PATH_MAX. JavaScript takes the square of a path's length to test it. */
const LONGEST_PATH = 4_096;
export const isReaching = (path: string): boolean => path.length > LONGEST_PATH || new RegExp(REACHING_PATH).test(path);

interface Volume {
  hostPath?: { path?: string };
  local?: { path?: string };
  claimRef?: { namespace?: string; name?: string };
}
const volumeOf = (object: AdmissionRequest['object']) => (object?.spec ?? {}) as Volume;
const pathOf = ({ hostPath, local }: Volume) => hostPath?.path ?? local?.path;

/** Whom it is for is asked when it is made, and when somebody else gets it. */
function guardsOf({ object, oldObject }: AdmissionRequest, context: CheckContext): Violation[] {
  const volume = volumeOf(object);
  const path = pathOf(volume);
  const claimant = volume.claimRef?.namespace;
  if (path === undefined || !isReaching(path)) return [];
  if (oldObject !== null && volumeOf(oldObject).claimRef?.namespace === claimant) return [];
  const message = `${path} of a node reaches into the pods that were placed there under a verdict`;
  // Of the pod that mounts it, nobody would see that it has the node.
  if (claimant !== undefined && holdsNobodyUp(claimant, context)) return [noted(guard('HostAccess', message, ''))];
  return [guard('HostAccess', message, 'name another folder; or state in spec.claimRef a claim of kube-system, or of a namespace that the chart\'s webhooks.hostNamespaces (--host-namespaces) names')];
}

export const checkHostVolume: Check = (request, context) => {
  const guards = context.client.policySet().clusters.length === 0 ? [] : guardsOf(request, context);
  if (guards.length === 0) return Promise.resolve(null);
  const { name, uid = '' } = request.object?.metadata ?? {};
  const object = { kind: 'PersistentVolume', namespace: '', name: request.name || name || 'unnamed', uid, specHash: '' };
  return Promise.resolve(factsOf(request, context, { namespace: { name: '', labels: {} }, object, guards }));
};
