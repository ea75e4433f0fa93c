// With config/kustomize/workload.yaml, kustomize does to a Workload's template what it does to a Deployment's.
import { copyFileSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import { afterAll, expect, it } from 'vitest';
import { parseAllDocuments } from 'yaml';
import { ensureBinaries } from '../e2e/cluster/build/ensureBinaries.js';
import { providerContext } from '../e2e/cluster/config.js';
import { runCommand } from '../e2e/cluster/shell/runCommand.js';
import { checkout } from '../e2e/stack/layout.js';

const folder = mkdtempSync(path.join(os.tmpdir(), 'enc-kustomize-'));
afterAll(() => rmSync(folder, { recursive: true }));

const name = { name: 'one' };
const metadata = name;
const container = { ...name, env: [{ name: 'A', valueFrom: { configMapKeyRef: name } }, { name: 'B', valueFrom: { secretKeyRef: name } }], envFrom: [{ configMapRef: name }, { secretRef: name }] };
const volumes = [{ configMap: name }, { secret: { secretName: 'one' } }, { persistentVolumeClaim: { claimName: 'one' } }, { projected: { sources: [{ configMap: name }, { secret: name }] } }];
const spec = { template: { spec: { containers: [container], initContainers: [container], volumes, imagePullSecrets: [name], serviceAccountName: 'one', priorityClassName: 'one' } } };
const items = [
  { apiVersion: 'apps/v1', kind: 'Deployment', metadata, spec },
  { apiVersion: 'enc.metanode.io/v1alpha1', kind: 'Workload', metadata, spec },
  { apiVersion: 'v1', kind: 'ServiceAccount', metadata },
  { apiVersion: 'v1', kind: 'PersistentVolumeClaim', metadata },
  { apiVersion: 'scheduling.k8s.io/v1', kind: 'PriorityClass', metadata },
];

it.each(['includeSelectors', 'includeTemplates'])('renames what it refers to, scales it, and labels its pods by %s', async (how) => {
  const kustomization = {
    resources: ['all.json'], configurations: ['workload.yaml'], namePrefix: 'b-', configMapGenerator: [name], secretGenerator: [name],
    labels: [{ pairs: { team: 'x' }, [how]: true }], commonAnnotations: { note: 'y' }, replicas: [{ ...name, count: 3 }],
  };
  writeFileSync(path.join(folder, 'all.json'), JSON.stringify({ apiVersion: 'v1', kind: 'List', items }));
  writeFileSync(path.join(folder, 'kustomization.yaml'), JSON.stringify(kustomization));
  copyFileSync(path.join(checkout, 'config/kustomize/workload.yaml'), path.join(folder, 'workload.yaml'));
  const { kubectl } = await ensureBinaries(['kubectl'], providerContext());
  const made = parseAllDocuments(await runCommand(kubectl!, ['kustomize', folder])).map((document) => document.toJSON() as { kind: string; spec: { template: object } });
  const [deployment, workload] = ['Deployment', 'Workload'].map((wanted) => made.find(({ kind }) => kind === wanted)!.spec);
  expect(deployment!.template).toMatchObject({ metadata: { labels: { team: 'x' } }, spec: { serviceAccountName: 'b-one' } });
  expect(workload).toEqual({ replicas: 3, template: deployment!.template });
});
