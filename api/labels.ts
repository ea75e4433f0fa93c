// Every name this project puts into Kubernetes objects: group, labels, annotations, finalizer, scheduler and field manager.

export const GROUP = 'enc.metanode.io';
export const VERSION = 'v1alpha1';
export const API_VERSION = `${GROUP}/${VERSION}`;

export const KINDS = ['EncCluster', 'Workload', 'Agreement', 'BisoPolicy', 'TrafficRule', 'PolicyException', 'Proposal', 'Dispute'] as const;
export type Kind = (typeof KINDS)[number];
export const PLURALS: Readonly<Record<Kind, string>> = {
  EncCluster: 'encclusters',
  Workload: 'workloads',
  Agreement: 'agreements',
  BisoPolicy: 'bisopolicies',
  TrafficRule: 'trafficrules',
  PolicyException: 'policyexceptions',
  Proposal: 'proposals',
  Dispute: 'disputes',
};

export const LABELS = {
  /** Name of the EncCluster that enforces the pod's namespace. */
  cluster: `${GROUP}/cluster`,
  /** Name of the Workload that owns a pod, Deployment or Job. */
  workload: `${GROUP}/workload`,
  dataClassification: `${GROUP}/data-classification`,
  dataRegion: `${GROUP}/data-region`,
  operationType: `${GROUP}/operation-type`,
  /** Pods of one name in a namespace are placed together or not at all; needs the annotation podGroupSize. */
  podGroup: `${GROUP}/pod-group`,
  /** On a namespace: 'true' puts it under enforcement, where an EncCluster's default selector is used. */
  enforced: `${GROUP}/enforced`,
  /** On a namespace: the party of Agreements whose data is processed there. */
  party: `${GROUP}/party`,
  /** On a node: 'real' where containers really run. */
  nodeRuntime: 'enc.metanode.io/runtime',
  /** On a node: what its cluster calls the place, as a cloud's eu-west-1. */
  region: 'topology.kubernetes.io/region',
  zone: 'topology.kubernetes.io/zone',
} as const;

/** On every namespace, kept there by Kubernetes: its name. */
export const NAME_LABEL = 'kubernetes.io/metadata.name';

/** On every committed node, kept there by the operator: where it stands as its commitment attests it, and until there is one, as PLACE_LABELS say. Pods pin a region by it on any cluster. */
export const COMMITTED_LABELS = {
  region: `${GROUP}/region`,
  zone: `${GROUP}/zone`,
} as const;

/** On a node, by an administrator: where it stands. The API server lets no kubelet set labels of this prefix. */
export const PLACE_LABELS = {
  region: `${GROUP}.node-restriction.kubernetes.io/region`,
  /** Optional. */
  zone: `${GROUP}.node-restriction.kubernetes.io/zone`,
} as const;

/** Key of a taint with which a node may come; the operator takes it off when pods can be placed there. */
export const STARTUP_TAINT = `${GROUP}/uncommitted`;

/** Labels of nodes by which policies and EncClusters know the committed region (docs/operations/nodes.md). */
export const REGION_LABELS: readonly string[] = [LABELS.region, COMMITTED_LABELS.region, PLACE_LABELS.region];

/** On pods, written by the operator alone: what it enforces while they run. */
export const RUNTIME_LABELS = {
  /** Region of its node, as the commitment attests it: what NetworkPolicies select by. */
  region: `runtime.${GROUP}/region`,
  /** 'true': its connections are cut. */
  cut: `runtime.${GROUP}/cut`,
  /** uid of the ReplicaSet that makes the pod in its place. */
  moving: `runtime.${GROUP}/moving`,
} as const;

/** A pod that names it in spec.readinessGates is not ready while it is cut off. */
export const CONNECTED_GATE = `runtime.${GROUP}/connected`;

/** Names of the operator's NetworkPolicies: the one that cuts pods off, and how those begin that limit flows. */
export const CUT_POLICY = 'enc-cut';
export const FLOWS_POLICY_PREFIX = 'enc-flows-';

