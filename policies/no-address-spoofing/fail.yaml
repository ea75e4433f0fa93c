# The default, a spelling for which containerd drops nothing, an init container, and the right added back.
apiVersion: v1
kind: Pod
metadata:
  name: drops-net-raw
  namespace: payments
  labels:
    enc.metanode.io/data-classification: Internal
    enc.metanode.io/data-region: EU
spec:
  containers:
    - name: app
      image: registry.bank.example/app:1
---
apiVersion: v1
kind: Pod
metadata:
  name: drops-net-raw.prefix
  namespace: payments
  labels:
    enc.metanode.io/data-classification: Internal
    enc.metanode.io/data-region: EU
spec:
  containers:
    - name: app
      image: registry.bank.example/app:1
      securityContext: { capabilities: { drop: [CAP_NET_RAW] } }
---
apiVersion: v1
kind: Pod
metadata:
  name: drops-net-raw.init
  namespace: payments
  labels:
    enc.metanode.io/data-classification: Internal
    enc.metanode.io/data-region: EU
spec:
  initContainers: [{ name: wait, image: 'registry.bank.example/wait:1' }]
  containers:
    - name: app
      image: registry.bank.example/app:1
      securityContext: { capabilities: { drop: [ALL] } }
---
apiVersion: v1
kind: Pod
metadata:
  name: adds-no-net-raw
  namespace: payments
  labels:
    enc.metanode.io/data-classification: Internal
    enc.metanode.io/data-region: EU
spec:
  containers:
    - name: app
      image: registry.bank.example/app:1
      securityContext: { capabilities: { drop: [ALL], add: [NET_RAW] } }
---
apiVersion: v1
kind: Pod
metadata:
  name: adds-no-net-raw.lower-case
  namespace: payments
  labels:
    enc.metanode.io/data-classification: Internal
    enc.metanode.io/data-region: EU
spec:
  containers:
    - name: app
      image: registry.bank.example/app:1
      securityContext: { capabilities: { drop: [ALL], add: [net_raw] } }
