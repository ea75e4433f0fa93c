{{- if gt (int .Values.relays.replicas) 0 }}
{{- $name := include "mainnet.name" . }}
{{- $component := dict "root" . "component" "relay" }}
# They follow the chain without a vote, execute every block themselves, and serve reads, so that readers cost the validators nothing.
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ $name }}-relay
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "mainnet.labels" . | nindent 4 }}
    app.kubernetes.io/component: relay
spec:
  replicas: {{ .Values.relays.replicas }}
  serviceName: {{ $name }}-relays
  podManagementPolicy: Parallel
  # With validators.retainBlocks, only they have the chain from block 1 on.
  persistentVolumeClaimRetentionPolicy: { whenDeleted: Retain, whenScaled: Retain }
  selector:
    matchLabels: {{- include "mainnet.selector" $component | nindent 6 }}
  template:
    metadata:
      labels:
        {{- include "mainnet.labels" . | nindent 8 }}
        app.kubernetes.io/component: relay
      {{- with .Values.podAnnotations }}
      annotations: {{- toYaml . | nindent 8 }}
      {{- end }}
    spec:
      serviceAccountName: {{ $name }}-relay
      # Only the init container gets a token, and only to read the genesis.
      automountServiceAccountToken: false
      enableServiceLinks: false
      securityContext: {{- include "mainnet.podSecurity" . | nindent 8 }}
      {{- include "mainnet.placement" (merge (dict "values" .Values.relays) $component) | nindent 6 }}
      initContainers:
        {{- include "mainnet.follow" . | nindent 8 }}
      containers:
        - name: relay
          image: {{ include "mainnet.image" . }}
          imagePullPolicy: {{ .Values.image.pullPolicy }}
          args:
            - relay
            - --genesis=/data/genesis.json
            - --data-dir=/data
            - --name=$(POD_NAME)
            - '--host=::'
            - --api-port={{ .Values.ports.api }}
            - --metrics-port={{ .Values.ports.metrics }}
            - --snapshot-sync-above={{ int64 .Values.relays.snapshotSyncAbove }}
            {{- range splitList "," (include "mainnet.endpoints" .) }}
            - --from={{ . }}
            {{- end }}
          env:
            {{- include "mainnet.malloc" . | nindent 12 }}
            - name: POD_NAME
              valueFrom: { fieldRef: { fieldPath: metadata.name } }
          ports:
            - { name: api, containerPort: {{ .Values.ports.api }} }
            - { name: metrics, containerPort: {{ .Values.ports.metrics }} }
          {{- include "mainnet.probes" (dict "port" "metrics" "readyEvery" 10 "startsWithin" 3600) | nindent 10 }}
          resources: {{- toYaml .Values.relays.resources | nindent 12 }}
          securityContext: {{- include "mainnet.containerSecurity" . | nindent 12 }}
          volumeMounts:
            - { name: data, mountPath: /data }
      volumes:
        {{- include "mainnet.settingsVolume" . | nindent 8 }}
        {{- include "mainnet.genesisToken" . | nindent 8 }}
  volumeClaimTemplates:
    {{- include "mainnet.claim" (dict "root" . "component" "relay" "storage" .Values.relays.storage) | nindent 4 }}
---
# The chain for reading, without asking a validator.
apiVersion: v1
kind: Service
metadata:
  name: {{ $name }}-relays
  namespace: {{ .Release.Namespace }}
  labels: {{- include "mainnet.labels" . | nindent 4 }}
spec:
  selector: {{- include "mainnet.selector" $component | nindent 4 }}
  ports:
    - { name: api, port: {{ .Values.ports.api }}, targetPort: api }
{{- end }}
