{{- $name := include "mainnet.name" . }}
# Holds the account that answers for the nodes, commits them to the chain and sends their beats; signs for them too, unless each node has an
# agent of its own.
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ $name }}-node-agent
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "mainnet.labels" . | nindent 4 }}
    app.kubernetes.io/component: node-agent
spec:
  replicas: 1
  serviceName: {{ include "mainnet.members" . }}
  podManagementPolicy: Parallel
  persistentVolumeClaimRetentionPolicy: { whenDeleted: Retain, whenScaled: Retain }
  selector:
    matchLabels: {{- include "mainnet.selector" (dict "root" . "component" "node-agent") | nindent 6 }}
  template:
    metadata:
      labels:
        {{- include "mainnet.labels" . | nindent 8 }}
        app.kubernetes.io/component: node-agent
        enc.metanode.io/member: 'true'
      annotations:
        # The list of nodes is read when it starts.
        enc.metanode.io/nodes: {{ .Values.nodeAgent.nodes | toJson | sha256sum }}
        {{- with .Values.podAnnotations }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
    spec:
      serviceAccountName: {{ $name }}-node-agent
      automountServiceAccountToken: true
      enableServiceLinks: false
      securityContext: {{- include "mainnet.podSecurity" . | nindent 8 }}
      {{- include "mainnet.placement" (dict "root" . "values" .Values.nodeAgent "nodeSelector" .Values.nodeAgent.accountNodeSelector) | nindent 6 }}
      initContainers:
        {{- include "mainnet.join" (dict "root" . "kind" "account") | nindent 8 }}
      containers:
        - name: node-agent
          image: {{ include "mainnet.image" . }}
          imagePullPolicy: {{ .Values.image.pullPolicy }}
          env:
            {{- include "mainnet.malloc" . | nindent 12 }}
          command: [/usr/bin/node, /app/dist/cli/enc-cluster.js, agent]
          args:
            - --chain-endpoints={{ include "mainnet.endpoints" . }}
            - --genesis=/data/genesis.json
            - --key=/data/account.key
            - --nodes-file=/settings/nodes.json
            {{- if .Values.nodeAgent.perNode }}
            - --offers=enc-nodes
            - --to-sign={{ .Release.Namespace }}/{{ $name }}-to-sign
            {{- else }}
            - --node-keys=/data/node-keys
            - --network-bandwidth={{ int64 .Values.nodeAgent.networkBandwidth }}
            {{- end }}
          resources: {{- toYaml .Values.nodeAgent.resources | nindent 12 }}
          securityContext: {{- include "mainnet.containerSecurity" . | nindent 12 }}
          volumeMounts:
            - { name: data, mountPath: /data }
            - { name: settings, mountPath: /settings, readOnly: true }
      volumes:
        {{- include "mainnet.settingsVolume" . | nindent 8 }}
  volumeClaimTemplates:
    {{- include "mainnet.claim" (dict "root" . "component" "node-agent" "storage" .Values.nodeAgent.storage) | nindent 4 }}
{{- if .Values.nodeAgent.perNode }}
{{- $tpm := .Values.nodeAgent.tpm }}
{{- /* Where only some nodes have a TPM, the others' agents must not wait for one. */ -}}
{{- range $hasTpm := ternary (ternary (list false true) (list true) (not (empty $tpm.nodeSelector))) (list false) (not (empty $tpm.resource)) }}
{{- $component := ternary "node-offer-tpm" "node-offer" $hasTpm }}
{{- with $ }}
---
# On every node{{ if $hasTpm }} with a TPM{{ end }}: signs what the node can give with a key that never leaves it, and offers it. It holds no account and reaches the API server alone.
apiVersion: apps/v1
kind: DaemonSet
metadata:
  name: {{ $name }}-{{ $component }}
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "mainnet.labels" . | nindent 4 }}
    app.kubernetes.io/component: {{ $component }}
