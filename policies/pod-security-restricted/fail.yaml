# Each pod is named after the rule it breaks.
apiVersion: v1
kind: Pod
metadata:
  name: volume-types
  namespace: payments
  labels:
    enc.metanode.io/data-classification: Internal
    enc.metanode.io/data-region: EU
spec:
  volumes: [{ name: n, nfs: { server: a, path: / } }]
  containers:
    - name: app
      image: registry.bank.example/app:1.4.2
      securityContext:
        runAsNonRoot: true
        allowPrivilegeEscalation: false
        capabilities: { drop: [ALL] }
        seccompProfile: { type: RuntimeDefault }
---
apiVersion: v1
kind: Pod
metadata:
  name: privilege-escalation
  namespace: payments
  labels:
    enc.metanode.io/data-classification: Internal
    enc.metanode.io/data-region: EU
spec:
  containers:
    - name: app
      image: registry.bank.example/app:1.4.2
      securityContext:
        runAsNonRoot: true
        capabilities: { drop: [ALL] }
        seccompProfile: { type: RuntimeDefault }
---
apiVersion: v1
kind: Pod
metadata:
  name: running-as-non-root
  namespace: payments
  labels:
    enc.metanode.io/data-classification: Internal
    enc.metanode.io/data-region: EU
spec:
  containers:
    - name: app
      image: registry.bank.example/app:1.4.2
      securityContext:
        allowPrivilegeEscalation: false
        capabilities: { drop: [ALL] }
        seccompProfile: { type: RuntimeDefault }
---
apiVersion: v1
kind: Pod
metadata:
  name: running-as-non-root-user
  namespace: payments
  labels:
    enc.metanode.io/data-classification: Internal
    enc.metanode.io/data-region: EU
spec:
  containers:
    - name: app
      image: registry.bank.example/app:1.4.2
      securityContext:
        runAsNonRoot: true
        runAsUser: 0
        allowPrivilegeEscalation: false
        capabilities: { drop: [ALL] }
        seccompProfile: { type: RuntimeDefault }
---
apiVersion: v1
kind: Pod
metadata:
  name: seccomp
  namespace: payments
  labels:
    enc.metanode.io/data-classification: Internal
    enc.metanode.io/data-region: EU
spec:
  containers:
    - name: app
      image: registry.bank.example/app:1.4.2
      securityContext:
        runAsNonRoot: true
        allowPrivilegeEscalation: false
        capabilities: { drop: [ALL] }
---
apiVersion: v1
kind: Pod
metadata:
  name: capabilities
  namespace: payments
  labels:
    enc.metanode.io/data-classification: Internal
    enc.metanode.io/data-region: EU
spec:
  containers:
    - name: app
      image: registry.bank.example/app:1.4.2
      securityContext:
        runAsNonRoot: true
        allowPrivilegeEscalation: false
        capabilities: { drop: [NET_RAW] }
        seccompProfile: { type: RuntimeDefault }
---
apiVersion: v1
kind: Pod
metadata:
  name: privilege-escalation.sidecar
  namespace: payments
  labels:
    enc.metanode.io/data-classification: Internal
    enc.metanode.io/data-region: EU
spec:
  initContainers: [{ name: mesh, image: 'm:1', restartPolicy: Always, securityContext: { runAsNonRoot: true, capabilities: { drop: [ALL] }, seccompProfile: { type: RuntimeDefault } } }]
  containers:
    - name: app
      image: registry.bank.example/app:1.4.2
      securityContext:
        runAsNonRoot: true
        allowPrivilegeEscalation: false
        capabilities: { drop: [ALL] }
        seccompProfile: { type: RuntimeDefault }
---
apiVersion: v1
kind: Pod
metadata:
  name: capabilities.prefix
  namespace: payments
  labels:
    enc.metanode.io/data-classification: Internal
    enc.metanode.io/data-region: EU
spec:
  containers:
    - name: app
      image: registry.bank.example/app:1.4.2
      securityContext:
        runAsNonRoot: true
        allowPrivilegeEscalation: false
        capabilities: { drop: [CAP_ALL] }
        seccompProfile: { type: RuntimeDefault }
---
apiVersion: v1
kind: Pod
metadata:
  name: cgroup-options
  namespace: payments
  labels:
    enc.metanode.io/data-classification: Internal
    enc.metanode.io/data-region: EU
spec:
  containers:
    - name: app
      image: registry.bank.example/app:1.4.2
      securityContext:
        runAsNonRoot: true
        allowPrivilegeEscalation: false
        capabilities: { drop: [ALL] }
        seccompProfile: { type: RuntimeDefault }
        cgroupOptions: { mountMode: ReadWrite }
