# Under a contract; transferred with safeguards, encrypted; not personal data at all.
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
  name: under-contract
  namespace: payments
  labels:
    enc.metanode.io/data-classification: Internal
    enc.metanode.io/data-region: EU
  annotations:
    enc.metanode.io/regulations: GDPR
    enc.metanode.io/agreements: dpa
spec:
  containers:
    - name: app
      image: registry.bank.example/app@sha256:9f86d081884c7d659a2feaa0c55ad015a3bf4f1b2b0b822cd15d6c15b0f00a08
      resources: { requests: { cpu: 100m, memory: 64Mi }, limits: { cpu: 500m, memory: 128Mi } }
---
apiVersion: v1
kind: Pod
metadata:
  name: transferred
  namespace: payments
  labels:
    enc.metanode.io/data-classification: Internal
    enc.metanode.io/data-region: EU
    enc.metanode.io/encryption-in-transit: required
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
  name: not-personal
  namespace: payments
  labels:
    enc.metanode.io/data-classification: Internal
    enc.metanode.io/data-region: EU
  annotations:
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
  name: held-in-the-us
  namespace: payments
  labels:
    enc.metanode.io/data-classification: Internal
    enc.metanode.io/data-region: US
  annotations:
    enc.metanode.io/regulations: GDPR
    enc.metanode.io/agreements: dpa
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
  name: placed-onward
  namespace: payments
  labels:
    enc.metanode.io/data-classification: Internal
    enc.metanode.io/data-region: US
    enc.metanode.io/encryption-in-transit: required
  annotations:
    enc.metanode.io/regulations: GDPR
    enc.metanode.io/agreements: worldwide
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
  name: brought-to-the-eu
  namespace: payments
  labels:
    enc.metanode.io/data-classification: Internal
    enc.metanode.io/data-region: US
  annotations:
    enc.metanode.io/regulations: GDPR
    enc.metanode.io/agreements: worldwide
spec:
  nodeSelector: { enc.metanode.io/region: EU }
  containers:
    - name: app
      image: registry.bank.example/app@sha256:9f86d081884c7d659a2feaa0c55ad015a3bf4f1b2b0b822cd15d6c15b0f00a08
      resources: { requests: { cpu: 100m, memory: 64Mi }, limits: { cpu: 500m, memory: 128Mi } }
---
apiVersion: v1
kind: Pod
metadata:
  name: held-everywhere
  namespace: payments
  labels:
    enc.metanode.io/data-classification: Internal
    enc.metanode.io/data-region: Global
    enc.metanode.io/encryption-in-transit: required
  annotations:
    enc.metanode.io/regulations: GDPR
    enc.metanode.io/agreements: worldwide
spec:
  nodeSelector: { enc.metanode.io/region: EU }
  containers:
    - name: app
      image: registry.bank.example/app@sha256:9f86d081884c7d659a2feaa0c55ad015a3bf4f1b2b0b822cd15d6c15b0f00a08
      resources: { requests: { cpu: 100m, memory: 64Mi }, limits: { cpu: 500m, memory: 128Mi } }
