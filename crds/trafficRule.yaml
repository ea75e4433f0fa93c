# TrafficRule: the light of a data flow and the obligations of a Yellow one (the plan: Traffic Light Pipeline, TrafficLightDecision).
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: trafficrules.enc.metanode.io
spec:
  group: enc.metanode.io
  scope: Cluster
  names:
    kind: TrafficRule
    listKind: TrafficRuleList
    plural: trafficrules
    singular: trafficrule
    shortNames: [tr]
    categories: [enc]
  versions:
    - name: v1alpha1
      served: true
      storage: true
      subresources:
        status: {}
      additionalPrinterColumns:
        - { name: Light, type: string, jsonPath: .spec.light }
        - { name: Priority, type: integer, jsonPath: .spec.priority }
        - { name: From, type: string, jsonPath: .spec.source.regions }
        - { name: To, type: string, jsonPath: .spec.destination.regions }
        - { name: Classes, type: string, jsonPath: .spec.source.classifications, priority: 1 }
        - { name: State, type: string, jsonPath: .status.state }
        - { name: Receipt, type: string, jsonPath: .status.latestReceipt.id, priority: 1 }
        - { name: Age, type: date, jsonPath: .metadata.creationTimestamp }
      schema:
        openAPIV3Schema:
          description: >-
            Decides data flows: Green allows, Yellow allows with obligations, Red refuses (the plan, TrafficLightState). Of the rules that
            match a flow one decides: higher priority first, then Red before Yellow before Green, then by name.
          type: object
          required: [spec]
          properties:
            apiVersion: { type: string }
            kind: { type: string }
            metadata: { type: object }
            spec:
              description: Which flows the rule is about, and their light.
              type: object
              required: [light, clause]
              x-kubernetes-validations:
                - rule: "(self.light == 'Yellow') == (has(self.obligations) && size(self.obligations) > 0)"
                  messageExpression: '"spec.obligations: a Yellow rule needs at least one obligation, Green and Red take none (spec.light is " + self.light + ")"'
                  message: 'spec.obligations: a Yellow rule needs at least one obligation, Green and Red take none'
                  fieldPath: .obligations
              properties:
                priority:
                  description: Rules of higher priority decide first.
                  type: integer
                  format: int32
                  default: 100
                  minimum: 0
                  maximum: 1000
                source: &flowEnd
                  title: FlowEnd
                  description: One end of a flow; members that are left out match everything. At the destination, classifications are those it is cleared for; a pod's declared flow has its data's own class there.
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
                    regions:
                      description: One of these regions.
                      type: array
                      minItems: 1
                      maxItems: 4
                      x-kubernetes-list-type: set
                      items:
                        title: Region
                        description: A region of data or of processing; Global matches every region where a policy or rule names it.
                        type: string
                        enum: [US, EU, APAC, Global]
                    classifications:
                      description: At the source, the data's class; at the destination, the highest class that it is cleared for.
                      type: array
                      minItems: 1
                      maxItems: 4
                      x-kubernetes-list-type: set
                      items:
                        title: Classification
                        description: Class of data, from the least to the most sensitive.
                        type: string
                        enum: [Public, Internal, Confidential, Restricted]
                destination: *flowEnd
                operationTypes:
                  description: Left out, the rule is about every operation type.
                  type: array
                  minItems: 1
                  maxItems: 5
                  x-kubernetes-list-type: set
                  items:
                    title: OperationType
                    description: What is done with the data.
                    type: string
                    enum: [Process, Store, Transfer, Replicate, Analyze]
                light:
                  title: Light
                  description: Green allows, Yellow allows with obligations, Red refuses.
                  type: string
                  enum: [Green, Yellow, Red]
                conditions:
                  title: TrafficConditions
                  description: The rule is about a flow only while all of these hold. What was not measured holds for Red rules and for no others.
                  type: object
                  default: {}
                  properties:
                    encrypted:
                      description: The flow is, or is not, encrypted.
                      type: boolean
                    healthy:
                      description: The destination is, or is not, healthy.
                      type: boolean
                    maxRequestsPerSecond: { type: integer, format: int64, minimum: 1, maximum: 1000000000, description: The flow has at most so many requests per second. }
                    maxBytesPerSecond: { type: integer, format: int64, minimum: 1, maximum: 1000000000000000, description: The flow has at most so many bytes per second. }
                    minimumBudget: { type: string, maxLength: 24, pattern: '^[0-9]{1,9}(\.[0-9]{1,6})? BPI$', description: 'The sender has at least so much left to spend on flows, as 10 BPI.' }
                    timeWindow:
                      title: TimeWindow
                      description: Time of day, UTC; to may lie before from, over midnight.
                      type: object
                      required: [from, to]
                      x-kubernetes-validations:
                        - rule: self.from != self.to
                          messageExpression: '"timeWindow from and to are both " + self.from + ", which is no time at all: name two times of day, or leave timeWindow out for always"'
                          message: 'timeWindow from and to are the same: name two times of day, or leave timeWindow out for always'
                          fieldPath: .to
                      properties:
                        from: { type: string, maxLength: 5, pattern: '^([01][0-9]|2[0-3]):[0-5][0-9]$', description: 'First minute, HH:MM.' }
                        to: { type: string, maxLength: 5, pattern: '^([01][0-9]|2[0-3]):[0-5][0-9]$', description: 'First minute after it, HH:MM.' }
                    expression:
                      description: CEL expression that must be true, over pod, namespaceObject, data, request, agreements and flow.
                      type: string
                      minLength: 1
                      maxLength: 2048
                obligations:
                  description: What a Yellow flow is allowed under.
                  type: array
                  default: []
                  maxItems: 8
                  x-kubernetes-list-type: map
                  x-kubernetes-list-map-keys: [type]
                  items:
                    title: TrafficObligation
                    type: object
                    required: [type]
                    properties:
                      type: { type: string, enum: [encrypt, rate-limit, notify, second-approval, expire], description: 'Only a service mesh enforces rate-limit and second-approval: without one, the network closes the flow.' }
                      parameters:
                        description: For encrypt ports (443,8443 when left out); for rate-limit requestsPerSecond or bytesPerSecond; for notify to, the URL that takes the notice; for expire after (as 24h) or at (RFC 3339); for second-approval approvers.
                        type: object
                        default: {}
                        maxProperties: 16
                        additionalProperties: { type: string, maxLength: 253 }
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
