{{- $name := include "mainnet.name" . }}
# helm test, first: every validator answers on the published genesis, and the chain moves on under certificates that verify.
{{- $hook := dict "helm.sh/hook" "test" "helm.sh/hook-weight" "-5" "helm.sh/hook-delete-policy" "before-hook-creation,hook-succeeded" }}
apiVersion: v1
kind: ServiceAccount
metadata:
  name: {{ $name }}-test
  namespace: {{ .Release.Namespace }}
  labels: {{- include "mainnet.labels" . | nindent 4 }}
  annotations: {{- toYaml $hook | nindent 4 }}
automountServiceAccountToken: false
---
# It reads the published genesis as every member does.
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: {{ $name }}-test
  namespace: {{ .Release.Namespace }}
  labels: {{- include "mainnet.labels" . | nindent 4 }}
  annotations: {{- toYaml $hook | nindent 4 }}
roleRef: { apiGroup: rbac.authorization.k8s.io, kind: Role, name: {{ $name }}-member }
subjects:
  - { kind: ServiceAccount, name: {{ $name }}-test, namespace: {{ .Release.Namespace }} }
---
apiVersion: v1
kind: Pod
metadata:
  name: {{ $name }}-test-chain
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "mainnet.labels" . | nindent 4 }}
    app.kubernetes.io/component: test
  annotations:
    helm.sh/hook: test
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
  securityContext: {{- include "mainnet.podSecurity" . | nindent 4 }}
  {{- include "mainnet.placement" (dict "root" . "values" (omit .Values.operator "priorityClassName") "brief" true) | nindent 2 }}
  containers:
    - name: check
      image: {{ include "mainnet.image" . }}
      imagePullPolicy: {{ .Values.image.pullPolicy }}
      args: [cluster, check, --settings=/settings/settings.json, --config-map={{ .Release.Namespace }}/{{ $name }}-genesis]
      resources: {{- toYaml .Values.genesis.resources | nindent 8 }}
      securityContext: {{- include "mainnet.containerSecurity" . | nindent 8 }}
      volumeMounts:
        - { name: settings, mountPath: /settings, readOnly: true }
  volumes:
    {{- include "mainnet.settingsVolume" . | nindent 4 }}
