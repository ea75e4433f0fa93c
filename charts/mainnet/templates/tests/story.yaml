{{- if .Values.test.story }}
{{- $name := include "mainnet.name" . }}
{{- $namespace := printf "%s-test" $name }}
{{- $hook := dict "helm.sh/hook" "test" "helm.sh/hook-weight" "5" "helm.sh/hook-delete-policy" "before-hook-creation,hook-succeeded" }}
{{- /* What e2e/story/inCluster makes of the examples. */ -}}
{{- $policies := list "cluster-resource-limits" "geographic-data-sovereignty" "encryption-in-transit" "public-reports-place" "analytics-mutual-tls" }}
{{- $rules := list "eu-to-eu" "eu-to-us-internal" "restricted-to-us" }}
# helm test, then: the story, in a namespace of its own. The EncCluster, policies, rules and agreement that it makes are about that namespace
# alone and belong to it: they go with it, whatever becomes of the test.
apiVersion: v1
kind: Namespace
metadata:
  name: {{ $namespace }}
  labels:
    {{- include "mainnet.labels" . | nindent 4 }}
    pod-security.kubernetes.io/enforce: restricted
  annotations: {{- toYaml $hook | nindent 4 }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: {{ $name }}-test
  namespace: {{ $namespace }}
  labels: {{- include "mainnet.labels" . | nindent 4 }}
  annotations: {{- toYaml $hook | nindent 4 }}
rules:
  - apiGroups: [enc.metanode.io]
    resources: [workloads]
    verbs: [get, list, create, patch, delete]
  - apiGroups: ['']
    resources: [pods]
    verbs: [get, list, create, delete]
  - apiGroups: ['']
    resources: [pods/binding]
    verbs: [create]
  # Read by kubectl enc explain, for pods that were refused.
  - apiGroups: ['', events.k8s.io]
    resources: [events]
    verbs: [list]
  - apiGroups: [networking.k8s.io]
    resources: [networkpolicies]
    verbs: [list]
  - apiGroups: [wgpolicyk8s.io]
    resources: [policyreports]
    verbs: [list]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: {{ $name }}-test
  namespace: {{ $namespace }}
  labels: {{- include "mainnet.labels" . | nindent 4 }}
  annotations: {{- toYaml $hook | nindent 4 }}
roleRef: { apiGroup: rbac.authorization.k8s.io, kind: Role, name: {{ $name }}-test }
subjects:
  - { kind: ServiceAccount, name: {{ $name }}-test, namespace: {{ .Release.Namespace }} }
---
# By name, so that nobody else's policies can be changed; only creating cannot be limited so. Server-side apply creates by patch.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: {{ $name }}-test
  labels: {{- include "mainnet.labels" . | nindent 4 }}
  annotations: {{- toYaml $hook | nindent 4 }}
rules:
  - apiGroups: ['']
    resources: [namespaces]
    resourceNames: [{{ $namespace }}]
    verbs: [get]
  - apiGroups: [enc.metanode.io]
    resources: [encclusters, bisopolicies, trafficrules, agreements]
    verbs: [create]
  - apiGroups: [enc.metanode.io]
    resources: [encclusters]
    resourceNames: [{{ $namespace }}-eu-cluster]
    verbs: [get, patch, delete]
  - apiGroups: [enc.metanode.io]
    resources: [bisopolicies]
    resourceNames: [{{ range $i, $policy := $policies }}{{ if $i }}, {{ end }}{{ $namespace }}-{{ $policy }}{{ end }}]
    verbs: [get, patch, delete]
  - apiGroups: [enc.metanode.io]
    resources: [trafficrules]
    resourceNames: [{{ range $i, $rule := $rules }}{{ if $i }}, {{ end }}{{ $namespace }}-{{ $rule }}{{ end }}]
    verbs: [get, patch, delete]
  - apiGroups: [enc.metanode.io]
    resources: [agreements]
    resourceNames: [{{ $namespace }}-payments-agreement]
    verbs: [get, patch, delete]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: {{ $name }}-test
  labels: {{- include "mainnet.labels" . | nindent 4 }}
  annotations: {{- toYaml $hook | nindent 4 }}
roleRef: { apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: {{ $name }}-test }
subjects:
  - { kind: ServiceAccount, name: {{ $name }}-test, namespace: {{ .Release.Namespace }} }
---
apiVersion: v1
kind: Pod
metadata:
  name: {{ $name }}-test-story
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "mainnet.labels" . | nindent 4 }}
    app.kubernetes.io/component: test
  annotations:
    helm.sh/hook: test
    helm.sh/hook-weight: '10'
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded,hook-failed
    helm.sh/hook-output-log-policy: hook-succeeded,hook-failed
    {{- with .Values.podAnnotations }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
spec:
  restartPolicy: Never
  serviceAccountName: {{ $name }}-test
  automountServiceAccountToken: true
  enableServiceLinks: false
  terminationGracePeriodSeconds: 5
  securityContext: {{- include "mainnet.podSecurity" . | nindent 4 }}
  {{- include "mainnet.placement" (dict "root" . "values" (omit .Values.operator "priorityClassName") "brief" true) | nindent 2 }}
  initContainers:
    - name: genesis
      image: {{ include "mainnet.image" . }}
      imagePullPolicy: {{ .Values.image.pullPolicy }}
      args: [cluster, follow, --settings=/settings/settings.json, --config-map={{ .Release.Namespace }}/{{ $name }}-genesis, --home=/work, --timeout=30]
      resources: {{- toYaml .Values.genesis.resources | nindent 8 }}
      securityContext: {{- include "mainnet.containerSecurity" . | nindent 8 }}
      volumeMounts:
        - { name: work, mountPath: /work }
        - { name: settings, mountPath: /settings, readOnly: true }
  containers:
    - name: story
      image: {{ include "mainnet.image" . }}
      imagePullPolicy: {{ .Values.image.pullPolicy }}
      command: [/usr/bin/node, /app/dist/e2e/story/inCluster/main.js]
      args:
        - --chain-endpoints={{ include "mainnet.endpoints" . }}
        - --genesis=/work/genesis.json
        - --namespace={{ $namespace }}
        - --image={{ include "mainnet.image" . }}
        - --image-pull-policy={{ .Values.image.pullPolicy }}
        - --work-dir=/work/story
        - --agreement-seconds={{ .Values.test.agreementSeconds }}
      resources: {{- toYaml .Values.test.resources | nindent 8 }}
      securityContext: {{- include "mainnet.containerSecurity" . | nindent 8 }}
      volumeMounts:
        - { name: work, mountPath: /work }
  volumes:
    - { name: work, emptyDir: { sizeLimit: 64Mi } }
    {{- include "mainnet.settingsVolume" . | nindent 4 }}
{{- end }}
