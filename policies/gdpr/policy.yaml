# Regulation (EU) 2016/679. Concerns data whose regulatory context names GDPR.
apiVersion: enc.metanode.io/v1alpha1
kind: BisoPolicy
metadata:
  name: gdpr
spec:
  description: 'Personal data of the Union: contracts, transfers, security of processing.'
  enforcement: continuous
  violationAction: reject_workload
  rules:
    - name: processor-contract
      match:
        regulations: [GDPR]
      requirement:
        agreementInForce: true
        expression: 'agreements.exists(a, "GDPR" in a.regulations && (data.sourceRegion in a.regions || "Global" in a.regions))'
      clause:
        text: Processing by a processor shall be governed by a contract or other legal act that is binding on the processor with regard to the controller.
        regulation: GDPR
        article: Art. 28(3)
        cure: name an Agreement in force that covers GDPR and the data's region in agreementRefs
    - name: transfer-safeguards
      match:
        regulations: [GDPR]
        sourceRegions: [EU]
        destinationRegions: [US, APAC]
      requirement:
        expression: 'data.destinationRegions.all(r, agreements.exists(a, "GDPR" in a.regulations && (r in a.regions || "Global" in a.regions)))'
      clause:
        text: Personal data may be transferred to a third country only if the controller or processor has provided appropriate safeguards.
        regulation: GDPR
        article: Art. 46(1)
        cure: 'agree on safeguards: an Agreement whose regions include every destination, or send the data to the EU only'
    - name: transfer-by-placement
      match:
        regulations: [GDPR]
        sourceRegions: [EU]
        destinationRegions: [US, APAC]
      requirement:
        expression: 'node.region == "EU" || agreements.exists(a, "GDPR" in a.regulations && (node.region in a.regions || "Global" in a.regions))'
      clause:
        text: Personal data may be transferred to a third country only if the controller or processor has provided appropriate safeguards.
        regulation: GDPR
        article: Art. 46(1)
        cure: 'agree on safeguards: an Agreement on GDPR whose regions include that of the node, or run it in the EU'
    - name: encrypted-transfer
      match:
        regulations: [GDPR]
        sourceRegions: [EU]
        destinationRegions: [US, APAC]
      requirement:
        expression: '"enc.metanode.io/encryption-in-transit" in pod.labels && pod.labels["enc.metanode.io/encryption-in-transit"] == "required"'
      clause:
        text: Appropriate measures include the pseudonymisation and encryption of personal data.
        regulation: GDPR
        article: Art. 32(1)(a)
        cure: 'label the pod template enc.metanode.io/encryption-in-transit: required'
    - name: encrypted-onward-transfer
      match:
        regulations: [GDPR]
        sourceRegions: [US, APAC]
      requirement:
        expression: 'data.destinationRegions.all(r, r in [data.sourceRegion, "EU"]) || ("enc.metanode.io/encryption-in-transit" in pod.labels && pod.labels["enc.metanode.io/encryption-in-transit"] == "required")'
      clause:
        text: Appropriate measures include the pseudonymisation and encryption of personal data.
        regulation: GDPR
        article: Art. 32(1)(a)
        cure: 'label the pod template enc.metanode.io/encryption-in-transit: required'
    # A rule of its own, so that the one above is also asked where no node is known.
    - name: encrypted-onward-placement
      match:
        regulations: [GDPR]
        sourceRegions: [US, APAC]
      requirement:
        expression: 'node.region in [data.sourceRegion, "EU"] || ("enc.metanode.io/encryption-in-transit" in pod.labels && pod.labels["enc.metanode.io/encryption-in-transit"] == "required")'
      clause:
        text: Appropriate measures include the pseudonymisation and encryption of personal data.
        regulation: GDPR
        article: Art. 32(1)(a)
        cure: 'label the pod template enc.metanode.io/encryption-in-transit: required, or run it in the region of its data or the EU'
    - name: confidentiality
      match:
        regulations: [GDPR]
      requirement:
        expression: "!pod.privileged && !pod.hostNamespaces"
      clause:
        text: 'Personal data shall be processed in a manner that ensures appropriate security, including protection against unauthorised processing.'
        regulation: GDPR
        article: Art. 5(1)(f)
        cure: run without privileged containers and without host namespaces
