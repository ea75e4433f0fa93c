import { describe, expect, it } from 'vitest';
import type { ServiceEndpoint } from '../../chain/types.js';
import { beatsOf, idOf, planOf, withinRoom, type EndpointFacts, type WantedEndpoint } from './endpointPlan.js';

const endpoint = (host: number, changes: Partial<WantedEndpoint> = {}): WantedEndpoint => ({ serviceId: 'payments/api', nodeId: 'eu-1', endpointUrl: `http://10.0.0.${host}:80`, capabilities: [], ...changes });
const sign = (one: WantedEndpoint): ServiceEndpoint => ({ ...one, blsSignature: `${one.nodeId}'s` });
const knownOf = (...endpoints: WantedEndpoint[]) => new Map(endpoints.map((one) => [idOf(one), sign(one)]));
const plan = (changes: Partial<EndpointFacts>) => {
  const { put, remove } = planOf({ wanted: [], pausing: [], complete: true, known: new Map(), isCommitted: () => true, sign, ...changes });
  return [put, remove].map((endpoints) => endpoints.map(({ endpointUrl }) => endpointUrl.at(-4)));
};

describe('planOf', () => {
  it.each<[string, Partial<EndpointFacts>, [put: string[], remove: string[]]]>([
    ['puts what is new, once', { wanted: [endpoint(1), endpoint(2), endpoint(2)], known: knownOf(endpoint(1)) }, [['2'], []]],
    ['removes what went', { wanted: [endpoint(1)], known: knownOf(endpoint(1), endpoint(2)) }, [[], ['2']]],
    ['leaves its place to one that pauses, and gives it none', { wanted: [endpoint(1)], pausing: [endpoint(2), endpoint(3)], known: knownOf(endpoint(1), endpoint(2)) }, [[], []]],
    ['removes nothing while it is not known who serves', { complete: false, known: knownOf(endpoint(1)) }, [[], []]],
    ['puts an address again that is on another node now', { wanted: [endpoint(1)], known: knownOf(endpoint(1, { nodeId: 'eu-2' })) }, [['1'], []]],
    ['removes an address that is now on a node that is not committed', { wanted: [endpoint(1)], known: knownOf(endpoint(1, { nodeId: 'eu-2' })), isCommitted: (node) => node === 'eu-2' }, [[], ['1']]],
    ['keeps one that is wanted on such a node as well', { wanted: [endpoint(1, { nodeId: 'eu-2' }), endpoint(1)], known: knownOf(endpoint(1, { nodeId: 'eu-2' })), isCommitted: (node) => node === 'eu-2' }, [[], []]],
    ['puts one that is wanted on such a node as well', { wanted: [endpoint(1, { nodeId: 'eu-2' }), endpoint(1)], isCommitted: (node) => node === 'eu-2' }, [['1'], []]],
    ['removes one that pauses on another node', { pausing: [endpoint(1)], known: knownOf(endpoint(1, { nodeId: 'eu-2' })) }, [[], ['1']]],
    ['keeps what its own node has signed before and cannot now', { wanted: [endpoint(1)], known: knownOf(endpoint(1)), sign: () => undefined }, [[], []]],
    ['waits for the node to be committed', { wanted: [endpoint(1)], isCommitted: () => false }, [[], []]],
    ['leaves to others what it has no key for', { wanted: [endpoint(1)], sign: () => undefined }, [[], []]],
  ])('%s', (_name, changes, expected) => expect(plan(changes)).toEqual(expected));
});

describe('withinRoom', () => {
  it('leaves out what a namespace has more of than others', () => {
    const wanted = [1, 2, 3, 4].map((host) => endpoint(host));
    expect(withinRoom(wanted, 4)).toBe(wanted);
    const other = [endpoint(8, { serviceId: 'shop/web' }), endpoint(9, { serviceId: 'shop/web' })];
    expect(withinRoom([...wanted, ...other], 4).map(({ endpointUrl }) => endpointUrl.at(-4))).toEqual(['1', '8', '2', '9']);
  });

  it('leaves out what a node could not offer, signed, in one ConfigMap', () => {
    const many = Array.from({ length: 2_990 }, (_, host) => endpoint(host, { serviceId: `payments/${'x'.repeat(63)}` }));
    const [neighbour, elsewhere] = [endpoint(1, { serviceId: 'shop/web' }), endpoint(1, { nodeId: 'eu-2' })];
    const kept = withinRoom([...many, neighbour, elsewhere]);
    const offered = JSON.stringify(kept.map((one) => ({ ...one, blsSignature: 'a'.repeat(192) }))).length;
    expect([kept.includes(neighbour), kept.includes(elsewhere), offered < 1_000_000, offered > 900_000]).toEqual([true, true, true, true]);
  });
});

describe('beatsOf', () => {
  const health = (service: string, count: number) => Array.from({ length: count }, (_, host) => ({ serviceId: service, endpointUrl: `${host}`, healthy: true, latencyMicros: 1 }));
  it('fills transactions with whole services', () => {
    const mixed = [...health('a/a', 100), ...health('a/b', 200), ...health('a/c', 50), ...health('a/a', 3)];
    expect(beatsOf(mixed).map((beat) => [beat.length, [...new Set(beat.map(({ serviceId }) => serviceId))]])).toEqual([
      [103, ['a/a']],
      [250, ['a/b', 'a/c']],
    ]);
    expect(beatsOf([])).toEqual([]);
  });
});
