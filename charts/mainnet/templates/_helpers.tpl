{{- define "mainnet.name" -}}{{ .Release.Name | trunc 40 | trimSuffix "-" }}{{- end }}

{{- define "mainnet.labels" -}}
app.kubernetes.io/name: mainnet
app.kubernetes.io/instance: {{ .Release.Name }}
app.kubernetes.io/managed-by: {{ .Release.Service }}
app.kubernetes.io/version: {{ .Chart.AppVersion | quote }}
{{- /* Flux adds +DIGEST to the version, and no label may have a plus. */}}
helm.sh/chart: {{ printf "%s-%s" .Chart.Name .Chart.Version | replace "+" "_" | trunc 63 | trimAll "-_." }}
{{- with .Values.labels }}
{{ toYaml . }}
{{- end }}
{{- end }}

{{/* {root, component}: what selects the pods of one component */}}
{{- define "mainnet.selector" -}}
app.kubernetes.io/name: mainnet
app.kubernetes.io/instance: {{ .root.Release.Name }}
app.kubernetes.io/component: {{ .component }}
{{- end }}

{{- define "mainnet.image" -}}
{{- $image := .Values.image -}}
{{- if $image.digest }}{{ printf "%s@%s" $image.repository $image.digest }}{{ else }}{{ printf "%s:%s" $image.repository ($image.tag | default .Chart.AppVersion) }}{{ end -}}
{{- end }}

{{/* The name under which every member's pod is found, ready or not. */}}
{{- define "mainnet.members" -}}{{ include "mainnet.name" . }}-members{{- end }}
{{- define "mainnet.host" -}}{{ printf "%s.%s.%s.svc" .pod (include "mainnet.members" .root) .root.Release.Namespace }}{{- end }}

{{/* The accounts of nodes' own agents, and of the one that holds the account on the chain, as the API server names them. */}}
{{- define "mainnet.offerer" -}}system:serviceaccount:{{ .Release.Namespace }}:{{ include "mainnet.name" . }}-node-offer{{- end }}
{{- define "mainnet.nodeAgent" -}}system:serviceaccount:{{ .Release.Namespace }}:{{ include "mainnet.name" . }}-node-agent{{- end }}

{{/* The volume that is a folder of each node. Another folder is another volume: what a volume is cannot be changed. */}}
{{- define "mainnet.nodeKeys" -}}{{ include "mainnet.name" . }}-node-keys-{{ .Values.nodeAgent.keys | sha256sum | trunc 8 }}{{- end }}

{{/* By short names: the first of a pod's search domains has them, so that each look-up is one question instead of three. */}}
{{- define "mainnet.endpoints" -}}
{{- $root := . -}}
{{- $urls := list -}}
{{- range $i := until (int .Values.validators.replicas) -}}
{{- $urls = append $urls (printf "http://%s-validator-%d.%s:%d" (include "mainnet.name" $root) $i (include "mainnet.members" $root) (int $root.Values.ports.api)) -}}
{{- end -}}
{{- range .Values.validators.external -}}{{- if .apiPort -}}{{- $urls = append $urls (printf (ternary "http://[%s]:%d" "http://%s:%d" (contains ":" .host)) .host (int .apiPort)) -}}{{- end -}}{{- end -}}
{{- join "," $urls -}}
{{- end }}

{{/* Of a validator outside: the addresses at which it may be. To kube-router, ::/0 is without fc00::/8. */}}
{{- define "mainnet.anywhere" -}}
- ipBlock: { cidr: 0.0.0.0/0 }
- ipBlock: { cidr: 'fc00::/7' }
- ipBlock: { cidr: '::/0' }
{{- end }}

{{/* Accounts whose nodes are of this cluster. */}}
{{- define "mainnet.nodeAccounts" -}}{{ prepend .Values.accounts.nodes (printf "%s-node-agent-0" (include "mainnet.name" .)) | join "," }}{{- end }}

