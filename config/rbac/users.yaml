# What Kubernetes' own roles view, edit and admin give in a namespace: for Workloads what they give for Deployments.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: enc-view
  labels: { rbac.authorization.k8s.io/aggregate-to-view: 'true' }
rules:
  - apiGroups: [enc.metanode.io]
    resources: [workloads, workloads/status, workloads/scale]
    verbs: [get, list, watch]
  - apiGroups: [wgpolicyk8s.io]
    resources: [policyreports]
    verbs: [get, list, watch]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: enc-edit
  labels: { rbac.authorization.k8s.io/aggregate-to-edit: 'true' }
rules:
  - apiGroups: [enc.metanode.io]
    resources: [workloads, workloads/scale]
    verbs: [create, update, patch, delete, deletecollection]