spec:
  selector:
    matchLabels: {{- include "mainnet.selector" (dict "root" . "component" $component) | nindent 6 }}
  updateStrategy: { type: RollingUpdate }
  template:
    metadata:
      labels:
        {{- include "mainnet.labels" . | nindent 8 }}
        app.kubernetes.io/component: {{ $component }}
      annotations:
        enc.metanode.io/nodes: {{ .Values.nodeAgent.nodes | toJson | sha256sum }}
        {{- with .Values.podAnnotations }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
    spec:
      serviceAccountName: {{ $name }}-node-offer
      automountServiceAccountToken: true
      enableServiceLinks: false
      securityContext:
        {{- include "mainnet.podSecurity" . | nindent 8 }}
        {{- if and $hasTpm $tpm.groups }}
        supplementalGroups: {{ toJson $tpm.groups }}
        {{- end }}
      {{- $affinity := dict }}
      {{- if and $tpm.resource (not $hasTpm) }}
      {{- $terms := list }}
      {{- range $key, $value := $tpm.nodeSelector }}{{ $terms = append $terms (dict "matchExpressions" (list (dict "key" $key "operator" "NotIn" "values" (list $value)))) }}{{ end }}
      {{- $affinity = dict "nodeAffinity" (dict "requiredDuringSchedulingIgnoredDuringExecution" (dict "nodeSelectorTerms" $terms)) }}
      {{- end }}
      {{- include "mainnet.placement" (dict "root" . "values" .Values.nodeAgent "nodeSelector" (ternary $tpm.nodeSelector (dict) $hasTpm) "affinity" $affinity) | nindent 6 }}
      containers:
        - name: node-offer
          image: {{ include "mainnet.image" . }}
          imagePullPolicy: {{ .Values.image.pullPolicy }}
          command: [/usr/bin/node, /app/dist/cli/enc-cluster.js, offer]
          args:
            - --node=$(NODE_NAME)
            - --namespace=enc-nodes
            - --to-sign={{ .Release.Namespace }}/{{ $name }}-to-sign
            - --chain-id={{ .Values.chain.id }}
            - --nodes-file=/settings/nodes.json
            - --node-keys=/key
            - --network-bandwidth={{ int64 .Values.nodeAgent.networkBandwidth }}
            {{- if $hasTpm }}
            - --tpm=device:/dev/tpmrm0
            - --keep-back={{ $tpm.resource }}
            {{- end }}
          env:
            {{- include "mainnet.malloc" . | nindent 12 }}
            - name: NODE_NAME
              valueFrom: { fieldRef: { fieldPath: spec.nodeName } }
          resources:
            {{- $resources := deepCopy .Values.nodeAgent.resources }}
            {{- if $hasTpm }}{{ $resources = merge (dict "limits" (dict $tpm.resource 1)) $resources }}{{ end }}
            {{- toYaml $resources | nindent 12 }}
          securityContext: {{- include "mainnet.containerSecurity" . | nindent 12 }}
          volumeMounts:
            - { name: key, mountPath: /key }
            - { name: settings, mountPath: /settings, readOnly: true }
            {{- if .Values.nodeAgent.keys }}
            # Not read: only a volume that is mounted makes its folder.
            - { name: folder, mountPath: /folder, readOnly: true }
            {{- end }}
      volumes:
        {{- if .Values.nodeAgent.keys }}
        - { name: key, persistentVolumeClaim: { claimName: {{ include "mainnet.nodeKeys" . }} } }
        - { name: folder, persistentVolumeClaim: { claimName: {{ include "mainnet.nodeKeys" . }}-folder } }
        {{- else }}
        # On the node, for as long as this pod is there; the next pod makes another key, which is committed anew.
        - { name: key, emptyDir: { sizeLimit: 1Mi } }
        {{- end }}
        {{- include "mainnet.settingsVolume" . | nindent 8 }}
{{- end }}
{{- end }}
{{- with .Values.nodeAgent.keys }}
{{- $keys := include "mainnet.nodeKeys" $ }}
{{- /* The restricted standard lets no pod name a folder of its node, but an administrator may make one a volume: on every node, it is that node's own folder. The first
kind of volume makes the folder where there is none, the second gives it to the group of the agent. */ -}}
{{- range $volume, $source := dict (printf "%s-folder" $keys) (dict "hostPath" (dict "path" . "type" "DirectoryOrCreate")) $keys (dict "local" (dict "path" .)) }}
---
apiVersion: v1
kind: PersistentVolume
metadata:
  name: {{ $volume }}
  labels: {{- include "mainnet.labels" $ | nindent 4 }}
spec:
  accessModes: [ReadWriteMany]
  capacity: { storage: 1Mi }
  storageClassName: ''
  persistentVolumeReclaimPolicy: Retain
  claimRef: { namespace: {{ $.Release.Namespace }}, name: {{ $volume }} }
  nodeAffinity: { required: { nodeSelectorTerms: [{ matchExpressions: [{ key: kubernetes.io/hostname, operator: Exists }] }] } }
  {{- toYaml $source | nindent 2 }}
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: {{ $volume }}
  namespace: {{ $.Release.Namespace }}
  labels: {{- include "mainnet.labels" $ | nindent 4 }}
spec:
  accessModes: [ReadWriteMany]
  resources: { requests: { storage: 1Mi } }
  storageClassName: ''
  volumeName: {{ $volume }}
{{- end }}
{{- end }}
---
# The endpoints of Services that nodes' agents are asked to sign; filled by the agent that holds the account.
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ $name }}-to-sign
  namespace: {{ .Release.Namespace }}
  labels: {{- include "mainnet.labels" . | nindent 4 }}
