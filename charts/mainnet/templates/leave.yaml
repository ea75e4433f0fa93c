{{- $name := include "mainnet.name" . }}
# Before an uninstallation: the webhook configurations go first, so that nothing waits for webhooks that are gone, and finalizers that
# nobody would serve. It does nothing where kubectl applies it with the rest of a rendered chart.
apiVersion: batch/v1
kind: Job
metadata:
  name: {{ $name }}-leave
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "mainnet.labels" . | nindent 4 }}
    app.kubernetes.io/component: leave
  annotations:
    helm.sh/hook: pre-delete
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
spec:
  {{- $args := list "cluster" "leave" (printf "--binding=%s-operator" $name) (printf "--binding=%s-webhooks" $name) (printf "--release=%s/%s" .Release.Namespace .Release.Name) (printf "--job=%s/%s-leave" .Release.Namespace $name) }}
  {{- include "mainnet.job" (dict "root" . "component" "leave" "args" $args) | nindent 2 }}
