{{- if gt (int .Values.resolver.replicas) 0 }}
{{- $name := include "mainnet.name" . }}
{{- $component := dict "root" . "component" "resolver" }}
# Says who serves a service, from the chain, to who needs shares or has no Kubernetes. It holds no key.
apiVersion: apps/v1
kind: Deployment
metadata:
  name: {{ $name }}-resolver
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "mainnet.labels" . | nindent 4 }}
    app.kubernetes.io/component: resolver
spec:
  replicas: {{ .Values.resolver.replicas }}
  selector:
    matchLabels: {{- include "mainnet.selector" $component | nindent 6 }}
  template:
    metadata:
      labels:
        {{- include "mainnet.labels" . | nindent 8 }}
        app.kubernetes.io/component: resolver
      {{- with .Values.podAnnotations }}
      annotations: {{- toYaml . | nindent 8 }}
      {{- end }}
    spec:
      # Of one who reads the chain and nothing else.
      serviceAccountName: {{ $name }}-relay
      # Only the init container gets a token, and only to read the genesis.
      automountServiceAccountToken: false
      enableServiceLinks: false
      securityContext: {{- include "mainnet.podSecurity" . | nindent 8 }}
      {{- include "mainnet.placement" (merge (dict "values" .Values.resolver) $component) | nindent 6 }}
      initContainers:
        {{- include "mainnet.follow" . | nindent 8 }}
      containers:
        - name: resolver
          image: {{ include "mainnet.image" . }}
          imagePullPolicy: {{ .Values.image.pullPolicy }}
          env:
            {{- include "mainnet.malloc" . | nindent 12 }}
          command: [/usr/bin/node, /app/dist/cli/enc-cluster.js, resolver]
          args:
            - --chain-endpoints={{ include "mainnet.endpoints" . }}
            - --genesis=/data/genesis.json
            - --node-accounts={{ include "mainnet.nodeAccounts" . }}
            - '--host=::'
            - --dns-port=21153
            - --http-port=21154
          ports:
            - { name: dns, containerPort: 21153, protocol: UDP }
            - { name: http, containerPort: 21154 }
          {{- include "mainnet.probes" (dict "port" "http" "readyEvery" 5) | nindent 10 }}
          resources: {{- toYaml .Values.resolver.resources | nindent 12 }}
          securityContext: {{- include "mainnet.containerSecurity" . | nindent 12 }}
          volumeMounts:
            - { name: data, mountPath: /data, readOnly: true }
      volumes:
        - { name: data, emptyDir: { sizeLimit: 8Mi } }
        {{- include "mainnet.settingsVolume" . | nindent 8 }}
        {{- include "mainnet.genesisToken" . | nindent 8 }}
---
apiVersion: v1
kind: Service
metadata:
  name: {{ $name }}-resolver
  namespace: {{ .Release.Namespace }}
  labels: {{- include "mainnet.labels" . | nindent 4 }}
spec:
  selector: {{- include "mainnet.selector" $component | nindent 4 }}
  ports:
    - { name: dns, port: 53, protocol: UDP, targetPort: dns }
    # By its number: a patch takes two ports of one number in a container for the same.
    - { name: dns-tcp, port: 53, targetPort: 21153 }
    - { name: http, port: 80, targetPort: http }
{{- if .Values.networkPolicies.enabled }}
---
# Whoever is in the cluster may ask, and who is named.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: {{ $name }}-resolver
  namespace: {{ .Release.Namespace }}
  labels: {{- include "mainnet.labels" . | nindent 4 }}
spec:
  podSelector:
    matchLabels: {{- include "mainnet.selector" $component | nindent 6 }}
  policyTypes: [Ingress]
  ingress:
    - from:
        - namespaceSelector: {}
        {{- range .Values.networkPolicies.apiFromCidrs }}
        - ipBlock: { cidr: {{ quote . }} }
        {{- end }}
      ports:
        - { protocol: UDP, port: 21153 }
        - { protocol: TCP, port: 21153 }
        - { protocol: TCP, port: 21154 }
{{- end }}
{{- end }}
