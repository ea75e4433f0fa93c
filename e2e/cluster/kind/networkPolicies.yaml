# Enforces NetworkPolicies on every node: kube-router as a firewall only; pods' networks are made by CNI plugins from the node's podCIDR.
apiVersion: v1
kind: ServiceAccount
metadata: { name: kube-router, namespace: kube-system }
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata: { name: kube-router }
rules:
  - { apiGroups: [''], resources: [namespaces, pods, services, nodes, endpoints], verbs: [get, list, watch] }
  - { apiGroups: [networking.k8s.io], resources: [networkpolicies], verbs: [get, list, watch] }
  - { apiGroups: [discovery.k8s.io], resources: [endpointslices], verbs: [get, list, watch] }
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata: { name: kube-router }
roleRef: { apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: kube-router }
subjects: [{ kind: ServiceAccount, name: kube-router, namespace: kube-system }]
---
apiVersion: apps/v1
kind: DaemonSet
metadata: { name: kube-router, namespace: kube-system, labels: { k8s-app: kube-router } }
spec:
  selector: { matchLabels: { k8s-app: kube-router } }
  template:
    metadata: { labels: { k8s-app: kube-router } }
    spec:
      priorityClassName: system-node-critical
      serviceAccountName: kube-router
      hostNetwork: true
      tolerations: [{ operator: Exists }]
      containers:
        - name: kube-router
          image: enc.local/kube-router:1
          imagePullPolicy: Never
          args:
            - --service-cluster-ip-range=10.97.0.0/16
            # Changes are applied when they happen; writing all rules anew takes a second of processor time.
            - --iptables-sync-period=1m
          env:
            - name: NODE_NAME
              valueFrom: { fieldRef: { fieldPath: spec.nodeName } }
          securityContext: { privileged: true }
          volumeMounts:
            - { name: xtables-lock, mountPath: /run/xtables.lock }
            - { name: modules, mountPath: /lib/modules, readOnly: true }
      volumes:
        - name: xtables-lock
          hostPath: { path: /run/xtables.lock, type: FileOrCreate }
        - name: modules
          hostPath: { path: /lib/modules }
