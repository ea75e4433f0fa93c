// Generated from crds/ by scripts/generate-types.ts; do not edit.

import type { ObjectMeta } from '../objectMeta.js';
import type { Classification, Condition, ReceiptReference, Region } from './shared.js';

/** Terms signed by all parties and deployed on the ledger; immutable from then on (the plan, AgreementDeployment). */
export interface Agreement {
  apiVersion: 'enc.metanode.io/v1alpha1';
  kind: 'Agreement';
  metadata: ObjectMeta;
  spec: AgreementSpec;
  status?: AgreementStatus;
}

/** All but the signatures is hashed; each party signs that hash. It has no defaults, so that what is signed is what is stored. */
export interface AgreementSpec {
  /** Identifier of the agreement over all its versions (the plan, agreement_id). */
  agreementId: string;
  /** Version of the terms, as 1.0. */
  version: string;
  /** Who agrees; each signs. */
  parties: AgreementParty[];
  /** What may be done with which data, where and how long. */
  terms: AgreementTerms;
  /** Law that governs the agreement, as US-DE for Delaware. */
  jurisdiction: string;
  /** Agreement court that hears its disputes. */
  courtId: string;
  /** What follows a violation (agreement 4.3, 9.2). */
  enforcementRules: EnforcementRule[];
  /**
   * One for each party, over the agreement hash; the agreement stays a draft until all are there.
   *
   * @default []
   */
  signatures: AgreementSignature[];
}

export interface AgreementStatus {
  /** Draft until all parties have signed; Rejected when the ledger refused it; the others as on the ledger. */
  state?: 'Draft' | 'InForce' | 'Breached' | 'Expired' | 'Terminated' | 'Rejected';
  /** Parties whose signature is there; it is deployed when all have signed. */
  signedBy?: string[];
  /** Agreement hash, 32 bytes hex. */
  hash?: string;
  /** Block height of deployment. */
  height?: number;
  observedGeneration?: number;
  /** The newest receipt about this object. */
  latestReceipt?: ReceiptReference;
  conditions?: Condition[];
}

export interface AgreementParty {
  /** Name by which signatures refer to the party. */
  name: string;
  /** For instance controller, processor or cluster-operator. */
  role: string;
  /** Ed25519 public key, 32 bytes lower-case hex. */
  publicKey: string;
}

export interface AgreementTerms {
  /** What the data is processed for. */
  purpose: string;
  /**
   * Data classes that may be processed under it.
   *
   * Items: Class of data, from the least to the most sensitive.
   */
  classifications: Classification[];
  /**
   * Regions in which the data may be processed.
   *
   * Items: A region of data or of processing; Global matches every region where a policy or rule names it.
   */
  regions: Region[];
  /** Regulations the parties keep, as GDPR or PCI-DSS. */
  regulations: string[];
  /** First moment in force, RFC 3339. */
  validFrom: string;
  /** First moment no longer in force, RFC 3339. */
  validUntil: string;
  /** BisoPolicies that cannot be changed or removed while the agreement is in force (agreement 7.2). */
  requiredPolicies: string[];
  /** The text that the parties agreed on, by the name of a required policy, as that BisoPolicy's status.hash. The agreement does not come into force while the ledger has another. Written by kubectl enc agreement sign --policies. */
  policyHashes?: {
    [k: string]: string;
  };
  /** The only metadata.name under which it comes into force, for policies match agreements by that. Written by kubectl enc agreement sign --policies. */
  name?: string;
  /** The only chain on which it comes into force, as its genesis names it. Without it, any. */
  chainId?: string;
  /** Most replicas of one workload under the agreement. */
  maxReplicas?: number;
}

export interface EnforcementRule {
  /** For instance resource_fraud (agreement 4.3). */
  violation: string;
  /** For pods of an agreement that is not in force any more: notify only reports them, suspend cuts their connections, terminate removes them. Nothing carries out slash. */
  action: 'notify' | 'suspend' | 'terminate' | 'slash';
  /** Share of the stake that is slashed, in percent. */
  penaltyPercent?: number;
}

export interface AgreementSignature {
  /** Name of the party. */
  party: string;
  /** Ed25519 over 'enc-agreement-v1', a zero byte and the agreement hash; 64 bytes lower-case hex. */
  signature: string;
}