/** Whether the operator has cut the pod off. */
export const isCut = ({ metadata }: { metadata: { labels?: Readonly<Record<string, string>> | undefined } }): boolean => metadata.labels?.[RUNTIME_LABELS.cut] === 'true';

/** Comma-separated lists; on pods. */
export const ANNOTATIONS = {
  destinationRegions: `${GROUP}/destination-regions`,
  regulations: `${GROUP}/regulations`,
  agreements: `${GROUP}/agreements`,
  /** No list: how many pods of the group have to be there before any is placed. */
  podGroupSize: `${GROUP}/pod-group-size`,
} as const;

/**
 * On a Service without spec.selector: the chain shares its calls. The labels of its pods, as app=api,tier=web; or 'ledger', for whatever endpoints
 * the agents of nodes have announced of it.
 */
export const ENDPOINTS_ANNOTATION = `${GROUP}/endpoints`;

/**
 * On a Workload's Deployment, as a label and as an annotation: a hash of the template that it was given. `kubectl rollout undo` brings back
 * the annotations of a former one and leaves the labels. Not in the template, where it would replace the pods that run without it.
 */
export const TEMPLATE_MARK = `${GROUP}/template`;
/** On the operator's EndpointSlices, as an annotation: a hash of their endpoints and ports. */
export const SLICE_MARK = `${GROUP}/content`;
/** On a Workload's Job, as an annotation: the generation of the Workload that it was made of. */
export const GENERATION_MARK = `${GROUP}/generation`;
/** On a resource of this project, as an annotation: a number that the operator adds to its generation for the ledger, after a backup has set that back. */
export const GENERATION_OFFSET = `${GROUP}/generation-offset`;

/** A user in group enc.metanode.io:region:EU receives data in the EU: where exec, attach and port-forward carry a pod's data to. */
export const REGION_GROUP = `${GROUP}:region:`;

/** Held by an object until the chain has finalised its removal. */
export const FINALIZER = `${GROUP}/mainnet`;
export const SCHEDULER_NAME = 'enc-scheduler';
/** What Kubernetes writes where nobody chose one. */
export const DEFAULT_SCHEDULER = 'default-scheduler';
export const FIELD_MANAGER = 'enc-operator';
/** Namespace of the mainnet's own programs. */
export const SYSTEM_NAMESPACE = 'enc-system';
/** Namespaces in which nothing is enforced, by name only. */
export const EXEMPT_NAMESPACES: readonly string[] = ['kube-system', 'kube-public', 'kube-node-lease', SYSTEM_NAMESPACE];
/** Where what a cluster needs to start runs: nothing there waits for an answer. */
export const CONTROL_PLANE_NAMESPACES: readonly string[] = ['kube-system', SYSTEM_NAMESPACE];

/** Openings of the commitments that stand for persons' names in receipts: deleting one there erases the name. */
export const PERSONAL_NAMESPACE = 'enc-personal';
export const PERSONAL_LABEL = `${GROUP}/personal`;
export const PERSONAL_SECRET_TYPE = `${GROUP}/personal-name`;

export const REGIONS = ['US', 'EU', 'APAC', 'Global'] as const;
/** The regions in which a node can stand. */
export const PLACES: readonly string[] = REGIONS.filter((region) => region !== 'Global');
export const CLASSIFICATIONS = ['Public', 'Internal', 'Confidential', 'Restricted'] as const;
export const OPERATION_TYPES = ['Process', 'Store', 'Transfer', 'Replicate', 'Analyze'] as const;

/** Kubernetes' labels of an EndpointSlice. */
export const SLICE_LABELS = { service: 'kubernetes.io/service-name', managedBy: 'endpointslice.kubernetes.io/managed-by' } as const;
/** What the names of the operator's EndpointSlices of a Service begin with. */
export const slicePrefix = (service: string): string => `${service}-enc-`;
