{{- $name := include "mainnet.name" . }}
{{- $living := add (int .Values.validators.replicas) (len .Values.validators.external) }}
{{- $members := add $living (int .Values.validators.lost) }}
{{- /* Two thirds, or chain.finalityThreshold percent where that is more; rounded up. */ -}}
{{- $quorum := max (div (add (mul 2 $members) 2) 3) (div (add (mul $members (int .Values.chain.finalityThreshold)) 99) 100) }}
{{- /* Those that the programs can ask, beyond the f+1 that acknowledge each verdict. */ -}}
{{- $spareAsked := sub (len (splitList "," (include "mainnet.endpoints" .))) (add1 (div (sub $members 1) 3)) }}
{{- $component := dict "root" . "component" "validator" }}
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ $name }}-validator
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "mainnet.labels" . | nindent 4 }}
    app.kubernetes.io/component: validator
spec:
  replicas: {{ .Values.validators.replicas }}
  serviceName: {{ include "mainnet.members" . }}
  # All at once, for the ceremony needs every key. Kubernetes would then update all at once that are not ready: rollout.yaml does it one by one.
  podManagementPolicy: Parallel
  # null: version 0.1.0 had one, which Kubernetes would keep and refuse.
  updateStrategy: { type: OnDelete{{ if .Release.IsUpgrade }}, rollingUpdate: null{{ end }} }
  minReadySeconds: {{ .Values.validators.minReadySeconds }}
  persistentVolumeClaimRetentionPolicy: { whenDeleted: Retain, whenScaled: Retain }
  selector:
    matchLabels: {{- include "mainnet.selector" $component | nindent 6 }}
  template:
    metadata:
      labels:
        {{- include "mainnet.labels" . | nindent 8 }}
        app.kubernetes.io/component: validator
        enc.metanode.io/member: 'true'
      annotations:
        # Where those outside are reached is read when it starts.
        enc.metanode.io/external: {{ .Values.validators.external | toJson | sha256sum }}
        {{- with .Values.podAnnotations }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
    spec:
      serviceAccountName: {{ $name }}-validator
      # Only the init container gets a token, and only to read the genesis.
      automountServiceAccountToken: false
      enableServiceLinks: false
      terminationGracePeriodSeconds: 30
      securityContext: {{- include "mainnet.podSecurity" . | nindent 8 }}
      {{- include "mainnet.placement" (merge (dict "values" .Values.validators) $component) | nindent 6 }}
      initContainers:
        {{- include "mainnet.join" (dict "root" . "kind" "validator" "mountToken" true) | nindent 8 }}
      containers:
        - name: validator
          image: {{ include "mainnet.image" . }}
          imagePullPolicy: {{ .Values.image.pullPolicy }}
          args:
            - start
            - --home=/data
            - --snapshot-every={{ int64 .Values.validators.snapshotEvery }}
            - --snapshot-sync-above={{ int64 .Values.validators.snapshotSyncAbove }}
            {{- with int64 .Values.validators.retainBlocks }}
            - --retain-blocks={{ . }}
            {{- end }}
          env:
            {{- include "mainnet.malloc" . | nindent 12 }}
            # For whoever runs bpci in this pod.
            - { name: BPCI_ENDPOINT, value: "http://127.0.0.1:{{ .Values.ports.api }}" }
          ports:
            - { name: api, containerPort: {{ .Values.ports.api }} }
            - { name: metrics, containerPort: {{ .Values.ports.metrics }} }
            - { name: peer, containerPort: {{ .Values.ports.peer }} }
          # Ready means in sync with the others: what an update waits for. It reads all of its state before it answers.
          {{- include "mainnet.probes" (dict "port" "metrics" "readyEvery" 10 "startsWithin" 3600) | nindent 10 }}
          resources: {{- toYaml .Values.validators.resources | nindent 12 }}
          securityContext: {{- include "mainnet.containerSecurity" . | nindent 12 }}
          volumeMounts:
            - { name: data, mountPath: /data }
      volumes:
        {{- include "mainnet.settingsVolume" . | nindent 8 }}
        - name: token
          projected:
            sources:
              - serviceAccountToken: { path: token, expirationSeconds: 3600 }
              - configMap: { name: kube-root-ca.crt, items: [{ key: ca.crt, path: ca.crt }] }
              - downwardAPI: { items: [{ path: namespace, fieldRef: { fieldPath: metadata.namespace } }] }
  volumeClaimTemplates:
    {{- include "mainnet.claim" (dict "root" . "component" "validator" "storage" .Values.validators.storage) | nindent 4 }}
---
# As many may be gone as the chain and admission can do without: none of 1 or 3, whose nodes are drained with --disable-eviction, and nothing is placed meanwhile.
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: {{ $name }}-validator
  namespace: {{ .Release.Namespace }}
  labels: {{- include "mainnet.labels" . | nindent 4 }}
spec:
  maxUnavailable: {{ max 0 (min (sub $living $quorum) $spareAsked) }}
  # Nobody loses by it, and by default it would hold up the drain of its node when others are missing, too.
  unhealthyPodEvictionPolicy: AlwaysAllow
  selector:
    matchLabels: {{- include "mainnet.selector" $component | nindent 6 }}
