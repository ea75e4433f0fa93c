# Restricted EU data, processed in the EU: admitted Green, placed by consensus on an EU node, and run there.
# Its nodeSelector pins it to a node that really runs containers; take it out where there is none.
apiVersion: enc.metanode.io/v1alpha1
kind: Workload
metadata:
  name: eu-payments
  namespace: payments
spec:
  clusterRef: eu-cluster
  kind: Deployment
  replicas: 1
  dataClassification: Restricted
  dataRegion: EU
  destinationRegions: [EU]
  operationType: Process
  regulatoryContext: { regulations: [GDPR, PCI-DSS], lawfulBasis: contract }
  agreementRefs: [payments-agreement]
  template:
    metadata:
      labels: { app: eu-payments }
    spec:
      nodeSelector: { enc.metanode.io/runtime: real }
      containers:
        - name: payments
          image: enc.local/demo:1
          imagePullPolicy: Never
          securityContext: { capabilities: { drop: [NET_RAW] } }
          ports: [{ containerPort: 8080 }]
          resources:
            requests: { cpu: 50m, memory: 32Mi }
            limits: { memory: 64Mi }
