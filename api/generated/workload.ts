// Generated from crds/ by scripts/generate-types.ts; do not edit.

import type { ObjectMeta } from '../objectMeta.js';
import type { Classification, Condition, Light, OperationType, ReceiptReference, Region } from './shared.js';

/** A Deployment or Job whose pods run only where a quorum of validators certified that their data may be processed (agreement 1). */
export interface Workload {
  apiVersion: 'enc.metanode.io/v1alpha1';
  kind: 'Workload';
  metadata: ObjectMeta & { namespace: string };
  spec: WorkloadSpec;
  status?: WorkloadStatus;
}

export interface WorkloadSpec {
  /** Name of the EncCluster that enforces its namespace; it cannot be changed. */
  clusterRef: string;
  /** What is made of the template; it cannot be changed. */
  kind: 'Deployment' | 'Job';
  /**
   * Pods of a Deployment, or completions (all in parallel) of a Job.
   *
   * @default 1
   */
  replicas: number;
  /** How the pods of a Deployment are replaced when the template changes, as in a Deployment's own spec. */
  strategy?: RolloutStrategy;
  /** A PodTemplateSpec; labels, annotations and scheduler name are completed by the operator. */
  template: PodTemplate;
  /** Class of data, from the least to the most sensitive. */
  dataClassification: Classification;
  /** A region of data or of processing; Global matches every region where a policy or rule names it. */
  dataRegion: Region;
  /**
   * Regions the data is sent to, besides where it is processed.
   *
   * Items: A region of data or of processing; Global matches every region where a policy or rule names it.
   *
   * @default []
   */
  destinationRegions: Region[];
  /** What is done with the data. */
  operationType: OperationType;
  /** Regulations the data is under. */
  regulatoryContext: RegulatoryContext;
  /**
   * Names of the Agreements the data is processed under.
   *
   * @default []
   */
  agreementRefs: string[];
}

export interface WorkloadStatus {
  /** As on the ledger (agreement 1.3). */
  state?: 'Pending' | 'Scheduled' | 'Running' | 'Completed' | 'Failed' | 'Slashed';
  /** Green allows, Yellow allows with obligations, Red refuses. */
  light?: Light;
  /** Why it is where it is, or why it is not running. */
  message?: string;
  /** Pods that exist; of a Deployment, none that has ended or is being deleted. */
  replicas?: number;
  /** Selects its pods, for HorizontalPodAutoscalers. */
  selector?: string;
  /** Pods that are ready. */
  readyReplicas?: number;
  /** Where its pods were placed, each once; without those of a Deployment that have ended. */
  nodes?: string[];
  /** The certified placement of each pod (agreement 1.1), at most the newest hundred. */
  decisions?: WorkloadDecision[];
  observedGeneration?: number;
  /** The newest receipt about this object. */
  latestReceipt?: ReceiptReference;
  conditions?: Condition[];
}

export type PodCount = number | string;

export interface RolloutStrategy {
  /**
   * Recreate ends all old pods before it makes new ones.
   *
   * @default "RollingUpdate"
   */
  type: 'RollingUpdate' | 'Recreate';
  /** How many pods there may be above replicas, and how many fewer may be available. */
  rollingUpdate?: {
    /** A number of pods, or a percentage of replicas; 25% when absent. */
    maxSurge?: PodCount;
    /** A number of pods, or a percentage of replicas; 25% when absent. */
    maxUnavailable?: PodCount;
  };
}

export interface PodTemplateMetadata {
  /** Ignored; generators write it, as null. */
  creationTimestamp?: string | null;
  labels?: {
    [k: string]: string;
  };
  annotations?: {
    [k: string]: string;
  };
}

export interface PodTemplateContainer {
  name: string;
  image: string;
  [k: string]: unknown;
}

export interface PodTemplatePodSpec {
  /** Never allowed; pods are placed by consensus. */
  nodeName?: string;
  schedulerName?: string;
  nodeSelector?: {
    [k: string]: string;
  };
  containers: PodTemplateContainer[];
  [k: string]: unknown;
}

export interface PodTemplate {
  metadata?: PodTemplateMetadata;
  /** A PodSpec; the API server checks it when the Deployment or Job is made. */
  spec: PodTemplatePodSpec;
}

export interface RegulatoryContext {
  /**
   * For instance GDPR or PCI-DSS.
   *
   * @default []
   */
  regulations: string[];
  /** Ground on which the data is processed (GDPR Art. 6 names these). A note for readers; neither policies nor receipts have it. */
  lawfulBasis?: 'consent' | 'contract' | 'legal-obligation' | 'vital-interests' | 'public-task' | 'legitimate-interests';
}

export interface WorkloadDecision {
  pod: string;
  uid: string;
  node: string;
  /** Block that holds the decision. */
  height: number;
  /** Receipt of the placement, 32 bytes hex. */
  receiptId: string;
}
