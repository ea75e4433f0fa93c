// Generated from crds/ by scripts/generate-types.ts; do not edit.

import type { Kind } from '../labels.js';
import type { SpecSchema } from '../specSchema.js';

const AgreementParty: SpecSchema = {
  type: 'object',
  required: ['name', 'role', 'publicKey'],
  properties: {
    name: { type: 'string', maxLength: 63, pattern: '^[a-z0-9]([a-z0-9-]*[a-z0-9])?$' },
    role: { type: 'string', minLength: 1, maxLength: 63 },
    publicKey: { type: 'string', maxLength: 64, pattern: '^[0-9a-f]{64}$' },
  },
  additionalProperties: false,
};

const Classification: SpecSchema = { type: 'string', enum: ['Public', 'Internal', 'Confidential', 'Restricted'] };

const Region: SpecSchema = { type: 'string', enum: ['US', 'EU', 'APAC', 'Global'] };

const AgreementTerms: SpecSchema = {
  type: 'object',
  required: ['purpose', 'classifications', 'regions', 'regulations', 'validFrom', 'validUntil', 'requiredPolicies'],
  properties: {
    purpose: { type: 'string', minLength: 1, maxLength: 1024 },
    classifications: { type: 'array', minItems: 1, maxItems: 4, items: Classification },
    regions: { type: 'array', minItems: 1, maxItems: 4, items: Region },
    regulations: { type: 'array', maxItems: 32, items: { type: 'string', maxLength: 32, pattern: '^[A-Z][A-Z0-9-]{1,31}$' } },
    validFrom: { type: 'string', format: 'date-time', maxLength: 40 },
    validUntil: { type: 'string', format: 'date-time', maxLength: 40 },
    requiredPolicies: { type: 'array', maxItems: 64, items: { type: 'string', maxLength: 253, pattern: '^[a-z0-9]([a-z0-9.-]*[a-z0-9])?$' } },
    policyHashes: { type: 'object', maxProperties: 64, additionalProperties: { type: 'string', maxLength: 64, pattern: '^[0-9a-f]{64}$' } },
    name: { type: 'string', maxLength: 253, pattern: '^[a-z0-9]([a-z0-9.-]*[a-z0-9])?$' },
    chainId: { type: 'string', minLength: 1, maxLength: 128 },
    maxReplicas: { type: 'integer', minimum: 1, maximum: 10000 },
  },
  additionalProperties: false,
};

const EnforcementRule: SpecSchema = {
  type: 'object',
  required: ['violation', 'action'],
  properties: {
    violation: { type: 'string', maxLength: 64, pattern: '^[a-z][a-z0-9_]{1,63}$' },
    action: { type: 'string', enum: ['notify', 'suspend', 'terminate', 'slash'] },
    penaltyPercent: { type: 'integer', minimum: 1, maximum: 100 },
  },
  additionalProperties: false,
};

const AgreementSignature: SpecSchema = {
  type: 'object',
  required: ['party', 'signature'],
  properties: {
    party: { type: 'string', maxLength: 63, pattern: '^[a-z0-9]([a-z0-9-]*[a-z0-9])?$' },
    signature: { type: 'string', maxLength: 128, pattern: '^[0-9a-f]{128}$' },
  },
  additionalProperties: false,
};

const ExceptionApprover: SpecSchema = {
  type: 'object',
  required: ['name', 'publicKey'],
  properties: {
    name: { type: 'string', maxLength: 63, pattern: '^[a-z0-9]([a-z0-9-]*[a-z0-9])?$' },
    publicKey: { type: 'string', maxLength: 64, pattern: '^[0-9a-f]{64}$' },
  },
  additionalProperties: false,
};

const ExceptionApproval: SpecSchema = {
  type: 'object',
  required: ['approvers'],
  properties: {
    approvers: { type: 'array', minItems: 1, maxItems: 16, items: ExceptionApprover },
    required: { type: 'integer', default: 1, minimum: 1, maximum: 16 },
  },
  additionalProperties: false,
};

const LabelSelectorRequirement: SpecSchema = {
  type: 'object',
  required: ['key', 'operator'],
  properties: {
    key: { type: 'string', minLength: 1, maxLength: 317 },
    operator: { type: 'string', enum: ['In', 'NotIn', 'Exists', 'DoesNotExist'] },
    values: { type: 'array', maxItems: 32, items: { type: 'string', maxLength: 63 } },
  },
  additionalProperties: false,
};

