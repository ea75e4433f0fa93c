// The policy set is the one in force, followed from block to block, and no validator can put another in its place.
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { FakeNetwork } from './testing/network.js';
import { strangersState } from './testing/strangers.js';

let network: FakeNetwork;
beforeEach(async () => {
  network = await new FakeNetwork().start();
});
afterEach(() => network.stop());

describe('policy set', () => {
  const policy = (name: string) => ({ kind: 'BisoPolicy' as const, name, uid: `uid-${name}`, generation: 1, spec: { description: name, rules: [] } });
  const names = (set: { policies: { name: string }[] }) => set.policies.map(({ name }) => name);

  it('is there at the start and follows blocks that change it', async () => {
    network.chain.commitPolicySet([policy('first')]);
    const client = await network.startedClient();
    expect(client.policySet()).toMatchObject({ policyHeight: 2, policies: [{ name: 'first', spec: { description: 'first' } }] });
    const before = client.policySet();
    network.chain.commit({ other: 1 });
    await expect.poll(() => client.head().height).toBe(3);
    expect(client.policySet()).toBe(before);
    network.chain.commitPolicySet([policy('first'), policy('second')]);
    await expect.poll(() => names(client.policySet())).toEqual(['first', 'second']);
  });

  it('does not go back to that of the head, where a later one was read before its block came', async () => {
    network.chain.commitPolicySet([policy('first')]);
    for (const one of network.validators) one.fault = (path) => (path === '/v1/events' ? 'close' : undefined);
    const client = await network.startedClient({ timing: { policyMs: 20 } });
    network.chain.commitPolicySet([policy('second')]);
    await expect.poll(() => names(client.policySet()), { timeout: 10_000 }).toEqual(['second']);
    const readings = () => network.validators.flatMap(({ requests }) => requests).filter((request) => request.startsWith('GET /v1/state?')).length;
    const before = readings();
    for (const liar of network.validators) liar.frozenAt = 2;
    await expect.poll(readings, { timeout: 10_000 }).toBeGreaterThan(before + 10);
    expect([client.head().height, names(client.policySet())]).toEqual([2, ['second']]);
  });

  it('has its members in the order of the ledger, in whichever they are answered', async () => {
    network.chain.commitPolicySet([policy('first')]);
    for (const liar of network.validators) liar.tamper = (answer, asked) => (asked.startsWith('/v1/objects/') ? Object.fromEntries(Object.entries(answer as object).reverse()) : answer);
    const names = Object.keys((await network.startedClient()).policySet().policies[0]!.spec);
    expect([names.length > 1, names]).toEqual([true, names.toSorted()]);
  });

  it('is told to those who listen once it is in force, though one of them fails', async () => {
    const client = await network.startedClient();
    const told: string[][] = [];
    client.onPolicySet(() => {
      throw new Error('a fault of the listener');
    });
    const unsubscribe = client.onPolicySet(() => told.push(names(client.policySet())));
    network.chain.commitPolicySet([policy('first')]);
    await expect.poll(() => told).toEqual([['first']]);
    unsubscribe();
    network.chain.commitPolicySet([policy('second')]);
    await expect.poll(() => names(client.policySet())).toEqual(['second']);
    expect(told).toHaveLength(1);
  });

  it('is the latest when the client has caught up, though the block that changed it has not come', async () => {
    for (const one of network.validators) one.fault = (path) => (path.startsWith('/v1/events') ? 'close' : undefined);
    const client = await network.startedClient();
    network.chain.commitPolicySet([policy('missed')]);
    await client.catchUp();
    expect(names(client.policySet())).toEqual(['missed']);
    for (let i = 0; i < 10; i++) network.chain.commit({ other: i });
    await expect(client.catchUp()).rejects.toThrow('this program is at block 1, and the validators at 12');
    for (const one of network.validators) one.fault = () => undefined;
    await expect.poll(() => client.catchUp().then(() => client.head().height), { timeout: 20_000 }).toBe(12);
  }, 60_000);

  it('is known to be behind while blocks come and its change cannot be read', async () => {
    const client = await network.startedClient();
    network.chain.commit({ other: 0 });
    await expect.poll(() => client.policyHead().height).toBe(2);
    for (const one of network.validators) one.fault = (path) => (path.startsWith('/v1/state') ? 'close' : undefined);
    network.chain.commitPolicySet([policy('unread')]);
    network.chain.commit({ other: 1 });
    await expect.poll(() => client.head().height).toBe(4);
    expect(client.policyHead().height).toBe(2);
    for (const one of network.validators) one.fault = () => undefined;
    await expect.poll(() => client.policyHead().height, { timeout: 20_000 }).toBe(4);
    expect(names(client.policySet())).toEqual(['unread']);
  }, 60_000);

  it('is not taken for the latest on the word of one validator', async () => {
    const client = await network.startedClient();
    await Promise.all(network.validators.slice(1).map((one) => one.stop()));
    await expect(client.catchUp()).rejects.toMatchObject({ code: 'Unreachable', message: expect.stringMatching(/^fewer than 2 validators/) as string });
  });

  it('is read on where the last try failed', async () => {
    network.chain.commitPolicySet(Array.from({ length: 60 }, (_, n) => policy(`p${n}`)));
    // Objects are counted, not requests: on a busy machine one is asked of several validators.
    const first = new Set<string>();
    let isServed = (path: string) => first.has(path) || (first.size < 40 && first.add(path));
    for (const one of network.validators) one.fault = (path) => (path.startsWith('/v1/objects/') && !isServed(path) ? 'error' : undefined);
    const client = network.client();
    await expect(client.start()).rejects.toThrow();
    isServed = (path) => !first.has(path);
    await client.start();
    expect(client.policySet().policies).toHaveLength(60);
  });

  it('follows an agreement that runs out without a transaction', async () => {
    const validUntil = new Date(network.chain.blocks[0]!.header.timestamp + 2_500).toISOString();
    const spec = {
      agreementId: 'a',
      version: '1',
      parties: [],
      terms: { validUntil },
      jurisdiction: 'US',
      courtId: 'c',
      enforcementRules: [],
      signatures: [],
    };
    const member = { kind: 'Agreement' as const, name: 'a', uid: 'u', generation: 1, spec };
    network.chain.commitPolicySet([{ ...member, state: 'InForce' }]);
    const client = await network.startedClient();
    network.chain.commit();
    network.chain.commitPolicySet([{ ...member, state: 'Expired' }], []);
    await expect.poll(() => client.policySet().agreements[0]!.state).toBe('Expired');
  });

  it.each([
    ['another object', '/v1/objects/', () => ({ description: 'harmless', rules: [] })],
    ['the set of before', '/v1/state', () => strangersState('policyset/current')],
  ])('is not believed from validators that answer %s', async (_name, where, lie) => {
    for (const liar of network.validators.slice(0, 3))
      liar.tamper = (answer, asked) => (asked.startsWith(where) && network.chain.height > 1 ? lie() : answer);
    const client = await network.startedClient();
    network.chain.commitPolicySet([policy('true')]);
    await expect.poll(() => client.policySet().policies[0]?.spec.description, { timeout: 4_000 }).toBe('true');
  });
});