{{- define "mainnet.maxWebhooks" -}}
{{- $w := .Values.webhooks -}}
{{- if $w.autoscaling.enabled }}{{ max (int $w.autoscaling.maxReplicas) (int $w.replicas) }}{{ else }}{{ int $w.replicas }}{{ end -}}
{{- end }}

{{/* settings.json: who takes part in the ceremony and where each is reached. */}}
{{- define "mainnet.settings" -}}
{{- $root := . -}}
{{- $name := include "mainnet.name" . -}}
{{- $validators := list -}}
{{- range $i := until (int .Values.validators.replicas) -}}
{{- $pod := printf "%s-validator-%d" $name $i -}}
{{- $validators = append $validators (dict "name" $pod "host" (include "mainnet.host" (dict "root" $root "pod" $pod))) -}}
{{- end -}}
{{- $validators = concat $validators .Values.validators.external -}}
{{- $accounts := list -}}
{{- range $i := until (int .Values.operator.replicas) -}}
{{- $pod := printf "%s-operator-%d" $name $i -}}
{{- $accounts = append $accounts (merge (dict "name" $pod "roles" (list "operator") "host" (include "mainnet.host" (dict "root" $root "pod" $pod))) $root.Values.accounts.operator) -}}
{{- end -}}
{{- range $i := until (int (include "mainnet.maxWebhooks" .)) -}}
{{- $pod := printf "%s-webhooks-%d" $name $i -}}
{{- $accounts = append $accounts (merge (dict "name" $pod "roles" (list "webhook") "host" (include "mainnet.host" (dict "root" $root "pod" $pod))) $root.Values.accounts.webhook) -}}
{{- end -}}
{{- $agent := printf "%s-node-agent-0" $name -}}
{{- $accounts = append $accounts (merge (dict "name" $agent "roles" (list "node-operator") "host" (include "mainnet.host" (dict "root" $root "pod" $agent))) $root.Values.accounts.nodeOperator) -}}
{{- range .Values.accounts.more -}}{{- $accounts = append $accounts . -}}{{- end -}}
{{- $ports := dict "api" (int .Values.ports.api) "metrics" (int .Values.ports.metrics) "peer" (int .Values.ports.peer) "ceremony" (int .Values.ports.ceremony) -}}
{{- $settings := dict "chainId" .Values.chain.id "agreementHash" .Values.chain.agreementHash "blockTimeMs" (int .Values.chain.blockTimeMs) "finalityThreshold" (int .Values.chain.finalityThreshold) "ports" $ports "validators" $validators "accounts" $accounts -}}
{{- include "mainnet.wholeNumbers" $settings -}}
{{- end }}

{{/* Helm reads large whole numbers as floats and would print 1e+12. */}}
{{- define "mainnet.wholeNumbers" -}}
{{- $accounts := list -}}
{{- range .accounts -}}{{- $accounts = append $accounts (merge (dict "balance" (int64 .balance) "stake" (int64 .stake)) .) -}}{{- end -}}
{{- $validators := list -}}
{{- range .validators -}}{{- if hasKey . "peerPort" -}}{{- $validators = append $validators (merge (dict "peerPort" (int .peerPort)) .) -}}{{- else -}}{{- $validators = append $validators . -}}{{- end -}}{{- end -}}
{{- merge (dict "accounts" $accounts "validators" $validators) . | toPrettyJson -}}
{{- end }}

{{- define "mainnet.podSecurity" -}}
runAsNonRoot: true
{{- range $name, $id := .Values.podSecurityContext }}
{{- if not (kindIs "invalid" $id) }}
{{ $name }}: {{ int64 $id }}
{{- end }}
{{- end }}
# Kept as they are after the first mount: key files must stay readable by their owner alone.
fsGroupChangePolicy: OnRootMismatch
seccompProfile: { type: RuntimeDefault }
{{- end }}
{{- define "mainnet.containerSecurity" -}}
allowPrivilegeEscalation: false
readOnlyRootFilesystem: true
runAsNonRoot: true
capabilities: { drop: [ALL] }
{{- end }}

