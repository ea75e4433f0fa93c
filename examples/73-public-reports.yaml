# Public EU data that may be processed anywhere: the story of `make up` moves it from a US node to one in the EU while it runs.
apiVersion: enc.metanode.io/v1alpha1
kind: Workload
metadata:
  name: public-reports
  namespace: payments
spec:
  clusterRef: eu-cluster
  kind: Deployment
  dataClassification: Public
  dataRegion: EU
  destinationRegions: []
  operationType: Process
  regulatoryContext: { regulations: [], lawfulBasis: legitimate-interests }
  template:
    metadata:
      labels: { app: public-reports }
    spec:
      containers:
        - name: reports
          image: enc.local/demo:1
          imagePullPolicy: Never
          securityContext: { capabilities: { drop: [NET_RAW] } }
          resources: { requests: { cpu: 50m, memory: 32Mi } }
