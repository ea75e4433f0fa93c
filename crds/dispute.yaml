# Dispute: a case before the Agreement Court (agreement 9), carried to the chain with the signatures that it holds.
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: disputes.enc.metanode.io
spec:
  group: enc.metanode.io
  scope: Cluster
  names:
    kind: Dispute
    listKind: DisputeList
    plural: disputes
    singular: dispute
    shortNames: [disp]
    categories: [enc]
  versions:
    - name: v1alpha1
      served: true
      storage: true
      subresources:
        status: {}
      additionalPrinterColumns:
        - { name: Category, type: string, jsonPath: .spec.category }
        - { name: Remedy, type: string, jsonPath: .spec.remedy }
        - { name: State, type: string, jsonPath: .status.state }
        - { name: Tier, type: integer, jsonPath: .status.tier }
        - { name: Decision, type: string, jsonPath: .status.decision }
        - { name: Until, type: string, jsonPath: .status.deadline }
        - { name: Claim, type: string, jsonPath: .spec.claim, priority: 1 }
        - { name: Case, type: string, jsonPath: .status.caseId, priority: 1 }
        - { name: Receipt, type: string, jsonPath: .status.latestReceipt.id, priority: 1 }
        - { name: Age, type: date, jsonPath: .metadata.creationTimestamp }
      schema:
        openAPIV3Schema:
          description: A case before the Agreement Court; it carries the signatures of its parties, for the operator holds none of their keys.
          type: object
          required: [spec]
          properties:
            apiVersion: { type: string }
            kind: { type: string }
            metadata: { type: object }
            spec:
              type: object
              required: [category, remedy, claim]
              x-kubernetes-validations:
                - rule: '!has(oldSelf.signature) || (has(self.signature) && self.signature == oldSelf.signature && self.category == oldSelf.category && self.remedy == oldSelf.remedy && self.respondent == oldSelf.respondent && self.subject == oldSelf.subject && self.amount == oldSelf.amount && self.claim == oldSelf.claim && self.claimant == oldSelf.claimant)'
                  message: 'a signed dispute cannot be changed; add to filings and appeals'
                - rule: 'has(self.signature) == has(self.claimant) && has(self.signature) == has(self.serial)'
                  message: 'claimant, serial and signature come together (kubectl enc dispute sign)'
                - rule: "(self.remedy == 'Compensation') == (self.amount != '0 BPI')"
                  message: 'amount: Compensation claims BPI, nothing else does'
                  fieldPath: .amount
                - rule: "self.remedy == 'Compensation' || (self.remedy in ['ReverseSlash', 'AnnulProposal']) == (self.respondent == '')"
                  message: 'respondent: ReverseSlash and AnnulProposal are against the network, which has none; the others are against an account'
                  fieldPath: .respondent
              properties:
                category: { type: string, enum: [Scheduling, Performance, Economic, Security, Governance], description: Of agreement 9.1. }
                remedy: { type: string, enum: [Compensation, ReverseSlash, RemoveNode, TerminateAgreement, AnnulProposal], description: What the ledger carries out when the case is upheld. }
                respondent: { type: string, default: '', maxLength: 64, pattern: '^([0-9a-f]{64})?$', description: 'Account that it is against: its Ed25519 public key, hex; none where it is the network itself (from protocol version 2 on, Compensation from its insurance fund too).' }
                subject: { type: string, default: '', maxLength: 300, pattern: '^((slash|agreement|proposal|validator)/[0-9a-f]{64}|node/[a-z0-9.-]{1,253})?$', description: 'slash/<id>, agreement/<hash>, proposal/<id>, validator/<key> or node/<name>.' }
                amount: { type: string, default: 0 BPI, maxLength: 24, pattern: '^[0-9]{1,9}(\.[0-9]{1,6})? BPI$', description: Claimed. }
                claim: { type: string, minLength: 1, maxLength: 4096, description: What happened and what is asked for. }
                evidence:
                  description: What the case is opened with; each is checked by every validator.
                  type: array
                  default: []
                  maxItems: 16
                  items:
                    title: CaseEvidence
                    type: object
                    required: [type]
                    x-kubernetes-validations:
                      - rule: "self.type != 'record' || has(self.key)"
                        message: 'key: the state record that shows it'
                      - rule: "self.type != 'testimony' || has(self.text)"
                        message: 'text: what is said'
                      - rule: "self.type != 'commitment' || has(self.hash)"
                        message: 'hash: SHA-256 of salt, a zero byte and content'
                      - rule: "self.type != 'disclosure' || (has(self.salt) && has(self.content))"
                        message: 'salt and content: what the commitment is opened with'
                    properties:
                      type: { type: string, enum: [receipt, certificate, state, record, testimony, commitment, disclosure] }
                      key: { type: string, minLength: 1, maxLength: 512, description: 'Of a state record, as it is now (record) or was under a header (state).' }
                      value: { type: string, minLength: 1, maxLength: 65536 }
                      text: { type: string, minLength: 1, maxLength: 4096 }
                      hash: { type: string, maxLength: 64, pattern: '^[0-9a-f]{64}$' }
                      salt: { type: string, minLength: 16, maxLength: 256 }
                      content: { type: string, minLength: 1, maxLength: 16384 }
                      bundle: { type: object, x-kubernetes-preserve-unknown-fields: true, description: A receipt with its proofs. }
                      header: { type: object, x-kubernetes-preserve-unknown-fields: true }
                      certificate: { type: object, x-kubernetes-preserve-unknown-fields: true }
                      proof: { type: object, x-kubernetes-preserve-unknown-fields: true }
                claimant: { type: string, maxLength: 64, pattern: '^[0-9a-f]{64}$', description: 'Account that claims and leaves the deposit: its Ed25519 public key, hex.' }
                serial: { type: integer, format: int64, minimum: 1, maximum: 9007199254740991, description: 'Grows with each signature of one key about one thing (kubectl enc takes the time in ms); an earlier one does nothing any more.' }
                signature: { type: string, maxLength: 128, pattern: '^[0-9a-f]{128}$', description: 'The claimant''s, over all of the above (kubectl enc dispute sign); without it this is a draft.' }
                filings:
                  description: Evidence that anybody files later, signed.
                  type: array
                  default: []
                  maxItems: 48
                  items:
                    title: SignedFiling
                    type: object
                    required: [account, evidence, serial, signature]
                    properties:
                      account: { type: string, maxLength: 64, pattern: '^[0-9a-f]{64}$', description: 'Who files it.' }
                      evidence:
                        title: CaseEvidence
                        type: object
                        required: [type]
                        x-kubernetes-validations:
                          - rule: "self.type != 'record' || has(self.key)"
                            message: 'key: the state record that shows it'
                          - rule: "self.type != 'testimony' || has(self.text)"
                            message: 'text: what is said'
                          - rule: "self.type != 'commitment' || has(self.hash)"
                            message: 'hash: SHA-256 of salt, a zero byte and content'
                          - rule: "self.type != 'disclosure' || (has(self.salt) && has(self.content))"
                            message: 'salt and content: what the commitment is opened with'
                        properties:
                          type: { type: string, enum: [receipt, certificate, state, record, testimony, commitment, disclosure] }
                          key: { type: string, minLength: 1, maxLength: 512, description: 'Of a state record, as it is now (record) or was under a header (state).' }
                          value: { type: string, minLength: 1, maxLength: 65536 }
                          text: { type: string, minLength: 1, maxLength: 4096 }
                          hash: { type: string, maxLength: 64, pattern: '^[0-9a-f]{64}$' }
                          salt: { type: string, minLength: 16, maxLength: 256 }
                          content: { type: string, minLength: 1, maxLength: 16384 }
                          bundle: { type: object, x-kubernetes-preserve-unknown-fields: true, description: A receipt with its proofs. }
                          header: { type: object, x-kubernetes-preserve-unknown-fields: true }
                          certificate: { type: object, x-kubernetes-preserve-unknown-fields: true }
                          proof: { type: object, x-kubernetes-preserve-unknown-fields: true }
                      serial: { type: integer, format: int64, minimum: 1, maximum: 9007199254740991, description: 'Grows with each signature of one key about one thing (kubectl enc takes the time in ms); an earlier one does nothing any more.' }
                      signature: { type: string, maxLength: 128, pattern: '^[0-9a-f]{128}$', description: 'Over case and evidence.' }
                appeals:
                  description: Signed appeals to the next tier, by whoever the decision went against.
                  type: array
                  default: []
                  maxItems: 3
                  items:
                    title: SignedAppeal
                    type: object
                    required: [account, grounds, serial, signature]
                    properties:
                      account: { type: string, maxLength: 64, pattern: '^[0-9a-f]{64}$', description: 'Who appeals.' }
                      grounds: { type: string, minLength: 1, maxLength: 4096 }
                      serial: { type: integer, format: int64, minimum: 1, maximum: 9007199254740991, description: 'Grows with each signature of one key about one thing (kubectl enc takes the time in ms); an earlier one does nothing any more.' }
                      signature: { type: string, maxLength: 128, pattern: '^[0-9a-f]{128}$', description: 'Over case and grounds.' }
            status:
              type: object
              default: { observedGeneration: 0 } # Helm and Flux take an object without one for ready.
              properties:
                state:
                  description: Draft until its claimant signed; then as the court has it; Refused when the ledger did not take it.
                  type: string
                  enum: [Draft, Pending, Evidence, Drawing, Commit, Reveal, Decided, Closed, Refused]
                caseId: { type: string, maxLength: 64, description: 'Id on the chain, known before it is there.' }
                height: { type: integer, format: int64, minimum: 0, description: Block that took it. }
                tier: { type: integer, format: int64, minimum: 0, maximum: 3, description: '0: decided by the ledger alone.' }
                deadline: { type: string, format: date-time, description: When the present state ends. }
                decision: { type: string, enum: [Upheld, Dismissed], description: 'The latest.' }
                award: { type: string, maxLength: 24 }
                held: { type: string, maxLength: 24, description: In escrow until no appeal is possible. }
                panel:
                  description: Arbitrators that sit on it, by account.
                  type: array
                  maxItems: 16
                  items: { type: string, maxLength: 64 }
                ballots:
                  description: Of that panel; what one says is known once its arbitrator has revealed it.
                  type: array
                  maxItems: 16
                  items:
                    title: PanelBallot
                    type: object
                    required: [account, state]
                    properties:
                      account: { type: string, maxLength: 64, description: 'The arbitrator''s.' }
                      state: { type: string, enum: [Awaited, Committed, Upholds, Dismisses] }
                      award: { type: string, maxLength: 24, description: What it awards. }
                evidence:
                  description: What was filed, and what each piece was found to show.
                  type: array
                  maxItems: 64
                  items: { type: string, maxLength: 1024 }
                decisions:
                  type: array
                  maxItems: 8
                  items: { type: string, maxLength: 1024 }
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
