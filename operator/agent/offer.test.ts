import { beforeEach, describe, expect, it, vi } from 'vitest';
import { FairQueue } from '../../api/fairQueue.js';
import { PLACE_LABELS } from '../../api/labels.js';
import { createNodeKey } from '../../chain/client/keyFile.js';
import { signNodeCommitment } from '../../chain/client/nodeCommitment.js';
import { signServiceEndpoint } from '../../chain/client/serviceEndpoint.js';
import { quoteAbout } from '../../chain/client/tpmEvidence.js';
import { ReadyChain } from '../../chain/ledger/testing/readyChain.js';
import { keyOf, testGenesis } from '../../chain/ledger/testing/testGenesis.js';
import { nodeCommit, nodeSecret } from '../../chain/ledger/testing/samplePayloads.js';
import { stateKeys, type NodeCommitment, type NodeRecord, type SignedTransaction } from '../../chain/types.js';
import { PaperTpm } from '../../crypto/testing/paperTpm.js';
import { ChainWriter } from '../ledger/chainWriter.js';
import { EventRecorder } from '../runtime/eventRecorder.js';
import type { KubeApi } from '../../kube/kubeApi.js';
import { KubeError } from '../../kube/kubeError.js';
import type { ConfigMap, Node } from '../../kube/kubeObject.js';
import { createMetrics } from '../runtime/metrics.js';
import { MemoryChain } from '../testing/memoryChain.js';
import { silentLogger } from '../testing/silentLogger.js';
import { AgentReconciler } from './agentReconciler.js';
import { challengeOffer } from './challenge.js';
import type { NodePlace } from './config.js';
import { commitmentIn, OFFER_KEY, offerOf } from './offer.js';
import { offeredCommitments } from './offeredCommitments.js';
import { OfferReconciler, type OfferSources } from './offerReconciler.js';
import { placeOf } from './place.js';

const CHAIN = 'enc-test';
const node = (labels: Record<string, string> = {}, name = 'eu-7', memory = '8Gi'): Node => ({
  metadata: { name, uid: `uid-${name}`, labels },
  status: { allocatable: { cpu: '4', memory, pods: '110' } },
});
const inEu = { [PLACE_LABELS.region]: 'EU' };
const named = new Map<string, NodePlace>([['eu-9', { name: 'eu-9', region: 'EU', zone: 'eu-a' }]]);

describe('placeOf', () => {
  it.each<[string, Node, NodePlace | RegExp]>([
    ['named in the settings, whatever its labels', node({ [PLACE_LABELS.region]: 'US' }, 'eu-9'), named.get('eu-9')!],
    ['labelled', node({ ...inEu, [PLACE_LABELS.zone]: 'eu-b' }), { name: 'eu-7', region: 'EU', zone: 'eu-b' }],
    ['neither', node(), /nobody has said in which region it stands: kubectl label node eu-7 /],
    ['what its own kubelet may say', node({ 'topology.kubernetes.io/region': 'EU' }), /nobody has said/],
    ['no region that there is', node({ [PLACE_LABELS.region]: 'Mars' }), /"Mars", none of US, EU, APAC/],
  ])('%s', (_, given, place) => expect(placeOf(given, named)).toEqual(place instanceof RegExp ? expect.stringMatching(place) : place));
});

/** Offers as an API server keeps them. */
function store() {
  const offers = new Map<string, ConfigMap>();
  const nameIn = (path: string) => path.split('/').at(-1)!;
  const api = {
    get: (path: string) => {
      const offer = offers.get(nameIn(path));
      return offer ? Promise.resolve(offer) : Promise.reject(new KubeError('NotFound', 404, 'there is none'));
    },
    patch: (path: string, _type: string, body: ConfigMap) => {
      // As server-side apply: what others wrote stays.
      const offer = { ...offers.get(nameIn(path)), ...body, data: { ...offers.get(nameIn(path))?.data, ...body.data } };
      offers.set(nameIn(path), offer);
      return Promise.resolve(offer);
    },
    create: (path: string, body: unknown) => {
      events.push(body as (typeof events)[number]);
      return Promise.resolve({ metadata: { name: path } });
    },
  } as unknown as KubeApi;
  const events: { reason: string; note: string }[] = [];
  return { offers, api, events };
}

