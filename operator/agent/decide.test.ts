import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { having } from '../../api/only.js';
import type { NodeCommitment } from '../../chain/types.js';
import type { PolicySet } from '../../policy/types.js';
import type { Node } from '../../kube/kubeObject.js';
import { readNodePlaces } from './config.js';
import { decide } from './decide.js';
import { nodeKeys } from './nodeKeys.js';
import { quoteAge } from './quoteAge.js';

const place = { name: 'eu-1', region: 'EU', zone: 'eu-a' } as const;
const node = (allocatable?: Record<string, string>): Node => ({ metadata: { name: 'eu-1' }, ...(allocatable ? { status: { allocatable } } : {}) });
const allocatable = { cpu: '3920m', memory: '8Gi', pods: '110', 'ephemeral-storage': '100G' };
const fields = {
  ...place,
  cpuMillis: 3_920,
  memoryBytes: 8 * 2 ** 30,
  storageBytes: 100e9,
  networkBandwidth: 1_000,
  pods: 110,
};
const committed = (changes: object = {}) =>
  ({ ...fields, attestationProof: null, blsPublicKey: 'key', blsProofOfPossession: 'p', commitmentSignature: 's', ...changes }) as NodeCommitment;
const DEVICES = Array.from({ length: 64 }, (_, index) => `b.io/d${index}`);
const options = { networkBandwidth: 1_000, publicKey: 'key' };

describe('decide', () => {
  it.each<[string, Node | undefined, NodeCommitment | undefined, object]>([
    ['not in the cluster', undefined, undefined, { quiet: 'the node is not in the cluster' }],
    ['just joined', node(), undefined, { quiet: 'the node has not stated its allocatable resources yet' }],
    ...['cpu', 'memory', 'pods'].map((missing): [string, Node, undefined, object] => [`has not stated ${missing}`, node(having(allocatable, (key) => key !== missing)), undefined, { quiet: 'the node has not stated its allocatable resources yet' }]),
    ['has more processors than the ledger counts', node({ ...allocatable, cpu: '1M' }), undefined, { commit: { ...fields, cpuMillis: 100_000_000 } }],
    ['not committed', node(allocatable), undefined, { commit: fields }],
    ['committed so', node(allocatable), committed(), { quiet: 'it is committed so' }],
    ['has less memory now', node({ ...allocatable, memory: '4Gi' }), committed(), { commit: { ...fields, memoryBytes: 4 * 2 ** 30 } }],
    ['has more than the ledger counts', node({ ...allocatable, pods: '1M', 'ephemeral-storage': '2Pi' }), undefined, { commit: { ...fields, pods: 100_000, storageBytes: 2 ** 50 } }],
    ['has more kinds of devices than it counts', node({ ...allocatable, 'a.io/new': '1', ...Object.fromEntries(DEVICES.map((name) => [name, '1'])) }), committed({ extended: Object.fromEntries(DEVICES.map((name) => [name, 1])) }), { quiet: 'it is committed so' }],
    ['moved', node(allocatable), committed({ region: 'US' }), { commit: fields }],
    ['has a new key', node(allocatable), committed({ blsPublicKey: 'old' }), { commit: fields }],
    [
      'without local storage',
      node({ cpu: '1', memory: '1Gi', pods: '10' }),
      undefined,
      { commit: { ...fields, cpuMillis: 1_000, memoryBytes: 2 ** 30, pods: 10, storageBytes: 0 } },
    ],
    ['has devices', node({ ...allocatable, 'nvidia.com/gpu': '2', 'hugepages-2Mi': '0' }), undefined, { commit: { ...fields, extended: { 'nvidia.com/gpu': 2 } } }],
  ])('%s', (_name, present, known, decision) => expect(decide(present, place, known, options)).toEqual(decision));
});

it('does not commit a device that is the agent’s own', () => {
  expect(decide(node({ ...allocatable, 'squat.ai/tpm': '1' }), place, committed(), { ...options, keepBack: 'squat.ai/tpm' })).toHaveProperty('quiet');
});

