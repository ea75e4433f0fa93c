{{- $name := include "mainnet.name" . }}
# Collects the public keys of all members, signs the genesis and publishes it once. A name for each revision, for a Job cannot be changed;
# where the genesis is published already it ends at once.
apiVersion: batch/v1
kind: Job
metadata:
  name: {{ $name }}-genesis-{{ .Release.Revision }}
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "mainnet.labels" . | nindent 4 }}
    app.kubernetes.io/component: genesis
  # For Argo CD every revision is the first.
  annotations: { argocd.argoproj.io/sync-options: 'Force=true,Replace=true' }
spec:
  {{- $args := list "cluster" "genesis" "--settings=/settings/settings.json" (printf "--config-map=%s/%s-genesis" .Release.Namespace $name) (printf "--timeout=%d" (int .Values.genesis.timeoutSeconds)) }}
  {{- include "mainnet.job" (dict "root" . "component" "genesis" "args" $args "settings" true "once" true) | nindent 2 }}
