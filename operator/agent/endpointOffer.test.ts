import { beforeEach, describe, expect, it } from 'vitest';
import { ReadyChain } from '../../chain/ledger/testing/readyChain.js';
import { nodeSecret } from '../../chain/ledger/testing/samplePayloads.js';
import type { KubeApi } from '../../kube/kubeApi.js';
import { KubeError } from '../../kube/kubeError.js';
import type { ConfigMap } from '../../kube/kubeObject.js';
import { EndpointOfferReconciler } from './endpointOffer.js';
import type { WantedEndpoint } from './endpointPlan.js';
import { offeredSigner } from './endpointSigners.js';

const endpoint = (host: number): WantedEndpoint => ({ serviceId: 'payments/api', nodeId: 'eu-1', endpointUrl: `http://10.0.0.${host}:80`, capabilities: [] });

const COMMITMENT = '{"blsPublicKey":"own"}';

let offer: ConfigMap | undefined;
let patches: number;
const api = {
  get: () => (offer ? Promise.resolve(offer) : Promise.reject(new KubeError('NotFound', 404, 'there is none'))),
  patch: (_path: string, _type: string, { data }: { data: Record<string, string | null> }) => {
    patches += 1;
    const merged = { ...offer!.data, ...data };
    offer = { ...offer!, data: Object.fromEntries(Object.entries(merged).filter((entry): entry is [string, string] => entry[1] !== null)) };
    return Promise.resolve(offer);
  },
} as unknown as KubeApi;
const onNode = (toSign: WantedEndpoint[] | undefined) => new EndpointOfferReconciler({ api, namespace: 'enc-nodes', chainId: 'enc-test', key: { publicKey: 'own', privateKey: nodeSecret('eu-1') }, toSign: () => toSign });
const signed = offeredSigner(() => offer);

beforeEach(() => {
  [offer, patches] = [{ metadata: { name: 'eu-1' }, data: { 'commitment.json': COMMITMENT } }, 0];
});

describe("a node's own agent", () => {
  it('signs the endpoints that it was asked for, and the ledger takes them', async () => {
    await onNode([endpoint(1)]).reconcile('eu-1');
    expect(new ReadyChain().run('node-operator', 'endpoint.put', signed(endpoint(1))!)).toMatchObject({ code: 'Registered' });
    expect([signed(endpoint(2)), signed({ ...endpoint(1), nodeId: 'eu-8' })]).toEqual([undefined, undefined]);
    expect(await onNode([endpoint(1)]).reconcile('eu-1')).toMatchObject({ quiet: 'they are offered so' });
    expect(patches).toBe(1);
  });
  it('leaves them while it does not know what to sign, and takes back what is not asked for any more', async () => {
    await onNode([endpoint(1)]).reconcile('eu-1');
    await onNode(undefined).reconcile('eu-1');
    expect(signed(endpoint(1))).toBeDefined();
    await onNode([]).reconcile('eu-1');
    expect(offer!.data).toEqual({ 'commitment.json': COMMITMENT });
  });
  it('signs none with a key that the node is not offered with, as while its TPM fails after an upgrade', async () => {
    offer!.data!['commitment.json'] = '{"blsPublicKey":"former"}';
    expect([await onNode([endpoint(1)]).reconcile('eu-1'), patches]).toEqual([{ quiet: 'the node is not offered with this key yet', againMs: 1_000 }, 0]);
  });
  it('waits for the node to be offered', async () => {
    offer = undefined;
    expect(await onNode([endpoint(1)]).reconcile('eu-1')).toMatchObject({ quiet: 'the node itself is not offered yet', againMs: 1_000 });
  });
});

describe('who announces the endpoints of all nodes', () => {
  it.each<[string, unknown]>([
    ['nothing', null],
    ['no signature', endpoint(1)],
    ['a number', { ...endpoint(1), blsSignature: 7 }],
    ['half a character, of which nothing can be hashed', { ...endpoint(1), blsSignature: '\ud800' }],
  ])('is not held up by a node that offers %s', (_what, offered) => {
    offer!.data!['endpoints.json'] = JSON.stringify([offered]);
    expect(signed(endpoint(1))).toBeUndefined();
  });
});
