# The agreement of a bank and its processor. This is the unsigned template: the keys are placeholders, and it stays a draft until both parties
# have signed. `make up` writes the parties' public keys into it and has both sign, as you would with
#   kubectl enc agreement sign examples/40-payments-agreement.yaml --party bank --key bank.key --policies examples/ -o signed.yaml
# Once in force it cannot be changed, and neither can the three policies that it requires.
apiVersion: enc.metanode.io/v1alpha1
kind: Agreement
metadata:
  name: payments-agreement
spec:
  agreementId: payments-processing
  version: '1.0'
  parties:
    - { name: bank, role: controller, publicKey: '0000000000000000000000000000000000000000000000000000000000000000' }
    - { name: processor, role: processor, publicKey: '1111111111111111111111111111111111111111111111111111111111111111' }
  terms:
    purpose: Processing of card payments and their statistics on behalf of the bank.
    classifications: [Internal, Confidential, Restricted]
    regions: [EU, US]
    regulations: [GDPR, PCI-DSS]
    validFrom: '2025-01-01T00:00:00Z'
    validUntil: '2035-01-01T00:00:00Z'
    requiredPolicies: [cluster-resource-limits, geographic-data-sovereignty, encryption-in-transit]
    maxReplicas: 50
  jurisdiction: US-DE
  courtId: delaware-agreement-court
  # The parties' word only. What is carried out are rules for the agreement's own end, as { violation: agreement_not_in_force, action: terminate }.
  enforcementRules:
    - { violation: resource_fraud, action: slash, penaltyPercent: 10 }
    - { violation: receipt_tampering, action: slash, penaltyPercent: 25 }
    - { violation: data_sovereignty, action: terminate }