const LabelSelector: SpecSchema = {
  type: 'object',
  properties: {
    matchLabels: { type: 'object', maxProperties: 32, additionalProperties: { type: 'string', maxLength: 63 } },
    matchExpressions: { type: 'array', maxItems: 32, items: LabelSelectorRequirement },
  },
  additionalProperties: false,
};

const OperationType: SpecSchema = { type: 'string', enum: ['Process', 'Store', 'Transfer', 'Replicate', 'Analyze'] };

const BisoMatch: SpecSchema = {
  type: 'object',
  properties: {
    podSelector: LabelSelector,
    namespaceSelector: LabelSelector,
    nodeSelector: LabelSelector,
    classifications: { type: 'array', minItems: 1, maxItems: 4, items: Classification },
    sourceRegions: { type: 'array', minItems: 1, maxItems: 4, items: Region },
    destinationRegions: { type: 'array', minItems: 1, maxItems: 4, items: Region },
    operationTypes: { type: 'array', minItems: 1, maxItems: 5, items: OperationType },
    regulations: { type: 'array', minItems: 1, maxItems: 32, items: { type: 'string', maxLength: 32, pattern: '^[A-Z][A-Z0-9-]{1,31}$' } },
    agreements: { type: 'array', minItems: 1, maxItems: 32, items: { type: 'string', maxLength: 253, pattern: '^[a-z0-9]([a-z0-9.-]*[a-z0-9])?$' } },
  },
  additionalProperties: false,
};

const BisoRequirement: SpecSchema = {
  type: 'object',
  properties: {
    regions: { type: 'array', minItems: 1, maxItems: 4, items: Region },
    agreementInForce: { type: 'boolean' },
    expression: { type: 'string', minLength: 1, maxLength: 2048 },
  },
  additionalProperties: false,
};

const Clause: SpecSchema = {
  type: 'object',
  required: ['text'],
  properties: {
    text: { type: 'string', minLength: 1, maxLength: 1024 },
    regulation: { type: 'string', maxLength: 32, pattern: '^[A-Z][A-Z0-9-]{1,31}$' },
    article: { type: 'string', minLength: 1, maxLength: 64 },
    cure: { type: 'string', minLength: 1, maxLength: 512 },
  },
  additionalProperties: false,
};

const BisoRule: SpecSchema = {
  type: 'object',
  required: ['name', 'requirement', 'clause'],
  properties: {
    name: { type: 'string', maxLength: 63, pattern: '^[a-z0-9]([a-z0-9.-]*[a-z0-9])?$' },
    match: { ...BisoMatch, default: {} },
    requirement: BisoRequirement,
    clause: Clause,
  },
  additionalProperties: false,
};

const CaseEvidence: SpecSchema = {
  type: 'object',
  required: ['type'],
  properties: {
    type: { type: 'string', enum: ['receipt', 'certificate', 'state', 'record', 'testimony', 'commitment', 'disclosure'] },
    key: { type: 'string', minLength: 1, maxLength: 512 },
    value: { type: 'string', minLength: 1, maxLength: 65536 },
    text: { type: 'string', minLength: 1, maxLength: 4096 },
    hash: { type: 'string', maxLength: 64, pattern: '^[0-9a-f]{64}$' },
    salt: { type: 'string', minLength: 16, maxLength: 256 },
    content: { type: 'string', minLength: 1, maxLength: 16384 },
    bundle: { type: 'object', additionalProperties: true },
    header: { type: 'object', additionalProperties: true },
    certificate: { type: 'object', additionalProperties: true },
    proof: { type: 'object', additionalProperties: true },
  },
  additionalProperties: false,
};

const SignedFiling: SpecSchema = {
  type: 'object',
  required: ['account', 'evidence', 'serial', 'signature'],
  properties: {
    account: { type: 'string', maxLength: 64, pattern: '^[0-9a-f]{64}$' },
    evidence: CaseEvidence,
    serial: { type: 'integer', minimum: 1, maximum: 9007199254740991 },
    signature: { type: 'string', maxLength: 128, pattern: '^[0-9a-f]{128}$' },
  },
  additionalProperties: false,
};

