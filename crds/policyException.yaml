# PolicyException: lets named pods through a rule that refuses them, until a day, because those whom the policy names signed it.
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: policyexceptions.enc.metanode.io
spec:
  group: enc.metanode.io
  scope: Cluster
  names:
    kind: PolicyException
    listKind: PolicyExceptionList
    plural: policyexceptions
    singular: policyexception
    shortNames: [pex]
    categories: [enc]
  versions:
    - name: v1alpha1
      served: true
      storage: true
      subresources:
        status: {}
      additionalPrinterColumns:
        - { name: Targets, type: string, jsonPath: .spec.targets }
        - { name: Namespaces, type: string, jsonPath: .spec.scope.namespaces }
        - { name: Expires, type: string, jsonPath: .spec.expiresAt }
        - { name: State, type: string, jsonPath: .status.state }
        - { name: Reason, type: string, jsonPath: .spec.reason, priority: 1 }
        - { name: Receipt, type: string, jsonPath: .status.latestReceipt.id, priority: 1 }
        - { name: Age, type: date, jsonPath: .metadata.creationTimestamp }
      schema:
        openAPIV3Schema:
          description: An exception from rules that a policy's approvers signed; a verdict it changes is recorded with and without it.
          type: object
          required: [spec]
          properties:
            apiVersion: { type: string }
            kind: { type: string }
            metadata: { type: object }
            spec:
              description: From what, for whom, why and until when.
              type: object
              required: [scope, reason, expiresAt]
              x-kubernetes-validations:
                - rule: 'has(self.breakGlass) == (size(self.targets) == 0)'
                  message: 'targets: name what it is an exception from; a break-glass has none, for it opens all that it may'
                  fieldPath: .targets
              properties:
                targets:
                  description: What it is an exception from; nothing else is affected.
                  type: array
                  default: []
                  maxItems: 16
                  items:
                    title: ExceptionTarget
                    type: object
                    required: [kind, name]
                    x-kubernetes-validations:
                      - rule: "(self.kind == 'BisoPolicy') == (has(self.rules) && size(self.rules) > 0)"
                        message: 'rules: name the rules of a BisoPolicy one by one; a TrafficRule has none'
                        fieldPath: .rules
                    properties:
                      kind: { type: string, enum: [BisoPolicy, TrafficRule], description: Kind of the object. }
                      name: { type: string, maxLength: 253, pattern: '^[a-z0-9]([a-z0-9.-]*[a-z0-9])?$', description: Name of the object. }
                      rules:
                        description: Names of the BisoPolicy's rules, one by one; a TrafficRule has none.
                        type: array
                        minItems: 1
                        maxItems: 64
                        x-kubernetes-list-type: set
                        items: { type: string, maxLength: 63, pattern: '^[a-z0-9]([a-z0-9.-]*[a-z0-9])?$' }
                breakGlass:
                  title: ExceptionBreakGlass
                  description: Instead of targets, in an emergency, all BisoPolicies and TrafficRules but those that an Agreement in force requires; signed by the cluster's approvers, for hours at most.
                  type: object
                  required: [cluster]
                  properties:
                    cluster: { type: string, maxLength: 253, pattern: '^[a-z0-9]([a-z0-9.-]*[a-z0-9])?$', description: EncCluster whose spec.breakGlass names the approvers. }
                scope:
                  title: ExceptionScope
                  description: Whom it is for; all that is given must fit.
                  type: object
                  required: [namespaces]
                  properties:
                    namespaces:
                      description: Names, one by one.
                      type: array
                      minItems: 1
                      maxItems: 16
                      x-kubernetes-list-type: set
                      items: { type: string, maxLength: 63, pattern: '^[a-z0-9]([a-z0-9-]*[a-z0-9])?$' }
                    workloads:
                      description: Workloads registered on the chain, by name; their pods only.
                      type: array
                      minItems: 1
                      maxItems: 16
                      x-kubernetes-list-type: set
                      items: { type: string, maxLength: 253, pattern: '^[a-z0-9]([a-z0-9.-]*[a-z0-9])?$' }
                    podSelector:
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
                reason:
                  description: Why, in words that an auditor understands.
                  type: string
                  minLength: 10
                  maxLength: 1024
                expiresAt:
                  description: First moment at which it does nothing any more, RFC 3339; at most 366 days ahead when it is applied, of a break-glass as many minutes as its EncCluster allows.
                  type: string
                  format: date-time
                chainId:
                  description: The only chain on which it comes into force, as its genesis names it. Without it, any whose policies name these approvers.
                  type: string
                  minLength: 1
                  maxLength: 128
                approvals:
                  description: Signatures of approvers that each target, or the EncCluster, names (kubectl enc exception sign).
                  type: array
                  default: []
                  maxItems: 16
                  x-kubernetes-list-type: map
                  x-kubernetes-list-map-keys: [publicKey]
                  items:
                    title: ExceptionApprovalSignature
                    type: object
                    required: [publicKey, signature]
                    properties:
                      publicKey: { type: string, maxLength: 64, pattern: '^[0-9a-f]{64}$', description: 'Ed25519 public key, 32 bytes lower-case hex.' }
                      signature: { type: string, maxLength: 128, pattern: '^[0-9a-f]{128}$', description: 'Ed25519 signature over the exception without its approvals, hex.' }
                withdrawals:
                  description: Approvers who take back all that they have signed under this name, for good (kubectl enc exception withdraw). Approvals do not cover this list.
                  type: array
                  maxItems: 16
                  x-kubernetes-list-type: map
                  x-kubernetes-list-map-keys: [publicKey]
                  items:
                    title: ExceptionWithdrawal
                    type: object
                    required: [publicKey, signature]
                    properties:
                      publicKey: { type: string, maxLength: 64, pattern: '^[0-9a-f]{64}$', description: 'Ed25519 public key, 32 bytes lower-case hex.' }
                      signature: { type: string, maxLength: 128, pattern: '^[0-9a-f]{128}$', description: "Ed25519 signature over the chain's id and the exception's name, hex." }
            status:
              type: object
              default: { observedGeneration: 0 } # Helm and Flux take an object without one for ready.
              properties:
                state:
                  description: Pending until the ledger answered; Refused when the ledger did not take this generation; Expired when its time is over.
                  type: string
                  enum: [Pending, Active, Refused, Expired]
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