{{/*
That the process is ready, and that it lives: `port` is the name of one, `readyEvery` and `startsWithin` in seconds. On a busy machine it may take minutes to start, or to answer: what is killed then
starts again and keeps the machine busy. Probes are much of what a program at rest does, so they are few (docs/faults.md#idle-cost).
*/}}
{{- define "mainnet.probes" -}}
readinessProbe:
  httpGet: { path: /readyz, port: {{ .port }} }
  periodSeconds: {{ .readyEvery }}
  timeoutSeconds: 4
  failureThreshold: 2
startupProbe:
  httpGet: { path: /healthz, port: {{ .port }} }
  periodSeconds: 1
  failureThreshold: {{ .startsWithin | default 300 }}
livenessProbe:
  httpGet: { path: /healthz, port: {{ .port }} }
  periodSeconds: 30
  timeoutSeconds: 30
  failureThreshold: 6
{{- end }}

{{/* Items of env. glibc gives buffers from this size on back when they are freed, and all threads share one heap (docs/faults.md#idle-cost). */}}
{{- define "mainnet.malloc" -}}
- { name: MALLOC_MMAP_THRESHOLD_, value: "32768" }
- { name: MALLOC_ARENA_MAX, value: "1" }
{{- end }}

{{/* {root, values, component, affinity, nodeSelector, brief}: where pods may run. Those of a component that is named are kept apart; affinity: what the chart itself asks for otherwise; nodeSelector: goes before that of the values; brief: a Job or test, which of their affinity takes only that to nodes */}}
{{- define "mainnet.placement" -}}
{{- with .root.Values.image.pullSecrets }}
imagePullSecrets:
{{- range . }}
  - name: {{ . }}
{{- end }}
{{- end }}
nodeSelector: {{- merge (dict) (default (dict) .nodeSelector) (default (dict) .values.nodeSelector) (dict "kubernetes.io/os" "linux") | toYaml | nindent 2 }}
{{- /* No node loses this taint before they run. */}}
tolerations: {{- append (default (list) .values.tolerations) (dict "key" "enc.metanode.io/uncommitted" "operator" "Exists") | toYaml | nindent 2 }}
{{- with .values.priorityClassName }}
priorityClassName: {{ . }}
{{- end }}
{{- $own := default (dict) .affinity }}
{{- if .component }}{{ $own = include "mainnet.apart" . | fromYaml }}{{ end }}
{{- $affinity := deepCopy (default (dict) .values.affinity) }}
{{- if .brief }}{{ $affinity = pick $affinity "nodeAffinity" }}{{ end }}
{{- /* Of two lists, merge takes one. */}}
{{- range $how, $terms := $own.podAntiAffinity }}
{{- with get (default (dict) $affinity.podAntiAffinity) $how }}{{ $_ := set $affinity.podAntiAffinity $how (concat . $terms) }}{{ end }}
{{- end }}
{{- with merge $affinity $own }}
affinity: {{- toYaml . | nindent 2 }}
{{- end }}
{{- if .component }}
topologySpreadConstraints:
  - maxSkew: 1
    topologyKey: {{ .values.topologyKey | default "topology.kubernetes.io/zone" }}
    whenUnsatisfiable: ScheduleAnyway
    labelSelector:
      matchLabels: {{- include "mainnet.selector" . | nindent 8 }}
{{- end }}
{{- end }}

{{/* {root, values, component}: no two of a component on one node, or as far as possible */}}
{{- define "mainnet.apart" -}}
podAntiAffinity:
{{- if eq (.values.antiAffinity | default "preferred") "required" }}
  requiredDuringSchedulingIgnoredDuringExecution:
    - topologyKey: kubernetes.io/hostname
      labelSelector:
        matchLabels: {{- include "mainnet.selector" . | nindent 10 }}
{{- else }}
  preferredDuringSchedulingIgnoredDuringExecution:
    - weight: 100
      podAffinityTerm:
        topologyKey: kubernetes.io/hostname
        labelSelector:
          matchLabels: {{- include "mainnet.selector" . | nindent 12 }}
{{- end }}
{{- end }}