const SignedAppeal: SpecSchema = {
  type: 'object',
  required: ['account', 'grounds', 'serial', 'signature'],
  properties: {
    account: { type: 'string', maxLength: 64, pattern: '^[0-9a-f]{64}$' },
    grounds: { type: 'string', minLength: 1, maxLength: 4096 },
    serial: { type: 'integer', minimum: 1, maximum: 9007199254740991 },
    signature: { type: 'string', maxLength: 128, pattern: '^[0-9a-f]{128}$' },
  },
  additionalProperties: false,
};

const ComplianceCertification: SpecSchema = {
  type: 'object',
  required: ['name', 'issuer', 'validUntil'],
  properties: {
    name: { type: 'string', maxLength: 32, pattern: '^[A-Z][A-Z0-9-]{1,31}$' },
    issuer: { type: 'string', minLength: 1, maxLength: 253 },
    validUntil: { type: 'string', format: 'date-time', maxLength: 40 },
  },
  additionalProperties: false,
};

const ValidatorSettings: SpecSchema = {
  type: 'object',
  required: ['size', 'endpoints'],
  properties: {
    size: { type: 'integer', minimum: 1, maximum: 100 },
    endpoints: {
      type: 'array',
      minItems: 1,
      maxItems: 100,
      items: { type: 'string', maxLength: 253, pattern: '^https?://[A-Za-z0-9.\\-]+(:[0-9]{1,5})?/?$' },
    },
    finalityThreshold: { type: 'integer', default: 67, minimum: 67, maximum: 100 },
    blockTime: { type: 'string', default: '2s', maxLength: 10, pattern: '^[1-9][0-9]{0,5}(ms|s)$' },
  },
  additionalProperties: false,
};

const RelaySettings: SpecSchema = {
  type: 'object',
  properties: {
    count: { type: 'integer', default: 0, minimum: 0, maximum: 100 },
    endpoints: {
      type: 'array',
      default: [],
      maxItems: 100,
      items: { type: 'string', maxLength: 253, pattern: '^https?://[A-Za-z0-9.\\-]+(:[0-9]{1,5})?/?$' },
    },
  },
  additionalProperties: false,
};

const PcrPolicy: SpecSchema = {
  type: 'object',
  required: ['index', 'sha256'],
  properties: {
    index: { type: 'integer', minimum: 0, maximum: 7 },
    sha256: { type: 'array', minItems: 1, maxItems: 32, items: { type: 'string', maxLength: 64, pattern: '^[0-9a-f]{64}$' } },
  },
  additionalProperties: false,
};

const AttestationDemand: SpecSchema = {
  type: 'object',
  required: ['classifications'],
  properties: {
    classifications: {
      type: 'array',
      minItems: 1,
      maxItems: 4,
      items: { type: 'string', enum: ['Public', 'Internal', 'Confidential', 'Restricted'] },
    },
    pcrs: { type: 'array', default: [], maxItems: 8, items: PcrPolicy },
    keys: { type: 'array', default: [], maxItems: 1000, items: { type: 'string', maxLength: 64, pattern: '^[0-9a-f]{64}$' } },
    maxAgeSeconds: { type: 'integer', default: 86400, minimum: 60, maximum: 31536000 },
  },
  additionalProperties: false,
};

const BreakGlass: SpecSchema = {
  type: 'object',
  required: ['approvers'],
  properties: {
    approvers: { type: 'array', minItems: 1, maxItems: 16, items: ExceptionApprover },
    required: { type: 'integer', default: 2, minimum: 1, maximum: 16 },
    maxMinutes: { type: 'integer', default: 240, minimum: 5, maximum: 720 },
  },
  additionalProperties: false,
};

const ConsensusParameters: SpecSchema = {
  type: 'object',
  properties: {
    algorithm: { type: 'string', default: 'IBFT', enum: ['IBFT'] },
    signatureScheme: { type: 'string', default: 'BLS12-381', enum: ['BLS12-381'] },
  },
  additionalProperties: false,
};

