// State is believed with its proof under a certified header and not otherwise, whatever validators answer.
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import type { Question, Validators } from './askValidators.js';
import { hashOfJson } from './hashOfJson.js';
import { HeaderChain } from './headerChain.js';
import { VerifyingStateReader } from './stateReader.js';
import { code } from './testing/errorCode.js';
import type { Snapshot } from './testing/fakeChain.js';
import { strangersChain, strangersState } from './testing/strangers.js';
import { FakeNetwork } from './testing/network.js';

let network: FakeNetwork;
beforeEach(async () => {
  network = await new FakeNetwork().start();
});
afterEach(() => network.stop());

describe('state', () => {
  it('is read with its proof: values and absence', async () => {
    network.chain.commit({ a: { n: 1 }, b: 'two' });
    const client = await network.startedClient();
    expect(await client.getState('a')).toEqual({ value: { n: 1 }, height: 2 });
    expect(await client.getState('nothing')).toEqual({ value: undefined, height: 2 });
  });

  it('is not as of before a block that was caught up with, though that has not come', async () => {
    for (const one of network.validators) one.fault = (path) => (path.startsWith('/v1/events') ? 'close' : undefined);
    const client = await network.startedClient({ timing: { holdMs: 5_000 } });
    network.chain.commit({ a: 1 });
    await client.catchUp();
    for (const liar of network.validators.slice(0, 3)) liar.frozenAt = 1;
    expect([client.head().height, await client.getState('a'), await client.getState('a')]).toEqual([1, { value: 1, height: 2 }, { value: 1, height: 2 }]);
  });

  it('is neither missed nor old, where it is confirmed, because the nearest validator keeps its block back', async () => {
    for (const one of network.validators) one.fault = (path) => (path.startsWith('/v1/events') ? 'close' : undefined);
    network.chain.commit({ b: 1 });
    const client = await network.startedClient({ timing: { holdMs: 5_000 } });
    network.chain.commit({ a: 1, b: 2 });
    for (const liar of network.validators) {
      liar.frozenAt = 2;
      expect(await client.getState('a', { confirm: 'absence' })).toEqual({ value: 1, height: 3 });
      expect(await client.getState('nothing', { confirm: 'absence' })).toEqual({ value: undefined, height: 3 });
      expect(await client.getState('b', { confirm: 'always' })).toEqual({ value: 2, height: 3 });
      liar.frozenAt = undefined;
    }
  });

  it('waits for the height that is asked for', async () => {
    const client = await network.startedClient();
    const reading = client.getState('a', { minHeight: 3 });
    setTimeout(() => network.chain.commit({ a: 1 }), 30);
    setTimeout(() => network.chain.commit({ a: 2 }), 60);
    expect(await reading).toEqual({ value: 2, height: 3 });
    await expect(client.getState('a', { minHeight: 99, timeoutMs: 150 })).rejects.toThrow(code('Timeout', /height 3, 99 is needed/));
  });

  it('is listed in pages, in order, and in no more of them for validators that answer short ones', async () => {
    const nodes = Array.from({ length: 600 }, (_, index) => ({ key: `node/${String(index).padStart(3, '0')}`, value: index }));
    network.chain.commit({ ...Object.fromEntries(nodes.map(({ key, value }) => [key, value])), 'nodf/x': 6 });
    const client = await network.startedClient();
    for (const liar of network.validators.slice(0, 2))
      liar.tamper = (answer, where) => (where === '/v1/state-list' ? { ...(answer as object), entries: (answer as { entries: object[] }).entries.slice(0, 1), more: true } : answer);
    expect(await client.listState('node/')).toEqual(nodes);
    expect(new Set(network.validators.flatMap(({ requests }) => requests.filter((request) => request.includes('/v1/state-list')))).size).toBe(3);
  });

  it('is asked of the next validator for only a few of many reads at a time, and of all in the end', async () => {
    const client = await network.startedClient({ timing: { hedgeMs: 400, requestMs: 20_000, callMs: 20_000 } });
    const reads = () => network.validators.map(({ requests }) => requests.filter((request) => request.includes('key=many')).length).toSorted((a, b) => b - a);
    for (const validator of network.validators) validator.fault = (where) => (where === '/v1/state' ? 'hang' : undefined);
    const reading = Promise.all(Array.from({ length: 30 }, () => client.getState('many')));
    await vi.waitFor(() => expect(reads()[1]).toBeGreaterThan(0), { timeout: 5_000, interval: 5 });
    await new Promise((resolve) => setTimeout(resolve, 50));
    expect(reads()[1]).toBeLessThan(30);
    for (const validator of network.validators) validator.fault = () => undefined;
    expect(await reading).toHaveLength(30);
  });

  type Answer = Record<string, unknown>;
  const lies: [string, (answer: Answer, stale: Answer) => unknown][] = [
    ['another value', (answer) => ({ ...answer, value: '"other"' })],
    ['that there is nothing', (answer) => ({ ...answer, value: null })],
    ['no proof', (answer) => ({ ...answer, proof: {} })],
    ['the proof of another key', (answer) => ({ ...answer, proof: network.chain.snapshots.at(-1)!.tree.prove('b') })],
    ['the record of another key', (answer) => ({ ...answer, key: 'b', value: '"b"', proof: network.chain.snapshots.at(-1)!.tree.prove('b') })],
    ['a state root of its own', (answer) => ({ ...answer, header: { ...(answer.header as object), stateRoot: 'ab'.repeat(32) } })],
    ['what it was three blocks ago', (_answer, stale) => stale],
    ['the state of a chain of its own', () => strangersState('a')],
    ['half an answer', ({ header: _, ...rest }) => rest],
    ['something else', () => ['hello']],
    ['null', () => null],
  ];
  it.each(lies)('is not believed from a validator that answers %s', async (_name, lie) => {
    network.chain.commit({ a: 'old', b: 'b' });
    const { header, certificate, tree, records } = network.chain.snapshots.at(-1)!;
    const stale = { key: 'a', value: records.get('a'), proof: tree.prove('a'), header, certificate };
    for (let i = 0; i < 3; i++) network.chain.commit({ a: `new ${i}` });
    const client = await network.startedClient();
    for (const liar of network.validators.slice(0, 3))
      liar.tamper = (answer, where) => (where === '/v1/state' ? lie(answer as Answer, stale) : answer);
    for (let i = 0; i < 3; i++) expect(await client.getState('a')).toEqual({ value: 'new 2', height: 5 });
    network.validators[3]!.tamper = network.validators[0]!.tamper;
    await expect(client.getState('a', { timeoutMs: 100 })).rejects.toThrow(
      expect.objectContaining({ code: expect.stringMatching(/Unverified|Timeout/) as string }),
    );
  });

  it('is listed once and in order where validators end their pages at different keys, and only what is wanted', async () => {
    const numbers = Array.from({ length: 700 }, (_, n) => n);
    network.chain.commit(Object.fromEntries(numbers.map((n) => [`node/${1_000 + n}`, { n, text: 'x'.repeat(6_000) }])));
    const client = await network.startedClient();
    const shortened = ({ entries, more }: { entries: object[]; more: boolean }, to: number) => ({
      entries: entries.slice(0, to),
      more: more || entries.length > to,
    });
    for (const one of network.validators)
      one.tamper = (answer, where) =>
        where === '/v1/state-list' ? { ...(answer as object), ...shortened(answer as never, 200 + 10 * one.index) } : answer;
    const even = await client.listState<{ n: number }>('node/', ({ n }) => n % 2 === 0);
    expect(even.map(({ value }) => value.n)).toEqual(numbers.filter((n) => n % 2 === 0));
  });

  it('is listed whole though each validator leaves another entry out', async () => {
    network.chain.commit({ 'node/0': 0, 'node/1': 1, 'node/2': 2, 'node/3': 3, 'node/4': 4 });
    const client = await network.startedClient();
    for (const liar of network.validators) {
      const others = ({ entries }: { entries: { key: string }[] }) => entries.filter(({ key }) => key !== `node/${liar.index}`);
      liar.tamper = (answer, where) => (where === '/v1/state-list' ? { ...(answer as object), entries: others(answer as never) } : answer);
    }
    expect((await client.listState('node/')).map(({ value }) => value)).toEqual([0, 1, 2, 3, 4]);
  });

  it.each([
    ['a key of another prefix', (entries: object[]) => [{ ...entries[0], key: 'zzz' }, entries[1]]],
    ['a changed value', (entries: object[]) => [entries[0], { ...entries[1], value: '9' }]],
    ['the same page for ever', (entries: object[]) => [entries[1], entries[1]]],
  ])('is not believed from a list with %s', async (_name, change) => {
    network.chain.commit({ 'node/a': 1, 'node/b': 2 });
    const client = await network.startedClient();
    for (const liar of network.validators.slice(0, 2)) {
      liar.tamper = (answer, where) =>
        where === '/v1/state-list' ? { ...(answer as object), entries: change((answer as { entries: object[] }).entries) } : answer;
    }
    expect(await client.listState('node/')).toEqual([
      { key: 'node/a', value: 1 },
      { key: 'node/b', value: 2 },
    ]);
  });
});

