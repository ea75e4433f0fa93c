{{- /* What a schema cannot say. In a folder of this name, Helm comes to it before all other templates. */ -}}
{{- if not (and (hasKey .Values "resolver") (hasKey .Values "rbac") (hasKey .Values "flowControl")) }}
{{- fail "values that are new in this version are missing, as with --reuse-values: give --reset-then-reuse-values instead, or your values file" }}
{{- end }}
{{- if not (.Files.Glob "files/rbac/*.yaml") }}
{{- fail "the chart's links (files/crds, files/other-crds, files/rbac) were lost where it was copied, as Flux does with a GitRepository: package it where they are (helm package charts/mainnet), and install that" }}
{{- end }}
{{- if ne .Release.Namespace "enc-system" }}
{{- fail (printf "the namespace is %s: install into enc-system, the one namespace that the webhooks never hold up (helm install --namespace enc-system)" .Release.Namespace) }}
{{- end }}
{{- if contains "." (include "mainnet.name" .) }}
{{- fail (printf "the release name %s has a dot, which the names of its Services cannot have: use a hyphen" .Release.Name) }}
{{- end }}
{{- if and (regexMatch "^[0-9]" .Release.Name) (semverCompare "<1.36.0-0" .Capabilities.KubeVersion.Version) }}
{{- fail (printf "the release name %s begins with a digit, which the names of its Services cannot before Kubernetes 1.36: begin it with a letter" .Release.Name) }}
{{- end }}
{{- /* Helm drops a key without a value, and the schema does not see it. All templates get these lists as empty ones. */}}
{{- range list (list .Values.validators "external") (list .Values.nodeAgent "nodes") (list .Values.accounts "nodes") (list .Values.networkPolicies.dns "cidrs") }}
{{- $_ := set (first .) (last .) (get (first .) (last .) | default list) }}
{{- end }}
{{- range list "apiServer.cidrs" "apiServer.ports" "notices.ports" "dns.ports" }}
{{- $path := splitList "." . }}
{{- $group := get $.Values.networkPolicies (first $path) }}
{{- if and (kindIs "map" $group) (not (get $group (last $path))) }}
{{- fail (printf "networkPolicies.%s is empty, which to a NetworkPolicy means all: name at least one, or leave the key out for the default" .) }}
{{- end }}
{{- end }}
{{- /* Those of one pod, or of the members' Service. */}}
{{- range list "api metrics" "api peer" "metrics peer" "api ceremony" "peer ceremony" "webhooks webhookMetrics" }}
{{- $pair := splitList " " . }}
{{- $port := int (get $.Values.ports (first $pair)) }}
{{- if eq $port (int (get $.Values.ports (last $pair))) }}
{{- fail (printf "ports.%s and ports.%s are both %d: give each its own" (first $pair) (last $pair) $port) }}
{{- end }}
{{- end }}
{{- range .Values.validators.external }}
{{- if not (regexMatch "^([^:/]+|([0-9A-Fa-f]*:){2,}[0-9A-Fa-f.]*)$" .host) }}
{{- fail (printf "the host of %s in validators.external is %s: give a name or an address alone, without brackets, and its ports as peerPort and apiPort" .name .host) }}
{{- end }}
{{- end }}
{{- $members := add (int .Values.validators.replicas) (len .Values.validators.external) }}
{{- if eq (int $members) 2 }}
{{- fail "validators.replicas and validators.external make 2 validators, which stop as soon as one of them does: use 1 (development), 3, or 4 and more" }}
{{- end }}
{{- $asked := int .Values.validators.replicas }}
{{- range .Values.validators.external }}{{- if .apiPort }}{{- $asked = add1 $asked }}{{- end }}{{- end }}
{{- $needed := add1 (div (sub $members 1) 3) }}
{{- if lt (int $asked) (int $needed) }}
{{- fail (printf "the webhooks can ask %d of the %d validators, but %d must acknowledge each verdict, so nothing would be admitted: run more here (validators.replicas), or say at which apiPort those of validators.external answer" (int $asked) (int $members) (int $needed)) }}
{{- end }}
{{- /* What an upgrade cannot change. Kubernetes would say it only when half of the programs are upgraded, or nobody would. */}}
{{- $name := include "mainnet.name" . }}
{{- $settings := include "mainnet.settings" . | fromJson }}
{{- $accounts := concat $settings.accounts $settings.validators }}
{{- with (lookup "v1" "ConfigMap" .Release.Namespace (printf "%s-genesis" $name)).data }}
{{- $genesis := index . "genesis.json" | fromJson }}
{{- $accounts = $genesis.accounts }}
{{- $chain := dict "id" $genesis.chainId "agreementHash" $genesis.agreementHash "blockTimeMs" $genesis.consensus.blockTimeMs "finalityThreshold" $genesis.validatorSet.quorumPercent }}
{{- range $field, $fixed := $chain }}
{{- $given := index $.Values.chain $field }}
{{- if ne (toString $given) (toString $fixed) }}
{{- fail (printf "chain.%s is '%v', but the chain that runs here began with '%v', which cannot be changed: set it to that" $field $given $fixed) }}
{{- end }}
{{- end }}
{{- end }}
{{- $known := list }}
{{- range $accounts }}{{ $known = append $known .name }}{{ end }}
{{- range .Values.accounts.nodes }}
{{- if not (or (regexMatch "^[0-9a-f]{64}$" .) (has . $known)) }}
{{- fail (printf "accounts.nodes names %s, but the genesis has no such account: give its public key, as 64 hex digits" .) }}
{{- end }}
{{- end }}
{{- with (lookup "v1" "ConfigMap" .Release.Namespace (printf "%s-settings" $name)).data }}
{{- $ports := (index . "settings.json" | fromJson).ports }}
{{- range $port := list "api" "peer" }}
{{- if ne (int (index $.Values.ports $port)) (int (index $ports $port)) }}
{{- fail (printf "ports.%s is %d, but the validators that run listen on %d, and nobody would find those that are upgraded first: leave it at that" $port (int (index $.Values.ports $port)) (int (index $ports $port))) }}
{{- end }}
{{- end }}
{{- end }}
{{- range $value, $component := dict "validators" "validator" "relays" "relay" "operator" "operator" "webhooks" "webhooks" "nodeAgent" "node-agent" }}
{{- $given := (index $.Values $value).storage }}
{{- with (lookup "apps/v1" "StatefulSet" $.Release.Namespace (printf "%s-%s" $name $component)).spec }}
{{- $claim := (first .volumeClaimTemplates).spec }}
{{- $size := $claim.resources.requests.storage }}
{{- $class := $claim.storageClassName | default "" }}
{{- if or (ne $given.className $class) (and $given.size (ne (include "mainnet.bytes" $given.size) (include "mainnet.bytes" $size))) }}
{{- fail (printf "%s.storage is %s of class '%s', but its volumes were made with %s of class '%s', which no upgrade can change: set it to that, or see docs/operations/README.md#larger-volumes" $value $given.size $given.className $size $class) }}
{{- end }}
{{- end }}
{{- end }}
{{- if and .Values.webhooks.tls.certManager.enabled (not .Values.webhooks.tls.certManager.issuerRef.name) }}
{{- fail "webhooks.tls.certManager.issuerRef.name is missing: name the Issuer that signs the webhooks' certificate" }}
{{- end }}
{{- with .Values.monitoring }}
{{- if and .rules.enabled .serviceMonitor.enabled (not (regexMatch "^([0-9]{1,4}ms|[1-5]?[0-9]s)$" .serviceMonitor.interval)) }}
{{- fail (printf "monitoring.serviceMonitor.interval is %s, but the alerts take a program that reports nothing for a minute for dead: give seconds below 60, such as 30s" .serviceMonitor.interval) }}
{{- end }}
{{- end }}
{{- with .Values.nodeAgent }}
{{- if and (not .perNode) (or .tpm.resource .keys) }}
{{- fail "nodeAgent.perNode is false, but nodeAgent.tpm.resource or nodeAgent.keys is set: one agent for all nodes reaches none of their TPMs and folders, so leave them out or set perNode to true" }}
{{- end }}
{{- if and .tpm.resource .tpm.nodeSelector (dig "nodeAffinity" "requiredDuringSchedulingIgnoredDuringExecution" "" (default (dict) .affinity)) }}
{{- fail "nodeAgent.affinity requires nodes, but nodeAgent.tpm.nodeSelector does so already to tell nodes with a TPM from the others: use nodeAgent.nodeSelector instead" }}
{{- end }}
{{- end }}
{{- with .Values.validators }}
{{- if and .retainBlocks (not .snapshotEvery) }}
{{- fail (printf "validators.retainBlocks is %d, but validators.snapshotEvery is 0: blocks are dropped only where a snapshot replaces them, so set it to 2000" (int64 .retainBlocks)) }}
{{- end }}
{{- if and .retainBlocks (not .snapshotSyncAbove) }}
{{- fail (printf "validators.retainBlocks is %d, but validators.snapshotSyncAbove is 0: a validator that is further behind would find no blocks and take no snapshot, so set it to 5000 or less" (int64 .retainBlocks)) }}
{{- end }}
{{- if and .retainBlocks (lt (int64 .retainBlocks) (int64 .snapshotSyncAbove)) }}
{{- fail (printf "validators.retainBlocks is %d, less than validators.snapshotSyncAbove %d: validators that are behind by less would find no blocks, so raise it" (int64 .retainBlocks) (int64 .snapshotSyncAbove)) }}
{{- end }}
{{- end }}
