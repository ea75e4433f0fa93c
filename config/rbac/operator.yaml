# What the operator and the node agent may do; nothing more.
apiVersion: v1
kind: ServiceAccount
metadata:
  name: enc-operator
  namespace: enc-system
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: enc-operator
rules:
  # The custom resources: spec is read, finalizers and status are written.
  - apiGroups: [enc.metanode.io]
    resources: [encclusters, agreements, bisopolicies, trafficrules, policyexceptions, proposals, disputes, workloads]
    verbs: [list, watch, patch]
  - apiGroups: [enc.metanode.io]
    resources: [encclusters/status, agreements/status, bisopolicies/status, trafficrules/status, policyexceptions/status, proposals/status, disputes/status, workloads/status]
    verbs: [patch]
  - apiGroups: [enc.metanode.io]
    resources: [encclusters/finalizers, agreements/finalizers, bisopolicies/finalizers, trafficrules/finalizers, policyexceptions/finalizers, workloads/finalizers]
    verbs: [update]
  # What a Workload becomes.
  - apiGroups: [apps]
    resources: [deployments]
    verbs: [get, list, watch, create, patch, delete]
  - apiGroups: [apps]
    resources: [replicasets]
    verbs: [get] # whether another is to come in place of a pod that is being moved
  - apiGroups: [argoproj.io]
    resources: [rollouts]
    verbs: [get] # the same, where that ReplicaSet is of an Argo Rollout
  - apiGroups: [batch]
    resources: [jobs]
    verbs: [get, list, watch, create, patch, delete]
  - apiGroups: ['']
    resources: [limitranges]
    verbs: [list, watch] # what its pods will be given, for what its status says of policies
  # Scheduling.
  - apiGroups: ['']
    resources: [pods]
    verbs: [get, list, watch, patch, delete] # moving, cutting off and removing what may not run as it does
  - apiGroups: ['']
    resources: [pods/status]
    verbs: [patch]
  - apiGroups: ['']
    resources: [pods/binding]
    verbs: [create]
  # For which node a volume is to be made, and from which nodes it can be used.
  - apiGroups: ['']
    resources: [persistentvolumeclaims]
    verbs: [get, patch]
  - apiGroups: ['']
    resources: [persistentvolumes]
    verbs: [get, list, watch, patch] # which claim a free one is for; the policy below lets nothing else through
  - apiGroups: [storage.k8s.io]
    resources: [storageclasses, csidrivers]
    verbs: [get]
  - apiGroups: [storage.k8s.io]
    resources: [csistoragecapacities]
    verbs: [list, watch]
  - apiGroups: ['']
    resources: [nodes]
    verbs: [get, list, watch]
  # The labels that say where it stands; the policy below lets nothing else through.
  - apiGroups: ['']
    resources: [nodes]
    verbs: [patch]
  - apiGroups: ['']
    resources: [namespaces]
    verbs: [list, watch, patch] # labels that were changed past admission are put back
  # What pods use, for the receipts of their end (stats/summary, metrics/cadvisor). Through the API server the webhooks let nobody, the operator included, get to more than stats and metrics; at port 10250 of a kubelet it is a right to run commands.
  - apiGroups: ['']
    resources: [nodes/proxy]
    verbs: [get]
  - apiGroups: [networking.k8s.io]
    resources: [networkpolicies]
    verbs: [list, watch, create, patch, delete]
  - apiGroups: [wgpolicyk8s.io]
    resources: [policyreports]
    verbs: [list, create, patch, delete]
  # Who serves a Service, as the chain decided.
  - apiGroups: ['']
    resources: [services]
    verbs: [list, watch]
  - apiGroups: [discovery.k8s.io]
    resources: [endpointslices]
    verbs: [list, watch, create, patch]
  - apiGroups: [events.k8s.io]
    resources: [events]
    verbs: [create, patch]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: enc-operator
roleRef: { apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: enc-operator }
subjects:
  - { kind: ServiceAccount, name: enc-operator, namespace: enc-system }
