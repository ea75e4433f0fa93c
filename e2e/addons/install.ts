// Installs what the chart can make use of and a cluster need not have: cert-manager's controllers and metrics-server, built from their Go modules.
import { copyFileSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { ensureBinaries } from '../cluster/build/ensureBinaries.js';
import { manifestsOf } from '../cluster/build/keepManifests.js';
import { providerContext } from '../cluster/config.js';
import { dockerArchive } from '../cluster/images/dockerArchive.js';
import { loadImage } from '../cluster/images/loadImage.js';
import type { Cluster } from '../cluster/provider.js';
import { must, type Kubectl } from '../stack/kubectl.js';

const imageOf = (program: string) => `enc.local/${program}:1`;

/** Gives the nodes its image. Returns a folder of its own, which has its module's `manifests.yaml`. */
async function load(cluster: Cluster, program: string): Promise<string> {
  const binary = (await ensureBinaries([program], providerContext({ log: (line) => console.log(`    ${line}`) })))[program]!;
  const folder = path.join(cluster.stateDir, program);
  mkdirSync(folder, { recursive: true });
  copyFileSync(manifestsOf(binary), path.join(folder, 'manifests.yaml'));
  writeFileSync(path.join(folder, 'image.tar'), dockerArchive({ reference: imageOf(program), program, user: '1000:1000' }, readFileSync(binary)));
  await loadImage(cluster, path.join(folder, 'image.tar'));
  return folder;
}

/** Without its webhook, which cannot be built from a pinned module: only the schemas of its definitions check a Certificate. */
export async function installCertManager(cluster: Cluster, kubectl: Kubectl): Promise<void> {
  const name = 'cert-manager';
  const definitions = path.join(await load(cluster, name), 'manifests.yaml');
  await must(kubectl, ['create', '-f', definitions]);
  await must(kubectl, ['wait', '--for=condition=Established', '-f', definitions]);
  await must(kubectl, ['create', 'namespace', name]);
  await must(kubectl, ['create', 'clusterrolebinding', name, '--clusterrole=cluster-admin', `--serviceaccount=${name}:default`]);
  await must(kubectl, ['create', 'deployment', name, '-n', name, `--image=${imageOf(name)}`]);
  await must(kubectl, ['rollout', 'status', `deployment/${name}`, '-n', name]);
}

/** As its own manifests have it; kind's kubelets have certificates that nobody has signed. */
export async function installMetricsServer(cluster: Cluster, kubectl: Kubectl): Promise<void> {
  const name = 'metrics-server';
  const folder = await load(cluster, name);
  const container = '/spec/template/spec/containers/0';
  const patch = [
    { op: 'replace', path: `${container}/image`, value: imageOf(name) },
    { op: 'add', path: `${container}/args/-`, value: '--kubelet-insecure-tls' },
  ];
  const kustomization = { resources: ['manifests.yaml'], labels: [{ pairs: { 'k8s-app': name }, includeSelectors: true }], patches: [{ target: { kind: 'Deployment' }, patch: JSON.stringify(patch) }] };
  writeFileSync(path.join(folder, 'kustomization.yaml'), JSON.stringify(kustomization));
  await must(kubectl, ['create', '-k', folder]);
}