---
# Where nodes' agents offer commitments, and endpoints that they signed.
apiVersion: v1
kind: Namespace
metadata:
  name: enc-nodes
  labels: {{- include "mainnet.labels" . | nindent 4 }}
---
# A node's agent writes the offer of its own node and no other: the API server puts the node that a pod runs on into the pod's token. The agent that
# holds the account adds to an offer what the node's next TPM quote has to be about, and changes nothing else of it.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: {{ $name }}-node-offers
  labels: {{- include "mainnet.labels" . | nindent 4 }}
spec:
  failurePolicy: Fail
  matchConstraints:
    namespaceSelector: { matchLabels: { kubernetes.io/metadata.name: enc-nodes } }
    resourceRules:
      - { apiGroups: [''], apiVersions: [v1], operations: [CREATE, UPDATE], resources: [configmaps] }
  matchConditions:
    # Kubernetes puts one of this name into every namespace.
    - name: not-the-cluster-authority
      expression: request.name != 'kube-root-ca.crt' || request.userInfo.username == '{{ include "mainnet.offerer" . }}'
    # To encrypt etcd with a new key, every object is written again as it is.
    - name: changes-something
      expression: object != oldObject
  variables:
    - name: node
      expression: request.userInfo.extra[?'authentication.kubernetes.io/node-name'][0].orValue('')
    - name: challenges
      expression: >-
        request.userInfo.username == '{{ include "mainnet.nodeAgent" . }}' && request.operation == 'UPDATE' && has(object.data) && has(oldObject.data)
        && object.data.all(key, key == 'challenge' || (key in oldObject.data && object.data[key] == oldObject.data[key]))
        && oldObject.data.all(key, key == 'challenge' || key in object.data)
  validations:
    - expression: variables.challenges || request.userInfo.username == '{{ include "mainnet.offerer" . }}'
      message: offers of nodes are made by their agents alone
      reason: Forbidden
    - expression: variables.challenges || (variables.node != '' && object.metadata.name == variables.node)
      messageExpression: "'the agent on node \"' + variables.node + '\" may offer that node alone, not ' + object.metadata.name"
      reason: Forbidden
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: {{ $name }}-node-offers
  labels: {{- include "mainnet.labels" . | nindent 4 }}
spec:
  policyName: {{ $name }}-node-offers
  validationActions: [Deny]
{{- end }}
