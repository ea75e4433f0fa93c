# Workload: what is to run, on which data, under which agreements (agreement 1.3; the plan: ComplianceWorkloadExecution).
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: workloads.enc.metanode.io
spec:
  group: enc.metanode.io
  scope: Namespaced
  names:
    kind: Workload
    listKind: WorkloadList
    plural: workloads
    singular: workload
    shortNames: [wl]
    categories: [enc]
  versions:
    - name: v1alpha1
      served: true
      storage: true
      subresources:
        status: {}
        scale: { specReplicasPath: .spec.replicas, statusReplicasPath: .status.replicas, labelSelectorPath: .status.selector }
      additionalPrinterColumns:
        - { name: State, type: string, jsonPath: .status.state }
        - { name: Light, type: string, jsonPath: .status.light }
        - { name: Class, type: string, jsonPath: .spec.dataClassification }
        - { name: Region, type: string, jsonPath: .spec.dataRegion }
        - { name: Ready, type: integer, jsonPath: .status.readyReplicas }
        - { name: Nodes, type: string, jsonPath: .status.nodes }
        - { name: Message, type: string, jsonPath: .status.message, priority: 1 }
        - { name: Receipt, type: string, jsonPath: .status.latestReceipt.id, priority: 1 }
        - { name: Age, type: date, jsonPath: .metadata.creationTimestamp }
      schema:
        openAPIV3Schema:
          description: A Deployment or Job whose pods run only where a quorum of validators certified that their data may be processed (agreement 1).
          type: object
          required: [spec]
          properties:
            apiVersion: { type: string }
            kind: { type: string }
            metadata: { type: object }
            spec:
              type: object
              required: [clusterRef, kind, template, dataClassification, dataRegion]
              x-kubernetes-validations:
                - rule: "!(self.operationType in ['Transfer', 'Replicate']) || size(self.destinationRegions) > 0"
                  messageExpression: '"spec.destinationRegions is empty, but spec.operationType is " + self.operationType + ": name the regions the data is sent to, or use Process, Store or Analyze"'
                  message: 'spec.destinationRegions is empty: operationType Transfer and Replicate need the regions the data is sent to'
                  fieldPath: .destinationRegions
              properties:
                clusterRef:
                  description: Name of the EncCluster that enforces its namespace; it cannot be changed.
                  type: string
                  maxLength: 253
                  pattern: ^[a-z0-9]([a-z0-9.-]*[a-z0-9])?$
                kind:
                  description: What is made of the template; it cannot be changed.
                  type: string
                  enum: [Deployment, Job]
                  x-kubernetes-validations:
                    - rule: self == oldSelf
                      messageExpression: '"spec.kind cannot be changed from " + oldSelf + " to " + self + ": delete the Workload and make a new one"'
                      message: 'spec.kind cannot be changed: delete the Workload and make a new one'
                replicas:
                  description: Pods of a Deployment, or completions (all in parallel) of a Job.
                  type: integer
                  format: int32
                  default: 1
                  minimum: 0
                  maximum: 10000
                strategy:
                  title: RolloutStrategy
                  description: How the pods of a Deployment are replaced when the template changes, as in a Deployment's own spec.
                  type: object
                  properties:
                    type:
                      description: Recreate ends all old pods before it makes new ones.
                      type: string
                      default: RollingUpdate
                      enum: [RollingUpdate, Recreate]
                    rollingUpdate:
                      description: How many pods there may be above replicas, and how many fewer may be available.
                      type: object
                      properties:
                        maxSurge: &pods
                          title: PodCount
                          description: A number of pods, or a percentage of replicas; 25% when absent.
                          x-kubernetes-int-or-string: true
                          minimum: 0
                          maximum: 10000
                          pattern: ^(100|[1-9]?[0-9])%$
                        maxUnavailable: *pods
                template:
                  title: PodTemplate
                  description: A PodTemplateSpec; labels, annotations and scheduler name are completed by the operator.
                  type: object
                  required: [spec]
                  properties:
                    metadata:
                      title: PodTemplateMetadata
                      type: object
                      properties:
                        creationTimestamp: { type: string, maxLength: 32, nullable: true, description: 'Ignored; generators write it, as null.' }
                        labels:
                          type: object
                          maxProperties: 64
                          additionalProperties: { type: string, maxLength: 63 }
                        annotations:
                          type: object
                          maxProperties: 64
                          additionalProperties: { type: string, maxLength: 65536 }
                    spec:
                      title: PodTemplatePodSpec
                      description: A PodSpec; the API server checks it when the Deployment or Job is made.
                      type: object
                      x-kubernetes-preserve-unknown-fields: true
                      required: [containers]
                      x-kubernetes-validations:
                        - rule: '!has(self.nodeName)'
                          message: 'spec.template.spec.nodeName must not be set: pods are placed by consensus; choose nodes with nodeSelector or affinity'
                          fieldPath: .nodeName
                        - rule: "!has(self.schedulerName) || self.schedulerName in ['enc-scheduler', 'default-scheduler']"
                          messageExpression: '"spec.template.spec.schedulerName " + self.schedulerName + " cannot place pods of a Workload: leave it out, or use enc-scheduler"'
                          message: 'spec.template.spec.schedulerName: leave it out, or use enc-scheduler'
                          fieldPath: .schedulerName
                      properties:
                        nodeName: { type: string, maxLength: 253, description: Never allowed; pods are placed by consensus. }
                        schedulerName: { type: string, maxLength: 253 }
                        nodeSelector:
                          type: object
                          maxProperties: 64
                          additionalProperties: { type: string, maxLength: 63 }
                        containers:
                          type: array
                          minItems: 1
                          maxItems: 64
                          items:
                            title: PodTemplateContainer
                            type: object
                            x-kubernetes-preserve-unknown-fields: true
                            required: [name, image]
                            properties:
                              name: { type: string, minLength: 1, maxLength: 63 }
                              image: { type: string, minLength: 1, maxLength: 1024 }
                dataClassification:
                  title: Classification
                  description: Class of data, from the least to the most sensitive.
                  type: string
                  enum: [Public, Internal, Confidential, Restricted]
                dataRegion: &region
                  title: Region
                  description: A region of data or of processing; Global matches every region where a policy or rule names it.
                  type: string
                  enum: [US, EU, APAC, Global]
                destinationRegions:
                  description: Regions the data is sent to, besides where it is processed.
                  type: array
                  default: []
                  maxItems: 4
                  x-kubernetes-list-type: set
                  x-kubernetes-validations:
                    - rule: "!('Global' in self) || size(self) == 1"
                      message: 'spec.destinationRegions: Global already means every region; name it alone, or name the regions'
                  items: *region
                operationType:
                  title: OperationType
                  description: What is done with the data.
                  type: string
                  default: Process
                  enum: [Process, Store, Transfer, Replicate, Analyze]
                regulatoryContext:
                  title: RegulatoryContext
                  description: Regulations the data is under.
                  type: object
                  default: {}
                  properties:
                    regulations:
                      description: For instance GDPR or PCI-DSS.
                      type: array
                      default: []
                      maxItems: 32
                      x-kubernetes-list-type: set
                      items: { type: string, maxLength: 32, pattern: '^[A-Z][A-Z0-9-]{1,31}$' }
                    lawfulBasis:
                      description: Ground on which the data is processed (GDPR Art. 6 names these). A note for readers; neither policies nor receipts have it.
                      type: string
                      enum: [consent, contract, legal-obligation, vital-interests, public-task, legitimate-interests]
                agreementRefs:
                  description: Names of the Agreements the data is processed under.
                  type: array
                  default: []
                  maxItems: 32
                  x-kubernetes-list-type: set
                  items: { type: string, maxLength: 253, pattern: '^[a-z0-9]([a-z0-9.-]*[a-z0-9])?$' }
            status:
              type: object
              default: { observedGeneration: 0 } # Helm and Flux take an object without one for ready.
              properties:
                state:
                  description: As on the ledger (agreement 1.3).
                  type: string
                  enum: [Pending, Scheduled, Running, Completed, Failed, Slashed]
                light:
                  title: Light
                  description: Green allows, Yellow allows with obligations, Red refuses.
                  type: string
                  enum: [Green, Yellow, Red]
                message:
                  description: Why it is where it is, or why it is not running.
                  type: string
                  maxLength: 4096
                replicas: { type: integer, format: int32, minimum: 0, description: 'Pods that exist; of a Deployment, none that has ended or is being deleted.' }
                selector: { type: string, maxLength: 512, description: 'Selects its pods, for HorizontalPodAutoscalers.' }
                readyReplicas: { type: integer, format: int32, minimum: 0, description: Pods that are ready. }
                nodes:
                  description: Where its pods were placed, each once; without those of a Deployment that have ended.
                  type: array
                  maxItems: 100
                  items: { type: string, maxLength: 253 }
                decisions:
                  description: The certified placement of each pod (agreement 1.1), at most the newest hundred.
                  type: array
                  maxItems: 100
                  items:
                    title: WorkloadDecision
                    type: object
                    required: [pod, uid, node, height, receiptId]
                    properties:
                      pod: { type: string, maxLength: 253 }
                      uid: { type: string, maxLength: 64 }
                      node: { type: string, maxLength: 253 }
                      height: { type: integer, format: int64, minimum: 0, description: Block that holds the decision. }
                      receiptId: { type: string, maxLength: 64, description: 'Receipt of the placement, 32 bytes hex.' }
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
