import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { PLACE_LABELS } from '../../api/labels.js';
import { affinityHolds, selectorHolds } from '../../policy/placement/nodeAffinity.js';
import { pinnedRegions, podFactsFrom } from '../../policy/pod/podFacts.js';
import { aNode } from '../../policy/testing/builders.js';
import { heardLabels, labelsToMend } from './placeLabels.js';

type Labels = Record<string, string>;
type Place = { region: string; zone: string };
const REGION = 'topology.kubernetes.io/region';
const ZONE = 'topology.kubernetes.io/zone';
const SAID = 'enc.metanode.io.node-restriction.kubernetes.io/region';
const [OUR_REGION, OUR_ZONE] = ['enc.metanode.io/region', 'enc.metanode.io/zone'];

/** As the operator leaves them. */
function mended(labels: Labels, committed: Place): Labels {
  const changed = { ...labels, ...labelsToMend(labels, committed) };
  return Object.fromEntries(Object.entries(changed).filter((entry): entry is [string, string] => entry[1] !== null));
}

interface Pins {
  nodeSelector: Labels;
  expressions: { key: string; operator: string; values?: string[] }[];
}
const specOf = ({ nodeSelector, expressions }: Pins) => ({
  nodeSelector,
  ...(expressions.length > 0 ? { affinity: { nodeAffinity: { requiredDuringSchedulingIgnoredDuringExecution: { nodeSelectorTerms: [{ matchExpressions: expressions }] } } } } : {}),
});

function placeable(pins: Pins, labels: Labels, committed: Place): boolean {
  const node = aNode('n', { ...committed, labels: heardLabels(labels, committed) });
  const pod = podFactsFrom({ spec: specOf(pins) });
  return selectorHolds(pod.nodeSelector, node) && affinityHolds(pod.requiredNodeAffinity, node);
}

/** What a kubelet asks of a pod that was bound to its node: the node's labels, and nothing else. */
function kubeletTakes({ nodeSelector, expressions }: Pins, labels: Labels): boolean {
  const holds: Record<string, (value: string | undefined, values: string[]) => boolean> = {
    In: (value, values) => value !== undefined && values.includes(value),
    NotIn: (value, values) => value === undefined || !values.includes(value),
    Exists: (value) => value !== undefined,
    DoesNotExist: (value) => value === undefined,
  };
  return Object.entries(nodeSelector).every(([key, value]) => labels[key] === value) && expressions.every(({ key, operator, values = [] }) => holds[operator]!(labels[key], values));
}

describe('a node of a cloud, committed in the EU', () => {
  const committed = { region: 'EU', zone: '' };
  const labels = mended({ [REGION]: 'eu-west-1', [ZONE]: 'eu-west-1a' }, committed);
  it.each<[string, Labels, boolean]>([
    ['by the cloud\'s region', { [REGION]: 'eu-west-1' }, true],
    ['by the cloud\'s zone', { [ZONE]: 'eu-west-1a' }, true],
    ['by another of the cloud\'s regions', { [REGION]: 'us-east-1' }, false],
    ['by our label', { [OUR_REGION]: 'EU' }, true],
    ['by our label, elsewhere', { [OUR_REGION]: 'US' }, false],
    ['by the committed region in the cloud\'s label, which the kubelet would refuse', { [REGION]: 'EU' }, false],
  ])('%s', (_name, nodeSelector, expected) => expect(placeable({ nodeSelector, expressions: [] }, labels, committed)).toBe(expected));
});

describe('a node that somebody relabelled', () => {
  it.each<[string, Labels, Place, Labels]>([
    ['as in another region', { [REGION]: 'EU' }, { region: 'US', zone: '' }, { [REGION]: 'EU' }],
    ['as in another region, by our label', { [OUR_REGION]: 'EU' }, { region: 'US', zone: '' }, { [OUR_REGION]: 'EU' }],
    ['as in another zone', { [REGION]: 'EU', [ZONE]: 'eu-b' }, { region: 'EU', zone: 'eu-a' }, { [ZONE]: 'eu-b' }],
    ['as in another region and its zone', { [REGION]: 'EU', [ZONE]: 'eu-a' }, { region: 'US', zone: 'us-a' }, { [ZONE]: 'eu-a' }],
    ['as in another zone, by our label', { [OUR_ZONE]: 'eu-b' }, { region: 'EU', zone: 'eu-a' }, { [OUR_ZONE]: 'eu-b' }],
  ])('%s, gets no pod that is pinned there', (_name, labels, committed, nodeSelector) =>
    expect(placeable({ nodeSelector, expressions: [] }, labels, committed)).toBe(false));
});

describe('a node whose own label names the region of its commitment', () => {
  const labels = { [REGION]: 'EU', [ZONE]: 'eu-b' };
  it.each<[string, string, Labels]>([
    ['by its zone, where none is committed', '', { [ZONE]: 'eu-b' }],
    ['by that region, though another zone is committed', 'eu-a', { [REGION]: 'EU' }],
  ])('gets a pod that is pinned %s', (_name, zone, nodeSelector) => expect(placeable({ nodeSelector, expressions: [] }, labels, { region: 'EU', zone })).toBe(true));

  it('has only its contradiction on record under the cluster\'s names', () => {
    const heard = heardLabels(labels, { region: 'EU', zone: 'eu-a' });
    expect([heard[REGION], heard[ZONE]]).toEqual([undefined, 'eu-b']);
  });
});