---
# Other labels of a node admit it or draw pods, and taints keep them away: those are an administrator's to change, but for the one with which a node waits for its commitment.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: enc-operator-nodes
spec:
  failurePolicy: Fail
  matchConstraints:
    resourceRules:
      - { apiGroups: [''], apiVersions: [v1], operations: [UPDATE], resources: [nodes] }
  matchConditions:
    - name: by-the-operator
      expression: request.userInfo.username == 'system:serviceaccount:enc-system:enc-operator'
  variables:
    - name: own
      expression: "['enc.metanode.io/region', 'enc.metanode.io/zone']"
    - name: before
      expression: oldObject.metadata.?labels.orValue({})
    - name: after
      expression: object.metadata.?labels.orValue({})
    - name: untaints
      expression: >-
        dyn(object.spec).all(key, key == 'taints' || (key in dyn(oldObject.spec) && dyn(object.spec)[key] == dyn(oldObject.spec)[key]))
        && dyn(oldObject.spec).all(key, key == 'taints' || key in dyn(object.spec))
        && object.spec.?taints.orValue([]) == oldObject.spec.?taints.orValue([]).filter(taint, taint.key != 'enc.metanode.io/uncommitted')
  validations:
    - expression: >-
        variables.after.all(key, key in variables.own || (key in variables.before && variables.before[key] == variables.after[key]))
        && variables.before.all(key, key in variables.own || key in variables.after)
        && (object.spec == oldObject.spec || variables.untaints)
        && object.metadata.?annotations.orValue({}) == oldObject.metadata.?annotations.orValue({})
        && object.metadata.?finalizers.orValue([]) == oldObject.metadata.?finalizers.orValue([])
        && object.metadata.?ownerReferences.orValue([]) == oldObject.metadata.?ownerReferences.orValue([])
      message: the operator changes nothing of a node but its labels enc.metanode.io/region and enc.metanode.io/zone, and takes off no taint but enc.metanode.io/uncommitted
      reason: Forbidden
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: enc-operator-nodes
spec:
  policyName: enc-operator-nodes
  validationActions: [Deny]
---
# Whoever may change a volume's claim or its reclaim policy can take or destroy anybody's data.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: enc-operator-volumes
spec:
  failurePolicy: Fail
  matchConstraints:
    resourceRules:
      - { apiGroups: [''], apiVersions: [v1], operations: [UPDATE], resources: [persistentvolumes] }
  matchConditions:
    - name: by-the-operator
      expression: request.userInfo.username == 'system:serviceaccount:enc-system:enc-operator'
  variables:
    - name: own
      expression: "['claimRef', 'pv.kubernetes.io/bound-by-controller']"
    - name: parts
      expression: '[[dyn(oldObject.spec), dyn(object.spec)], [dyn(oldObject.metadata.?annotations.orValue({})), dyn(object.metadata.?annotations.orValue({}))]]'
  validations:
    - expression: >-
        !has(oldObject.spec.claimRef)
        && variables.parts.all(both, both.all(one, one.all(key, key in variables.own || (key in both[0] && key in both[1] && both[0][key] == both[1][key]))))
        && object.metadata.?labels.orValue({}) == oldObject.metadata.?labels.orValue({})
        && object.metadata.?finalizers.orValue([]) == oldObject.metadata.?finalizers.orValue([])
        && object.metadata.?ownerReferences.orValue([]) == oldObject.metadata.?ownerReferences.orValue([])
      message: the operator changes nothing of a PersistentVolume but spec.claimRef of one that has none
      reason: Forbidden
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: enc-operator-volumes
spec:
  policyName: enc-operator-volumes
  validationActions: [Deny]
---
# A right to patch is one to delete: Kubernetes collects what is given an owner that there is not.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: enc-operator-objects
spec:
  failurePolicy: Fail
  matchConstraints:
    resourceRules:
      - { apiGroups: [''], apiVersions: [v1], operations: [UPDATE], resources: [namespaces, persistentvolumeclaims] }
      - { apiGroups: [enc.metanode.io], apiVersions: ['*'], operations: [UPDATE], resources: ['*'] }
      - { apiGroups: [apps], apiVersions: [v1], operations: [DELETE], resources: [deployments] }
      - { apiGroups: [batch], apiVersions: [v1], operations: [DELETE], resources: [jobs] }
  matchConditions:
    - name: by-the-operator
      expression: request.userInfo.username == 'system:serviceaccount:enc-system:enc-operator'
  validations:
    - expression: request.operation == 'DELETE' || object.metadata.?ownerReferences.orValue([]) == oldObject.metadata.?ownerReferences.orValue([])
      message: the operator changes the owners of nothing that is not its own
      reason: Forbidden
    # Whatever another webhook writes into one that is being deleted, its finalizer has to come off.
    - expression: request.operation == 'DELETE' || object.spec == oldObject.spec || (request.resource.group != '' && has(oldObject.metadata.deletionTimestamp))
      message: the operator changes the spec of nothing that is not its own
      reason: Forbidden
    - expression: request.operation != 'DELETE' || 'enc.metanode.io/workload' in oldObject.metadata.?labels.orValue({})
      message: the operator deletes no Deployment or Job but that of a Workload
      reason: Forbidden
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: enc-operator-objects
spec:
  policyName: enc-operator-objects
  validationActions: [Deny]
