// Behind a line that takes longer for a large block than the client waits for a validator.
import { afterEach, beforeEach, expect, it } from 'vitest';
import { settlesWithin } from '../../api/settlesWithin.js';
import type { FakeValidator } from './testing/fakeValidator.js';
import { narrowLine } from './testing/narrowLine.js';
import { FakeNetwork } from './testing/network.js';

const LARGE = 3_000_000;
let network: FakeNetwork;
let line: Awaited<ReturnType<typeof narrowLine>>;
beforeEach(async () => {
  network = await new FakeNetwork().start();
  line = await narrowLine(network.endpoints, 2_000);
});
afterEach(async () => {
  await network.stop();
  line.close();
});
const commitLarge = () => network.chain.commit({}, [network.chain.transaction('workload.put', { padding: 'x'.repeat(LARGE) })]);

it('the chain is followed past that block', async () => {
  const client = await network.startedClient({ endpoints: line.endpoints, timing: { behindMs: 200 } });
  commitLarge();
  network.chain.commit();
  await expect.poll(() => client.head().height, { timeout: 20_000 }).toBe(network.chain.height);
}, 30_000);

it('that block is read, and not from every validator at once', async () => {
  commitLarge();
  network.chain.commit();
  const client = await network.startedClient({ endpoints: line.endpoints, timing: { hedgeMs: 500, requestMs: 1_000 } });
  const heights: number[] = [];
  client.onBlock(({ header }) => heights.push(header.height), 2);
  await expect.poll(() => heights, { timeout: 20_000 }).toEqual([2, 3]);
  expect(line.carried()).toBeLessThan(3 * LARGE);
}, 30_000);

it('lists that are read at once share the line, and none is asked for anew', async () => {
  const prefixes = ['a/', 'b/', 'c/', 'd/', 'e/', 'f/'];
  network.chain.commit(Object.fromEntries(prefixes.map((prefix) => [`${prefix}1`, 'x'.repeat(LARGE / 6)])));
  const client = await network.startedClient({ endpoints: line.endpoints, timing: { hedgeMs: 500, requestMs: 700 } });
  expect((await Promise.all(prefixes.map((prefix) => client.listState(prefix)))).flat()).toHaveLength(prefixes.length);
  expect(line.carried()).toBeLessThan(3 * LARGE);
}, 30_000);

it('a validator that buys time with blanks does so once, though it is the quickest in all else', async () => {
  for (let times = 0; times < 5; times++) network.chain.commit();
  const asked: FakeValidator[] = [];
  for (const validator of network.validators) validator.fault = (path) => (path.startsWith('/v1/blocks/') && (asked.push(validator), asked[0] === validator) ? 'blanks' : undefined);
  const client = await network.startedClient({ timing: { hedgeMs: 500, requestMs: 5_000 } });
  const heights: number[] = [];
  client.onBlock(({ header }) => heights.push(header.height), 2);
  await expect.poll(() => heights, { timeout: 20_000 }).toEqual([2, 3, 4, 5, 6]);
  expect(asked.filter((validator) => validator === asked[0])).toHaveLength(1);
}, 30_000);

it('a validator that is silent gains no time from the bytes of another read', async () => {
  network.chain.commit({ 'large/1': 'x'.repeat(LARGE), 'small/1': 'x' });
  const asked: FakeValidator[] = [];
  const client = await network.startedClient({ timing: { hedgeMs: 1_000, requestMs: 20_000 } });
  for (const validator of network.validators) validator.fault = (path) => (path === '/v1/state-list' && asked.push(validator) === 1 ? 'hang' : undefined);
  const small = client.listState('small/');
  await expect.poll(() => asked.length, { timeout: 10_000 }).toBeGreaterThan(1);
  await client.listState('large/');
  // These bytes would be worth 12 s.
  expect(await settlesWithin(small, 8_000)).toBe(true);
}, 30_000);

it('a list does not fail while one validator buys time with blanks and two were a block behind', async () => {
  network.chain.commit({ 'node/1': 1 });
  const client = await network.startedClient({ timing: { callMs: 2_000 } });
  const [liar, ...lagging] = network.validators.slice(1);
  liar!.fault = (path) => (path === '/v1/state-list' ? 'blanks' : undefined);
  for (const validator of lagging) {
    validator.frozenAt = 1;
    validator.tamper = (answer, path) => (path === '/v1/state-list' && (validator.frozenAt = undefined), answer);
  }
  expect(await client.listState('node/')).toEqual([{ key: 'node/1', value: 1 }]);
}, 30_000);