const EconomicParameters: SpecSchema = {
  type: 'object',
  properties: {
    schedulingFee: { type: 'string', default: '0.001 BPI', maxLength: 24, pattern: '^[0-9]{1,9}(\\.[0-9]{1,6})? BPI$' },
    serviceMeshFee: { type: 'string', default: '0.0001 BPI', maxLength: 24, pattern: '^[0-9]{1,9}(\\.[0-9]{1,6})? BPI$' },
    consensusFee: { type: 'string', default: '0.00001 BPI', maxLength: 24, pattern: '^[0-9]{1,9}(\\.[0-9]{1,6})? BPI$' },
    receiptFee: { type: 'string', default: '0.000001 BPI', maxLength: 24, pattern: '^[0-9]{1,9}(\\.[0-9]{1,6})? BPI$' },
  },
  additionalProperties: false,
};

const ExceptionTarget: SpecSchema = {
  type: 'object',
  required: ['kind', 'name'],
  properties: {
    kind: { type: 'string', enum: ['BisoPolicy', 'TrafficRule'] },
    name: { type: 'string', maxLength: 253, pattern: '^[a-z0-9]([a-z0-9.-]*[a-z0-9])?$' },
    rules: { type: 'array', minItems: 1, maxItems: 64, items: { type: 'string', maxLength: 63, pattern: '^[a-z0-9]([a-z0-9.-]*[a-z0-9])?$' } },
  },
  additionalProperties: false,
};

const ExceptionBreakGlass: SpecSchema = {
  type: 'object',
  required: ['cluster'],
  properties: { cluster: { type: 'string', maxLength: 253, pattern: '^[a-z0-9]([a-z0-9.-]*[a-z0-9])?$' } },
  additionalProperties: false,
};

const ExceptionScope: SpecSchema = {
  type: 'object',
  required: ['namespaces'],
  properties: {
    namespaces: { type: 'array', minItems: 1, maxItems: 16, items: { type: 'string', maxLength: 63, pattern: '^[a-z0-9]([a-z0-9-]*[a-z0-9])?$' } },
    workloads: { type: 'array', minItems: 1, maxItems: 16, items: { type: 'string', maxLength: 253, pattern: '^[a-z0-9]([a-z0-9.-]*[a-z0-9])?$' } },
    podSelector: LabelSelector,
  },
  additionalProperties: false,
};

const ExceptionApprovalSignature: SpecSchema = {
  type: 'object',
  required: ['publicKey', 'signature'],
  properties: {
    publicKey: { type: 'string', maxLength: 64, pattern: '^[0-9a-f]{64}$' },
    signature: { type: 'string', maxLength: 128, pattern: '^[0-9a-f]{128}$' },
  },
  additionalProperties: false,
};

const ExceptionWithdrawal: SpecSchema = {
  type: 'object',
  required: ['publicKey', 'signature'],
  properties: {
    publicKey: { type: 'string', maxLength: 64, pattern: '^[0-9a-f]{64}$' },
    signature: { type: 'string', maxLength: 128, pattern: '^[0-9a-f]{128}$' },
  },
  additionalProperties: false,
};

const ProtocolVersion: SpecSchema = {
  type: 'object',
  required: ['version', 'height'],
  properties: { version: { type: 'integer', minimum: 2, maximum: 1000000 }, height: { type: 'integer', minimum: 1 } },
  additionalProperties: false,
};

const ParameterChanges: SpecSchema = {
  type: 'object',
  required: ['changes', 'height'],
  properties: {
    changes: {
      type: 'object',
      minProperties: 1,
      maxProperties: 64,
      additionalProperties: { type: 'integer', minimum: 0, maximum: 9007199254740991 },
    },
    height: { type: 'integer', minimum: 1 },
  },
  additionalProperties: false,
};

const ProposedValidator: SpecSchema = {
  type: 'object',
  required: ['address', 'ed25519PublicKey', 'blsPublicKey', 'blsProofOfPossession', 'endpoint'],
  properties: {
    address: { type: 'string', minLength: 1, maxLength: 253 },
    ed25519PublicKey: { type: 'string', maxLength: 64, pattern: '^[0-9a-f]{64}$' },
    blsPublicKey: { type: 'string', maxLength: 96, pattern: '^[0-9a-f]{96}$' },
    blsProofOfPossession: { type: 'string', maxLength: 192, pattern: '^[0-9a-f]{192}$' },
    endpoint: { type: 'string', minLength: 1, maxLength: 300 },
  },
  additionalProperties: false,
};

