# What the webhook server may do: read namespaces' labels, LimitRanges and pods, ask for a user's rights, keep its own two configurations, and the openings of personal names.
apiVersion: v1
kind: Namespace
metadata: { name: enc-personal }
---
apiVersion: v1
kind: ServiceAccount
metadata: { name: enc-webhooks, namespace: enc-system }
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata: { name: enc-webhooks }
rules:
  - apiGroups: ['']
    resources: [namespaces]
    verbs: [get, list, watch] # whether an EncCluster's selector enforces a namespace
  - apiGroups: ['']
    resources: [pods]
    verbs: [get] # which pod an exec, attach or port-forward would reach
  - apiGroups: [enc.metanode.io]
    resources: [workloads]
    verbs: [get] # which Workload is scaled; whether the operator's Deployment or Job is of one
  - apiGroups: [enc.metanode.io]
    resources: [encclusters, bisopolicies, trafficrules]
    verbs: [list] # while no block comes: whether any has changed meanwhile
  - apiGroups: ['']
    resources: [services]
    verbs: [get] # whether one asks for the operator's EndpointSlices
  - apiGroups: ['']
    resources: [limitranges]
    verbs: [list] # what a Workload's pods will be given
  - apiGroups: [authorization.k8s.io]
    resources: [subjectaccessreviews]
    verbs: [create] # whether who writes a NetworkPolicy may open flows
  - apiGroups: [admissionregistration.k8s.io]
    resources: [mutatingwebhookconfigurations, validatingwebhookconfigurations]
    verbs: [list, watch]
  - apiGroups: [admissionregistration.k8s.io]
    resources: [mutatingwebhookconfigurations, validatingwebhookconfigurations]
    resourceNames: [enc-mainnet]
    verbs: [get, create, patch, update] # server-side apply of its own configurations
  - apiGroups: [admissionregistration.k8s.io]
    resources: [mutatingadmissionpolicies, mutatingadmissionpolicybindings]
    resourceNames: [enc-mainnet]
    verbs: [get, create, patch, delete] # what the API server writes into pods by itself
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata: { name: enc-webhooks }
roleRef: { apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: enc-webhooks }
subjects: [{ kind: ServiceAccount, name: enc-webhooks, namespace: enc-system }]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata: { name: enc-webhooks-personal, namespace: enc-personal }
rules:
  - apiGroups: ['']
    resources: [secrets]
    verbs: [create, list, watch] # openings of the commitments that stand for persons in receipts; it erases none
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: { name: enc-webhooks-personal, namespace: enc-personal }
roleRef: { apiGroup: rbac.authorization.k8s.io, kind: Role, name: enc-webhooks-personal }
subjects: [{ kind: ServiceAccount, name: enc-webhooks, namespace: enc-system }]
