# Required by the orchestration agreement (7.1, 7.2). A pod declares that it speaks only encrypted protocols by a label that cannot be
# taken off once it is admitted. The BisoPolicy refuses a pod that says it sends abroad without that label, and cuts off one that runs.
#
# The TrafficRules hold pods to it, whatever they say: other regions are closed without the label, and under protocol version 2, with it all
# but their TLS ports. For data of Global, every region is another one. Before you apply them:
# - Pods that they limit reach nothing outside the enforced namespaces but DNS: not the Kubernetes API, a mesh's control plane or the
#   internet. Open what they need first ("Network policies" in docs/enforcement.md).
# - An exception from the BisoPolicy is none from them, and an agreement that requires the BisoPolicy does not keep them from being deleted.
apiVersion: enc.metanode.io/v1alpha1
kind: BisoPolicy
metadata:
  name: encryption-in-transit
spec:
  description: Data that leaves its region is encrypted in transit.
  classifications: [Internal, Confidential, Restricted]
  enforcement: continuous
  violationAction: terminate_connection
  rules:
    - name: eu-data-leaves-encrypted
      match:
        sourceRegions: [EU]
        destinationRegions: [US, APAC]
      requirement:
        expression: '"enc.metanode.io/encryption-in-transit" in pod.labels && pod.labels["enc.metanode.io/encryption-in-transit"] == "required"'
      clause:
        text: Communication is encrypted with ChaCha20Poly1305; data that leaves its region is encrypted in transit.
        regulation: ENC-AGREEMENT
        article: 7.1 communication_encryption
        cure: 'label the pod template enc.metanode.io/encryption-in-transit: required'
    - name: us-data-leaves-encrypted
      match:
        sourceRegions: [US]
        destinationRegions: [EU, APAC]
      requirement:
        expression: '"enc.metanode.io/encryption-in-transit" in pod.labels && pod.labels["enc.metanode.io/encryption-in-transit"] == "required"'
      clause:
        text: Communication is encrypted with ChaCha20Poly1305; data that leaves its region is encrypted in transit.
        regulation: ENC-AGREEMENT
        article: 7.1 communication_encryption
        cure: 'label the pod template enc.metanode.io/encryption-in-transit: required'
    - name: apac-data-leaves-encrypted
      match:
        sourceRegions: [APAC]
        destinationRegions: [US, EU]
      requirement:
        expression: '"enc.metanode.io/encryption-in-transit" in pod.labels && pod.labels["enc.metanode.io/encryption-in-transit"] == "required"'
      clause:
        text: Communication is encrypted with ChaCha20Poly1305; data that leaves its region is encrypted in transit.
        regulation: ENC-AGREEMENT
        article: 7.1 communication_encryption
        cure: 'label the pod template enc.metanode.io/encryption-in-transit: required'
    # Of data that belongs to every region, some leaves its own wherever it is processed.
    - name: global-data-leaves-encrypted
      requirement:
        expression: 'data.sourceRegion != "Global" || ("enc.metanode.io/encryption-in-transit" in pod.labels && pod.labels["enc.metanode.io/encryption-in-transit"] == "required")'
      clause:
        text: Communication is encrypted with ChaCha20Poly1305; data that leaves its region is encrypted in transit.
        regulation: ENC-AGREEMENT
        article: 7.1 communication_encryption
        cure: 'label the pod template enc.metanode.io/encryption-in-transit: required'
---
apiVersion: enc.metanode.io/v1alpha1
kind: TrafficRule
metadata:
  name: eu-data-leaves-encrypted
spec:
  priority: 1000
  source: { regions: [EU], classifications: [Internal, Confidential, Restricted] }
  destination: { regions: [US, APAC] }
  light: Red
  conditions: { encrypted: false }
  clause:
    text: Communication is encrypted with ChaCha20Poly1305; data that leaves its region is encrypted in transit.
    regulation: ENC-AGREEMENT
    article: 7.1 communication_encryption
    cure: 'encrypt the flow; label a pod template enc.metanode.io/encryption-in-transit: required'
---
apiVersion: enc.metanode.io/v1alpha1
kind: TrafficRule
metadata:
  name: us-data-leaves-encrypted
spec:
  priority: 1000
  source: { regions: [US], classifications: [Internal, Confidential, Restricted] }
  destination: { regions: [EU, APAC] }
  light: Red
  conditions: { encrypted: false }
  clause:
    text: Communication is encrypted with ChaCha20Poly1305; data that leaves its region is encrypted in transit.
    regulation: ENC-AGREEMENT
    article: 7.1 communication_encryption
    cure: 'encrypt the flow; label a pod template enc.metanode.io/encryption-in-transit: required'
---
apiVersion: enc.metanode.io/v1alpha1
kind: TrafficRule
metadata:
  name: apac-data-leaves-encrypted
spec:
  priority: 1000
  source: { regions: [APAC], classifications: [Internal, Confidential, Restricted] }
  destination: { regions: [US, EU] }
  light: Red
  conditions: { encrypted: false }
  clause:
    text: Communication is encrypted with ChaCha20Poly1305; data that leaves its region is encrypted in transit.
    regulation: ENC-AGREEMENT
    article: 7.1 communication_encryption
    cure: 'encrypt the flow; label a pod template enc.metanode.io/encryption-in-transit: required'
