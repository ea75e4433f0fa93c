# Each pod is named after the rule it breaks.
apiVersion: enc.metanode.io/v1alpha1
kind: Agreement
metadata:
  name: dpa
spec:
  agreementId: dpa
  version: '1.0'
  parties:
    - { name: bank, role: controller, publicKey: '1111111111111111111111111111111111111111111111111111111111111111' }
    - { name: processor, role: processor, publicKey: '2222222222222222222222222222222222222222222222222222222222222222' }
  terms:
    purpose: Settlement of card payments.
    classifications: [Internal, Confidential]
    regions: [EU, US]
    regulations: [GDPR]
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
  name: processor-contract
  namespace: payments
  labels:
    enc.metanode.io/data-classification: Internal
    enc.metanode.io/data-region: EU
  annotations:
    enc.metanode.io/regulations: GDPR
spec:
  containers:
    - name: app
      image: registry.bank.example/app@sha256:9f86d081884c7d659a2feaa0c55ad015a3bf4f1b2b0b822cd15d6c15b0f00a08
      resources: { requests: { cpu: 100m, memory: 64Mi }, limits: { cpu: 500m, memory: 128Mi } }
---
apiVersion: v1
kind: Pod
metadata:
  name: transfer-safeguards
  namespace: payments
  labels:
    enc.metanode.io/data-classification: Internal
    enc.metanode.io/data-region: EU
    enc.metanode.io/encryption-in-transit: required
  annotations:
    enc.metanode.io/regulations: GDPR
    enc.metanode.io/agreements: dpa
    enc.metanode.io/destination-regions: APAC
spec:
  containers:
    - name: app
      image: registry.bank.example/app@sha256:9f86d081884c7d659a2feaa0c55ad015a3bf4f1b2b0b822cd15d6c15b0f00a08
      resources: { requests: { cpu: 100m, memory: 64Mi }, limits: { cpu: 500m, memory: 128Mi } }
---
apiVersion: v1
kind: Pod
metadata:
  name: encrypted-transfer
  namespace: payments
  labels:
    enc.metanode.io/data-classification: Internal
    enc.metanode.io/data-region: EU
  annotations:
    enc.metanode.io/regulations: GDPR
    enc.metanode.io/agreements: dpa
    enc.metanode.io/destination-regions: US
spec:
  containers:
    - name: app
      image: registry.bank.example/app@sha256:9f86d081884c7d659a2feaa0c55ad015a3bf4f1b2b0b822cd15d6c15b0f00a08
      resources: { requests: { cpu: 100m, memory: 64Mi }, limits: { cpu: 500m, memory: 128Mi } }
---
apiVersion: v1
kind: Pod
metadata:
  name: confidentiality
  namespace: payments
  labels:
    enc.metanode.io/data-classification: Internal
    enc.metanode.io/data-region: EU
  annotations:
    enc.metanode.io/regulations: GDPR
    enc.metanode.io/agreements: dpa
spec:
  hostNetwork: true
  containers:
    - name: app
      image: registry.bank.example/app@sha256:9f86d081884c7d659a2feaa0c55ad015a3bf4f1b2b0b822cd15d6c15b0f00a08
      resources: { requests: { cpu: 100m, memory: 64Mi }, limits: { cpu: 500m, memory: 128Mi } }
---
# Covers no regulation by name, so it gives no safeguards of the GDPR.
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
    classifications: [Internal, Confidential]
    regions: [EU, APAC]
    regulations: []
    validFrom: '2026-01-01T00:00:00Z'
    validUntil: '2036-01-01T00:00:00Z'
    requiredPolicies: []
  jurisdiction: delaware
  courtId: agreement-court
  enforcementRules: []
---
# It sends nothing anywhere: it runs there.
apiVersion: v1
kind: Pod
metadata:
  name: transfer-by-placement
  namespace: payments
  labels:
    enc.metanode.io/data-classification: Internal
    enc.metanode.io/data-region: EU
    enc.metanode.io/encryption-in-transit: required
  annotations:
    enc.metanode.io/regulations: GDPR
    enc.metanode.io/agreements: dpa,hosting
spec:
  nodeSelector: { enc.metanode.io/region: APAC }
  containers:
    - name: app
      image: registry.bank.example/app@sha256:9f86d081884c7d659a2feaa0c55ad015a3bf4f1b2b0b822cd15d6c15b0f00a08
      resources: { requests: { cpu: 100m, memory: 64Mi }, limits: { cpu: 500m, memory: 128Mi } }
---
apiVersion: v1
kind: Pod
metadata:
  name: encrypted-onward-transfer
  namespace: payments
  labels:
    enc.metanode.io/data-classification: Internal
    enc.metanode.io/data-region: US
  annotations:
    enc.metanode.io/regulations: GDPR
    enc.metanode.io/agreements: dpa
    enc.metanode.io/destination-regions: APAC
spec:
  containers:
    - name: app
      image: registry.bank.example/app@sha256:9f86d081884c7d659a2feaa0c55ad015a3bf4f1b2b0b822cd15d6c15b0f00a08
      resources: { requests: { cpu: 100m, memory: 64Mi }, limits: { cpu: 500m, memory: 128Mi } }
---
# One agreement covers its region, and another the GDPR.
apiVersion: v1
kind: Pod
metadata:
  name: processor-contract.region
  namespace: payments
  labels:
    enc.metanode.io/data-classification: Internal
    enc.metanode.io/data-region: APAC
  annotations:
    enc.metanode.io/regulations: GDPR
    enc.metanode.io/agreements: dpa,hosting
spec:
  containers:
    - name: app
      image: registry.bank.example/app@sha256:9f86d081884c7d659a2feaa0c55ad015a3bf4f1b2b0b822cd15d6c15b0f00a08
      resources: { requests: { cpu: 100m, memory: 64Mi }, limits: { cpu: 500m, memory: 128Mi } }
---
# Covers every region.
apiVersion: enc.metanode.io/v1alpha1
kind: Agreement
metadata:
  name: worldwide
spec:
  agreementId: worldwide
  version: '1.0'
  parties:
    - { name: bank, role: controller, publicKey: '1111111111111111111111111111111111111111111111111111111111111111' }
    - { name: processor, role: processor, publicKey: '2222222222222222222222222222222222222222222222222222222222222222' }
  terms:
    purpose: Support.
    classifications: [Internal]
    regions: [Global]
    regulations: [GDPR]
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
  name: encrypted-onward-placement
  namespace: payments
  labels:
    enc.metanode.io/data-classification: Internal
    enc.metanode.io/data-region: APAC
  annotations:
    enc.metanode.io/regulations: GDPR
    enc.metanode.io/agreements: worldwide
spec:
  nodeSelector: { enc.metanode.io/region: US }
  containers:
    - name: app
      image: registry.bank.example/app@sha256:9f86d081884c7d659a2feaa0c55ad015a3bf4f1b2b0b822cd15d6c15b0f00a08
      resources: { requests: { cpu: 100m, memory: 64Mi }, limits: { cpu: 500m, memory: 128Mi } }