it('an object is believed only by its hash, whoever answers', async () => {
  const object = { description: 'strict' };
  const reading = (body: unknown) => {
    const ask = async ({ read }: Question<unknown>) => read(body);
    return new VerifyingStateReader({ ask } as unknown as Validators, new HeaderChain(network.chain.genesis)).object(hashOfJson(object), 1_000);
  };
  expect(await reading(object)).toEqual(object);
  await expect(reading({ description: 'harmless' })).rejects.toThrow(/does not have the hash/);
});

// Whom a client asks first depends on who was quick, so a liar among honest validators may never be heard. These pages are all read.
describe('a page of a list', () => {
  const pageOf = ({ header, certificate, records, tree }: Snapshot, ...keys: string[]) => ({ header, certificate, more: false, entries: keys.map((key) => ({ key, value: records.get(key)!, proof: tree.prove(key) })) });
  const listed = (pages: object[], minHeight = 0) => {
    const askSeveral = ({ read }: Question<unknown>) => Promise.resolve().then(() => pages.map((page) => read(page)));
    return new VerifyingStateReader({ askSeveral } as unknown as Validators, new HeaderChain(network.chain.genesis)).list('k', { minHeight, timeoutMs: 1_000 });
  };
  let older: Snapshot;
  let newer: Snapshot;
  beforeEach(() => {
    network.chain.commit({ ka: 1, kb: 1, other: 1 });
    network.chain.commit({ ka: 2 });
    [older, newer] = network.chain.snapshots.slice(-2) as [Snapshot, Snapshot];
  });

  it('gives way to one of a later block, whichever comes first', async () => {
    const pages = [pageOf(older, 'ka'), pageOf(newer, 'ka')];
    for (const order of [pages, pages.toReversed()]) expect(await listed(order)).toEqual([{ key: 'ka', value: 2 }]);
  });

  it.each<[string, () => object, RegExp]>([
    ['a chain that others made', () => pageOf(strangersChain.snapshots.at(-1)!, 'key'), /the trusted set is/],
    ['a block before the one that is asked for', () => pageOf(older, 'ka'), /at height 2, 3 is needed/],
    ['values that its header does not have', () => ({ ...pageOf(newer), entries: pageOf(older, 'ka').entries }), /the proof of ka does not lead/],
    ['a genuine record of another prefix', () => pageOf(newer, 'ka', 'other'), /the key other does not belong/],
    ['one key twice', () => pageOf(newer, 'ka', 'ka'), /the key ka does not belong after ka/],
  ])('is refused when it is of %s', (_name, page, message) => expect(listed([page()], 3)).rejects.toThrow(message));
});