describe("a node's own agent and who holds the account", () => {
  let ledger: ReadyChain;
  let kube: ReturnType<typeof store>;
  let nodes: Map<string, Node>;
  let agent: AgentReconciler;
  let commitments: ReturnType<typeof offeredCommitments>;
  let now = 0;
  const recorder = () => new EventRecorder(kube.api, silentLogger(), 'test');
  const onNode = (more: Partial<OfferSources> = {}) => new OfferReconciler({ api: kube.api, events: recorder(), node: (name) => nodes.get(name), named, namespace: 'enc-nodes', chainId: CHAIN, key: createNodeKey(), networkBandwidth: 1_000, ...more });
  const committed = () => ledger.record<NodeRecord>(stateKeys.node('eu-7'));
  const offerThat = (commitment: NodeCommitment) => kube.offers.set('eu-7', offerOf('enc-nodes', node(inEu), commitment));

  const agentOf = (holder: string, places = named) => {
    const client = new MemoryChain(ledger, 'node-operator');
    const chain = new ChainWriter(client, createMetrics());
    commitments = offeredCommitments({ client, offer: (name) => kube.offers.get(name), named: places, challenge: (name) => challengeOffer(chain, kube.api, { name, namespace: 'enc-nodes' }), now: () => now });
    return new AgentReconciler({ api: kube.api, client, chain, account: keyOf(holder).publicKey, events: recorder(), node: (name) => nodes.get(name), commitments });
  };

  beforeEach(() => {
    ledger = new ReadyChain();
    kube = store();
    nodes = new Map([['eu-7', node(inEu)]]);
    agent = agentOf('node-operator');
  });

  it('bring a node to the ledger that nobody named before, once', async () => {
    const own = onNode();
    expect(await agent.reconcile('eu-7')).toEqual({ quiet: 'its agent has offered nothing yet' });
    await own.reconcile('eu-7');
    expect(await agent.reconcile('eu-7')).toMatchObject({ receiptId: expect.any(String) as string });
    expect(committed()).toMatchObject({ region: 'EU', capacity: { cpuMillis: 4_000 } });
    expect(await own.reconcile('eu-7')).toMatchObject({ quiet: 'it is committed so' });
    expect(await agent.reconcile('eu-7')).toEqual({ quiet: 'it is committed so' });
    expect([...agent.committed]).toEqual(['eu-7']);
  });

  it('commit anew what a node can give now, and the key of an agent that is a new one', async () => {
    const own = onNode();
    await own.reconcile('eu-7');
    await agent.reconcile('eu-7');
    const { blsPublicKey } = committed()!.commitment;
    nodes.set('eu-7', node(inEu, 'eu-7', '4Gi'));
    await own.reconcile('eu-7');
    now += 4_000;
    expect(await agent.reconcile('eu-7'), 'not again at once, whatever is offered').toMatchObject({ quiet: expect.stringContaining('a moment ago') as string, againMs: 6_000 });
    now += 6_000;
    await agent.reconcile('eu-7');
    expect(committed()!.commitment).toMatchObject({ memoryBytes: 4 * 2 ** 30, blsPublicKey });
    await onNode().reconcile('eu-7');
    now += 10_000;
    await agent.reconcile('eu-7');
    expect(committed()!.commitment.blsPublicKey).not.toBe(blsPublicKey);
  });

  describe('where a committed node without pods is labelled with another region', () => {
    const inUs = node({ [PLACE_LABELS.region]: 'US' });
    /** Both agents look at the Node as it is then. */
    async function pass(present: Node, places = named) {
      nodes.set('eu-7', present);
      await onNode({ named: places }).reconcile('eu-7');
      now += 10_000;
      return agent.reconcile('eu-7');
    }
    beforeEach(() => pass(inUs));

    it('leave it in the one that its commitment attests, also after a restart, and go on when the label is put back', async () => {
      const refusal = { code: 'RegionContradicted', message: expect.stringMatching(/committed in US.*kubectl label node eu-7 \S+region=US --overwrite.*nodeAgent\.nodes/) as string };
      await expect(pass(node(inEu))).rejects.toMatchObject(refusal);
      expect([...agent.committed], 'it is not given up for lost').toEqual(['eu-7']);
      agent = agentOf('node-operator');
      await expect(pass(node(inEu))).rejects.toMatchObject(refusal);
      expect(committed()).toMatchObject({ region: 'US' });
      await pass(node({ [PLACE_LABELS.region]: 'US', [PLACE_LABELS.zone]: 'us-b' }));
      expect(committed()).toMatchObject({ region: 'US', zone: 'us-b' });
    });

    it('commit it there if the settings name it so', async () => {
      const places = new Map<string, NodePlace>([['eu-7', { name: 'eu-7', region: 'EU', zone: '' }]]);
      agent = agentOf('node-operator', places);
      await pass(node(inEu), places);
      expect(committed()).toMatchObject({ region: 'EU' });
    });

    it('commit another Node of its name there', async () => {
      const another = { ...node(inEu), metadata: { ...node(inEu).metadata, uid: 'another' } };
      for (const region of ['US', undefined, 'EU']) {
        await pass(another);
        expect(committed()?.region).toBe(region);
      }
    });
  });

  it('take a node that left the cluster off the ledger, once nothing of it is left there', async () => {
    const onLedger = () => ledger.record<NodeRecord>(stateKeys.node('eu-1'));
    const waits = { quiet: expect.stringContaining('what ran there is still on the ledger') as string, againMs: 10_000 };
    const [serviceId, endpointUrl] = ['payments/api', 'http://10.0.0.1:80'];
    ledger.admit('a');
    ledger.place('a');
    ledger.run('node-operator', 'endpoint.put', signServiceEndpoint(CHAIN, { serviceId, endpointUrl, nodeId: 'eu-1', capabilities: [] }, nodeSecret('eu-1')));
    expect(await agent.reconcile('eu-1')).toEqual(waits);
    ledger.move('a', 'Released');
    expect(onLedger()!.allocated.pods).toBe(0);
    expect(await agent.reconcile('eu-1')).toEqual(waits);
    ledger.run('node-operator', 'endpoint.remove', { serviceId, endpointUrl });
    // As the API server would have it that knows of the node, though the agent's copy does not yet.
    kube.offers.set('eu-1', { metadata: { name: 'eu-1' } });
    expect(await agent.reconcile('eu-1')).toMatchObject({ quiet: 'the node is there, and will be told of' });
    kube.offers.clear();
    expect(await agent.reconcile('eu-1')).toMatchObject({ receiptId: expect.any(String) as string });
    expect([onLedger(), [...agent.committed]]).toEqual([undefined, []]);
    expect(await agent.reconcile('eu-1')).toEqual({ quiet: 'the node is not in the cluster' });
  });

  it.each([
    ['node-operator', ['eu-1']],
    ['another account', []],
  ])('beat for a node without an offer if %s is the one that committed it', async (holder, beating) => {
    nodes.set('eu-1', node(inEu, 'eu-1'));
    agent = agentOf(holder);
    await agent.reconcile('eu-1');
    expect([...agent.committed]).toEqual(beating);
  });

  it('hand on ever less often what the ledger refuses', async () => {
    await onNode({ chainId: 'another' }).reconcile('eu-7');
    for (const againMs of [10_000, 20_000, 40_000]) {
      await expect(agent.reconcile('eu-7')).rejects.toMatchObject({ code: 'BadCommitment' });
      expect(await agent.reconcile('eu-7')).toMatchObject({ againMs });
      now += againMs;
    }
  });

  it('wait for a node whose place nobody has said, and say so at the node', async () => {
    nodes.set('eu-7', node());
    expect(await onNode().reconcile('eu-7')).toMatchObject({ quiet: expect.stringContaining('nobody has said') as string });
    expect(kube.offers.size).toBe(0);
    expect(kube.events).toMatchObject([{ reason: 'PlaceUnknown' }]);
  });

  it.each<[string, () => void, RegExp]>([
    ['that commits another node', () => offerThat(nodeCommit('eu-1')), /it commits node "eu-1"/],
    ['with another region than an administrator said', () => offerThat(nodeCommit('eu-7', { region: 'US', zone: '' })), /it says region "US".*stands in region "EU"/],
    ['with a zone that nobody said', () => offerThat(nodeCommit('eu-7')), /zone "eu-a".*zone ""/],
    ['with a quote that is none', () => offerThat(nodeCommit('eu-7', { zone: '', attestationProof: {} as never })), /its TPM quote is forged or none \(NotAQuote\)/],
    ['that is none', () => kube.offers.set('eu-7', { metadata: { name: 'eu-7' }, data: { [OFFER_KEY]: '[' } }), /it holds no commitment\.json/],
    ['whose label was taken away', () => { offerThat(nodeCommit('eu-7', { zone: '' })); nodes.set('eu-7', node()); }, /nobody has said/],
    ['whose signature is not by its key', () => offerThat({ ...nodeCommit('eu-7', { zone: '' }), cpuMillis: 64_000 }), /commitmentSignature of node eu-7/],
    ['with the key of another node', () => offerThat(nodeCommit('eu-1', { name: 'eu-7', zone: '' })), /is that of node eu-1/],
  ])('take no offer %s', async (_, offer, why) => {
    offer();
    await expect(agent.reconcile('eu-7')).rejects.toThrow(why);
    expect(committed()).toBeUndefined();
  });

  describe('where the node has a TPM', () => {
    const HOUR = 3_600_000;
    let own: OfferReconciler;
    const offered = () => commitmentIn(kube.offers.get('eu-7'))!;
    const types = () => ledger.blocks.flatMap(({ transactions }) => transactions.map((raw) => (JSON.parse(raw) as SignedTransaction).body.type));
    /** Whatever the node offers, `pass` is what who holds the account makes of it. */
    const pass = () => agent.reconcile('eu-7');
    const noQuote = { code: 'NoQuote', message: expect.stringContaining('eu-7 gave no TPM quote within 50 s') as string };
    const askedFor = { quiet: 'its agent was asked for a TPM quote' };

    beforeEach(async () => {
      const tpm = new PaperTpm();
      own = onNode({ tpm: { quote: (blockHash, about) => quoteAbout(blockHash, about, tpm.transmit) } });
      await own.reconcile('eu-7');
    });

    it('challenge it, commit the answer alone, and renew that in time', async () => {
      expect(await pass()).toMatchObject(askedFor);
      expect(committed()).toBeUndefined();
      await own.reconcile('eu-7');
      expect(await pass()).toMatchObject({ receiptId: expect.any(String) as string });
      const { attested } = committed()!;
      expect(attested).toMatchObject({ keyHash: expect.any(String) as string });
      expect(await own.reconcile('eu-7')).toEqual({ quiet: 'it is committed so', againMs: 10_000 });
      expect(await pass()).toMatchObject({ quiet: 'it is committed so', againMs: HOUR });
      ledger.commit([], ledger.nextTime + 6 * HOUR);
      now += 6 * HOUR;
      expect(await pass()).toMatchObject(askedFor);
      await own.reconcile('eu-7');
      await pass();
      expect(committed()!.attested!.time - attested!.time).toBeGreaterThan(6 * HOUR);
    });

    it('quote anew when it can give something else, and never commit that without', async () => {
      await pass();
      await own.reconcile('eu-7');
      await pass();
      nodes.set('eu-7', node(inEu, 'eu-7', '4Gi'));
      await own.reconcile('eu-7');
      now += 10_000;
      expect(await pass()).toMatchObject(askedFor);
      await own.reconcile('eu-7');
      await pass();
      expect(committed()).toMatchObject({ commitment: { memoryBytes: 4 * 2 ** 30 }, attested: {} });
    });

    it('hand on no quote that is late or answers an earlier challenge, and ask for another', async () => {
      await pass();
      await own.reconcile('eu-7');
      const early = kube.offers.get('eu-7')!;
      now += 50_000;
      await expect(pass()).rejects.toMatchObject(noQuote);
      expect(await pass()).toMatchObject(askedFor);
      kube.offers.set('eu-7', { ...early, data: { ...kube.offers.get('eu-7')!.data, [OFFER_KEY]: early.data![OFFER_KEY]! } });
      expect(await pass()).toMatchObject(askedFor);
      expect(types().filter((type) => type === 'node.commit')).toHaveLength(2);
      await own.reconcile('eu-7');
      await pass();
      expect(committed()).toMatchObject({ attested: {} });
    });

    it('hand on no quote with other PCR values than the TPM attests: it would cost the account a penalty', async () => {
      await pass();
      await own.reconcile('eu-7');
      const { attestationProof, ...fields } = offered();
      offerThat({ ...fields, attestationProof: { ...attestationProof!, pcrs: { ...attestationProof!.pcrs, 7: '22'.repeat(32) } } });
      await expect(pass()).rejects.toThrow(/forged or none \(OtherPcrs\)/);
    });

    it('quote anew when its agent has begun again with the same key, as after a reboot', async () => {
      const [key, tpm] = [createNodeKey(), new PaperTpm()];
      const quote = vi.fn((blockHash: string, about: Parameters<typeof quoteAbout>[1]) => quoteAbout(blockHash, about, tpm.transmit));
      for (const begun of [onNode({ key, tpm: { quote } }), onNode({ key, tpm: { quote } })]) for (let passes = 0; passes < 2; passes++) await begun.reconcile('eu-7');
      expect(quote).toHaveBeenCalledTimes(2);
    });

    it('hand on at once what answers a challenge that still stands, as after a refusal', async () => {
      ledger = new ReadyChain({}, testGenesis({ protocol: 2 }));
      agent = agentOf('node-operator');
      await pass();
      await own.reconcile('eu-7');
      agent = agentOf('node-operator');
      expect(await pass()).toMatchObject({ receiptId: expect.any(String) as string });
      expect(committed()).toMatchObject({ attested: {} });
    });

    it('take no offer of the Node that had its name', async () => {
      nodes.set('eu-7', { ...node(inEu), metadata: { ...node(inEu).metadata, uid: 'another' } });
      expect(await pass()).toEqual({ quiet: 'its agent has offered nothing yet' });
      await own.reconcile('eu-7');
      expect(await pass()).toMatchObject(askedFor);
    });

    it('ask an agent that does not answer every ten minutes at most', async () => {
      await pass();
      now += 599_000;
      expect(await pass()).toMatchObject({ ...askedFor, againMs: 1_000 });
      expect(types().filter((type) => type === 'node.challenge')).toHaveLength(1);
      now += 1_000;
      await expect(pass()).rejects.toMatchObject(noQuote);
      expect(await pass()).toMatchObject({ ...askedFor, againMs: 600_000 });
      expect(types().filter((type) => type === 'node.challenge')).toHaveLength(2);
    });

    it.each([[49_000, 'eu-7'], [50_000, 'eu-2']])('look at its answer before those that have yet to be challenged while it is in time: after %i ms the second is %s', async (ms, second) => {
      await pass();
      now += ms;
      const queue = new FairQueue<string>();
      for (const name of ['eu-1', 'eu-2', 'eu-3', 'eu-7']) queue.push(name, commitments.flowOf(name));
      expect([queue.shift(), queue.shift()]).toEqual(['eu-1', second]);
    });

    it('cannot use its quote for a key that is not the node’s, though they hold the account', async () => {
      await pass();
      await own.reconcile('eu-7');
      const { blsPublicKey: _key, blsProofOfPossession: _proof, commitmentSignature: _signature, ...fields } = offered();
      const forOther = signNodeCommitment({ chainId: CHAIN, ...fields }, createNodeKey().privateKey);
      expect(ledger.run('node-operator', 'node.commit', forOther)).toMatchObject({ code: 'BadAttestation', reason: expect.stringContaining('nonce') as string });
    });
  });
});
