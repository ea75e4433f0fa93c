# Restricted EU data that asks for a US node: its pods are refused with the policy geographic-data-sovereignty, GDPR Art. 44 and the way out.
apiVersion: enc.metanode.io/v1alpha1
kind: Workload
metadata:
  name: us-export
  namespace: payments
spec:
  clusterRef: eu-cluster
  kind: Deployment
  dataClassification: Restricted
  dataRegion: EU
  operationType: Process
  regulatoryContext: { regulations: [GDPR, PCI-DSS], lawfulBasis: contract }
  agreementRefs: [payments-agreement]
  template:
    metadata:
      labels: { app: us-export }
    spec:
      nodeSelector: { enc.metanode.io/region: US }
      containers:
        - name: export
          image: enc.local/demo:1
          imagePullPolicy: Never
          securityContext: { capabilities: { drop: [NET_RAW] } }
          resources: { requests: { cpu: 50m, memory: 32Mi } }
