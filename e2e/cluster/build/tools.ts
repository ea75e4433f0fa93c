// The programs that are built from Go modules: where each is, and how its version gets into it. Versions are pinned by the go.mod files under tools/.
import path from 'node:path';
import { ClusterError } from '../clusterError.js';
import { clusterSources } from '../clusterSources.js';

export interface Tool {
  /** Also the folder beside its go.mod with a main.go, where the module has no program, or one with far more than is needed. */
  name: string;
  /** The folder under tools/ with its go.mod, unless that is tools/ itself. A peer of a benchmark has its own, so that it is built with the libraries of its release. */
  pinnedIn?: string;
  /** The module whose pinned version is the program's version. */
  module: string;
  /** Binary name → package. */
  binaries: Record<string, string>;
  /** Linker settings (`-X`) that tell the program its version. */
  linkVersion(version: string): string[];
  /** YAML files of the module, without their ending, that are kept beside the binary as one. */
  manifests?: { under: string; files: string[]; keptAs: string };
}

const kubernetesCommands = ['kube-apiserver', 'kubectl', 'kube-controller-manager', 'kube-scheduler', 'kubelet', 'kube-proxy', 'kubeadm'];

const containerdCommands = ['containerd', 'containerd-shim-runc-v2', 'ctr'];

function kubernetesVersion(version: string): string[] {
  const [major, minor] = version.slice(1).split('.');
  const fields = { gitVersion: version, gitMajor: major, gitMinor: minor, gitTreeState: 'archive' };
  return ['k8s.io/component-base/version', 'k8s.io/client-go/pkg/version'].flatMap((package_) =>
    Object.entries(fields).map(([field, value]) => `${package_}.${field}=${value}`),
  );
}

export const tools: readonly Tool[] = [
  { name: 'etcd', module: 'go.etcd.io/etcd/server/v3', binaries: { etcd: 'go.etcd.io/etcd/server/v3' }, linkVersion: () => [] },
  {
    name: 'kubernetes',
    module: 'k8s.io/kubernetes',
    binaries: Object.fromEntries(kubernetesCommands.map((command) => [command, `k8s.io/kubernetes/cmd/${command}`])),
    linkVersion: kubernetesVersion,
  },
  {
    name: 'kwok',
    pinnedIn: 'lagging',
    module: 'sigs.k8s.io/kwok',
    binaries: { kwok: 'sigs.k8s.io/kwok/cmd/kwok' },
    linkVersion: (version) => [`sigs.k8s.io/kwok/pkg/consts.Version=${version}`],
    // What a fake node and a fake pod go through.
    manifests: {
      under: 'kustomize/stage',
      files: ['node/fast/node-initialize', 'node/heartbeat-with-lease/node-heartbeat-with-lease', 'pod/fast/pod-ready', 'pod/fast/pod-complete', 'pod/fast/pod-delete'],
      keptAs: 'stages.yaml',
    },
  },
  {
    name: 'helm',
    pinnedIn: 'lagging',
    module: 'helm.sh/helm/v3',
    binaries: { helm: 'helm.sh/helm/v3/cmd/helm' },
    linkVersion: (version) => [`helm.sh/helm/v3/internal/version.version=${version}`],
  },
  {
    name: 'helm4',
    pinnedIn: 'lagging',
    module: 'helm.sh/helm/v4',
    binaries: { helm4: 'helm.sh/helm/v4/cmd/helm' },
    linkVersion: (version) => [`helm.sh/helm/v4/internal/version.version=${version}`],
  },
  // Only for comparing with: bench/admission.
  { name: 'kyverno', pinnedIn: 'kyverno', module: 'github.com/kyverno/kyverno', binaries: { kyverno: 'github.com/kyverno/kyverno/cmd/kyverno' }, linkVersion: () => [] },
  { name: 'kind', module: 'sigs.k8s.io/kind', binaries: { kind: 'sigs.k8s.io/kind' }, linkVersion: () => [] },
  // Measured beside our chain (bench/consensus).
  {
    name: 'cometbft',
    pinnedIn: 'cometbft',
    module: 'github.com/cometbft/cometbft',
    binaries: { cometbft: 'github.com/cometbft/cometbft/cmd/cometbft' },
    linkVersion: () => [],
  },
  // What a kind node image is made of, apart from the Kubernetes programs above; the last two serve a local cluster as well.
  {
    name: 'containerd',
    module: 'github.com/containerd/containerd/v2',
    binaries: Object.fromEntries(containerdCommands.map((command) => [command, `github.com/containerd/containerd/v2/cmd/${command}`])),
    linkVersion: (version) => [`github.com/containerd/containerd/v2/version.Version=${version}`],
  },
  {
    name: 'coredns',
    module: 'github.com/coredns/coredns',
    binaries: { coredns: 'enc.local/tools/coredns' },
    linkVersion: (version) => [`github.com/coredns/coredns/coremain.GitCommit=${version}`],
  },
  {
    name: 'kube-router',
    module: 'github.com/cloudnativelabs/kube-router/v2',
    binaries: { 'kube-router': 'enc.local/tools/kube-router' },
    linkVersion: () => [],
  },
  {
    name: 'kubeconform',
    module: 'github.com/yannh/kubeconform',
    binaries: { kubeconform: 'github.com/yannh/kubeconform/cmd/kubeconform' },
    linkVersion: (version) => [`main.version=${version}`],
  },
  // What the chart can make use of: e2e/addons.
  {
    name: 'cert-manager',
    pinnedIn: 'lagging',
    module: 'github.com/cert-manager/cert-manager',
    binaries: { 'cert-manager': 'enc.local/tools/cert-manager' },
    linkVersion: () => [],
    manifests: { under: 'deploy/crds', files: ['certificates', 'certificaterequests', 'issuers', 'clusterissuers'].map((kind) => `cert-manager.io_${kind}`), keptAs: 'crds.yaml' },
  },
  {
    name: 'metrics-server',
    pinnedIn: 'lagging',
    module: 'sigs.k8s.io/metrics-server',
    binaries: { 'metrics-server': 'sigs.k8s.io/metrics-server/cmd/metrics-server' },
    linkVersion: (version) => [`k8s.io/client-go/pkg/version.gitVersion=${version}`],
    manifests: { under: 'manifests/base', files: ['rbac', 'deployment', 'service', 'apiservice'], keptAs: 'manifests.yaml' },
  },
];

