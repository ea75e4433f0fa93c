# Internal EU data, analysed in the EU, with results sent to the US: admitted Yellow, under the obligations of rule eu-to-us-internal.
apiVersion: enc.metanode.io/v1alpha1
kind: Workload
metadata:
  name: yellow-analytics
  namespace: payments
spec:
  clusterRef: eu-cluster
  kind: Deployment
  dataClassification: Internal
  dataRegion: EU
  destinationRegions: [US]
  operationType: Analyze
  regulatoryContext: { regulations: [GDPR], lawfulBasis: legitimate-interests }
  agreementRefs: [payments-agreement]
  template:
    metadata:
      labels:
        app: yellow-analytics
        enc.metanode.io/encryption-in-transit: required
    spec:
      nodeSelector: { enc.metanode.io/region: EU }
      containers:
        - name: analytics
          image: enc.local/demo:1
          imagePullPolicy: Never
          securityContext: { capabilities: { drop: [NET_RAW] } }
          resources: { requests: { cpu: 50m, memory: 32Mi } }
