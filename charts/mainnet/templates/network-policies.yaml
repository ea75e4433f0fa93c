{{- if .Values.networkPolicies.enabled }}
{{- $name := include "mainnet.name" . }}
{{- $root := . }}
{{- $policies := .Values.networkPolicies }}
{{- $metricsFrom := default (dict "kubernetes.io/metadata.name" "monitoring") $policies.metricsFrom }}
{{- $validators := dict "root" . "component" "validator" }}
{{- $operator := dict "root" . "component" "operator" }}
# Nothing goes in or out but what the policies below name.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: {{ $name }}-nothing-else
  namespace: {{ .Release.Namespace }}
  labels: {{- include "mainnet.labels" . | nindent 4 }}
spec:
  podSelector:
    matchLabels:
      app.kubernetes.io/name: mainnet
      app.kubernetes.io/instance: {{ .Release.Name }}
  policyTypes: [Ingress, Egress]
  egress:
    - to:
        - namespaceSelector:
            matchLabels: {{ include "mainnet.dnsNamespace" . }}
        {{- range $policies.dns.cidrs }}
        - ipBlock: { cidr: {{ quote . }} }
        {{- end }}
      ports:
        {{- range $policies.dns.ports }}
        - { protocol: UDP, port: {{ . }} }
        - { protocol: TCP, port: {{ . }} }
        {{- end }}
    # The API server: every program but the validators needs it all the time, those for the genesis.
    - to:
        {{- range $policies.apiServer.cidrs }}
        - ipBlock: { cidr: {{ quote . }} }
        {{- end }}
      ports:
        {{- range $policies.apiServer.ports }}
        - { protocol: TCP, port: {{ . }} }
        {{- end }}
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: {{ $name }}-validator
  namespace: {{ .Release.Namespace }}
  labels: {{- include "mainnet.labels" . | nindent 4 }}
spec:
  podSelector:
    matchLabels: {{- include "mainnet.selector" $validators | nindent 6 }}
  policyTypes: [Ingress, Egress]
  ingress:
    # Links between validators.
    - from:
        - podSelector:
            matchLabels: {{- include "mainnet.selector" $validators | nindent 14 }}
        {{- if .Values.validators.external }}
        # Validators elsewhere: who may link is decided by key, not by address.
        {{- include "mainnet.anywhere" . | nindent 8 }}
        {{- end }}
      ports:
        - { protocol: TCP, port: {{ .Values.ports.peer }} }
    # The API: the mainnet's own programs, and who is named.
    - from:
        - podSelector:
            matchLabels:
              app.kubernetes.io/name: mainnet
              app.kubernetes.io/instance: {{ .Release.Name }}
        {{- range $policies.apiFromNamespaces }}
        - namespaceSelector:
            matchLabels: {{- toYaml . | nindent 14 }}
        {{- end }}
        {{- range $policies.apiFromCidrs }}
        - ipBlock: { cidr: {{ quote . }} }
        {{- end }}
      ports:
        - { protocol: TCP, port: {{ .Values.ports.api }} }
  egress:
    - to:
        - podSelector:
            matchLabels: {{- include "mainnet.selector" $validators | nindent 14 }}
      ports:
        - { protocol: TCP, port: {{ .Values.ports.peer }} }
    {{- range .Values.validators.external }}
    - to:
        {{- include "mainnet.anywhere" . | nindent 8 }}
      ports:
        - { protocol: TCP, port: {{ .peerPort | default $root.Values.ports.peer }} }
    {{- end }}
---
# Relays are for reading: the mainnet's own programs, and who is named.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: {{ $name }}-relay
  namespace: {{ .Release.Namespace }}
  labels: {{- include "mainnet.labels" . | nindent 4 }}
spec:
  podSelector:
    matchLabels: {{- include "mainnet.selector" (dict "root" . "component" "relay") | nindent 6 }}
  policyTypes: [Ingress]
  ingress:
    - from:
        - podSelector:
            matchLabels:
              app.kubernetes.io/name: mainnet
              app.kubernetes.io/instance: {{ .Release.Name }}
        {{- range $policies.apiFromNamespaces }}
        - namespaceSelector:
            matchLabels: {{- toYaml . | nindent 14 }}
        {{- end }}
        {{- range $policies.apiFromCidrs }}
        - ipBlock: { cidr: {{ quote . }} }
        {{- end }}
      ports:
        - { protocol: TCP, port: {{ .Values.ports.api }} }
    - from:
        - namespaceSelector:
            matchLabels: {{- toYaml $metricsFrom | nindent 14 }}
      ports:
        - { protocol: TCP, port: {{ .Values.ports.metrics }} }
---
# The ceremony asks every member for its public identity.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: {{ $name }}-ceremony
  namespace: {{ .Release.Namespace }}
  labels: {{- include "mainnet.labels" . | nindent 4 }}
spec:
  podSelector:
    matchLabels:
      app.kubernetes.io/name: mainnet
      app.kubernetes.io/instance: {{ .Release.Name }}
      enc.metanode.io/member: 'true'
  policyTypes: [Ingress]
  ingress:
    - from:
        - podSelector:
            matchLabels: {{- include "mainnet.selector" (dict "root" . "component" "genesis") | nindent 14 }}
      ports:
        - { protocol: TCP, port: {{ .Values.ports.ceremony }} }
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: {{ $name }}-to-members
  namespace: {{ .Release.Namespace }}
  labels: {{- include "mainnet.labels" . | nindent 4 }}
