# Values of the mainnet chart. Every value is checked against values.schema.json; an unknown name is refused.

# The image of all programs (make image, or the Dockerfile).
image:
  # Name without tag.
  repository: enc.local/mainnet
  # Tag; empty means the chart's appVersion. A digest, as "sha256:…", is used instead of a tag when given.
  tag: '1'
  digest: ''
  pullPolicy: IfNotPresent
  # Names of Secrets for a private registry.
  pullSecrets: []

# Further labels of the chart's objects and pods, as your cluster asks for: { team: platform }.
# What the programs and `helm test` create does not get them (docs/limits.md).
labels: {}
# Labels of the volume claims. They keep those of the installation, for Kubernetes lets nobody change a StatefulSet's.
claimLabels: {}
# Annotations of every pod, as { sidecar.istio.io/inject: 'false' }.
podAnnotations: {}
# The ids of every pod. null leaves one to the cluster, as OpenShift wants it; without any fsGroup the volumes may not be writable.
# With another runAsUser, change fsGroup too: only then does the kubelet let the new user at the files.
podSecurityContext: { runAsUser: 65532, runAsGroup: 65532, fsGroup: 65532 }

# What the chain is; fixed by the genesis ceremony at the first installation. An upgrade with other values is refused.
chain:
  # Give each network one of its own: it alone keeps what was signed for one from counting on another with the same keys.
  id: bpci-mainnet
  # sha256 of the orchestration agreement that the parties signed, as 64 hex digits; empty when there is none.
  agreementHash: ''
  # An empty block after this many milliseconds without work.
  blockTimeMs: 2000
  # Percent of the validators that must sign a block, 67 to 100.
  finalityThreshold: 67

# Ports inside the pods. An upgrade cannot change api and peer.
ports:
  api: 21001
  metrics: 21101
  peer: 21300
  ceremony: 21500
  # The API server has to reach it, or no pod can be made anywhere. Firewalls let it reach this one, as that of private GKE clusters: it is the kubelets', too.
  webhooks: 10250
  webhookMetrics: 21144
  operatorMetrics: 21145

validators:
  # 1 (development), 3, or 4 and more; 4 tolerates one that is gone or lies, 7 tolerates two. Changing it later starts pods, not members:
  # new ones wait, not ready, until the set takes them in (docs/operations/scale-validators.md).
  replicas: 4
  # Validators outside this cluster, of another party: how they are reached, and their public keys (bpci validators introduce). They count as members.
  # host: a name or an address; one of IPv6 without brackets, if the pods have both kinds and it listens on :: (its node.json).
  # apiPort: of their HTTP API, if the programs here may ask it, too. They must where fewer than f+1 validators are here, as with one of each party.
  # Name it where just f+1 are here, too, as 2 of 4: with no more to ask, admission pauses while one restarts, and none may be drained.
  # - { name: partner-0, host: validator.partner.example, peerPort: 21300, apiPort: 21001, keys: { ed25519PublicKey: …, blsPublicKey: …, blsProofOfPossession: … } }
  external: []
  # Members of the set besides all these: whose keys are lost, and whom no vote has removed yet (docs/operations/lost-keys.md). They raise the quorum,
  # so fewer pods may be drained.
  lost: 0
  # Blocks from one snapshot of the state to the next, which who is far behind takes instead of every block; 0 for none.
  snapshotEvery: 2000
  # A validator further behind than so many blocks takes a snapshot of the others, unless it has more than so many and keeps all; 0 executes every block.
  snapshotSyncAbove: 5000
  # Blocks and receipts older than so many are dropped once a snapshot replaces them, as disk space asks; 0 keeps all. Headers, certificates and
  # what proves the kept receipts stay. A relay keeps all that it has followed; export and replay need a copy from block 1 on.
  retainBlocks: 0
  storage:
    # Empty: 64Gi, enough for ten months at rest; an upgrade leaves the volumes as they are. To enlarge them: docs/operations/README.md#larger-volumes.
    size: ''
    # Empty means the cluster's default class.
    className: ''
  # Measured: some 200 MiB resident, a hundredth of a core when idle.
  resources:
    requests: { cpu: 50m, memory: 256Mi }
    limits: { memory: 768Mi }
  # "required" puts no two validators on one node (it needs as many nodes); "preferred" spreads them as far as there are nodes.
  antiAffinity: preferred
  # Spread over zones, as far as there are zones.
  topologyKey: topology.kubernetes.io/zone
  nodeSelector: {}
  tolerations: []
  # As in a pod's spec, in addition to antiAffinity; here and for the other programs below.
  affinity: {}
  # Here and for operator, webhooks and node agent. Without, another pod can take the room of one that restarts, and a kubelet can evict it.
  priorityClassName: system-cluster-critical
  # Seconds that a validator must have been ready before the next one is updated.
  minReadySeconds: 5

