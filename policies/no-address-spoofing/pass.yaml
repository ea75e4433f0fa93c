# Other capabilities may stay, or be added.
apiVersion: v1
kind: Pod
metadata:
  name: without-net-raw
  namespace: payments
  labels:
    enc.metanode.io/data-classification: Internal
    enc.metanode.io/data-region: EU
spec:
  containers:
    - name: app
      image: registry.bank.example/app:1
      securityContext: { capabilities: { drop: [NET_RAW] } }
---
apiVersion: v1
kind: Pod
metadata:
  name: without-all
  namespace: payments
  labels:
    enc.metanode.io/data-classification: Internal
    enc.metanode.io/data-region: EU
spec:
  containers:
    - name: app
      image: registry.bank.example/app:1
      securityContext: { capabilities: { drop: [ALL], add: [CHOWN] } }