describe('whatever a node\'s labels say and a pod asks for', () => {
  const maybe = <T>(...values: T[]) => fc.constantFrom(undefined, ...values);
  const REGION_NAMES = ['EU', 'US', 'eu-west-1'];
  const ZONE_NAMES = ['eu-a', 'eu-b', 'eu-west-1a'];
  const valuesOf = (key: string) => (key === REGION || key === OUR_REGION ? REGION_NAMES : ZONE_NAMES);
  const key = fc.constantFrom(REGION, ZONE, OUR_REGION!, OUR_ZONE!);
  const given = fc
    .record({ [REGION]: maybe(...REGION_NAMES), [ZONE]: maybe(...ZONE_NAMES), [OUR_REGION!]: maybe('EU', 'US'), [OUR_ZONE!]: maybe('eu-a', 'eu-b') })
    .map((labels) => Object.fromEntries(Object.entries(labels).filter((entry): entry is [string, string] => entry[1] !== undefined)));
  const committed = fc.record({ region: fc.constantFrom('EU', 'US'), zone: fc.constantFrom('', 'eu-a', 'eu-b') });
  const selector = fc.array(key.chain((one) => fc.tuple(fc.constant(one), fc.constantFrom(...valuesOf(one)))), { maxLength: 2 }).map((entries): Labels => Object.fromEntries(entries));
  const expression = key.chain((one) =>
    fc.oneof(
      fc.record({ key: fc.constant(one), operator: fc.constantFrom('In', 'NotIn'), values: fc.subarray(valuesOf(one), { minLength: 1 }) }),
      fc.record({ key: fc.constant(one), operator: fc.constantFrom('Exists', 'DoesNotExist') }),
    ));
  const pins = fc.record({ nodeSelector: selector, expressions: fc.array(expression, { maxLength: 2 }) });
  const runs = { numRuns: 5_000 };

  it('the kubelet takes what is placed there, and it is in a region that the pod is pinned to', async () => {
    await fc.assert(
      fc.property(pins, given, committed, (asked, labels, place) => {
        if (!placeable(asked, labels, place)) return;
        expect(kubeletTakes(asked, labels)).toBe(true);
        expect(pinnedRegions(specOf(asked)) ?? [place.region]).toContain(place.region);
      }),
      runs,
    );
  });

  it('what the kubelet of a cloud\'s node would take is placed there, but where the pod names a committed region in the cloud\'s label', async () => {
    const named = ({ nodeSelector, expressions }: Pins) => [nodeSelector[REGION], ...expressions.flatMap((one) => (one.key === REGION ? (one.values ?? []) : []))].some((value) => value === 'EU' || value === 'US');
    await fc.assert(
      fc.property(pins, given, committed, (asked, labels, place) => {
        const node = mended({ ...labels, [REGION]: 'eu-west-1' }, place);
        // Every committed node has a region, and DoesNotExist on our own label finds none.
        if (!named(asked) && kubeletTakes(asked, node)) expect(placeable(asked, node, place)).toBe(true);
      }),
      runs,
    );
  });
});

describe('labelsToMend', () => {
  it.each<[string, Labels, Place | undefined, object | undefined]>([
    ['states the commitment', {}, { region: 'EU', zone: 'eu-a' }, { [OUR_REGION!]: 'EU', [OUR_ZONE!]: 'eu-a' }],
    ['puts back what was edited', { [OUR_REGION!]: 'US', [OUR_ZONE!]: 'eu-a' }, { region: 'EU', zone: 'eu-a' }, { [OUR_REGION!]: 'EU' }],
    ['leaves what is right', { [OUR_REGION!]: 'EU' }, { region: 'EU', zone: '' }, undefined],
    ['states no zone that no label can have', {}, { region: 'EU', zone: 'hall 3!' }, { [OUR_REGION!]: 'EU' }],
    ['takes them off a node that nobody committed', { [OUR_REGION!]: 'EU', disk: 'ssd' }, undefined, { [OUR_REGION!]: null }],
    ['states already where a node will be committed', { [SAID]: 'EU', disk: 'ssd' }, undefined, { [OUR_REGION!]: 'EU' }],
    ['and in which zone', { [SAID]: 'EU', [PLACE_LABELS.zone]: 'eu-a' }, undefined, { [OUR_REGION!]: 'EU', [OUR_ZONE!]: 'eu-a' }],
    ['states the commitment where an administrator says otherwise', { [SAID]: 'US' }, { region: 'EU', zone: '' }, { [OUR_REGION!]: 'EU' }],
    ['does not repeat what is no region', { [SAID]: 'Mars' }, undefined, undefined],
    ['leaves other nodes alone', { disk: 'ssd' }, undefined, undefined],
  ])('%s', (_name, labels, committed, expected) => expect(labelsToMend(labels, committed)).toEqual(expected));
});
