// KIND/NAME as people write it on the command line, in any of kubectl's spellings.
import { DNS_LABEL, OBJECT_NAME } from '../../api/validate/labelSyntax.js';
import { isPersonalCommitment } from '../../receipts/personalCommitment.js';
import { CliError } from '../bpci/cliError.js';

export interface ObjectName {
  kind: string;
  namespace?: string;
  name: string;
}

interface KindWords {
  kind: string;
  /** A flow has the namespace of its source, if that has one. */
  namespaced: boolean | 'maybe';
  words: readonly string[];
}
const KINDS: readonly KindWords[] = [
  { kind: 'Pod', namespaced: true, words: ['pod', 'pods', 'po'] },
  { kind: 'Binding', namespaced: true, words: ['binding', 'bindings'] },
  { kind: 'Workload', namespaced: true, words: ['workload', 'workloads', 'wl'] },
  { kind: 'Agreement', namespaced: false, words: ['agreement', 'agreements', 'agr'] },
  { kind: 'BisoPolicy', namespaced: false, words: ['bisopolicy', 'bisopolicies', 'biso'] },
  { kind: 'TrafficRule', namespaced: false, words: ['trafficrule', 'trafficrules', 'tr'] },
  { kind: 'PolicyException', namespaced: false, words: ['policyexception', 'policyexceptions', 'pex'] },
  { kind: 'Proposal', namespaced: false, words: ['proposal', 'proposals', 'prop'] },
  { kind: 'Dispute', namespaced: false, words: ['dispute', 'disputes', 'disp'] },
  { kind: 'EncCluster', namespaced: false, words: ['enccluster', 'encclusters', 'encc'] },
  { kind: 'Node', namespaced: false, words: ['node', 'nodes', 'no'] },
  { kind: 'Service', namespaced: true, words: ['service', 'services', 'svc'] },
  { kind: 'Eviction', namespaced: true, words: ['eviction', 'evictions'] },
  { kind: 'PersistentVolume', namespaced: false, words: ['persistentvolume', 'persistentvolumes', 'pv'] },
  { kind: 'CustomResourceDefinition', namespaced: false, words: ['customresourcedefinition', 'customresourcedefinitions', 'crd', 'crds'] },
  { kind: 'NetworkPolicy', namespaced: true, words: ['networkpolicy', 'networkpolicies', 'netpol'] },
  { kind: 'ValidatingWebhookConfiguration', namespaced: false, words: ['validatingwebhookconfiguration', 'validatingwebhookconfigurations'] },
  { kind: 'MutatingWebhookConfiguration', namespaced: false, words: ['mutatingwebhookconfiguration', 'mutatingwebhookconfigurations'] },
  { kind: 'PersonalName', namespaced: true, words: ['personalname', 'personalnames'] },
  { kind: 'Namespace', namespaced: false, words: ['namespace', 'namespaces', 'ns'] },
  { kind: 'Account', namespaced: false, words: ['account', 'accounts'] },
  { kind: 'Flow', namespaced: 'maybe', words: ['flow', 'flows'] },
  { kind: 'Slash', namespaced: false, words: ['slash', 'slashes'] },
];

export const isNamespace = (text: string): boolean => DNS_LABEL.test(text);
const isName = (text: string): boolean => OBJECT_NAME.test(text) || isPersonalCommitment(text);

/** Whether there can be such an object; `namespace` is '' of kinds without one. */
export const isObject = ({ kind, namespace, name }: Required<ObjectName>): boolean =>
  isName(name) && KINDS.some((known) => known.kind === kind && (namespace === '' ? known.namespaced !== true : known.namespaced !== false && isNamespace(namespace)));

/** As kubectl get -o name prints them after a kind: ours, and those of Kubernetes. */
const GROUP = /\.(enc\.metanode\.io|[a-z]+\.k8s\.io)$/;

/** Of KIND/NAME. Throws CliError. */
export function nameIn(text: string): string {
  const [word = '', ...parts] = text.split('/');
  const name = parts.join('/');
  if (!isName(name)) throw new CliError(`"${text}": "${name}" is no object name; write KIND/NAME, as ${word}/example`);
  return name;
}

/** Throws CliError naming the kinds there are, after `others` that the caller knows. `namespace` is used for namespaced kinds only. */
export function parseObjectName(text: string, namespace: string, others: readonly string[] = []): ObjectName {
  const [word = ''] = text.split('/');
  const found = KINDS.find(({ words }) => words.includes(word.toLowerCase().replace(GROUP, '')));
  if (!found) throw new CliError(`"${text}": "${word}" is no kind; write KIND/NAME with one of ${[...others, ...KINDS.map(({ words }) => words[0])].join(', ')}`);
  const hasNamespace = found.namespaced === 'maybe' ? namespace !== '' : found.namespaced;
  return { kind: found.kind, name: nameIn(text), ...(hasNamespace ? { namespace } : {}) };
}

export const showObject = ({ kind, namespace, name }: { kind: string; namespace?: string; name: string }): string =>
  `${kind} ${namespace ? `${namespace}/` : ''}${name}`;