{{/* {root, kind, mountToken}: the init container that makes the pod's key and waits for the genesis */}}
{{- define "mainnet.join" -}}
- name: join
  image: {{ include "mainnet.image" .root }}
  imagePullPolicy: {{ .root.Values.image.pullPolicy }}
  args:
    - cluster
    - join
    - --settings=/settings/settings.json
    - --config-map={{ .root.Release.Namespace }}/{{ include "mainnet.name" .root }}-genesis
    - --home=/data
    - --name=$(POD_NAME)
    - --kind={{ .kind }}
    - --timeout={{ .root.Values.genesis.timeoutSeconds }}
  env:
    - name: POD_NAME
      valueFrom: { fieldRef: { fieldPath: metadata.name } }
  ports:
    - { name: ceremony, containerPort: {{ .root.Values.ports.ceremony }} }
  resources: {{- toYaml .root.Values.genesis.resources | nindent 4 }}
  securityContext: {{- include "mainnet.containerSecurity" .root | nindent 4 }}
  volumeMounts:
    - { name: data, mountPath: /data }
    - { name: settings, mountPath: /settings, readOnly: true }
    {{- if .mountToken }}
    - { name: token, mountPath: /var/run/secrets/kubernetes.io/serviceaccount, readOnly: true }
    {{- end }}
{{- end }}

{{/* The init container of who follows the chain without an account: it waits for the genesis. */}}
{{- define "mainnet.follow" -}}
- name: genesis
  image: {{ include "mainnet.image" . }}
  imagePullPolicy: {{ .Values.image.pullPolicy }}
  args:
    - cluster
    - follow
    - --settings=/settings/settings.json
    - --config-map={{ .Release.Namespace }}/{{ include "mainnet.name" . }}-genesis
    - --home=/data
    - --timeout={{ .Values.genesis.timeoutSeconds }}
  resources: {{- toYaml .Values.genesis.resources | nindent 4 }}
  securityContext: {{- include "mainnet.containerSecurity" . | nindent 4 }}
  volumeMounts:
    - { name: data, mountPath: /data }
    - { name: settings, mountPath: /settings, readOnly: true }
    - { name: token, mountPath: /var/run/secrets/kubernetes.io/serviceaccount, readOnly: true }
{{- end }}

{{/* Its token, which no other container of the pod gets. */}}
{{- define "mainnet.genesisToken" -}}
- name: token
  projected:
    sources:
      - serviceAccountToken: { path: token, expirationSeconds: 3600 }
      - configMap: { name: kube-root-ca.crt, items: [{ key: ca.crt, path: ca.crt }] }
      - downwardAPI: { items: [{ path: namespace, fieldRef: { fieldPath: metadata.namespace } }] }
{{- end }}

{{- define "mainnet.settingsVolume" -}}
- name: settings
  configMap: { name: {{ include "mainnet.name" . }}-settings }
{{- end }}

{{/* {root, component, args, settings, once, noToken, values}: the spec of a Job that runs one bpci command under its own account; settings: whether it reads those of the chart; once: exit code 2 is not tried again, and its log stays; values: where it may run, if not as the operator */}}
{{- define "mainnet.job" -}}
{{- $name := include "mainnet.name" .root -}}
backoffLimit: 3
{{- if .once }}
podFailurePolicy:
  rules:
    - action: FailJob
      onExitCodes: { operator: In, values: [2] }
{{- end }}
template:
  metadata:
    labels:
      {{- include "mainnet.labels" .root | nindent 6 }}
      app.kubernetes.io/component: {{ .component }}
    {{- with .root.Values.podAnnotations }}
    annotations: {{- toYaml . | nindent 6 }}
    {{- end }}
  spec:
    restartPolicy: {{ if .once }}Never{{ else }}OnFailure{{ end }}
    serviceAccountName: {{ $name }}-{{ .component }}
    automountServiceAccountToken: {{ not .noToken }}
    enableServiceLinks: false
    securityContext: {{- include "mainnet.podSecurity" .root | nindent 6 }}
    {{- include "mainnet.placement" (dict "root" .root "values" (default .root.Values.operator .values) "brief" true) | nindent 4 }}
    containers:
      - name: {{ .component }}
        image: {{ include "mainnet.image" .root }}
        imagePullPolicy: {{ .root.Values.image.pullPolicy }}
        args: {{- toYaml .args | nindent 10 }}
        resources: {{- toYaml .root.Values.genesis.resources | nindent 10 }}
        securityContext: {{- include "mainnet.containerSecurity" .root | nindent 10 }}
        {{- if .settings }}
        volumeMounts:
          - { name: settings, mountPath: /settings, readOnly: true }
    volumes:
      {{- include "mainnet.settingsVolume" .root | nindent 6 }}
        {{- end }}
{{- end }}

