# Agreement: terms signed by their parties and deployed on the ledger (the plan: AgreementDeployment; agreement 8, 12).
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: agreements.enc.metanode.io
spec:
  group: enc.metanode.io
  scope: Cluster
  names:
    kind: Agreement
    listKind: AgreementList
    plural: agreements
    singular: agreement
    shortNames: [agr]
    categories: [enc]
  versions:
    - name: v1alpha1
      served: true
      storage: true
      subresources:
        status: {}
      additionalPrinterColumns:
        - { name: State, type: string, jsonPath: .status.state }
        - { name: Version, type: string, jsonPath: .spec.version }
        - { name: Signed By, type: string, jsonPath: .status.signedBy }
        - { name: Until, type: string, jsonPath: .spec.terms.validUntil, priority: 1 }
        - { name: Hash, type: string, jsonPath: .status.hash, priority: 1 }
        - { name: Height, type: integer, jsonPath: .status.height, description: Block height of deployment }
        - { name: Receipt, type: string, jsonPath: .status.latestReceipt.id, priority: 1 }
        - { name: Age, type: date, jsonPath: .metadata.creationTimestamp }
      schema:
        openAPIV3Schema:
          description: Terms signed by all parties and deployed on the ledger; immutable from then on (the plan, AgreementDeployment).
          type: object
          required: [spec]
          x-kubernetes-validations:
            - rule: "!has(oldSelf.status) || !has(oldSelf.status.state) || !(oldSelf.status.state in ['InForce', 'Breached', 'Expired', 'Terminated']) || self.spec == oldSelf.spec"
              messageExpression: '"spec cannot be changed while status.state is " + oldSelf.status.state + ": deploy a new Agreement with a higher spec.version, signed by its parties"'
              message: 'spec cannot be changed once the agreement is deployed: deploy a new Agreement with a higher spec.version, signed by its parties'
              reason: FieldValueForbidden
              fieldPath: .spec
          properties:
            apiVersion: { type: string }
            kind: { type: string }
            metadata: { type: object }
            spec:
              description: All but the signatures is hashed; each party signs that hash. It has no defaults, so that what is signed is what is stored.
              type: object
              required: [agreementId, version, parties, terms, jurisdiction, courtId, enforcementRules]
              x-kubernetes-validations:
                - rule: "self.signatures.all(s, self.parties.exists(p, p.name == s.party))"
                  message: 'spec.signatures names a party that is not in spec.parties: sign with one of the parties'' names'
                  fieldPath: .signatures
              properties:
                agreementId:
                  description: Identifier of the agreement over all its versions (the plan, agreement_id).
                  type: string
                  maxLength: 128
                  pattern: ^[A-Za-z0-9]([A-Za-z0-9._:-]*[A-Za-z0-9])?$
                version:
                  description: Version of the terms, as 1.0.
                  type: string
                  maxLength: 32
                  pattern: ^[0-9]+(\.[0-9]+){0,2}$
                parties:
                  description: Who agrees; each signs.
                  type: array
                  minItems: 2
                  maxItems: 16
                  x-kubernetes-list-type: map
                  x-kubernetes-list-map-keys: [name]
                  x-kubernetes-validations:
                    - rule: self.all(p, self.exists_one(q, q.publicKey == p.publicKey))
                      message: 'spec.parties: two parties have the same publicKey; each party signs with a key of its own'
                  items:
                    title: AgreementParty
                    type: object
                    required: [name, role, publicKey]
                    properties:
                      name:
                        description: Name by which signatures refer to the party.
                        type: string
                        maxLength: 63
                        pattern: ^[a-z0-9]([a-z0-9-]*[a-z0-9])?$
                      role:
                        description: For instance controller, processor or cluster-operator.
                        type: string
                        minLength: 1
                        maxLength: 63
                      publicKey:
                        description: Ed25519 public key, 32 bytes lower-case hex.
                        type: string
                        maxLength: 64
                        pattern: ^[0-9a-f]{64}$
                terms:
                  title: AgreementTerms
                  description: What may be done with which data, where and how long.
                  type: object
                  required: [purpose, classifications, regions, regulations, validFrom, validUntil, requiredPolicies]
                  x-kubernetes-validations:
                    - rule: self.validFrom < self.validUntil
                      message: 'spec.terms.validUntil must be after spec.terms.validFrom: name a later time'
                      fieldPath: .validUntil
                  properties:
                    purpose:
                      description: What the data is processed for.
                      type: string
                      minLength: 1
                      maxLength: 1024
                    classifications:
                      description: Data classes that may be processed under it.
                      type: array
                      minItems: 1
                      maxItems: 4
                      x-kubernetes-list-type: set
                      items:
                        title: Classification
                        description: Class of data, from the least to the most sensitive.
                        type: string
                        enum: [Public, Internal, Confidential, Restricted]
                    regions:
                      description: Regions in which the data may be processed.
                      type: array
                      minItems: 1
                      maxItems: 4
                      x-kubernetes-list-type: set
                      items: &region
                        title: Region
                        description: A region of data or of processing; Global matches every region where a policy or rule names it.
                        type: string
                        enum: [US, EU, APAC, Global]
                    regulations:
                      description: Regulations the parties keep, as GDPR or PCI-DSS.
                      type: array
                      maxItems: 32
                      x-kubernetes-list-type: set
                      items: { type: string, maxLength: 32, pattern: '^[A-Z][A-Z0-9-]{1,31}$' }
                    validFrom:
                      description: First moment in force, RFC 3339.
                      type: string
                      format: date-time
                      maxLength: 40
                    validUntil:
                      description: First moment no longer in force, RFC 3339.
                      type: string
                      format: date-time
                      maxLength: 40
                    requiredPolicies:
                      description: BisoPolicies that cannot be changed or removed while the agreement is in force (agreement 7.2).
                      type: array
                      maxItems: 64
                      x-kubernetes-list-type: set
                      items: { type: string, maxLength: 253, pattern: '^[a-z0-9]([a-z0-9.-]*[a-z0-9])?$' }
                    policyHashes:
                      description: >-
                        The text that the parties agreed on, by the name of a required policy, as that BisoPolicy's status.hash.
                        The agreement does not come into force while the ledger has another. Written by kubectl enc agreement sign --policies.
                      type: object
                      maxProperties: 64
                      additionalProperties: { type: string, maxLength: 64, pattern: '^[0-9a-f]{64}$' }
                    name:
                      description: The only metadata.name under which it comes into force, for policies match agreements by that. Written by kubectl enc agreement sign --policies.
                      type: string
                      maxLength: 253
                      pattern: '^[a-z0-9]([a-z0-9.-]*[a-z0-9])?$'
                    chainId:
                      description: The only chain on which it comes into force, as its genesis names it. Without it, any.
                      type: string
                      minLength: 1
                      maxLength: 128
                    maxReplicas:
                      description: Most replicas of one workload under the agreement.
                      type: integer
                      format: int32
                      minimum: 1
                      maximum: 10000
                jurisdiction:
                  description: Law that governs the agreement, as US-DE for Delaware.
                  type: string
                  minLength: 1
                  maxLength: 128
                courtId:
                  description: Agreement court that hears its disputes.
                  type: string
                  maxLength: 128
                  pattern: ^[A-Za-z0-9]([A-Za-z0-9._:-]*[A-Za-z0-9])?$
                enforcementRules:
                  description: What follows a violation (agreement 4.3, 9.2).
                  type: array
                  maxItems: 32
                  x-kubernetes-list-type: map
                  x-kubernetes-list-map-keys: [violation]
                  items:
                    title: EnforcementRule
                    type: object
                    required: [violation, action]
                    x-kubernetes-validations:
                      - rule: "(self.action == 'slash') == has(self.penaltyPercent)"
                        messageExpression: '"penaltyPercent of violation " + self.violation + ": action slash needs it, action " + (self.action == "slash" ? "notify, suspend or terminate" : self.action) + " takes none"'
                        message: 'penaltyPercent: action slash needs it, other actions take none'
                        fieldPath: .penaltyPercent
                    properties:
                      violation:
                        description: For instance resource_fraud (agreement 4.3).
                        type: string
                        maxLength: 64
                        pattern: ^[a-z][a-z0-9_]{1,63}$
                      action: { type: string, enum: [notify, suspend, terminate, slash], description: 'For pods of an agreement that is not in force any more: notify only reports them, suspend cuts their connections, terminate removes them. Nothing carries out slash.' }
                      penaltyPercent:
                        description: Share of the stake that is slashed, in percent.
                        type: integer
                        format: int32
                        minimum: 1
                        maximum: 100
                signatures:
                  description: One for each party, over the agreement hash; the agreement stays a draft until all are there.
                  type: array
                  default: []
                  maxItems: 16
                  x-kubernetes-list-type: map
                  x-kubernetes-list-map-keys: [party]
                  items:
                    title: AgreementSignature
                    type: object
                    required: [party, signature]
                    properties:
                      party:
                        description: Name of the party.
                        type: string
                        maxLength: 63
                        pattern: ^[a-z0-9]([a-z0-9-]*[a-z0-9])?$
                      signature:
                        description: Ed25519 over 'enc-agreement-v1', a zero byte and the agreement hash; 64 bytes lower-case hex.
                        type: string
                        maxLength: 128
                        pattern: ^[0-9a-f]{128}$
            status:
              type: object
              default: { observedGeneration: 0 } # Helm and Flux take an object without one for ready.
              properties:
                state:
                  description: Draft until all parties have signed; Rejected when the ledger refused it; the others as on the ledger.
                  type: string
                  enum: [Draft, InForce, Breached, Expired, Terminated, Rejected]
                signedBy:
                  description: Parties whose signature is there; it is deployed when all have signed.
                  type: array
                  maxItems: 16
                  items: { type: string, maxLength: 63 }
                hash: { type: string, maxLength: 64, description: 'Agreement hash, 32 bytes hex.' }
                height: { type: integer, format: int64, minimum: 0, description: Block height of deployment. }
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