spec:
  podSelector:
    matchLabels: {{- include "mainnet.selector" (dict "root" . "component" "genesis") | nindent 6 }}
  policyTypes: [Egress]
  egress:
    - to:
        - podSelector:
            matchLabels:
              app.kubernetes.io/name: mainnet
              app.kubernetes.io/instance: {{ .Release.Name }}
              enc.metanode.io/member: 'true'
      ports:
        - { protocol: TCP, port: {{ .Values.ports.ceremony }} }
        - { protocol: TCP, port: {{ .Values.ports.api }} }
---
# The programs that ask the validators, and those who vote, in the validators' pods that hold their keys.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: {{ $name }}-to-chain
  namespace: {{ .Release.Namespace }}
  labels: {{- include "mainnet.labels" . | nindent 4 }}
spec:
  podSelector:
    matchLabels:
      app.kubernetes.io/name: mainnet
      app.kubernetes.io/instance: {{ .Release.Name }}
    matchExpressions:
      - { key: app.kubernetes.io/component, operator: In, values: [validator, operator, webhooks, node-agent, relay, resolver, rollout, test] }
  policyTypes: [Egress]
  egress:
    - to:
        - podSelector:
            matchLabels: {{- include "mainnet.selector" $validators | nindent 14 }}
      ports:
        - { protocol: TCP, port: {{ .Values.ports.api }} }
    {{- range .Values.validators.external }}
    {{- if .apiPort }}
    - to:
        {{- include "mainnet.anywhere" . | nindent 8 }}
      ports:
        - { protocol: TCP, port: {{ .apiPort }} }
    {{- end }}
    {{- end }}
---
# The node agent measures how the pods of Services answer, at whatever port they serve.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: {{ $name }}-to-services
  namespace: {{ .Release.Namespace }}
  labels: {{- include "mainnet.labels" . | nindent 4 }}
spec:
  podSelector:
    matchLabels: {{- include "mainnet.selector" (dict "root" . "component" "node-agent") | nindent 6 }}
  policyTypes: [Egress]
  egress:
    - to:
        - namespaceSelector: {}
---
# An operator that stands by looks whether the one that leads is there still.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: {{ $name }}-operator
  namespace: {{ .Release.Namespace }}
  labels: {{- include "mainnet.labels" . | nindent 4 }}
spec:
  podSelector:
    matchLabels: {{- include "mainnet.selector" $operator | nindent 6 }}
  policyTypes: [Ingress, Egress]
  ingress:
    - from:
        - podSelector:
            matchLabels: {{- include "mainnet.selector" $operator | nindent 14 }}
      ports:
        - { protocol: TCP, port: {{ .Values.ports.operatorMetrics }} }
  egress:
    - to:
        - podSelector:
            matchLabels: {{- include "mainnet.selector" $operator | nindent 14 }}
      ports:
        - { protocol: TCP, port: {{ .Values.ports.operatorMetrics }} }
    {{- with $policies.notices }}
    {{- if or .cidrs .namespaces }}
    - to:
        {{- range .cidrs }}
        - ipBlock: { cidr: {{ quote . }} }
        {{- end }}
        {{- range .namespaces }}
        - namespaceSelector:
            matchLabels: {{- toYaml . | nindent 14 }}
        {{- end }}
      ports:
        {{- range .ports }}
        - { protocol: TCP, port: {{ . }} }
        {{- end }}
    {{- end }}
    {{- end }}
---
# Admission: the API server alone, where its addresses are named.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: {{ $name }}-webhooks
  namespace: {{ .Release.Namespace }}
  labels: {{- include "mainnet.labels" . | nindent 4 }}
spec:
  podSelector:
    matchLabels: {{- include "mainnet.selector" (dict "root" . "component" "webhooks") | nindent 6 }}
  policyTypes: [Ingress]
  ingress:
    - from:
        {{- range $policies.apiServer.cidrs }}
        - ipBlock: { cidr: {{ quote . }} }
        {{- end }}
        # Pods by which it calls where it reaches no others itself, as on AKS and GKE, which label them differently. Cilium takes no pod for an address.
        {{- range list "app" "k8s-app" }}
        - namespaceSelector: { matchLabels: { kubernetes.io/metadata.name: kube-system } }
          podSelector: { matchLabels: { {{ . }}: konnectivity-agent } }
        {{- end }}
      ports:
        - { protocol: TCP, port: {{ .Values.ports.webhooks }} }
        {{- /* Replicas that an upgrade has yet to replace listen on the port of before. */}}
        {{- range (dig "spec" "template" "spec" "containers" list (lookup "apps/v1" "StatefulSet" .Release.Namespace (printf "%s-webhooks" $name))) }}
        {{- range .ports }}
        {{- if and (eq .name "webhooks") (ne (int .containerPort) (int $.Values.ports.webhooks)) }}
        - { protocol: TCP, port: {{ int .containerPort }} }
        {{- end }}
        {{- end }}
        {{- end }}
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: {{ $name }}-metrics
  namespace: {{ .Release.Namespace }}
  labels: {{- include "mainnet.labels" . | nindent 4 }}
spec:
  podSelector:
    matchLabels:
      app.kubernetes.io/name: mainnet
      app.kubernetes.io/instance: {{ .Release.Name }}
      enc.metanode.io/member: 'true'
  policyTypes: [Ingress]
  ingress:
    - from:
        - namespaceSelector:
            matchLabels: {{- toYaml $metricsFrom | nindent 14 }}
      ports:
        - { protocol: TCP, port: {{ .Values.ports.metrics }} }
        - { protocol: TCP, port: {{ .Values.ports.webhookMetrics }} }
        - { protocol: TCP, port: {{ .Values.ports.operatorMetrics }} }
{{- end }}
