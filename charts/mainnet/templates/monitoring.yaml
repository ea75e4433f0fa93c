{{- $name := include "mainnet.name" . }}
{{- if .Values.monitoring.serviceMonitor.enabled }}
apiVersion: monitoring.coreos.com/v1
kind: PodMonitor
metadata:
  name: {{ $name }}
  namespace: {{ .Release.Namespace }}
  labels: {{- merge (dict) .Values.monitoring.serviceMonitor.labels (include "mainnet.labels" . | fromYaml) | toYaml | nindent 4 }}
spec:
  selector:
    matchLabels:
      app.kubernetes.io/name: mainnet
      app.kubernetes.io/instance: {{ .Release.Name }}
  podMetricsEndpoints:
    - { port: metrics, path: /metrics, interval: {{ .Values.monitoring.serviceMonitor.interval }} }
{{- end }}
{{- if .Values.monitoring.rules.enabled }}
{{- $runbooks := .Values.monitoring.rules.runbooks }}
{{- /* An AlertmanagerConfig gets only alerts with the label of its namespace, and sums have none. */}}
{{- $namespace := quote .Release.Namespace }}
---
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  name: {{ $name }}
  namespace: {{ .Release.Namespace }}
  labels: {{- merge (dict) .Values.monitoring.rules.labels (include "mainnet.labels" . | fromYaml) | toYaml | nindent 4 }}
