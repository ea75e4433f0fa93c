// What Argo CD makes of our resources' conditions with config/argocd/health.yaml. wasmoon runs its Lua.
import { readFileSync } from 'node:fs';
import path from 'node:path';
import { expect, it } from 'vitest';
import { LuaFactory } from 'wasmoon';
import { parse } from 'yaml';
import { setConditions, stalled } from '../api/conditions.js';
import { GROUP, KINDS, type Kind } from '../api/labels.js';
import { checkout } from '../e2e/stack/layout.js';

const { data } = parse(readFileSync(path.join(checkout, 'config/argocd/health.yaml'), 'utf8')) as { data: Record<string, string> };
const factory = new LuaFactory();

async function healthOf(kind: Kind, status?: object): Promise<unknown> {
  const lua = await factory.createEngine({ enableProxy: false });
  try {
    lua.global.set('obj', { kind, metadata: { generation: 2 }, ...(status ? { status } : {}) });
    return await lua.doString(data[`resource.customizations.health.${GROUP}_${kind}`]!);
  } finally {
    lua.global.close();
  }
}

const told = (accepted: string, ready: string, reason: string, observedGeneration = 2) => ({
  conditions: [
    { type: 'Accepted', status: accepted, message: 'of Accepted', observedGeneration },
    { type: 'Ready', status: ready, reason, message: 'of Ready', observedGeneration },
  ],
});

it.each(KINDS)('a wave waits for a %s until the validators have taken its present generation', async (kind) => {
  for (const status of [undefined, { observedGeneration: 0 }, told('True', 'True', 'Active', 1), told('False', 'False', 'Refused', 1), told('Unknown', 'True', 'Running')])
    expect(await healthOf(kind, status)).toMatchObject({ status: 'Progressing' });
  expect(await healthOf(kind, told('True', 'True', 'Active'))).toEqual({ status: 'Healthy', message: 'of Ready' });
});

it.each(KINDS)('a %s that they do not take ends the sync, and says why', async (kind) => {
  expect(await healthOf(kind, told('False', 'True', 'Running'))).toEqual({ status: 'Degraded', message: 'of Accepted' });
});

it.each([
  ['that no try will mend, as for a typo in the template', stalled({ reason: 'UnknownField', message: 'why' }), 'Degraded'],
  ['that is tried again', [], 'Progressing'],
])('a pass that fails before anything is Accepted, and %s, says why', async (_, more, status) => {
  const conditions = setConditions([], [{ type: 'Synced', status: 'False', reason: 'Any', message: 'why' }, ...more], 2, '');
  expect(await healthOf('Workload', { conditions })).toEqual({ status, message: 'why' });
});

it.each<[Kind, string, string]>([
  ['Agreement', 'NotYetValid', 'Healthy'],
  ['PolicyException', 'Expired', 'Healthy'],
  ['Proposal', 'Voting', 'Healthy'],
  ['Workload', 'NotEnoughPods', 'Progressing'],
  ['Workload', 'RollingOut', 'Progressing'],
  ['Workload', 'NotComplete', 'Progressing'],
  ['Workload', 'CutOff', 'Degraded'],
  ['Workload', 'RefusedByPolicy', 'Degraded'],
  ['Workload', 'Failed', 'Degraded'],
])('%s, taken and not ready for %s, is %s', async (kind, reason, status) => {
  expect(await healthOf(kind, told('True', 'False', reason))).toEqual({ status, message: 'of Ready' });
});
