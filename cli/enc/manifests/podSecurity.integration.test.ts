// The ready-made Pod Security policies against the examples by which Kubernetes tests its own admission, in the release that the test clusters have.
import { readdirSync, readFileSync } from 'node:fs';
import path from 'node:path';
import { beforeAll, expect, it } from 'vitest';
import { LABELS } from '../../../api/labels.js';
import { moduleSource } from '../../../e2e/cluster/build/moduleSource.js';
import { toolOf } from '../../../e2e/cluster/build/tools.js';
import { checkout } from '../../../e2e/stack/layout.js';
import { evaluate } from '../../../policy/evaluate.js';
import { clusterDefaultsOf } from './clusterDefaults.js';
import { policiesOf } from './policiesOf.js';
import { questionsOf } from './questionsOf.js';
import { readManifests } from './readManifests.js';

const LEVELS = { baseline: ['baseline'], restricted: ['baseline', 'restricted'] };
type Level = keyof typeof LEVELS;
const policyFile = (level: string) => path.join(checkout, `policies/pod-security-${level}/policy.yaml`);
const labels = { [LABELS.dataClassification]: 'Internal', [LABELS.dataRegion]: 'EU' };

let source: string;
let release: string;
beforeAll(async () => {
  source = await moduleSource({ ...toolOf('kube-apiserver')!, module: 'k8s.io/pod-security-admission' });
  release = `v1.${/@v0\.(\d+)\./.exec(source)![1]}`;
});

/** Names of the examples that the policies judge otherwise than Kubernetes does. */
function differing(level: Level, expected: 'pass' | 'fail'): string[] {
  const folder = path.join(source, 'test/testdata', level, release, expected);
  const set = policiesOf(readManifests('--policies', LEVELS[level].map(policyFile)));
  const pods = readManifests('FILE', readdirSync(folder).map((file) => path.join(folder, file))).map((pod) => ({ ...pod, metadata: { ...pod.metadata, labels } }));
  const asked = questionsOf(pods, { set, namespace: 'default', namespaceLabels: () => undefined, defaults: clusterDefaultsOf([], 'default'), now: 0 });
  expect(asked.length).toBeGreaterThan(10);
  // Without the guards, which refuse a privileged pod whatever policies say.
  return asked.filter(({ facts }) => (evaluate(set, { ...facts, guards: [] }).decision === 'allow') !== (expected === 'pass')).map(({ object }) => object.name);
}

it.each(Object.keys(LEVELS))('%s names that release', (level) => expect(readFileSync(policyFile(level), 'utf8').split('\n')[0]).toContain(`(${release})`));

it.each<[Level, 'pass' | 'fail', string[]]>([
  // Nothing is relaxed for hostUsers: false.
  ['baseline', 'pass', ['procmount1']],
  // They add chown and CAP_CHOWN, which come to CHOWN at most: that is allowed.
  ['baseline', 'fail', ['capabilities_baseline2', 'capabilities_baseline3']],
  // It has spec.os, by which no pod is placed, and no nodeSelector.
  ['restricted', 'pass', ['base_windows']],
  ['restricted', 'fail', []],
])('%s agrees with the examples that %s, but for %j', (level, expected, otherwise) => expect(differing(level, expected)).toEqual(otherwise));