spec:
  groups:
    - name: mainnet
      rules:
        - alert: ChainHalted
          # Who has just started, as in a crash loop, knows of no halt yet. Who has ended reports nothing.
          expr: min(bpci_halted) > 0 or max(max_over_time(bpci_height[3m])) == max(max_over_time(bpci_height[3m] offset 3m)) or absent_over_time(bpci_halted[1m])
          for: 10s
          labels: { severity: critical, namespace: {{ $namespace }} }
          annotations:
            summary: No block is decided. No pod is placed and no policy changes until a quorum is back.
            runbook_url: {{ $runbooks }}/chain-halted.md
        - alert: ClusterEnding
          expr: min by (cause) (bpci_cluster_end_timestamp_seconds)
          labels: { severity: critical, namespace: {{ $namespace }} }
          annotations:
            summary: {{ "The cluster ends, or has ended, at {{ $value | humanizeTimestamp }} ({{ $labels.cause }}). From then on no pod is placed, for good." | quote }}
            runbook_url: {{ $runbooks }}/cluster-ending.md
        - alert: ValidatorMissing
          {{- /* Of two here, one can tell of the other. One in a crash loop is back for a moment every five minutes. */}}
          {{- $missed := printf "count by (validator) (bpci_validator_missing == 1) > %[1]d or count by (validator) (bpci_validator_missing and avg_over_time(bpci_validator_missing[30m]) > 0.5) > %[1]d" (ternary 1 0 (ge (int .Values.validators.replicas) 3)) }}
          {{- /* Too few may be left to tell, as of a single one here. By name, for a count stays too low through a whole upgrade. */}}
          {{- $pods := list }}
          {{- range until (int .Values.validators.replicas) }}
          {{- $pods = append $pods (printf "label_replace(vector(1), 'validator', '%s-validator-%d', '', '')" $name .) }}
          {{- end }}
          {{- $reporting := "label_replace(bpci_height and on (pod) bpci_height offset 1m, 'validator', '$1', 'pod', '(.*)')" }}
          expr: {{ printf "%s or on () ((%s) unless on (validator) %s)" $missed (join " or " $pods) $reporting | quote }}
          # An upgrade takes each away for a minute or two.
          for: 5m
          labels: { severity: warning, namespace: {{ $namespace }} }
          annotations:
            summary: {{ "Others have no link to {{ $labels.validator }}, or it reports nothing." | quote }}
            runbook_url: {{ $runbooks }}/validator-missing.md
        {{- with int .Values.relays.replicas }}
        - alert: RelayMissing
          # Counts those that have what the chain had five minutes ago.
          expr: (count(bpci_height{container="relay"} >= scalar(max(bpci_height offset 5m))) or vector(0)) < {{ . }}
          for: 15m
          labels: { severity: warning, namespace: {{ $namespace }} }
          annotations:
            summary: A relay is down or does not follow the chain. Its readers get old answers, and it may miss blocks that validators drop.
            runbook_url: {{ $runbooks }}/relay-missing.md
        - alert: HistoryLost
          expr: max by (pod) (bpci_oldest_block{container="relay"}) > min by (pod) (min_over_time(bpci_oldest_block{container="relay"}[6h]))
          labels: { severity: warning, namespace: {{ $namespace }} }
          annotations:
            summary: A relay began anew with a snapshot, and no longer serves the receipts from before it.
            runbook_url: {{ $runbooks }}/history-lost.md
        {{- end }}
        - alert: WebhookErring
          # For longer than the rate remembers a single one. Those codes blame the request, and a webhook that is not ready has no certificate.
          expr: sum(rate(enc_webhook_answers_total{code!~"Malformed|TooLarge|TooNew|AdmissionConflict",decision="failed"}[2m])) > 0 or max(enc_webhook_certificate_expiry_seconds) == 0 or absent_over_time(enc_webhook_certificate_expiry_seconds[1m])
          for: 3m
          labels: { severity: critical, namespace: {{ $namespace }} }
          annotations:
            summary: The webhooks answer with errors, or none is ready. The API server refuses what they should decide.
            runbook_url: {{ $runbooks }}/webhook-erring.md
        - alert: OperatorMissing
          expr: sum(enc_operator_leader) == 0 or absent_over_time(enc_operator_leader[1m])
          for: 2m
          labels: { severity: critical, namespace: {{ $namespace }} }
          annotations:
            summary: No operator leads. Pods are admitted, but none is placed, and no change of a policy reaches the chain.
            runbook_url: {{ $runbooks }}/operator-missing.md
        - alert: NodesUnheard
          expr: max(enc_operator_unheard_nodes) > 0
          for: 15m
          labels: { severity: warning, namespace: {{ $namespace }} }
          annotations:
            summary: The chain gets no heartbeats of nodes that are ready. The node agent may be away, which costs stake.
            runbook_url: {{ $runbooks }}/nodes-unheard.md
        - alert: AccountLow
          # At the cluster's end all stakes go back.
          expr: count by (account, key) (bpci_account_balance < 100 or bpci_account_stake < 1.1 * bpci_account_stake_needed) unless on () bpci_cluster_end_timestamp_seconds < time()
          for: 15m
          labels: { severity: warning, namespace: {{ $namespace }} }
          annotations:
            summary: {{ "Account {{ $labels.account }} runs out of balance for its fees, or of stake for its nodes." | quote }}
            runbook_url: {{ $runbooks }}/account-low.md
        - alert: VolumeFilling
          # The first and the last of the six hours must each show the trend: a burst does not, nor a chain that is new.
          expr: >-
            bpci_volume_free_bytes / bpci_volume_size_bytes < 0.2
            or predict_linear(bpci_volume_free_bytes[6h], 7 * 86400) < 0
            and predict_linear(bpci_volume_free_bytes[1h] offset 5h, 7 * 86400) < 0
            and predict_linear(bpci_volume_free_bytes[1h], 7 * 86400) < 0
          for: 10m
          labels: { severity: warning, namespace: {{ $namespace }} }
          annotations:
            summary: {{ "The volume of {{ $labels.pod }} is 80 % full, or will be full within a week. The others fill at the same pace, and without room no block is decided." | quote }}
            runbook_url: {{ $runbooks }}/volume-filling.md
        - alert: HeapFilling
          expr: bpci_heap_used_ratio > 0.6
          # Garbage is gone by then.
          for: 1h
          labels: { severity: warning, namespace: {{ $namespace }} }
          annotations:
            summary: {{ "The heap of {{ $labels.pod }} is 60 % full. All validators hold the same, and run out of memory at the same time." | quote }}
            runbook_url: {{ $runbooks }}/heap-filling.md
        - alert: AgreementExpiry
          expr: max(enc_operator_agreement_expiry_seconds > 0) - time() < 30 * 86400
          for: 15m
          labels: { severity: warning, namespace: {{ $namespace }} }
          annotations:
            summary: An agreement that pods run under ends within 30 days, and they name no successor.
            runbook_url: {{ $runbooks }}/agreement-expiry.md
        - alert: ReceiptsBehind
          # Less than one sender's verdicts may take.
          expr: max(bpci_mempool_transactions) > 1000 or max(bpci_mempool_bytes) > 8 * 2 ^ 20
          for: 2m
          labels: { severity: warning, namespace: {{ $namespace }} }
          annotations:
            summary: Acknowledged transactions wait for a block, and so do their receipts.
            runbook_url: {{ $runbooks }}/receipts-behind.md
        - alert: PolicyViolations
          expr: sum(rate(enc_webhook_answers_total{decision="refused"}[15m])) > 1
          for: 15m
          labels: { severity: info, namespace: {{ $namespace }} }
          annotations:
            summary: Requests are refused by policy more than once a second.
            runbook_url: {{ $runbooks }}/policy-violations.md
        - alert: ValidatorEvidence
          expr: increase(bpci_evidence_total[1h]) > 0
          labels: { severity: critical, namespace: {{ $namespace }} }
          annotations:
            summary: A validator signed two conflicting messages.
            runbook_url: {{ $runbooks }}/validator-evidence.md
        - alert: HiddenPod
          expr: sum(increase(enc_operator_hidden_pods_total[1h])) > 0 or max(enc_operator_hidden_pods * enc_operator_leader) > 0
          labels: { severity: critical, namespace: {{ $namespace }} }
          annotations:
            summary: A node runs a pod that the API server does not know; no policy applies to it.
            runbook_url: {{ $runbooks }}/hidden-pod.md
        - alert: ConfigurationTampered
          # A counter would not show what a process finds as it starts.
          expr: time() - max by (kind) (max_over_time(enc_webhook_configuration_tampered_seconds[1h])) < 3600
          labels: { severity: critical, namespace: {{ $namespace }} }
          annotations:
            summary: {{ "Somebody changed or deleted the {{ $labels.kind }}. Requests may have passed unasked." | quote }}
            runbook_url: {{ $runbooks }}/configuration-tampered.md
        - alert: NetworkPolicyFailing
          expr: sum(increase(enc_operator_passes_total{controller="NetworkPolicy",result!~"acted|quiet"}[3m])) > 0
          for: 10m
          labels: { severity: critical, namespace: {{ $namespace }} }
          annotations:
            summary: The operator cannot write a namespace's NetworkPolicies. Flows that traffic rules close may be open.
            runbook_url: {{ $runbooks }}/network-policy-failing.md
        - alert: ObjectsLeftAside
          expr: max by (kind) (enc_operator_objects_left_aside) > 0
          for: 10m
          labels: { severity: warning, namespace: {{ $namespace }} }
          annotations:
            summary: {{ "The operator has no room for large objects of the kind {{ $labels.kind }}, and does not act on them." | quote }}
            runbook_url: {{ $runbooks }}/objects-left-aside.md
        - alert: CertificateExpiry
          expr: min(enc_webhook_certificate_expiry_seconds > 0) - time() < 7 * 86400
          for: 1h
          labels: { severity: warning, namespace: {{ $namespace }} }
          annotations:
            summary: The webhooks' certificate was not renewed, and it or its authority ends within a week.
            runbook_url: {{ $runbooks }}/certificate-expiry.md
{{- end }}
{{- if .Values.monitoring.dashboard.enabled }}
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ $name }}-dashboard
  namespace: {{ .Release.Namespace }}
  labels: {{- merge (dict) .Values.monitoring.dashboard.labels (include "mainnet.labels" . | fromYaml) | toYaml | nindent 4 }}
data:
  mainnet.json: |
    {{- .Files.Get "files/dashboard.json" | nindent 4 }}
{{- end }}