relays:
  # Non-voting followers that check and execute every block and serve reads (Service NAME-relays); 0 for none.
  replicas: 2
  # A relay further behind than so many blocks begins with a snapshot, and has no receipts of before it, unless it has more than so many; 0 executes every block.
  snapshotSyncAbove: 5000
  storage:
    # Empty: as for validators.
    size: ''
    className: ''
  # Measured only in the sum of all pods at rest (docs/faults.md#idle-cost).
  resources:
    requests: { cpu: 20m, memory: 192Mi }
    limits: { memory: 768Mi }
  nodeSelector: {}
  tolerations: []
  affinity: {}
  priorityClassName: ''

resolver:
  # Pods that say over DNS and HTTP who serves a service, with the shares that the chain decided (Service NAME-resolver, docs/services.md); 0 for none.
  replicas: 0
  resources:
    requests: { cpu: 20m, memory: 128Mi }
    limits: { memory: 256Mi }
  nodeSelector: {}
  tolerations: []
  affinity: {}
  priorityClassName: ''

operator:
  # One leads by a Lease, the others wait. The ceremony gives each its own account, so more than this needs a new account.
  replicas: 2
  # How long the others wait when they cannot tell whether the leader's process is gone, as when its node is. Three times as long for a minute after the leader was slow to renew.
  leaseSeconds: 5
  storage:
    size: 64Mi
    className: ''
  # Memory was measured, of an earlier build: docs/performance.md#the-whole-path.
  # With 8,000 pods the leader took 221 MiB at most, in one run (docs/performance.md#thousands-of-pods).
  resources:
    requests: { cpu: 50m, memory: 256Mi }
    limits: { memory: 512Mi }
  # These three hold for the chart's Jobs and tests too; of affinity, only nodeAffinity does.
  nodeSelector: {}
  tolerations: []
  affinity: {}
  priorityClassName: system-cluster-critical

webhooks:
  # Fewest replicas. The API server refuses what no replica answers (failurePolicy Fail), so keep two.
  replicas: 2
  autoscaling:
    # Scales between replicas and maxReplicas on CPU; needs metrics-server.
    enabled: true
    # Accounts are made for this many at the ceremony.
    maxReplicas: 3
    targetCPUUtilizationPercentage: 70
    # The autoscaler's spec.behavior, as { scaleDown: { stabilizationWindowSeconds: 60 } }. Kubernetes waits five minutes before it takes a replica away.
    behavior: {}
  # Namespaces besides kube-system whose pods may reach into their nodes and never wait for an answer: of a network plugin, storage driver or node
  # exporter that lives in a namespace of its own, as [calico-system]. Whoever may make pods there has the nodes (docs/operations/admission.md).
  hostNamespaces: []
  storage:
    size: 64Mi
    className: ''
  tls:
    # Self-made by each replica and renewed without a restart. With cert-manager: its Certificate, renewed every week and reloaded.
    # The issuer's authority has to be renewed two weeks or more before it ends; see docs/operations/runbooks/certificate-expiry.md.
    certManager:
      enabled: false
      # { name: …, kind: Issuer | ClusterIssuer }
      issuerRef: {}
  # Memory was measured, of an earlier build: docs/performance.md#the-whole-path.
  resources:
    requests: { cpu: 100m, memory: 256Mi }
    limits: { memory: 512Mi }
  nodeSelector: {}
  tolerations: []
  affinity: {}
  priorityClassName: system-cluster-critical

nodeAgent:
  # true: a DaemonSet; the agent on each node signs with a key that never leaves it (docs/adr/0018). A node joins by itself, at any time, once it
  # is in the list below or an administrator has labelled it enc.metanode.io.node-restriction.kubernetes.io/region=EU (or US, APAC; and …/zone),
  # which no kubelet can. false: one agent holds the keys of the nodes in the list.
  perNode: true
  # Nodes prove with a TPM 2.0 what they booted (docs/operations/nodes.md#attestation).
  tpm:
    # What a device plugin calls the TPM that it hands out, as squat.ai/tpm: so the agent gets this device, and no other right. Empty: no node is attested.
    resource: ''
    # Numbers of the groups that own /dev/tpmrm0 on your nodes (stat -c %g /dev/tpmrm0).
    groups: []
    # Labels of the nodes that have a TPM, if not all have one.
    nodeSelector: {}
  # A folder of each node in which its key outlives the agent's pod, as /var/lib/enc-cluster; it is made where there is none. Empty, which takes no space on
  # your nodes: each pod makes a key of its own, and after an upgrade the node is committed again. Its last part begins with enc, for all in it becomes the agent's.
  keys: ''
  # Where nodes stand, for those without the label; nothing is placed on a node of which nobody has said it: [{ name, region: EU | US | APAC, zone }].
  nodes: []
  # Bits per second that each node commits.
  networkBandwidth: 1000000000
  storage:
    size: 64Mi
    className: ''
  # Memory was measured: 25 MiB for the agent on each node, at rest (docs/faults.md#idle-cost); for the one with the account, of an earlier build,
  # see docs/performance.md#the-whole-path.
  resources:
    requests: { cpu: 20m, memory: 128Mi }
    limits: { memory: 384Mi }
  # Further labels of the node for the one agent that holds the account, as of a pool that does not scale. What follows holds for the DaemonSet too.
  accountNodeSelector: {}
  nodeSelector: {}
  tolerations: []
  affinity: {}
  priorityClassName: system-cluster-critical

