# BisoPolicy: where data of a class may be processed and sent, and by which clause (the plan: BISO; agreement 7.2).
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: bisopolicies.enc.metanode.io
spec:
  group: enc.metanode.io
  scope: Cluster
  names:
    kind: BisoPolicy
    listKind: BisoPolicyList
    plural: bisopolicies
    singular: bisopolicy
    shortNames: [biso]
    categories: [enc]
  versions:
    - name: v1alpha1
      served: true
      storage: true
      subresources:
        status: {}
      additionalPrinterColumns:
        - { name: State, type: string, jsonPath: .status.state }
        - { name: Enforcement, type: string, jsonPath: .spec.enforcement }
        - { name: Action, type: string, jsonPath: .spec.violationAction }
        - { name: Policy-Height, type: integer, jsonPath: .status.policyHeight, description: Block height since which it is in force }
        - { name: Receipt, type: string, jsonPath: .status.latestReceipt.id, priority: 1 }
        - { name: Age, type: date, jsonPath: .metadata.creationTimestamp }
      schema:
        openAPIV3Schema:
          description: Rules about where data may be processed and sent, quoted by the refusals they cause (agreement 7.2).
          type: object
          required: [spec]
          properties:
            apiVersion: { type: string }
            kind: { type: string }
            metadata: { type: object }
            spec:
              description: Which data the policy is about, and what its rules demand.
              type: object
              required: [enforcement, violationAction, rules]
              x-kubernetes-validations:
                - rule: "self.enforcement != 'pre-scheduling' || self.violationAction in ['reject_workload', 'audit']"
                  messageExpression: '"spec.violationAction " + self.violationAction + " does not go with spec.enforcement pre-scheduling, when nothing runs yet: use reject_workload or audit, or enforcement runtime or continuous"'
                  message: 'spec.violationAction does not go with spec.enforcement pre-scheduling: use reject_workload or audit'
                  fieldPath: .violationAction
              properties:
                description:
                  description: What the policy is for.
                  type: string
                  default: ''
                  maxLength: 2048
                regions:
                  description: The policy speaks of data that belongs to one of these regions.
                  type: array
                  default: [Global]
                  minItems: 1
                  maxItems: 4
                  x-kubernetes-list-type: set
                  items: &region
                    title: Region
                    description: A region of data or of processing; Global matches every region where a policy or rule names it.
                    type: string
                    enum: [US, EU, APAC, Global]
                classifications:
                  description: The policy speaks of data of one of these classes.
                  type: array
                  default: [Public, Internal, Confidential, Restricted]
                  minItems: 1
                  maxItems: 4
                  x-kubernetes-list-type: set
                  items: &classification
                    title: Classification
                    description: Class of data, from the least to the most sensitive.
                    type: string
                    enum: [Public, Internal, Confidential, Restricted]
                enforcement:
                  description: When the policy is asked (agreement 7.2); every policy is asked at admission and placement, runtime and continuous also later.
                  type: string
                  enum: [pre-scheduling, runtime, continuous]
                violationAction:
                  description: What a violation leads to (agreement 7.2); audit warns and lets through.
                  type: string
                  enum: [reject_workload, migrate_workload, terminate_connection, audit]
                exceptionApproval:
                  title: ExceptionApproval
                  description: Who may sign a PolicyException from this object; left out, there are no exceptions from it.
                  type: object
                  required: [approvers]
                  x-kubernetes-validations:
                    - rule: "self.required <= size(self.approvers)"
                      message: 'exceptionApproval.required is more than there are approvers: name more approvers, or require fewer'
                      fieldPath: .required
                  properties:
                    approvers:
                      description: Who may sign, each with a key of their own.
                      type: array
                      minItems: 1
                      maxItems: 16
                      x-kubernetes-list-type: map
                      x-kubernetes-list-map-keys: [name]
                      x-kubernetes-validations:
                        - rule: self.all(p, self.exists_one(q, q.publicKey == p.publicKey))
                          message: 'exceptionApproval.approvers: two approvers have the same publicKey; each signs with a key of its own'
                      items:
                        title: ExceptionApprover
                        type: object
                        required: [name, publicKey]
                        properties:
                          name: { type: string, maxLength: 63, pattern: '^[a-z0-9]([a-z0-9-]*[a-z0-9])?$', description: Name by which verdicts refer to the approver. }
                          publicKey: { type: string, maxLength: 64, pattern: '^[0-9a-f]{64}$', description: 'Ed25519 public key, 32 bytes lower-case hex.' }
                    required: { type: integer, format: int32, default: 1, minimum: 1, maximum: 16, description: How many of them must sign. }
                rules:
                  description: Each rule that matches must be met.
                  type: array
                  minItems: 1
                  maxItems: 64
                  x-kubernetes-list-type: map
                  x-kubernetes-list-map-keys: [name]
                  items:
                    title: BisoRule
                    type: object
                    required: [name, requirement, clause]
                    properties:
                      name:
                        description: Name of the rule, unique in its policy.
                        type: string
                        maxLength: 63
                        pattern: ^[a-z0-9]([a-z0-9.-]*[a-z0-9])?$
                      match:
                        title: BisoMatch
                        description: What the rule is about; members that are left out match everything.
                        type: object
                        default: {}
                        properties:
                          podSelector: &labelSelector
                            title: LabelSelector
                            description: Selects by labels; empty selects all.
                            type: object
                            x-kubernetes-map-type: atomic
                            properties:
                              matchLabels:
                                description: Labels that all must be present with these values.
                                type: object
                                maxProperties: 32
                                additionalProperties: { type: string, maxLength: 63 }
                              matchExpressions:
                                description: Requirements that all must hold.
                                type: array
                                maxItems: 32
                                items:
                                  title: LabelSelectorRequirement
                                  type: object
                                  required: [key, operator]
                                  x-kubernetes-validations:
                                    - rule: "self.operator in ['Exists', 'DoesNotExist'] ? !has(self.values) || size(self.values) == 0 : has(self.values) && size(self.values) > 0"
                                      messageExpression: '"values of a " + self.operator + " requirement on " + self.key + ": In and NotIn need at least one value, Exists and DoesNotExist take none"'
                                      message: 'values: In and NotIn need at least one value, Exists and DoesNotExist take none'
                                  properties:
                                    key: { type: string, minLength: 1, maxLength: 317, description: Key of the label. }
                                    operator: { type: string, enum: [In, NotIn, Exists, DoesNotExist], description: NotIn also selects what has no such label. }
                                    values:
                                      description: For In and NotIn; one of them is enough.
                                      type: array
                                      maxItems: 32
                                      items: { type: string, maxLength: 63 }
                          namespaceSelector: *labelSelector
                          nodeSelector: *labelSelector
                          classifications:
                            description: Matches data of one of these classes.
                            type: array
                            minItems: 1
                            maxItems: 4
                            x-kubernetes-list-type: set
                            items: *classification
                          sourceRegions:
                            description: Matches data that belongs to one of these regions.
                            type: array
                            minItems: 1
                            maxItems: 4
                            x-kubernetes-list-type: set
                            items: *region
                          destinationRegions:
                            description: Matches data that is sent to one of these regions, and pods that run there.
                            type: array
                            minItems: 1
                            maxItems: 4
                            x-kubernetes-list-type: set
                            items: *region
                          operationTypes:
                            description: Matches data with which one of these is done.
                            type: array
                            minItems: 1
                            maxItems: 5
                            x-kubernetes-list-type: set
                            items:
                              title: OperationType
                              description: What is done with the data.
                              type: string
                              enum: [Process, Store, Transfer, Replicate, Analyze]
                          regulations:
                            description: Matches data that is under one of these regulations.
                            type: array
                            minItems: 1
                            maxItems: 32
                            x-kubernetes-list-type: set
                            items: { type: string, maxLength: 32, pattern: '^[A-Z][A-Z0-9-]{1,31}$' }
                          agreements:
                            description: Matches data that is processed under one of these Agreements, by name.
                            type: array
                            minItems: 1
                            maxItems: 32
                            x-kubernetes-list-type: set
                            items: { type: string, maxLength: 253, pattern: '^[a-z0-9]([a-z0-9.-]*[a-z0-9])?$' }
                      requirement:
                        title: BisoRequirement
                        description: What must hold of everything the rule matches.
                        type: object
                        x-kubernetes-validations:
                          - rule: has(self.regions) || has(self.expression) || (has(self.agreementInForce) && self.agreementInForce)
                            message: 'requirement demands nothing: give regions, agreementInForce: true or expression'
                        properties:
                          regions:
                            description: Regions that placement and every destination must be in.
                            type: array
                            minItems: 1
                            maxItems: 4
                            x-kubernetes-list-type: set
                            items: *region
                          agreementInForce:
                            description: True when the data must be processed under an Agreement in force that covers it.
                            type: boolean
                          expression:
                            description: CEL expression that must be true, over pod, namespaceObject, data, request, agreements and node.
                            type: string
                            minLength: 1
                            maxLength: 2048
                      clause:
                        title: Clause
                        description: The text a refusal or a warning quotes.
                        type: object
                        required: [text]
                        properties:
                          text: { type: string, minLength: 1, maxLength: 1024, description: The clause in its own words. }
                          regulation: { type: string, maxLength: 32, pattern: '^[A-Z][A-Z0-9-]{1,31}$', description: 'Regulation it stems from, as GDPR.' }
                          article: { type: string, minLength: 1, maxLength: 64, description: 'Place in the regulation, as Art. 44.' }
                          cure: { type: string, minLength: 1, maxLength: 512, description: What the user can do about a refusal. }
            status:
              type: object
              default: { observedGeneration: 0 } # Helm and Flux take an object without one for ready.
              properties:
                state:
                  description: Pending until the ledger answered; Refused when the ledger did not take this generation.
                  type: string
                  enum: [Pending, Active, Refused]
                policyHeight: { type: integer, format: int64, minimum: 0, description: Height of the policy set that first held this generation. }
                hash: { type: string, maxLength: 64, description: 'Hash of the spec in force, 32 bytes hex.' }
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
