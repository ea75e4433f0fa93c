# Data flows between the EU and the US: what is public goes, what is internal goes under safeguards and slowly, what is confidential needs a second
# approval and an end, what is restricted stays. The rate of confidential flows is looked at when the traffic light service is asked about one;
# those of pods stay closed unless a service mesh enforces both second-approval and rate-limit.
apiVersion: enc.metanode.io/v1alpha1
kind: TrafficRule
metadata:
  name: eu-us-restricted
spec:
  priority: 900
  source: { regions: [EU], classifications: [Restricted] }
  destination: { regions: [US] }
  light: Red
  clause: { text: Personal data may be transferred to a third country only under the conditions laid down in Chapter V., regulation: GDPR, article: Art. 44, cure: process Restricted data in the EU }
---
apiVersion: enc.metanode.io/v1alpha1
kind: TrafficRule
metadata:
  name: eu-us-confidential
spec:
  priority: 500
  source: { regions: [EU], classifications: [Confidential] }
  destination: { regions: [US] }
  light: Yellow
  conditions: { encrypted: true, maxRequestsPerSecond: 50 }
  obligations:
    - { type: encrypt, parameters: { algorithm: ChaCha20Poly1305 } }
    - { type: second-approval, parameters: { approvers: dpo@bank.example } }
    - { type: expire, parameters: { after: 24h } }
  clause: { text: Personal data may be transferred to a third country only if appropriate safeguards have been provided., regulation: GDPR, article: Art. 46(1), cure: 'encrypt the flow, keep it below 50 requests per second and have it approved' }
---
apiVersion: enc.metanode.io/v1alpha1
kind: TrafficRule
metadata:
  name: eu-us-internal
spec:
  priority: 300
  source: { regions: [EU], classifications: [Internal] }
  destination: { regions: [US] }
  light: Yellow
  obligations:
    - { type: rate-limit, parameters: { requestsPerSecond: '100' } }
    - { type: notify, parameters: { to: 'https://privacy.bank.example/notices' } }
  clause: { text: Personal data may be transferred to a third country only if appropriate safeguards have been provided., regulation: GDPR, article: Art. 46(1), cure: keep the obligations or keep the data in the EU }
