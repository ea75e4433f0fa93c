// What a client takes for the changes of the validator set, while validators leave some out, make some up, or do not answer.
import { afterEach, beforeEach, describe, expect, it, onTestFinished } from 'vitest';
import { testStep, testValidators } from '../../receipts/testing/testValidators.js';
import type { SetStep } from '../../receipts/types.js';
import { Validators } from './askValidators.js';
import { BehindError } from './faults.js';
import type { ChainClientOptions } from './chainClient.js';
import { silentLogger } from './clientLogger.js';
import { EndpointPool } from './endpointPool.js';
import { KnownSets } from './knownSets.js';
import { FakeChain } from './testing/fakeChain.js';
import { FakeValidator } from './testing/fakeValidator.js';
import { FakeNetwork } from './testing/network.js';
import { DEFAULT_TIMING } from './timing.js';

const [passing, strangers] = [testValidators(4, 67, 5), testValidators(4, 67, 6)];
let network: FakeNetwork;
/** The validators of the genesis left, and came back. */
let steps: SetStep[];
const tell = (...lists: SetStep[][]) => network.validators.forEach((validator, index) => (validator.steps = lists[index] ?? steps));

beforeEach(async () => {
  network = await new FakeNetwork().start();
  const staying = network.chain.validators;
  steps = [testStep(staying, passing.set, { height: 1 }), testStep(passing, staying.set, { height: 2 })];
  for (let i = 0; i < 3; i++) network.chain.commit();
});
afterEach(() => network.stop());

it.each<[string, () => SetStep[]]>([
  ['tells none', () => []],
  ['leaves the last out', () => steps.slice(0, 1)],
  ['shows one that former validators made up', () => [steps[0]!, testStep(passing, strangers.set, { height: 2 })]],
  ['shows one with another time', () => [steps[0]!, testStep(passing, network.chain.validators.set, { height: 2, timestamp: 4_000_000_000_000 })]],
])('a client starts, and gives the changes, though one validator %s', async (_, lie) => {
  tell(lie());
  expect(await (await network.startedClient()).validatorChanges()).toEqual(steps);
});

it('a client knows from its start of validators who came and left, though the head does not show them', async () => {
  tell();
  const client = await network.startedClient();
  await expect(client.headerAt(2)).rejects.toThrow(/block 2 is signed by the validator set/);
});

describe('a client that knows only the last of three changes, of which the first two undo each other,', () => {
  let last: SetStep;
  beforeEach(() => void (last = testStep(network.chain.validators, passing.set, { height: 1_000 })));
  async function askedAfter(...lists: SetStep[][]) {
    const sets = new KnownSets(network.chain.genesis.chainId, network.chain.validators.set);
    sets.learn([last]);
    tell(...lists);
    const pool = new EndpointPool(network.validators.map(({ url }) => url), DEFAULT_TIMING);
    await new Validators(pool, sets, DEFAULT_TIMING, silentLogger, new AbortController().signal).learnSets(pool.endpoints[0]!);
    return sets.steps;
  }
  it('takes these in when several validators tell them', async () => {
    expect(await askedAfter([...steps, last], [...steps, last], [...steps, last], [last])).toEqual([...steps, last]);
  });
  it('blames nobody while too few answer', async () => {
    await Promise.all(network.validators.slice(1).map((validator) => validator.stop()));
    await expect(askedAfter([...steps, last])).rejects.toThrow(BehindError);
  });
  it('does not when one does', async () => {
    expect(await askedAfter([...steps, last], [last], [last], [last])).toEqual([last]);
  });
});

it('there is no list where half tell another, or do not answer', async () => {
  tell([], []);
  const client = await network.startedClient();
  await expect(client.headerAt(2)).rejects.toThrow(/block 2 is signed by the validator set/);
  await expect(client.validatorChanges()).rejects.toThrow(/no 3 of the 4 validators tell the same changes/);
  tell();
  await Promise.all(network.validators.slice(2).map((validator) => validator.stop()));
  await expect(client.validatorChanges()).rejects.toThrow(/fewer than 3 validators answered/);
});

it('a client starts with the only validator there is, though it names three that are to join', async () => {
  const alone = await new FakeNetwork(1).start();
  onTestFinished(() => alone.stop());
  await network.stop();
  expect((await alone.startedClient({ endpoints: [...alone.endpoints, ...network.endpoints.slice(1)] })).head().height).toBe(1);
});

describe('a validator that has the keys of those of the genesis, who have left,', () => {
  let liar: FakeValidator;
  let honest: FakeValidator[];
  const client = (timing = {}, more: Partial<ChainClientOptions> = {}) => network.client({ endpoints: [liar, ...honest].map(({ url }) => url), genesis: { ...network.chain.genesis, validatorSet: passing.set }, timing, ...more });

  beforeEach(async () => {
    const own = new FakeChain(1, 9);
    while (own.height < 9) own.commit();
    liar = await new FakeValidator(own, 0).start();
    liar.steps = [testStep(passing, own.validators.set, { height: 1 })];
    honest = network.validators.slice(1);
    steps = [testStep(passing, network.chain.validators.set, { height: 1 })];
    tell();
    await Promise.all(honest.map((validator) => validator.stop()));
  });
  afterEach(() => liar.stop());

  it('leads no client to a chain of its own by being the first that answers', async () => {
    const starting = client();
    const started = starting.start();
    await expect.poll(() => liar.requests.length).toBeGreaterThan(2);
    await Promise.all(honest.map((validator) => validator.start()));
    await started;
    expect(starting.head()).toEqual(network.chain.snapshots.at(-1)!.header);
  });

  it('nor by telling of no change, as one does that is behind', async () => {
    liar.steps = [];
    honest[0]!.steps = [];
    await Promise.all(honest.slice(0, 2).map((validator) => validator.start()));
    await expect(client({ startMs: 300 }).start()).rejects.toThrow(/no 2 of the 4 validators tell the same changes/);
    await honest[2]!.start();
    const starting = client();
    await starting.start();
    expect(starting.head()).toEqual(network.chain.snapshots.at(-1)!.header);
  });

  it('nor by being the only one', async () => {
    await expect(client({ startMs: 300 }).start()).rejects.toThrow(/fewer than 2 validators answered/);
  });

  it('misleads a client that names it alone, unless that was given the changes', async () => {
    const endpoints = [liar.url];
    const misled = client({}, { endpoints });
    await misled.start();
    expect(misled.head().height).toBe(9);
    await expect(client({ startMs: 300 }, { endpoints, changes: steps }).start()).rejects.toThrow(/block 9 is signed by the validator set/);
  });

  it('does not keep a client that was given the changes from starting, nor from saving them again', async () => {
    await Promise.all(honest.slice(0, 2).map((validator) => validator.start()));
    const starting = client({}, { changes: steps });
    await starting.start();
    expect(starting.head()).toEqual(network.chain.snapshots.at(-1)!.header);
    expect(await starting.validatorChanges()).toEqual(steps);
  });
});

it('a client that was given the changes takes no head from the term of former validators', async () => {
  tell([], [], [], []);
  const changes = [testStep(network.chain.validators, passing.set, { height: 20, timestamp: Number.MAX_SAFE_INTEGER })];
  await expect(network.startedClient({ changes, timing: { startMs: 300 } })).rejects.toThrow(/the validators are at block \d, before block 21 that was final already/);
});
