{{- $name := include "mainnet.name" . }}
{{- $validators := printf "%s-validator" $name }}
{{- $hook := dict "helm.sh/hook" "post-upgrade,post-rollback" "helm.sh/hook-delete-policy" "before-hook-creation,hook-succeeded" "helm.sh/hook-output-log-policy" "hook-failed" }}
# After an upgrade: validators are replaced one at a time, each when all others are ready and a quorum stays. Its rights are no hooks: Helm would take them away when its timeout ends.
apiVersion: v1
kind: ServiceAccount
metadata:
  name: {{ $name }}-rollout
  namespace: {{ .Release.Namespace }}
  labels: {{- include "mainnet.labels" . | nindent 4 }}
automountServiceAccountToken: false
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: {{ $name }}-rollout
  namespace: {{ .Release.Namespace }}
  labels: {{- include "mainnet.labels" . | nindent 4 }}
rules:
  - apiGroups: [apps]
    resources: [statefulsets]
    resourceNames: [{{ $validators }}]
    verbs: [get]
  - apiGroups: ['']
    resources: [pods]
    verbs: [list]
  - apiGroups: ['']
    resources: [pods]
    resourceNames:
      {{- range $i := until (int .Values.validators.replicas) }}
      - {{ $validators }}-{{ $i }}
      {{- end }}
    verbs: [delete]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: {{ $name }}-rollout
  namespace: {{ .Release.Namespace }}
  labels: {{- include "mainnet.labels" . | nindent 4 }}
roleRef: { apiGroup: rbac.authorization.k8s.io, kind: Role, name: {{ $name }}-rollout }
subjects:
  - { kind: ServiceAccount, name: {{ $name }}-rollout, namespace: {{ .Release.Namespace }} }
---
apiVersion: batch/v1
kind: Job
metadata:
  name: {{ $name }}-rollout
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "mainnet.labels" . | nindent 4 }}
    app.kubernetes.io/component: rollout
  annotations:
    {{- toYaml $hook | nindent 4 }}
    # Argo CD would start it only when all is healthy, and so never for a validator whose cure is the upgrade. It applies StatefulSets before Jobs.
    argocd.argoproj.io/hook: Sync
spec:
  {{- include "mainnet.job" (dict "root" . "component" "rollout" "once" true "settings" true "args" (list "cluster" "rollout" "--settings=/settings/settings.json" (printf "--stateful-set=%s/%s" .Release.Namespace $validators))) | nindent 2 }}