it('commits a node again whose quote is to be another', () => {
  expect(decide(node(allocatable), place, committed(), { ...options, again: true })).toEqual({ commit: fields });
});

describe('quoteAge', () => {
  const HOUR = 3_600_000;
  const quoted = (time: number) => ({ attested: { keyHash: '', pcrs: {}, time } });
  const clusters = (...ages: number[]) => ({ clusters: ages.map((maxAgeSeconds) => ({ name: 'a', spec: { attestation: { classifications: ['Restricted'], maxAgeSeconds } } })) }) as unknown as PolicySet;
  it.each<[string, Parameters<typeof quoteAge>[0], PolicySet, ReturnType<typeof quoteAge>]>([
    ['none', undefined, clusters(), { isDue: true, lookAgainMs: HOUR }],
    ['one of five hours', quoted(-5 * HOUR), clusters(86_400), { isDue: false, lookAgainMs: HOUR }],
    ['one of six hours', quoted(-6 * HOUR), clusters(), { isDue: true, lookAgainMs: HOUR }],
    ['one that an EncCluster soon takes for old', quoted(-240_000), clusters(86_400, 600), { isDue: false, lookAgainMs: 60_000 }],
    ['one that is due in a moment of block time, which may stand still', quoted(-299_980), clusters(600), { isDue: false, lookAgainMs: 1_000 }],
    ['one that it would take for old before the next look', quoted(-300_000), clusters(600), { isDue: true, lookAgainMs: 300_000 }],
  ])('%s', (_name, record, policies, age) => expect(quoteAge(record, policies, 0)).toEqual(age));
});

describe('files', () => {
  let folder: string;
  beforeAll(() => void (folder = mkdtempSync(path.join(os.tmpdir(), 'enc-agent-'))));
  afterAll(() => rmSync(folder, { recursive: true }));
  const write = (text: string) => {
    const file = path.join(folder, 'nodes.json');
    writeFileSync(file, text);
    return file;
  };

  it('reads places, with or without a zone', () => {
    expect(readNodePlaces(write('[{"name":"eu-1","region":"EU"},{"name":"us-1","region":"US","zone":"us-b","kind":"kwok"}]'))).toEqual([
      { name: 'eu-1', region: 'EU', zone: '' },
      { name: 'us-1', region: 'US', zone: 'us-b' },
    ]);
  });

  it.each([
    ['no JSON', '[', 'give a JSON list'],
    ['no list', '{}', 'it is no list'],
    ['no name', '[{"region":"EU"}]', '[0].name is undefined: give the name of a Node'],
    ['a region that is none', '[{"name":"a","region":"Global"}]', '[0].region is "Global": use one of US, EU, APAC'],
    ['a long zone', `[{"name":"a","region":"EU","zone":"${'z'.repeat(64)}"}]`, '[0].zone'],
    ['a TPM that is not reached so', '[{"name":"a","region":"EU","tpm":"tabrmd"}]', '[0].tpm is "tabrmd": give device:/dev/tpmrm0'],
    ['a node twice', '[{"name":"a","region":"EU"},{"name":"a","region":"US"}]', 'node a is there twice'],
  ])('refuses %s', (_name, text, message) => expect(() => readNodePlaces(write(text))).toThrow(message));

  it('makes each node a key once, and reads it again', () => {
    const keys = nodeKeys(path.join(folder, 'keys'), ['a', 'b']);
    expect(keys.get('a')!.publicKey).not.toBe(keys.get('b')!.publicKey);
    expect(nodeKeys(path.join(folder, 'keys'), ['a']).get('a')).toEqual(keys.get('a'));
  });

  it('makes a key where only its file was made', () => {
    writeFileSync(path.join(folder, 'empty.key'), '', { mode: 0o600 });
    expect(nodeKeys(folder, ['empty']).get('empty')).toHaveProperty('publicKey');
  });
});
