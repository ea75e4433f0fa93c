{{- /* For people, bound to nobody here: docs/operations/rbac.md. */ -}}
{{- range $role := list "view" "edit" }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: {{ include "mainnet.name" $ }}-{{ $role }}
  labels:
    {{- include "mainnet.labels" $ | nindent 4 }}
    {{- if $.Values.rbac.aggregate }}
    rbac.authorization.k8s.io/aggregate-to-{{ $role }}: 'true'
    {{- end }}
rules:
  {{- include "mainnet.rulesOf" (dict "root" $ "file" "users" "role" (print "enc-" $role)) | nindent 2 }}
{{- end }}
