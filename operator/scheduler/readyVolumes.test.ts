import { expect, it } from 'vitest';
import { payloadShapes } from '../../chain/ledger/payloadShapes.js';
import type { NodeTerms } from '../../policy/types.js';
import { faultOf } from '../../receipts/shape.js';
import { forLedger } from './readyVolumes.js';

const on = (...values: string[]) => ({ matchExpressions: [{ key: 'host', operator: 'In', values }] });
const hosts = (count: number) => Array.from({ length: count }, (_, index) => `n${String(index).padStart(3, '0')}`);

it('tells the nodes of a volume in terms that the ledger takes', () => {
  expect(forLedger([[on('b'), on('a')]])).toEqual([[on('b'), on('a')]]);
  expect(forLedger([hosts(17).map((host) => on(host))])).toEqual([[on(...hosts(17))]]);
  expect(forLedger([[on(...hosts(129))]])).toEqual([[on(...hosts(128)), on('n128')]]);
});

const inOneTerm = (...lists: string[][]): NodeTerms[] => [[{ matchExpressions: lists.flatMap((values) => on(...values).matchExpressions) }]];

it.each<[string, number, (count: number) => NodeTerms[]]>([
  ['different node affinities', 32, (count) => hosts(count).map((host) => [on(host)])],
  ['values', 128, (count) => inOneTerm(['a'], hosts(count))],
  ['expressions', 64, (count) => inOneTerm(...hosts(count).map((host) => [host]))],
])('says what to do about more %s than the %i that the ledger takes', (what, most, volumesWith) => {
  const faultWith = (volumes: NodeTerms[]) => faultOf(payloadShapes['placement.request'], { podUid: 'u', specHash: '0'.repeat(64), attempt: 0, volumes });
  expect(faultWith(forLedger(volumesWith(most)))).toBeUndefined();
  expect(faultWith(volumesWith(most + 1))).toBeDefined();
  expect(() => forLedger(volumesWith(most + 1))).toThrow(expect.objectContaining({ code: 'VolumePending', message: expect.stringContaining(what) as string }) as Error);
});