const ValidatorAddition: SpecSchema = {
  type: 'object',
  required: ['validator'],
  properties: { validator: ProposedValidator },
  additionalProperties: false,
};

const SubjectRemoval: SpecSchema = {
  type: 'object',
  required: ['subject', 'evidence'],
  properties: {
    subject: { type: 'string', maxLength: 300, pattern: '^(node/[a-z0-9]([a-z0-9.-]*[a-z0-9])?|validator/[0-9a-f]{64})$' },
    evidence: { type: 'array', minItems: 1, maxItems: 16, items: { type: 'string', maxLength: 64, pattern: '^[0-9a-f]{64}$' } },
  },
  additionalProperties: false,
};

const AccountRights: SpecSchema = {
  type: 'object',
  required: ['account', 'roles'],
  properties: {
    account: { type: 'string', maxLength: 64, pattern: '^[0-9a-f]{64}$' },
    roles: {
      type: 'array',
      maxItems: 6,
      items: { type: 'string', enum: ['operator', 'webhook', 'node-operator', 'party', 'validator', 'identity'] },
    },
    replaces: { type: 'string', maxLength: 64, pattern: '^[0-9a-f]{64}$' },
  },
  additionalProperties: false,
};

const EmergencyMeasure: SpecSchema = {
  type: 'object',
  required: ['action'],
  properties: {
    action: { type: 'string', enum: ['HaltPlacement', 'CordonNode'] },
    node: { type: 'string', default: '', maxLength: 253, pattern: '^([a-z0-9]([a-z0-9.-]*[a-z0-9])?)?$' },
  },
  additionalProperties: false,
};

const EmergencyAnswer: SpecSchema = {
  type: 'object',
  required: ['emergency', 'keep'],
  properties: { emergency: { type: 'string', maxLength: 64, pattern: '^[0-9a-f]{64}$' }, keep: { type: 'boolean' } },
  additionalProperties: false,
};

const ProposedPolicy: SpecSchema = {
  type: 'object',
  required: ['do', 'name'],
  properties: {
    do: { type: 'string', enum: ['putPolicy', 'putRule', 'removePolicy', 'removeRule'] },
    name: { type: 'string', maxLength: 253, pattern: '^[a-z0-9]([a-z0-9.-]*[a-z0-9])?$' },
    spec: { type: 'object', additionalProperties: true },
  },
  additionalProperties: false,
};

const PolicySetChange: SpecSchema = {
  type: 'object',
  required: ['changes'],
  properties: { changes: { type: 'array', minItems: 1, maxItems: 16, items: ProposedPolicy } },
  additionalProperties: false,
};

const ClusterSuccessor: SpecSchema = {
  type: 'object',
  required: ['chainId', 'genesisHash'],
  properties: {
    chainId: { type: 'string', minLength: 1, maxLength: 128 },
    genesisHash: { type: 'string', maxLength: 64, pattern: '^[0-9a-f]{64}$' },
  },
  additionalProperties: false,
};

const ClusterTermination: SpecSchema = {
  type: 'object',
  required: ['cause'],
  properties: { cause: { type: 'string', enum: ['voluntary', 'securityBreach', 'legalProhibition'] }, successor: ClusterSuccessor },
  additionalProperties: false,
};

const ProposalContents: SpecSchema = {
  type: 'object',
  minProperties: 1,
  maxProperties: 1,
  properties: {
    protocolUpgrade: ProtocolVersion,
    securityPatch: ProtocolVersion,
    economicParameter: ParameterChanges,
    nodeAddition: ValidatorAddition,
    nodeRemoval: SubjectRemoval,
    accountRoles: AccountRights,
    emergency: EmergencyMeasure,
    emergencyConfirmation: EmergencyAnswer,
    policyChange: PolicySetChange,
    termination: ClusterTermination,
  },
  additionalProperties: false,
};

const SignedVote: SpecSchema = {
  type: 'object',
  required: ['validator', 'approve', 'serial', 'signature'],
  properties: {
    validator: { type: 'string', maxLength: 64, pattern: '^[0-9a-f]{64}$' },
    approve: { type: 'boolean' },
    serial: { type: 'integer', minimum: 1, maximum: 9007199254740991 },
    signature: { type: 'string', maxLength: 128, pattern: '^[0-9a-f]{128}$' },
  },
  additionalProperties: false,
};

