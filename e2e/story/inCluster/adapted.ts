// An example as it is applied in a cluster that others use: under a name of the story's own, about the story's namespace alone, gone with it. Pure.
import type { StoryObject } from '../clusterAccess.js';

export interface Adaptation {
  /** Where the namespaced objects go, and the only one that policies, rules and enforcement are about. */
  namespace: { name: string; uid: string };
  /** Where the examples' EU is. */
  home: string;
  /** Image, command and rights of every container. */
  container: Readonly<Record<string, unknown>>;
  /** Of this cluster's chain. */
  validators: { size: number; endpoints: readonly string[]; finalityThreshold: number };
  /** One for each telling: the chain takes no cluster and no version of an agreement twice, and no party's name with another key. */
  clusterId: string;
  /** RFC 3339. */
  agreement: { validFrom: string; validUntil: string };
}

type Fields = Record<string, unknown>;
const part = (value: unknown) => value as Fields;
const ABROAD = 'EU';
const REAL_NODE = 'enc.metanode.io/runtime';

export const namedIn = (namespace: string, name: string): string => `${namespace}-${name}`;

export const partyIn = (clusterId: string, party: string): string => `${party}-${clusterId}`;

/** The home and the EU change places. */
const moved = <T>(value: T, home: string): T =>
  JSON.parse(JSON.stringify(value), (_, text: unknown) => (text === ABROAD ? home : text === home ? ABROAD : text)) as T;

/** So that the examples themselves, which people apply first, do not select the story's pods. */
function renameApp(labels: unknown, namespace: string): void {
  const app = (labels as Record<string, string> | undefined)?.app;
  if (app !== undefined) part(labels).app = namedIn(namespace, app);
}

export function adapted(example: StoryObject, adaptation: Adaptation): StoryObject {
  const object = moved(example, adaptation.home);
  const { name, uid } = adaptation.namespace;
  const spec = part(object.spec);
  const named = (names: unknown) => (names as string[]).map((one) => namedIn(name, one));
  if (object.kind === 'Workload') {
    object.metadata.namespace = name;
    spec.clusterRef = namedIn(name, spec.clusterRef as string);
    if (spec.agreementRefs) spec.agreementRefs = named(spec.agreementRefs);
    renameApp(part(part(spec.template).metadata).labels, name);
    const pod = part(part(spec.template).spec);
    delete (pod.nodeSelector as Fields | undefined)?.[REAL_NODE];
    pod.containers = (pod.containers as Fields[]).map((container) => ({ ...container, ...adaptation.container }));
    return object;
  }
  object.metadata.name = namedIn(name, object.metadata.name);
  // Whatever becomes of the story, they go when its namespace goes.
  object.metadata.ownerReferences = [{ apiVersion: 'v1', kind: 'Namespace', name, uid }];
  clusterWide[object.kind]?.(spec, adaptation, named);
  return object;
}

const only = (namespace: string) => ({ matchLabels: { 'kubernetes.io/metadata.name': namespace } });

const clusterWide: Record<string, (spec: Fields, adaptation: Adaptation, named: (names: unknown) => string[]) => void> = {
  EncCluster(spec, { namespace, validators, clusterId }) {
    Object.assign(spec, { clusterId, enforcedNamespaceSelector: only(namespace.name), agreementBindings: [] });
    // They are only recorded. The schema takes no IPv6 address, nor more than there are members, as while new pods wait.
    const endpoints = validators.endpoints.filter((url) => !url.includes('[')).slice(0, validators.size);
    Object.assign(part(spec.validators), validators, { endpoints });
  },
  BisoPolicy(spec, { namespace }) {
    for (const rule of spec.rules as { match?: Fields & { podSelector?: Fields } }[]) {
      rule.match = { ...rule.match, namespaceSelector: only(namespace.name) };
      renameApp(rule.match.podSelector?.matchLabels, namespace.name);
    }
  },
  TrafficRule(spec, { namespace }) {
    spec.source = { ...part(spec.source), namespaceSelector: only(namespace.name) };
  },
  Agreement(spec, { agreement, clusterId }, named) {
    const terms = part(spec.terms);
    spec.agreementId = `${spec.agreementId as string}-${clusterId}`;
    for (const party of spec.parties as Fields[]) party.name = partyIn(clusterId, party.name as string);
    Object.assign(terms, agreement, { requiredPolicies: named(terms.requiredPolicies) });
  },
};
