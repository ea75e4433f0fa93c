# promtool test rules: each alert of the chart fires when its runbook says, and not before. `make lint-chart` renders rules.yaml beside a copy of this file.
# A sample every 30 s; AxN is N+1 samples of A, A+BxN grows by B, and _ is a sample that is missing.
rule_files: [rules.yaml]
evaluation_interval: 30s
tests:
  - name: none fires while all is well, nor for a single error
    interval: 30s
    input_series:
      - { series: 'bpci_halted{pod="validator-0"}', values: 0x180 }
      # One that is cut off takes all others for missing, and the chain for halted.
      - { series: 'bpci_halted{pod="validator-1"}', values: 1x180 }
      - { series: 'bpci_validator_missing{pod="validator-1",validator="validator-0"}', values: 1x180 }
      - { series: 'bpci_volume_free_bytes{pod="validator-0"}', values: 21x180 }
      - { series: 'bpci_volume_size_bytes{pod="validator-0"}', values: 100x180 }
      - { series: 'bpci_height{pod="mainnet-validator-0"}', values: 100+15x180 }
      # An upgrade takes one after the other away for two minutes, and each comes back at another address.
      - { series: 'bpci_height{pod="mainnet-validator-1",instance="old"}', values: 100+15x19 stale }
      - { series: 'bpci_height{pod="mainnet-validator-1",instance="new"}', values: _x24 460+15x156 }
      - { series: 'bpci_height{pod="mainnet-validator-2"}', values: 100+15x23 stale _x3 520+15x152 }
      - { series: 'bpci_height{pod="mainnet-validator-3"}', values: 100+15x27 stale _x3 580+15x148 }
      - { series: 'bpci_height{container="relay",pod="relay-0"}', values: 95+15x180 }
      # A validator may drop blocks, and a relay may have begun with a snapshot long ago.
      - { series: 'bpci_oldest_block{container="validator",pod="validator-0"}', values: 1+15x180 }
      - { series: 'bpci_oldest_block{container="relay",pod="relay-0"}', values: 50x180 }
      # Away for ten minutes.
      - { series: 'bpci_height{container="relay",pod="relay-1"}', values: 95+15x39 stale _x19 995+15x120 }
      - { series: bpci_account_balance, values: 100x180 }
      - { series: bpci_account_stake, values: 50000x180 }
      - { series: bpci_account_stake_needed, values: 45000x180 }
      # Restarted by an upgrade.
      - { series: 'bpci_validator_missing{pod="validator-0",validator="validator-2"}', values: 1x3 0x60 1x4 0x110 }
      - { series: 'bpci_validator_missing{pod="validator-1",validator="validator-2"}', values: 1x180 }
      - { series: 'enc_webhook_answers_total{code="TooLarge",decision="failed"}', values: 0+1x180 }
      - { series: 'enc_webhook_certificate_expiry_seconds{pod="starting"}', values: 0x180 }
      - { series: bpci_mempool_transactions, values: 0x10 5000x2 0x170 }
      - { series: bpci_mempool_bytes, values: 1000000x10 60000000x2 1000000x170 }
      - { series: 'bpci_evidence_total{kind="commit"}', values: 0x180 }
      - { series: 'enc_webhook_answers_total{decision="failed"}', values: 0x10 1x170 }
      - { series: 'enc_webhook_answers_total{decision="refused"}', values: 0+20x180 }
      - { series: enc_webhook_certificate_expiry_seconds, values: 2592000x180 }
      - { series: 'enc_operator_leader{pod="operator-0"}', values: 1x10 0x170 }
      - { series: 'enc_operator_leader{pod="operator-1"}', values: 0x11 1x170 }
      - { series: enc_operator_hidden_pods_total, values: 0x180 }
      - { series: enc_operator_unheard_nodes, values: 0x10 3x10 0x160 }
      - { series: 'enc_operator_objects_left_aside{kind="Pod"}', values: 0x10 14x2 0x170 }
      - { series: 'enc_operator_agreement_expiry_seconds{pod="operator-0"}', values: 0x180 }
      - { series: 'enc_operator_agreement_expiry_seconds{pod="operator-1"}', values: 0x60 2700000x119 }
      - { series: bpci_heap_used_ratio, values: 0.7x80 0.5 0.7x98 }
      - { series: 'enc_operator_passes_total{controller="NetworkPolicy",result="acted"}', values: 0+1x180 }
      - { series: 'enc_operator_passes_total{controller="NetworkPolicy",result="Conflict"}', values: 0x10 1x170 }
      - { series: 'enc_operator_passes_total{controller="Scheduler",result="NotAdmitted"}', values: 0+1x180 }
    promql_expr_test:
      - { expr: 'count_over_time(ALERTS{alertstate="firing"}[90m])', eval_time: 90m, exp_samples: [] }

  - name: everything goes wrong in minute 10
    interval: 30s
    input_series:
      - { series: 'bpci_halted{pod="validator-0"}', values: 0x19 1x160 }
      - { series: 'bpci_halted{pod="validator-1"}', values: 0x19 1x160 }
      - { series: 'bpci_validator_missing{pod="validator-0",validator="validator-2"}', values: 0x19 1x160 }
      - { series: 'bpci_validator_missing{pod="validator-1",validator="validator-2"}', values: 0x19 1x160 }
      - { series: 'bpci_height{pod="mainnet-validator-0"}', values: &halting 1+15x19 286x160 }
      - { series: 'bpci_height{pod="mainnet-validator-1"}', values: *halting }
      - { series: 'bpci_height{pod="mainnet-validator-2"}', values: 1+15x19 stale }
      - { series: 'bpci_height{pod="mainnet-validator-3"}', values: *halting }
      - { series: 'bpci_volume_free_bytes{pod="validator-0"}', values: 21x19 19x160 }
      - { series: 'bpci_volume_size_bytes{pod="validator-0"}', values: 100x180 }
      - { series: 'bpci_height{container="relay",pod="relay-0"}', values: 1+15x19 286x160 }
      - { series: 'bpci_height{container="relay",pod="relay-1"}', values: 1+15x19 stale }
      - { series: 'bpci_oldest_block{container="relay",pod="relay-0"}', values: 1x19 280x160 }
      - { series: bpci_mempool_transactions, values: 0x19 1001x160 }
      - { series: 'bpci_evidence_total{kind="commit"}', values: 0x19 1x160 }
      # Series with a code in them begin with the first such answer.
      - { series: 'enc_webhook_answers_total{decision="failed"}', values: _x20 1+1x160 }
      - { series: 'enc_webhook_answers_total{decision="refused"}', values: _x20 100+100x160 }
      - { series: enc_webhook_configuration_tampered_seconds, values: _x20 600x160 }
      - { series: enc_webhook_certificate_expiry_seconds, values: 2592000x19 86400x160 }
      - { series: 'enc_operator_leader{pod="operator-0"}', values: 1x19 0x160 }
      - { series: enc_operator_hidden_pods_total, values: 0x19 1x160 }
      - { series: enc_operator_unheard_nodes, values: 0x19 3x160 }
      - { series: 'enc_operator_objects_left_aside{kind="Pod"}', values: 0x19 1x160 }
      - { series: 'enc_operator_agreement_expiry_seconds{pod="operator-0"}', values: 0x19 2500000x160 }
      - { series: 'enc_operator_agreement_expiry_seconds{pod="operator-1"}', values: 0x180 }
      - { series: bpci_heap_used_ratio, values: 0.5x19 0.7x160 }
      - { series: 'bpci_cluster_end_timestamp_seconds{cause="consensusFailure"}', values: _x20 86400x160 }
      - { series: bpci_account_balance, values: 100x19 99x160 }
      # Tried again once a minute.
      - { series: 'enc_operator_passes_total{controller="NetworkPolicy",result="Forbidden"}', values: _x20 1+0.5x160 }
    promql_expr_test:
      - { expr: 'count_over_time(ALERTS{namespace=""}[90m])', eval_time: 90m, exp_samples: [] }
      # The minute from which each fires.
      - expr: min by (alertname) (min_over_time(timestamp(ALERTS{alertstate="firing"})[90m:30s])) / 60
        eval_time: 90m
        exp_samples:
          - { labels: '{alertname="ValidatorEvidence"}', value: 10 }
          - { labels: '{alertname="HiddenPod"}', value: 10 }
          - { labels: '{alertname="HistoryLost"}', value: 10 }
          - { labels: '{alertname="ConfigurationTampered"}', value: 10 }
          - { labels: '{alertname="ClusterEnding"}', value: 10 }
          - { labels: '{alertname="ChainHalted"}', value: 10.5 }
          - { labels: '{alertname="OperatorMissing"}', value: 12 }
          - { labels: '{alertname="ReceiptsBehind"}', value: 12 }
          - { labels: '{alertname="WebhookErring"}', value: 13.5 }
          - { labels: '{alertname="ValidatorMissing"}', value: 15 }
          - { labels: '{alertname="VolumeFilling"}', value: 20 }
          - { labels: '{alertname="ObjectsLeftAside"}', value: 20 }
          - { labels: '{alertname="NetworkPolicyFailing"}', value: 20.5 }
          - { labels: '{alertname="NodesUnheard"}', value: 25 }
          - { labels: '{alertname="RelayMissing"}', value: 25 }
          - { labels: '{alertname="AgreementExpiry"}', value: 25 }
          - { labels: '{alertname="AccountLow"}', value: 25 }
          - { labels: '{alertname="PolicyViolations"}', value: 29.5 }
          - { labels: '{alertname="HeapFilling"}', value: 70 }
          - { labels: '{alertname="CertificateExpiry"}', value: 70 }

  - name: a stake with nothing to spare is told of once, and no longer when the cluster has ended
    interval: 30s
    input_series:
      - { series: 'bpci_account_stake{account="agent",pod="validator-0"}', values: 50000x180 }
      - { series: 'bpci_account_stake{account="agent",pod="validator-1"}', values: 50000x180 }
      - { series: 'bpci_account_stake_needed{account="agent",pod="validator-0"}', values: 50000x180 }
      - { series: 'bpci_account_stake_needed{account="agent",pod="validator-1"}', values: 50000x180 }
      - { series: bpci_cluster_end_timestamp_seconds, values: 3600x180 }
    promql_expr_test:
      - { expr: 'count(ALERTS{alertname="AccountLow",alertstate="firing",account="agent"})', eval_time: 20m, exp_samples: [{ value: 1 }] }
      - { expr: 'ALERTS{alertname="AccountLow"}', eval_time: 65m, exp_samples: [] }

  - name: a relay that runs and stays behind is missing, but none that has halted with the chain
    interval: 30s
    input_series:
      - { series: 'bpci_height{container="relay",pod="relay-0"}', values: 1+15x79 1201x100 }
      - { series: 'bpci_height{container="relay",pod="relay-1"}', values: 1+15x19 286x79 1201x80 }
    promql_expr_test:
      - { expr: 'count(ALERTS{alertname="RelayMissing",alertstate="firing"})', eval_time: 31m, exp_samples: [{ value: 1 }] }
      - { expr: 'count_over_time(ALERTS{alertname="RelayMissing"}[35m])', eval_time: 90m, exp_samples: [] }

  - name: a validator here is missing though nobody tells of it, also in a crash loop; not one that waits to be voted in
    interval: 30s
    input_series:
      - { series: 'bpci_height{pod="mainnet-validator-0"}', values: 1+15x60 }
      - { series: 'bpci_height{pod="mainnet-validator-1"}', values: 1+15x19 stale }
      - { series: 'bpci_height{pod="mainnet-validator-2"}', values: 1+15x19 stale _x7 286 stale _x7 286 stale _x7 286 stale _x7 286 stale }
      - { series: 'bpci_height{pod="mainnet-validator-3"}', values: 0x60 }
    promql_expr_test:
      # For how many minutes.
      - expr: sum by (validator) (count_over_time(ALERTS{alertname="ValidatorMissing",alertstate="firing"}[30m])) / 2
        eval_time: 30m
        exp_samples:
          - { labels: '{validator="mainnet-validator-1"}', value: 15.5 }
          - { labels: '{validator="mainnet-validator-2"}', value: 15.5 }

  - name: a validator of which others tell is missing once, also under the name of a new key
    interval: 30s
    input_series:
      - { series: 'bpci_height{pod="mainnet-validator-0"}', values: 1+15x60 }
      - { series: 'bpci_height{pod="mainnet-validator-1"}', values: 1+15x60 }
      - { series: 'bpci_height{pod="mainnet-validator-2"}', values: 1+15x19 stale }
      - { series: 'bpci_height{pod="mainnet-validator-3"}', values: 1+15x60 }
      - { series: 'bpci_validator_missing{pod="mainnet-validator-0",validator="mainnet-validator-2-0a1b2c3d"}', values: 0x19 1x40 }
      - { series: 'bpci_validator_missing{pod="mainnet-validator-1",validator="mainnet-validator-2-0a1b2c3d"}', values: 0x19 1x40 }
    promql_expr_test:
      - { expr: 'count(ALERTS{alertname="ValidatorMissing",alertstate="firing"})', eval_time: 30m, exp_samples: [{ value: 1 }] }

  - name: a volume that fills within a week is told of once; not in its first hours, nor for a burst, nor when it lasts longer
    interval: 1m
    input_series:
      # Full after 6 days and 22 hours.
      - { series: 'bpci_volume_free_bytes{pod="fast"}', values: 60000-6x720 }
      - { series: 'bpci_volume_size_bytes{pod="fast"}', values: &size 64000x720 }
      - { series: 'bpci_volume_free_bytes{pod="full"}', values: 12000-6x720 }
      - { series: 'bpci_volume_size_bytes{pod="full"}', values: *size }
      - { series: 'bpci_volume_free_bytes{pod="slow"}', values: 60000-5x720 }
      - { series: 'bpci_volume_free_bytes{pod="new"}', values: 60000-100x180 42000-0.1x539 }
      - { series: 'bpci_volume_free_bytes{pod="burst"}', values: 60000-0.1x300 59970-200x60 47970-0.1x358 }
    promql_expr_test:
      - expr: min by (pod) (min_over_time(timestamp(ALERTS{alertname="VolumeFilling",alertstate="firing"})[12h:1m])) / 60
        eval_time: 12h
        exp_samples:
          - { labels: '{pod="full"}', value: 10 }
          - { labels: '{pod="fast"}', value: 311 }
      - { expr: 'count(ALERTS{alertname="VolumeFilling",alertstate="firing"})', eval_time: 12h, exp_samples: [{ value: 2 }] }

  - name: few large transactions fill the mempool
    interval: 30s
    input_series:
      - { series: bpci_mempool_transactions, values: 60x20 }
      - { series: bpci_mempool_bytes, values: 12000000x20 }
    promql_expr_test:
      - { expr: 'count(ALERTS{alertname="ReceiptsBehind",alertstate="firing"})', eval_time: 5m, exp_samples: [{ value: 1 }] }

  - name: a changed configuration is told of for an hour, also when the process ends, and again by the next one
    interval: 30s
    input_series:
      - { series: enc_webhook_configuration_tampered_seconds, values: _x20 600x20 stale _x138 5400x20 }
    promql_expr_test:
      - { expr: 'count(ALERTS{alertname="ConfigurationTampered"})', eval_time: 65m, exp_samples: [{ value: 1 }] }
      - { expr: 'count(ALERTS{alertname="ConfigurationTampered"})', eval_time: 75m, exp_samples: [] }
      - { expr: 'count(ALERTS{alertname="ConfigurationTampered"})', eval_time: 95m, exp_samples: [{ value: 1 }] }

  - name: programs that start again and again, or never get ready, and a pod that stays hidden
    interval: 30s
    input_series:
      - { series: 'bpci_height{container="relay",pod="relay-0"}', values: 7x180 }
      - { series: 'bpci_height{container="relay",pod="relay-1"}', values: 7x180 }
      - { series: bpci_halted, values: 0x180 }
      - { series: 'bpci_validator_missing{pod="validator-0",validator="validator-2"}', values: &looping 1x8 0 1x8 0 1x8 0 1x8 0 1x8 0 1x8 0 1x8 0 1x8 0 1x8 0 1x8 0 1x8 0 1x8 0 1x8 0 1x8 0 1x8 0 1x8 0 1x8 0 1x8 0 1x8 }
      - { series: 'bpci_validator_missing{pod="validator-1",validator="validator-2"}', values: *looping }
      - { series: enc_webhook_certificate_expiry_seconds, values: 0x180 }
      - { series: enc_operator_leader, values: 1x180 }
      - { series: enc_operator_hidden_pods_total, values: 0 1x179 }
      - { series: enc_operator_hidden_pods, values: 0 1x179 }
    promql_expr_test:
      # Without a break for the last hour.
      - expr: count by (alertname) (count_over_time(ALERTS{alertstate="firing"}[1h]) >= 120)
        eval_time: 90m
        exp_samples:
          - { labels: '{alertname="ChainHalted"}', value: 1 }
          - { labels: '{alertname="ValidatorMissing"}', value: 1 }
          - { labels: '{alertname="WebhookErring"}', value: 1 }
          - { labels: '{alertname="HiddenPod"}', value: 1 }
      - { expr: 'ALERTS{alertname="CertificateExpiry"}', eval_time: 90m, exp_samples: [] }

  - name: programs that have ended report nothing
    interval: 30s
    input_series:
      - { series: bpci_halted, values: 0x19 stale }
      - { series: enc_webhook_certificate_expiry_seconds, values: 2592000x19 stale }
      - { series: enc_operator_leader, values: 1x19 stale }
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 15m
        exp_samples:
          - { labels: '{alertname="ChainHalted"}', value: 1 }
          - { labels: '{alertname="OperatorMissing"}', value: 1 }
          - { labels: '{alertname="RelayMissing"}', value: 1 }
          - { labels: '{alertname="ValidatorMissing"}', value: 4 }
          - { labels: '{alertname="WebhookErring"}', value: 1 }