---
# Nothing is ever enforced there, and whoever stops or cuts off these pods stops the cluster, or admission.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: enc-operator-control-plane
spec:
  failurePolicy: Fail
  matchConstraints:
    namespaceSelector:
      matchExpressions:
        - { key: kubernetes.io/metadata.name, operator: In, values: [kube-system, enc-system] }
    resourceRules:
      - { apiGroups: [''], apiVersions: [v1], operations: [CREATE, UPDATE, DELETE], resources: [namespaces, pods, pods/binding, persistentvolumeclaims] }
      - { apiGroups: [networking.k8s.io], apiVersions: [v1], operations: [CREATE, UPDATE, DELETE], resources: [networkpolicies] }
  matchConditions:
    - name: by-the-operator
      expression: request.userInfo.username == 'system:serviceaccount:enc-system:enc-operator'
  validations:
    - expression: 'false'
      message: the operator changes nothing of this kind in kube-system and enc-system
      reason: Forbidden
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: enc-operator-control-plane
spec:
  policyName: enc-operator-control-plane
  validationActions: [Deny]
---
# What the operator is about to do, or has done without a receipt so far. It has no data here, so applying it again leaves that.
apiVersion: v1
kind: ConfigMap
metadata:
  name: enc-operator-journal
  namespace: enc-system
---
# Leader election, and what one leader leaves to the next.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: enc-operator
  namespace: enc-system
rules:
  - apiGroups: [coordination.k8s.io]
    resources: [leases]
    verbs: [create]
  - apiGroups: [coordination.k8s.io]
    resources: [leases]
    resourceNames: [enc-operator]
    verbs: [get, watch, update]
  - apiGroups: ['']
    resources: [configmaps]
    resourceNames: [enc-operator-journal]
    verbs: [get, patch]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: enc-operator
  namespace: enc-system
roleRef: { apiGroup: rbac.authorization.k8s.io, kind: Role, name: enc-operator }
subjects:
  - { kind: ServiceAccount, name: enc-operator, namespace: enc-system }
---
apiVersion: v1
kind: ServiceAccount
metadata:
  name: enc-node-agent
  namespace: enc-system
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: enc-node-agent
rules:
  - apiGroups: ['']
    resources: [nodes]
    verbs: [get, list, watch]
  - apiGroups: [events.k8s.io]
    resources: [events]
    verbs: [create, patch]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: enc-node-agent
roleRef: { apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: enc-node-agent }
subjects:
  - { kind: ServiceAccount, name: enc-node-agent, namespace: enc-system }
---
# Which pods serve the Services whose calls the chain shares. Apart, for nodes' own agents have no need of it.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: enc-node-agent-services
rules:
  - apiGroups: ['']
    resources: [services, pods]
    verbs: [list, watch]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: enc-node-agent-services
roleRef: { apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: enc-node-agent-services }
subjects:
  - { kind: ServiceAccount, name: enc-node-agent, namespace: enc-system }
---
# Whether a kubelet still renews its lease.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: enc-node-agent
  namespace: kube-node-lease
rules:
  - apiGroups: [coordination.k8s.io]
    resources: [leases]
    verbs: [get, list]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: enc-node-agent
  namespace: kube-node-lease
roleRef: { apiGroup: rbac.authorization.k8s.io, kind: Role, name: enc-node-agent }
subjects:
  - { kind: ServiceAccount, name: enc-node-agent, namespace: enc-system }