const controlPlaneBinaries = ['etcd', 'kube-apiserver', 'kubectl'];
/** All that an integration test asks for: one that had to be built first would time out. */
const integrationBinaries = [...controlPlaneBinaries, 'kube-controller-manager', 'helm'];
/** What a local cluster needs without a real node, and what the node adds. */
export const clusterBinaries = [...controlPlaneBinaries, 'kube-controller-manager', 'kube-scheduler', 'kwok'];
export const nodeBinaries = ['kubelet', 'kube-proxy', 'kube-router'];
/** What gives a real node's pods names. */
export const serviceBinaries = ['coredns'];
/** What the mainnet's cases on kind need beyond a local cluster. */
const kindTestBinaries = ['kind', 'kubeadm', ...containerdCommands, ...serviceBinaries, 'helm4'];

/** Where its go.mod and go.sum are. */
export const moduleFolder = ({ pinnedIn = '' }: Tool): string => path.join(clusterSources, 'tools', pinnedIn);

export const toolOf = (binary: string): Tool | undefined => tools.find(({ binaries }) => binary in binaries);

/** The programs that `build --only` names: groups, or programs by name. Throws 'bad-options'. */
export function binariesFor(only: readonly string[] | undefined): string[] {
  const groups: Record<string, string[]> = {
    'control-plane': controlPlaneBinaries,
    integration: integrationBinaries,
    cluster: clusterBinaries,
    node: nodeBinaries,
    services: serviceBinaries,
    'kind-tests': kindTestBinaries,
  };
  const names = (only ?? ['cluster', 'node']).flatMap((name) => groups[name] ?? [name]);
  const unknown = names.find((name) => !toolOf(name));
  if (unknown) throw new ClusterError('bad-options', `--only ${unknown}: must be ${Object.keys(groups).join(', ')} or a program's name`);
  return names;
}

/** The version that a go.mod requires of a module; undefined when it does not require it. */
export function pinnedVersion(goMod: string, module: string): string | undefined {
  const line = goMod.split('\n').find(
    (text) =>
      text
        .trim()
        .replace(/^require\s+/, '')
        .startsWith(`${module} `) && !text.includes('=>'),
  );
  return line
    ?.trim()
    .replace(/^require\s+/, '')
    .split(/\s+/)[1];
}
