{{- $name := include "mainnet.name" . }}
{{- $component := dict "root" . "component" "operator" }}
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ $name }}-operator
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "mainnet.labels" . | nindent 4 }}
    app.kubernetes.io/component: operator
spec:
  replicas: {{ .Values.operator.replicas }}
  serviceName: {{ include "mainnet.members" . }}
  podManagementPolicy: Parallel
  persistentVolumeClaimRetentionPolicy: { whenDeleted: Retain, whenScaled: Retain }
  selector:
    matchLabels: {{- include "mainnet.selector" $component | nindent 6 }}
  template:
    metadata:
      labels:
        {{- include "mainnet.labels" . | nindent 8 }}
        app.kubernetes.io/component: operator
        enc.metanode.io/member: 'true'
      {{- with .Values.podAnnotations }}
      annotations: {{- toYaml . | nindent 8 }}
      {{- end }}
    spec:
      serviceAccountName: {{ $name }}-operator
      automountServiceAccountToken: true
      enableServiceLinks: false
      securityContext: {{- include "mainnet.podSecurity" . | nindent 8 }}
      {{- include "mainnet.placement" (merge (dict "values" .Values.operator) $component) | nindent 6 }}
      initContainers:
        {{- include "mainnet.join" (dict "root" . "kind" "account") | nindent 8 }}
      containers:
        - name: operator
          image: {{ include "mainnet.image" . }}
          imagePullPolicy: {{ .Values.image.pullPolicy }}
          env:
            {{- include "mainnet.malloc" . | nindent 12 }}
          command: [/usr/bin/node, /app/dist/cli/enc-cluster.js, operator]
          args:
            - --chain-endpoints={{ include "mainnet.endpoints" . }}
            - --genesis=/data/genesis.json
            - --key=/data/account.key
            - --lease-namespace={{ .Release.Namespace }}
            - --lease-duration={{ .Values.operator.leaseSeconds }}
            - '--metrics-host=::'
            - --metrics-port={{ .Values.ports.operatorMetrics }}
            - --node-accounts={{ include "mainnet.nodeAccounts" . }}
            - {{ printf "--cluster-dns=%s" (merge (dict "namespace" (include "mainnet.dnsNamespace" . | fromJson)) .Values.networkPolicies.dns | toJson) | quote }}
          ports:
            - { name: metrics, containerPort: {{ .Values.ports.operatorMetrics }} }
          {{- include "mainnet.probes" (dict "port" "metrics" "readyEvery" 10) | nindent 10 }}
          resources: {{- toYaml .Values.operator.resources | nindent 12 }}
          securityContext: {{- include "mainnet.containerSecurity" . | nindent 12 }}
          volumeMounts:
            - { name: data, mountPath: /data }
      volumes:
        {{- include "mainnet.settingsVolume" . | nindent 8 }}
  volumeClaimTemplates:
    {{- include "mainnet.claim" (dict "root" . "component" "operator" "storage" .Values.operator.storage) | nindent 4 }}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: {{ $name }}-operator
  namespace: {{ .Release.Namespace }}
  labels: {{- include "mainnet.labels" . | nindent 4 }}
spec:
  maxUnavailable: 1
  unhealthyPodEvictionPolicy: AlwaysAllow
  selector:
    matchLabels: {{- include "mainnet.selector" $component | nindent 6 }}
---
# What the operator is about to do, or has done without a receipt so far. Helm gives it no data, so an upgrade leaves it as it is.
apiVersion: v1
kind: ConfigMap
metadata:
  name: enc-operator-journal
  namespace: {{ .Release.Namespace }}
  labels: {{- include "mainnet.labels" . | nindent 4 }}