# What the accounts start with, in whole µBPI (10⁻⁶ BPI). All but nodes goes into the genesis, and an upgrade ignores changes of it:
# bond or transfer instead (docs/operations/runbooks/account-low.md), and have a vote give roles (docs/operations/lost-keys.md#roles-for-who-joins-later).
accounts:
  operator: { balance: 1000000000000, stake: 2000000000 }
  webhook: { balance: 1000000000000, stake: 2000000000 }
  nodeOperator: { balance: 100000000000, stake: 50000000000 }
  # Further accounts by their public key: [{ name, roles: [party], publicKey: 64 hex digits, balance, stake }].
  more: []
  # Accounts of other parties that have nodes in this cluster, by name in the genesis or public key (docs/operations/nodes.md#nodes-of-other-parties).
  nodes: []

genesis:
  # Seconds that the ceremony waits for everyone.
  timeoutSeconds: 900
  resources:
    requests: { cpu: 50m, memory: 128Mi }
    limits: { memory: 256Mi }

# helm test.
test:
  # Tells the story in a namespace of its own, with an EncCluster, policies, rules and an agreement that are about that namespace alone and
  # go with it (docs/operations). false: only that the validators answer and the chain moves.
  story: true
  # How long that agreement is valid. What is told under it must be told by then, and the test ends after it.
  agreementSeconds: 90
  resources:
    requests: { cpu: 50m, memory: 192Mi }
    limits: { memory: 512Mi }

crds:
  # Installed and upgraded with the chart; those of PolicyReports and ClusterPolicyReports only where nobody else defined them, and they always stay.
  install: true
  # true: they, and all resources of these kinds, stay when the chart is uninstalled. false: they go, with all those resources.
  keep: true

rbac:
  # Kubernetes' roles view, edit and admin cover Workloads and PolicyReports. false: bind the ClusterRoles mainnet-view and mainnet-edit yourself.
  aggregate: true

flowControl:
  # FlowSchemas and priority levels give the programs seats of their own at the API server. false: any service account can take all of theirs,
  # and then no pod is admitted, placed or cut off (docs/adr/0037-seats-at-the-api-server.md).
  enabled: true

networkPolicies:
  # Nothing but the links that are named goes in or out. They need a CNI that enforces them; Cilium needs policyCIDRMatchMode: nodes to let the API server through.
  enabled: true
  apiServer:
    # From where the API server calls the webhooks and where it is reached. These let everybody call (to kube-router, ::/0 is without fc00::/8): name your control plane.
    cidrs: [0.0.0.0/0, '::/0', 'fc00::/7']
    # On which it listens itself, whatever the port of its Service is: 8443 on minikube, 16443 on MicroK8s.
    ports: [443, 6443, 8443, 16443]
  # Labels of the namespaces from which metrics may be read. Empty: { kubernetes.io/metadata.name: monitoring }.
  metricsFrom: {}
  # Namespace labels, and addresses, from which the validators' API may be read (kubectl enc, other parties); the addresses may also ask the resolver.
  apiFromNamespaces: []
  apiFromCidrs: []
  # Where the operator may send the notices that TrafficRules ask for (docs/enforcement.md), besides the addresses and ports of apiServer.
  notices:
    # As [203.0.113.7/32], and labels of namespaces, as [{ kubernetes.io/metadata.name: privacy }].
    cidrs: []
    namespaces: []
    # Those on which the recipients, or their pods, listen.
    ports: [443]
  # The cluster's DNS, for the chart's pods and for those whose flows TrafficRules limit.
  dns:
    # Labels of its namespace. Empty: { kubernetes.io/metadata.name: kube-system }.
    namespace: {}
    # Where the nodes answer themselves, as with NodeLocal DNSCache or GKE's Cloud DNS. With NodeLocal DNSCache and kube-proxy in iptables mode, add the DNS Service's address.
    cidrs: [169.254.0.0/16]
    # On which its pods listen: 5353 in openshift-dns on OpenShift, 8053 on Gardener.
    ports: [53]

monitoring:
  # Needs the Prometheus operator's resources. Both need the labels that your Prometheus selects by, or it passes them over
  # without a word: with kube-prometheus-stack, { release: <the name of its release> }.
  # serviceMonitor makes a PodMonitor, for no Service of the chart has the ports for metrics.
  serviceMonitor: { enabled: false, labels: {}, interval: 15s }
  rules: { enabled: false, labels: {}, runbooks: https://enc.metanode.io/docs/operations/runbooks }
  # A ConfigMap with a dashboard, for Grafana's sidecar.
  dashboard: { enabled: false, labels: { grafana_dashboard: '1' } }