const FlowEnd: SpecSchema = {
  type: 'object',
  properties: {
    podSelector: LabelSelector,
    namespaceSelector: LabelSelector,
    regions: { type: 'array', minItems: 1, maxItems: 4, items: Region },
    classifications: { type: 'array', minItems: 1, maxItems: 4, items: Classification },
  },
  additionalProperties: false,
};

const Light: SpecSchema = { type: 'string', enum: ['Green', 'Yellow', 'Red'] };

const TimeWindow: SpecSchema = {
  type: 'object',
  required: ['from', 'to'],
  properties: {
    from: { type: 'string', maxLength: 5, pattern: '^([01][0-9]|2[0-3]):[0-5][0-9]$' },
    to: { type: 'string', maxLength: 5, pattern: '^([01][0-9]|2[0-3]):[0-5][0-9]$' },
  },
  additionalProperties: false,
};

const TrafficConditions: SpecSchema = {
  type: 'object',
  properties: {
    encrypted: { type: 'boolean' },
    healthy: { type: 'boolean' },
    maxRequestsPerSecond: { type: 'integer', minimum: 1, maximum: 1000000000 },
    maxBytesPerSecond: { type: 'integer', minimum: 1, maximum: 1000000000000000 },
    minimumBudget: { type: 'string', maxLength: 24, pattern: '^[0-9]{1,9}(\\.[0-9]{1,6})? BPI$' },
    timeWindow: TimeWindow,
    expression: { type: 'string', minLength: 1, maxLength: 2048 },
  },
  additionalProperties: false,
};

const TrafficObligation: SpecSchema = {
  type: 'object',
  required: ['type'],
  properties: {
    type: { type: 'string', enum: ['encrypt', 'rate-limit', 'notify', 'second-approval', 'expire'] },
    parameters: { type: 'object', default: {}, maxProperties: 16, additionalProperties: { type: 'string', maxLength: 253 } },
  },
  additionalProperties: false,
};

const PodCount: SpecSchema = { minimum: 0, maximum: 10000, pattern: '^(100|[1-9]?[0-9])%$', type: ['integer', 'string'] };

const RolloutStrategy: SpecSchema = {
  type: 'object',
  properties: {
    type: { type: 'string', default: 'RollingUpdate', enum: ['RollingUpdate', 'Recreate'] },
    rollingUpdate: { type: 'object', properties: { maxSurge: PodCount, maxUnavailable: PodCount }, additionalProperties: false },
  },
  additionalProperties: false,
};

const PodTemplateMetadata: SpecSchema = {
  type: 'object',
  properties: {
    creationTimestamp: { type: 'string', maxLength: 32, nullable: true },
    labels: { type: 'object', maxProperties: 64, additionalProperties: { type: 'string', maxLength: 63 } },
    annotations: { type: 'object', maxProperties: 64, additionalProperties: { type: 'string', maxLength: 65536 } },
  },
  additionalProperties: false,
};

const PodTemplateContainer: SpecSchema = {
  type: 'object',
  required: ['name', 'image'],
  properties: { name: { type: 'string', minLength: 1, maxLength: 63 }, image: { type: 'string', minLength: 1, maxLength: 1024 } },
  additionalProperties: true,
};

const PodTemplatePodSpec: SpecSchema = {
  type: 'object',
  required: ['containers'],
  properties: {
    nodeName: { type: 'string', maxLength: 253 },
    schedulerName: { type: 'string', maxLength: 253 },
    nodeSelector: { type: 'object', maxProperties: 64, additionalProperties: { type: 'string', maxLength: 63 } },
    containers: { type: 'array', minItems: 1, maxItems: 64, items: PodTemplateContainer },
  },
  additionalProperties: true,
};

const PodTemplate: SpecSchema = {
  type: 'object',
  required: ['spec'],
  properties: { metadata: PodTemplateMetadata, spec: PodTemplatePodSpec },
  additionalProperties: false,
};

const RegulatoryContext: SpecSchema = {
  type: 'object',
  properties: {
    regulations: { type: 'array', default: [], maxItems: 32, items: { type: 'string', maxLength: 32, pattern: '^[A-Z][A-Z0-9-]{1,31}$' } },
    lawfulBasis: { type: 'string', enum: ['consent', 'contract', 'legal-obligation', 'vital-interests', 'public-task', 'legitimate-interests'] },
  },
  additionalProperties: false,
};

