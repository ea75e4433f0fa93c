{{- $name := include "mainnet.name" . }}
{{- $component := dict "root" . "component" "webhooks" }}
{{- $running := lookup "apps/v1" "StatefulSet" .Release.Namespace (printf "%s-webhooks" $name) }}
{{- $certManager := .Values.webhooks.tls.certManager }}
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ $name }}-webhooks
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "mainnet.labels" . | nindent 4 }}
    app.kubernetes.io/component: webhooks
spec:
  # As many as the ceremony makes accounts for; later as many as the autoscaler decided.
  replicas: {{ if and .Values.webhooks.autoscaling.enabled $running }}{{ $running.spec.replicas }}{{ else }}{{ include "mainnet.maxWebhooks" . }}{{ end }}
  serviceName: {{ include "mainnet.members" . }}
  podManagementPolicy: Parallel
  minReadySeconds: 2
  persistentVolumeClaimRetentionPolicy: { whenDeleted: Retain, whenScaled: Retain }
  selector:
    matchLabels: {{- include "mainnet.selector" $component | nindent 6 }}
  template:
    metadata:
      labels:
        {{- include "mainnet.labels" . | nindent 8 }}
        app.kubernetes.io/component: webhooks
        enc.metanode.io/member: 'true'
      {{- with .Values.podAnnotations }}
      annotations: {{- toYaml . | nindent 8 }}
      {{- end }}
    spec:
      serviceAccountName: {{ $name }}-webhooks
      automountServiceAccountToken: true
      enableServiceLinks: false
      securityContext: {{- include "mainnet.podSecurity" . | nindent 8 }}
      {{- include "mainnet.placement" (merge (dict "values" .Values.webhooks) $component) | nindent 6 }}
      initContainers:
        {{- include "mainnet.join" (dict "root" . "kind" "account") | nindent 8 }}
      containers:
        - name: webhooks
          image: {{ include "mainnet.image" . }}
          imagePullPolicy: {{ .Values.image.pullPolicy }}
          env:
            {{- include "mainnet.malloc" . | nindent 12 }}
          command: [/usr/bin/node, /app/dist/cli/enc-cluster.js, webhooks]
          args:
            - --chain-endpoints={{ include "mainnet.endpoints" . }}
            - --genesis=/data/genesis.json
            - --key=/data/account.key
            - --state-dir=/data/webhooks
            - '--host=::'
            - --port={{ .Values.ports.webhooks }}
            - --metrics-port={{ .Values.ports.webhookMetrics }}
            - --register-service={{ .Release.Namespace }}/{{ $name }}-webhooks:443
            - --operator-user=system:serviceaccount:{{ .Release.Namespace }}:{{ $name }}-operator
            {{- with .Values.webhooks.hostNamespaces }}
            - --host-namespaces={{ join "," . }}
            {{- end }}
            {{- if $certManager.enabled }}
            - --tls-cert=/tls/tls.crt
            - --tls-key=/tls/tls.key
            - --tls-ca=/tls/ca.crt
            {{- end }}
          ports:
            - { name: webhooks, containerPort: {{ .Values.ports.webhooks }} }
            - { name: metrics, containerPort: {{ .Values.ports.webhookMetrics }} }
          # Still answering until the API server has heard that this one goes.
          lifecycle: { preStop: { sleep: { seconds: 5 } } }
          {{- include "mainnet.probes" (dict "port" "metrics" "readyEvery" 5) | nindent 10 }}
          resources: {{- toYaml .Values.webhooks.resources | nindent 12 }}
          securityContext: {{- include "mainnet.containerSecurity" . | nindent 12 }}
          volumeMounts:
            - { name: data, mountPath: /data }
            {{- if $certManager.enabled }}
            - { name: tls, mountPath: /tls, readOnly: true }
            {{- end }}
      volumes:
        {{- include "mainnet.settingsVolume" . | nindent 8 }}
        {{- if $certManager.enabled }}
        - name: tls
          secret: { secretName: {{ $name }}-webhooks-tls, defaultMode: 288 }
        {{- end }}
  volumeClaimTemplates:
    {{- include "mainnet.claim" (dict "root" . "component" "webhooks" "storage" .Values.webhooks.storage) | nindent 4 }}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: {{ $name }}-webhooks
  namespace: {{ .Release.Namespace }}
  labels: {{- include "mainnet.labels" . | nindent 4 }}
spec:
  maxUnavailable: 1
  unhealthyPodEvictionPolicy: AlwaysAllow
  selector:
    matchLabels: {{- include "mainnet.selector" $component | nindent 6 }}
{{- if .Values.webhooks.autoscaling.enabled }}
---
apiVersion: autoscaling/v2
kind: HorizontalPodAutoscaler
metadata:
  name: {{ $name }}-webhooks
  namespace: {{ .Release.Namespace }}
  labels: {{- include "mainnet.labels" . | nindent 4 }}
spec:
  scaleTargetRef: { apiVersion: apps/v1, kind: StatefulSet, name: {{ $name }}-webhooks }
  minReplicas: {{ .Values.webhooks.replicas }}
  maxReplicas: {{ include "mainnet.maxWebhooks" . }}
  metrics:
    - type: Resource
      resource:
        name: cpu
        target: { type: Utilization, averageUtilization: {{ .Values.webhooks.autoscaling.targetCPUUtilizationPercentage }} }
  {{- with .Values.webhooks.autoscaling.behavior }}
  behavior: {{- toYaml . | nindent 4 }}
  {{- end }}
{{- end }}
{{- if $certManager.enabled }}
{{- $host := printf "%s-webhooks.%s.svc" $name .Release.Namespace }}
---
apiVersion: cert-manager.io/v1
kind: Certificate
metadata:
  name: {{ $name }}-webhooks
  namespace: {{ .Release.Namespace }}
  labels: {{- include "mainnet.labels" . | nindent 4 }}
spec:
  secretName: {{ $name }}-webhooks-tls
  {{- if le (len $host) 64 }}
  commonName: {{ $host }}
  {{- end }}
  dnsNames: [{{ $host }}]
  # Every week of its 90 days: cert-manager does not issue it anew when its authority is renewed, and the old one may end first.
  renewBefore: 1992h
  privateKey: { algorithm: ECDSA, size: 256, rotationPolicy: Always }
  issuerRef: {{- toYaml $certManager.issuerRef | nindent 4 }}
{{- end }}