{{/* {root, component, storage}. No upgrade can change a claim: one that is there keeps its labels, and its size unless one is given. 64Gi are ten months of a chain at rest. */}}
{{- define "mainnet.claim" -}}
{{- $labels := .root.Values.claimLabels -}}
{{- $size := "64Gi" -}}
{{- with (lookup "apps/v1" "StatefulSet" .root.Release.Namespace (printf "%s-%s" (include "mainnet.name" .root) .component)).spec -}}
{{- $labels = (first .volumeClaimTemplates).metadata.labels -}}
{{- $size = (first .volumeClaimTemplates).spec.resources.requests.storage -}}
{{- end -}}
- metadata: { name: data{{ with $labels }}, labels: {{ toJson . }}{{ end }} }
  spec:
    accessModes: [ReadWriteOnce]
    {{- with .storage.className }}
    storageClassName: {{ . }}
    {{- end }}
    resources: { requests: { storage: {{ .storage.size | default $size }} } }
{{- end }}

{{/* A size of storage as a number, for Kubernetes writes 1.5Gi as 1536Mi. */}}
{{- define "mainnet.bytes" -}}
{{- $unit := regexFind "[A-Za-z]*$" . -}}
{{- $powers := dict "" 0 "m" 0 "k" 1 "M" 2 "G" 3 "T" 4 "P" 5 "Ki" 1 "Mi" 2 "Gi" 3 "Ti" 4 "Pi" 5 -}}
{{- $bytes := divf (trimSuffix $unit . | float64) (ternary 1000 1 (eq $unit "m")) -}}
{{- range until (get $powers $unit) }}{{ $bytes = mulf $bytes (ternary 1024 1000 (hasSuffix "i" $unit)) }}{{ end -}}
{{- ceil $bytes -}}
{{- end }}

{{/* {root, file, role, kind}: the rules of a ClusterRole, or of a Role, in config/rbac, the one source for every way to install */}}
{{- define "mainnet.rulesOf" -}}
{{- $role := .role -}}
{{- $kind := .kind | default "ClusterRole" -}}
{{- range splitList "\n---\n" (.root.Files.Get (printf "files/rbac/%s.yaml" .file)) -}}
{{- $object := fromYaml . -}}
{{- if and (eq (default "" $object.kind) $kind) (eq $object.metadata.name $role) -}}
{{- toYaml $object.rules -}}
{{- end -}}
{{- end -}}
{{- end }}

{{/* An admission policy for the operator, of config/rbac too, for the account that it has here. */}}
{{- define "mainnet.operatorPolicy" -}}
{{- $here := printf "%s:%s-operator" .root.Release.Namespace (include "mainnet.name" .root) -}}
{{- $policy := printf "enc-operator-%s" .of -}}
{{- range splitList "\n---\n" (.root.Files.Get "files/rbac/operator.yaml") -}}
{{- $object := fromYaml . -}}
{{- if and (eq (default "" $object.kind) "ValidatingAdmissionPolicy") (eq $object.metadata.name $policy) -}}
{{- toYaml $object.spec | replace "enc-system:enc-operator" $here -}}
{{- end -}}
{{- end -}}
{{- end }}

{{- /* Labels of the namespace whose pods answer for names, as JSON. */}}
{{- define "mainnet.dnsNamespace" -}}
{{ default (dict "kubernetes.io/metadata.name" "kube-system") .Values.networkPolicies.dns.namespace | toJson }}
{{- end }}
