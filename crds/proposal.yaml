# Proposal: a change that the validators vote on (agreement 5.2), carried to the chain with the signatures that it holds.
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: proposals.enc.metanode.io
spec:
  group: enc.metanode.io
  scope: Cluster
  names:
    kind: Proposal
    listKind: ProposalList
    plural: proposals
    singular: proposal
    shortNames: [prop]
    categories: [enc]
  versions:
    - name: v1alpha1
      served: true
      storage: true
      subresources:
        status: {}
      additionalPrinterColumns:
        - { name: Kind, type: string, jsonPath: .status.kind }
        - { name: State, type: string, jsonPath: .status.state }
        - { name: Approve, type: integer, jsonPath: .status.approve }
        - { name: Reject, type: integer, jsonPath: .status.reject }
        - { name: Closes, type: string, jsonPath: .status.closesAt }
        - { name: Effect, type: string, jsonPath: .status.executesAt }
        - { name: Title, type: string, jsonPath: .spec.title, priority: 1 }
        - { name: Outcome, type: string, jsonPath: .status.outcome, priority: 1 }
        - { name: Receipt, type: string, jsonPath: .status.latestReceipt.id, priority: 1 }
        - { name: Age, type: date, jsonPath: .metadata.creationTimestamp }
      schema:
        openAPIV3Schema:
          description: What validators vote on; it carries the signatures of its proposer and of the voters, for the operator holds none of their keys.
          type: object
          required: [spec]
          properties:
            apiVersion: { type: string }
            kind: { type: string }
            metadata: { type: object }
            spec:
              type: object
              required: [title, content]
              x-kubernetes-validations:
                - rule: '!has(oldSelf.signature) || (has(self.signature) && self.signature == oldSelf.signature && self.title == oldSelf.title && self.reason == oldSelf.reason && self.proposer == oldSelf.proposer)'
                  message: 'a signed proposal cannot be changed; make another object'
                - rule: 'has(self.signature) == has(self.proposer) && has(self.signature) == has(self.serial)'
                  message: 'proposer, serial and signature come together (kubectl enc proposal sign)'
              properties:
                title: { type: string, minLength: 1, maxLength: 200, description: What it is about. }
                reason: { type: string, maxLength: 1024, default: '', description: Why. }
                content:
                  title: ProposalContents
                  description: What it does; exactly one of these.
                  type: object
                  minProperties: 1
                  maxProperties: 1
                  properties:
                    protocolUpgrade:
                      title: ProtocolVersion
                      description: Rules that all nodes run from a height on, after 7 days (5.2).
                      type: object
                      required: [version, height]
                      properties:
                        version: { type: integer, format: int64, minimum: 2, maximum: 1000000 }
                        height: { type: integer, format: int64, minimum: 1 }
                    securityPatch:
                      title: ProtocolVersion
                      description: The same at once, by 3/4+ (5.3).
                      type: object
                      required: [version, height]
                      properties:
                        version: { type: integer, format: int64, minimum: 2, maximum: 1000000 }
                        height: { type: integer, format: int64, minimum: 1 }
                    economicParameter:
                      title: ParameterChanges
                      description: Parameters of the economy, after 3 days (5.2).
                      type: object
                      required: [changes, height]
                      properties:
                        changes:
                          description: Name to new value; amounts in µBPI, times in ms.
                          type: object
                          minProperties: 1
                          maxProperties: 64
                          additionalProperties: { type: integer, format: int64, minimum: 0, maximum: 9007199254740991 }
                        height: { type: integer, format: int64, minimum: 1, description: 'In force from it on, or from the first block after the timelock.' }
                    nodeAddition:
                      title: ValidatorAddition
                      description: A new validator, by more than half (5.2).
                      type: object
                      required: [validator]
                      properties:
                        validator:
                          title: ProposedValidator
                          description: As bpci validators candidate prints it.
                          type: object
                          required: [address, ed25519PublicKey, blsPublicKey, blsProofOfPossession, endpoint]
                          properties:
                            address: { type: string, minLength: 1, maxLength: 253 }
                            ed25519PublicKey: { type: string, maxLength: 64, pattern: '^[0-9a-f]{64}$' }
                            blsPublicKey: { type: string, maxLength: 96, pattern: '^[0-9a-f]{96}$' }
                            blsProofOfPossession: { type: string, maxLength: 192, pattern: '^[0-9a-f]{192}$' }
                            endpoint: { type: string, minLength: 1, maxLength: 300, description: 'host:port of its link.' }
                    nodeRemoval:
                      title: SubjectRemoval
                      description: A node or validator goes, on evidence of its violations (5.2).
                      type: object
                      required: [subject, evidence]
                      properties:
                        subject: { type: string, maxLength: 300, pattern: '^(node/[a-z0-9]([a-z0-9.-]*[a-z0-9])?|validator/[0-9a-f]{64})$' }
                        evidence:
                          description: Ids of slashes that the court did not reverse.
                          type: array
                          minItems: 1
                          maxItems: 16
                          items: { type: string, maxLength: 64, pattern: '^[0-9a-f]{64}$' }
                    accountRoles:
                      title: AccountRights
                      description: What an account may do, and whose lost key it replaces; at once, by 3/4+.
                      type: object
                      required: [account, roles]
                      properties:
                        account: { type: string, maxLength: 64, pattern: '^[0-9a-f]{64}$', description: 'Its Ed25519 public key, hex.' }
                        roles:
                          description: All that it has from then on.
                          type: array
                          maxItems: 6
                          items: { type: string, enum: [operator, webhook, node-operator, party, validator, identity] }
                        replaces: { type: string, maxLength: 64, pattern: '^[0-9a-f]{64}$', description: 'Account whose key is lost: its balance, stake and nodes go to this one.' }
                    emergency:
                      title: EmergencyMeasure
                      description: At once by 3/4+, over by itself unless confirmed (5.2).
                      type: object
                      required: [action]
                      x-kubernetes-validations:
                        - rule: "(self.action == 'CordonNode') == (self.node != '')"
                          message: 'node: CordonNode names a node, HaltPlacement none'
                          fieldPath: .node
                      properties:
                        action: { type: string, enum: [HaltPlacement, CordonNode] }
                        node: { type: string, default: '', maxLength: 253, pattern: '^([a-z0-9]([a-z0-9.-]*[a-z0-9])?)?$' }
                    emergencyConfirmation:
                      title: EmergencyAnswer
                      description: Keeps an emergency's measure, or ends it.
                      type: object
                      required: [emergency, keep]
                      properties:
                        emergency: { type: string, maxLength: 64, pattern: '^[0-9a-f]{64}$', description: Its proposal. }
                        keep: { type: boolean }
                    policyChange:
                      title: PolicySetChange
                      description: Policies and rules; status.affected says whose light it changes.
                      type: object
                      required: [changes]
                      properties:
                        changes:
                          type: array
                          minItems: 1
                          maxItems: 16
                          items:
                            title: ProposedPolicy
                            type: object
                            required: [do, name]
                            x-kubernetes-validations:
                              - rule: "(self.do in ['putPolicy', 'putRule']) == has(self.spec)"
                                message: 'spec: goes with putPolicy and putRule'
                                fieldPath: .spec
                            properties:
                              do: { type: string, enum: [putPolicy, putRule, removePolicy, removeRule] }
                              name: { type: string, maxLength: 253, pattern: '^[a-z0-9]([a-z0-9.-]*[a-z0-9])?$' }
                              spec:
                                description: Of a BisoPolicy or TrafficRule.
                                type: object
                                x-kubernetes-preserve-unknown-fields: true
                    termination:
                      title: ClusterTermination
                      description: The end of the cluster (11.1).
                      type: object
                      required: [cause]
                      properties:
                        cause: { type: string, enum: [voluntary, securityBreach, legalProhibition] }
                        successor:
                          title: ClusterSuccessor
                          description: The chain that data and obligations go to.
                          type: object
                          required: [chainId, genesisHash]
                          properties:
                            chainId: { type: string, minLength: 1, maxLength: 128 }
                            genesisHash: { type: string, maxLength: 64, pattern: '^[0-9a-f]{64}$' }
                proposer: { type: string, maxLength: 64, pattern: '^[0-9a-f]{64}$', description: 'Account that proposes and leaves the deposit: its Ed25519 public key, hex.' }
                serial: { type: integer, format: int64, minimum: 1, maximum: 9007199254740991, description: 'Grows with each signature of one key about one thing (kubectl enc takes the time in ms); an earlier one does nothing any more.' }
                signature: { type: string, maxLength: 128, pattern: '^[0-9a-f]{128}$', description: 'The proposer''s, over title, reason and content (kubectl enc proposal sign); without it this is a draft.' }
                votes:
                  description: Signed votes of validators (kubectl enc proposal vote); a later one takes the place of an earlier one until the vote is closed.
                  type: array
                  default: []
                  maxItems: 100
                  x-kubernetes-list-type: map
                  x-kubernetes-list-map-keys: [validator]
                  items:
                    title: SignedVote
                    type: object
                    required: [validator, approve, serial, signature]
                    properties:
                      validator: { type: string, maxLength: 64, pattern: '^[0-9a-f]{64}$', description: 'The validator''s Ed25519 public key, hex.' }
                      approve: { type: boolean }
                      serial: { type: integer, format: int64, minimum: 1, maximum: 9007199254740991, description: 'Grows with each signature of one key about one thing (kubectl enc takes the time in ms); an earlier one does nothing any more.' }
                      signature: { type: string, maxLength: 128, pattern: '^[0-9a-f]{128}$', description: 'Over proposal and vote.' }
            status:
              type: object
              default: { observedGeneration: 0 } # Helm and Flux take an object without one for ready.
              properties:
                state:
                  description: Draft until its proposer signed; Passed waits for its timelock; Failed passed and could not be carried out any more; Annulled by the court; Refused when the ledger did not take it.
                  type: string
                  enum: [Draft, Pending, Voting, Passed, Executed, Rejected, Failed, Annulled, Refused]
                proposalId: { type: string, maxLength: 64, description: 'Id on the chain, known before it is there; what is voted on.' }
                kind: { type: string, maxLength: 64 }
                height: { type: integer, format: int64, minimum: 0, description: Block that took it. }
                approve: { type: integer, format: int64, minimum: 0, description: 'Votes so far, or as counted.' }
                reject: { type: integer, format: int64, minimum: 0 }
                needed: { type: integer, format: int64, minimum: 0, description: 'Approvals that were needed, once it was counted.' }
                closesAt: { type: string, format: date-time }
                executesAt: { type: string, format: date-time }
                outcome: { type: string, maxLength: 4096 }
                affected:
                  title: AffectedPods
                  description: Running pods whose light a policy change changes, as every validator computed it.
                  type: object
                  required: [evaluated, changed]
                  properties:
                    evaluated: { type: integer, format: int64, minimum: 0 }
                    changed: { type: integer, format: int64, minimum: 0 }
                    leftOut: { type: integer, format: int64, minimum: 0, description: 'Further running pods, which were too large to be evaluated with the others.' }
                    withoutNodes: { type: boolean, description: 'What rules say of their nodes was not asked, so more may change: run kubectl enc diff-policy.' }
                    pods:
                      description: The first of those that change.
                      type: array
                      maxItems: 100
                      items: { type: string, maxLength: 600 }
                observedGeneration: { type: integer, format: int64, minimum: 0 }
                latestReceipt:
                  title: ReceiptReference
                  description: The newest receipt about this object.
                  type: object
                  required: [id, height]
                  properties:
                    id: { type: string, maxLength: 64, description: 'Receipt id, 32 bytes hex.' }
                    height: { type: integer, format: int64, minimum: 0, description: Block that holds it. }
                conditions:
                  type: array
                  maxItems: 16
                  x-kubernetes-list-type: map
                  x-kubernetes-list-map-keys: [type]
                  items:
                    title: Condition
                    type: object
                    required: [type, status, lastTransitionTime, reason, message]
                    properties:
                      type: { type: string, maxLength: 316 }
                      status: { type: string, enum: ['True', 'False', Unknown] }
                      observedGeneration: { type: integer, format: int64, minimum: 0 }
                      lastTransitionTime: { type: string, format: date-time }
                      reason: { type: string, maxLength: 1024, pattern: '^[A-Za-z]([A-Za-z0-9_,:]*[A-Za-z0-9_])?$' }
                      message: { type: string, maxLength: 32768 }