/** JSON Schema (draft-07) of each kind's spec, with its defaults; CEL rules are the API server's. */
export const specSchemas: Readonly<Record<Kind, SpecSchema>> = {
  Agreement: {
    type: 'object',
    required: ['agreementId', 'version', 'parties', 'terms', 'jurisdiction', 'courtId', 'enforcementRules'],
    properties: {
      agreementId: { type: 'string', maxLength: 128, pattern: '^[A-Za-z0-9]([A-Za-z0-9._:-]*[A-Za-z0-9])?$' },
      version: { type: 'string', maxLength: 32, pattern: '^[0-9]+(\\.[0-9]+){0,2}$' },
      parties: { type: 'array', minItems: 2, maxItems: 16, items: AgreementParty },
      terms: AgreementTerms,
      jurisdiction: { type: 'string', minLength: 1, maxLength: 128 },
      courtId: { type: 'string', maxLength: 128, pattern: '^[A-Za-z0-9]([A-Za-z0-9._:-]*[A-Za-z0-9])?$' },
      enforcementRules: { type: 'array', maxItems: 32, items: EnforcementRule },
      signatures: { type: 'array', default: [], maxItems: 16, items: AgreementSignature },
    },
    additionalProperties: false,
  },
  BisoPolicy: {
    type: 'object',
    required: ['enforcement', 'violationAction', 'rules'],
    properties: {
      description: { type: 'string', default: '', maxLength: 2048 },
      regions: { type: 'array', default: ['Global'], minItems: 1, maxItems: 4, items: Region },
      classifications: {
        type: 'array',
        default: ['Public', 'Internal', 'Confidential', 'Restricted'],
        minItems: 1,
        maxItems: 4,
        items: Classification,
      },
      enforcement: { type: 'string', enum: ['pre-scheduling', 'runtime', 'continuous'] },
      violationAction: { type: 'string', enum: ['reject_workload', 'migrate_workload', 'terminate_connection', 'audit'] },
      exceptionApproval: ExceptionApproval,
      rules: { type: 'array', minItems: 1, maxItems: 64, items: BisoRule },
    },
    additionalProperties: false,
  },
  Dispute: {
    type: 'object',
    required: ['category', 'remedy', 'claim'],
    properties: {
      category: { type: 'string', enum: ['Scheduling', 'Performance', 'Economic', 'Security', 'Governance'] },
      remedy: { type: 'string', enum: ['Compensation', 'ReverseSlash', 'RemoveNode', 'TerminateAgreement', 'AnnulProposal'] },
      respondent: { type: 'string', default: '', maxLength: 64, pattern: '^([0-9a-f]{64})?$' },
      subject: {
        type: 'string',
        default: '',
        maxLength: 300,
        pattern: '^((slash|agreement|proposal|validator)/[0-9a-f]{64}|node/[a-z0-9.-]{1,253})?$',
      },
      amount: { type: 'string', default: '0 BPI', maxLength: 24, pattern: '^[0-9]{1,9}(\\.[0-9]{1,6})? BPI$' },
      claim: { type: 'string', minLength: 1, maxLength: 4096 },
      evidence: { type: 'array', default: [], maxItems: 16, items: CaseEvidence },
      claimant: { type: 'string', maxLength: 64, pattern: '^[0-9a-f]{64}$' },
      serial: { type: 'integer', minimum: 1, maximum: 9007199254740991 },
      signature: { type: 'string', maxLength: 128, pattern: '^[0-9a-f]{128}$' },
      filings: { type: 'array', default: [], maxItems: 48, items: SignedFiling },
      appeals: { type: 'array', default: [], maxItems: 3, items: SignedAppeal },
    },
    additionalProperties: false,
  },
  EncCluster: {
    type: 'object',
    required: ['clusterId', 'regions', 'validators'],
    properties: {
      clusterId: { type: 'string', format: 'uuid', maxLength: 36 },
      regions: { type: 'array', minItems: 1, maxItems: 4, items: Region },
      capabilities: {
        type: 'array',
        default: [],
        maxItems: 64,
        items: { type: 'string', maxLength: 63, pattern: '^[a-z0-9]([a-z0-9.-]*[a-z0-9])?$' },
      },
      complianceCertifications: { type: 'array', default: [], maxItems: 64, items: ComplianceCertification },
      agreementBindings: {
        type: 'array',
        default: [],
        maxItems: 64,
        items: { type: 'string', maxLength: 128, pattern: '^[A-Za-z0-9]([A-Za-z0-9._:-]*[A-Za-z0-9])?$' },
      },
      validators: ValidatorSettings,
      relays: { ...RelaySettings, default: { count: 0, endpoints: [] } },
      nodeSelector: { ...LabelSelector, default: {} },
      attestation: AttestationDemand,
      minimumStake: { type: 'string', default: '500 BPI', maxLength: 24, pattern: '^[0-9]{1,9}(\\.[0-9]{1,6})? BPI$' },
      enforcedNamespaceSelector: { ...LabelSelector, default: { matchLabels: { 'enc.metanode.io/enforced': 'true' } } },
      breakGlass: BreakGlass,
      requireAgreement: { type: 'boolean', default: false },
      consensusParameters: { ...ConsensusParameters, default: {} },
      economicParameters: { ...EconomicParameters, default: {} },
    },
    additionalProperties: false,
  },
  PolicyException: {
    type: 'object',
    required: ['scope', 'reason', 'expiresAt'],
    properties: {
      targets: { type: 'array', default: [], maxItems: 16, items: ExceptionTarget },
      breakGlass: ExceptionBreakGlass,
      scope: ExceptionScope,
      reason: { type: 'string', minLength: 10, maxLength: 1024 },
      expiresAt: { type: 'string', format: 'date-time' },
      chainId: { type: 'string', minLength: 1, maxLength: 128 },
      approvals: { type: 'array', default: [], maxItems: 16, items: ExceptionApprovalSignature },
      withdrawals: { type: 'array', maxItems: 16, items: ExceptionWithdrawal },
    },
    additionalProperties: false,
  },
  Proposal: {
    type: 'object',
    required: ['title', 'content'],
    properties: {
      title: { type: 'string', minLength: 1, maxLength: 200 },
      reason: { type: 'string', maxLength: 1024, default: '' },
      content: ProposalContents,
      proposer: { type: 'string', maxLength: 64, pattern: '^[0-9a-f]{64}$' },
      serial: { type: 'integer', minimum: 1, maximum: 9007199254740991 },
      signature: { type: 'string', maxLength: 128, pattern: '^[0-9a-f]{128}$' },
      votes: { type: 'array', default: [], maxItems: 100, items: SignedVote },
    },
    additionalProperties: false,
  },
  TrafficRule: {
    type: 'object',
    required: ['light', 'clause'],
    properties: {
      priority: { type: 'integer', default: 100, minimum: 0, maximum: 1000 },
      source: { ...FlowEnd, default: {} },
      destination: { ...FlowEnd, default: {} },
      operationTypes: { type: 'array', minItems: 1, maxItems: 5, items: OperationType },
      light: Light,
      conditions: { ...TrafficConditions, default: {} },
      obligations: { type: 'array', default: [], maxItems: 8, items: TrafficObligation },
      exceptionApproval: ExceptionApproval,
      clause: Clause,
    },
    additionalProperties: false,
  },
  Workload: {
    type: 'object',
    required: ['clusterRef', 'kind', 'template', 'dataClassification', 'dataRegion'],
    properties: {
      clusterRef: { type: 'string', maxLength: 253, pattern: '^[a-z0-9]([a-z0-9.-]*[a-z0-9])?$' },
      kind: { type: 'string', enum: ['Deployment', 'Job'] },
      replicas: { type: 'integer', default: 1, minimum: 0, maximum: 10000 },
      strategy: RolloutStrategy,
      template: PodTemplate,
      dataClassification: Classification,
      dataRegion: Region,
      destinationRegions: { type: 'array', default: [], maxItems: 4, items: Region },
      operationType: { ...OperationType, default: 'Process' },
      regulatoryContext: { ...RegulatoryContext, default: {} },
      agreementRefs: {
        type: 'array',
        default: [],
        maxItems: 32,
        items: { type: 'string', maxLength: 253, pattern: '^[a-z0-9]([a-z0-9.-]*[a-z0-9])?$' },
      },
    },
    additionalProperties: false,
  },
};
