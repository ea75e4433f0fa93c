# Each pod is named after the rule it breaks.
apiVersion: enc.metanode.io/v1alpha1
kind: Agreement
metadata:
  name: ccpa-terms
spec:
  agreementId: ccpa-terms
  version: '1.0'
  parties:
    - { name: bank, role: controller, publicKey: '1111111111111111111111111111111111111111111111111111111111111111' }
    - { name: processor, role: processor, publicKey: '2222222222222222222222222222222222222222222222222222222222222222' }
  terms:
    purpose: Settlement of card payments.
    classifications: [Internal]
    regions: [US]
    regulations: [CCPA]
    validFrom: '2026-01-01T00:00:00Z'
    validUntil: '2036-01-01T00:00:00Z'
    requiredPolicies: []
  jurisdiction: delaware
  courtId: agreement-court
  enforcementRules: []
---
apiVersion: v1
kind: Pod
metadata:
  name: service-provider-agreement
  namespace: payments
  labels:
    enc.metanode.io/data-classification: Internal
    enc.metanode.io/data-region: US
  annotations:
    enc.metanode.io/regulations: CCPA
spec:
  containers:
    - name: app
      image: registry.bank.example/app@sha256:9f86d081884c7d659a2feaa0c55ad015a3bf4f1b2b0b822cd15d6c15b0f00a08
      resources: { requests: { cpu: 100m, memory: 64Mi }, limits: { cpu: 500m, memory: 128Mi } }
---
apiVersion: v1
kind: Pod
metadata:
  name: reasonable-security
  namespace: payments
  labels:
    enc.metanode.io/data-classification: Internal
    enc.metanode.io/data-region: US
  annotations:
    enc.metanode.io/regulations: CCPA
    enc.metanode.io/agreements: ccpa-terms
spec:
  hostPID: true
  containers:
    - name: app
      image: registry.bank.example/app@sha256:9f86d081884c7d659a2feaa0c55ad015a3bf4f1b2b0b822cd15d6c15b0f00a08
      resources: { requests: { cpu: 100m, memory: 64Mi }, limits: { cpu: 500m, memory: 128Mi } }
---
apiVersion: v1
kind: Pod
metadata:
  name: nonencrypted-disclosure
  namespace: payments
  labels:
    enc.metanode.io/data-classification: Internal
    enc.metanode.io/data-region: US
  annotations:
    enc.metanode.io/regulations: CCPA
    enc.metanode.io/agreements: ccpa-terms
    enc.metanode.io/destination-regions: US
spec:
  containers:
    - name: app
      image: registry.bank.example/app@sha256:9f86d081884c7d659a2feaa0c55ad015a3bf4f1b2b0b822cd15d6c15b0f00a08
      resources: { requests: { cpu: 100m, memory: 64Mi }, limits: { cpu: 500m, memory: 128Mi } }
---
# Covers no regulation by name.
apiVersion: enc.metanode.io/v1alpha1
kind: Agreement
metadata:
  name: hosting
spec:
  agreementId: hosting
  version: '1.0'
  parties:
    - { name: bank, role: controller, publicKey: '1111111111111111111111111111111111111111111111111111111111111111' }
    - { name: processor, role: processor, publicKey: '2222222222222222222222222222222222222222222222222222222222222222' }
  terms:
    purpose: Hosting.
    classifications: [Internal]
    regions: [EU]
    regulations: []
    validFrom: '2026-01-01T00:00:00Z'
    validUntil: '2036-01-01T00:00:00Z'
    requiredPolicies: []
  jurisdiction: delaware
  courtId: agreement-court
  enforcementRules: []
---
# One agreement covers its region, and another the CCPA.
apiVersion: v1
kind: Pod
metadata:
  name: service-provider-agreement.region
  namespace: payments
  labels:
    enc.metanode.io/data-classification: Internal
    enc.metanode.io/data-region: EU
  annotations:
    enc.metanode.io/regulations: CCPA
    enc.metanode.io/agreements: ccpa-terms,hosting
spec:
  containers:
    - name: app
      image: registry.bank.example/app@sha256:9f86d081884c7d659a2feaa0c55ad015a3bf4f1b2b0b822cd15d6c15b0f00a08
      resources: { requests: { cpu: 100m, memory: 64Mi }, limits: { cpu: 500m, memory: 128Mi } }
