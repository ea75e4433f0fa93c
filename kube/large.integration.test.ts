// One tenant's large objects are read in pages that fit the memory, and held as far as the namespace has room.
import { afterAll, beforeAll, expect, it, onTestFinished, vi } from 'vitest';
import { startControlPlane, type ControlPlane } from '../e2e/cluster/controlPlane.js';
import { createUnreadable } from '../e2e/testing/unreadable.js';
import { Allowance } from './allowance.js';
import { Informer } from './informer.js';
import type { KubeApi } from './kubeApi.js';
import { kubeApiFromFile } from './kubeApiFromFile.js';
import { keyOf, RESOURCES, within, type KubeObject } from './kubeObject.js';
import { pagesOf } from './pagesOf.js';
import { readableList } from './readableList.js';

const resource = RESOURCES.NetworkPolicy;
/** Six times as long in JSON. */
const LARGE = { annotations: { text: '<'.repeat(250_000) } };
const COUNT = 20;
let plane: ControlPlane;
let api: KubeApi;
const create = (namespace: string, name: string, more = {}) => api.create(within(namespace, resource).collection, { metadata: { name, ...more }, spec: { podSelector: {} } });

beforeAll(async () => {
  plane = await startControlPlane();
  api = kubeApiFromFile(plane.kubeconfig);
  for (const name of ['first', 'heavy', 'neighbour']) await api.create(RESOURCES.Namespace.collection, { metadata: { name } });
  for (let number = 0; number < COUNT; number++) await create('heavy', `large-${number + 10}`, LARGE);
  await create('heavy', 'ordinary');
  await create('neighbour', 'large', LARGE);
});
afterAll(async () => {
  api?.close();
  await plane?.stop();
});

it('pages have few of them, and each object comes once', async () => {
  const pages: KubeObject[][] = [];
  for await (const { items } of pagesOf<KubeObject>(api, resource.collection)) pages.push(items);
  expect(Math.max(...pages.map((items) => items.filter(({ metadata }) => metadata.annotations).length))).toBeLessThanOrEqual(2);
  expect([pages.flat().length, new Set(pages.flat().map(keyOf)).size]).toEqual([COUNT + 2, COUNT + 2]);
});

it('a namespace that cannot be read is found among them', async () => {
  await createUnreadable(plane.kubeconfig, 'NetworkPolicy', 'first', 'spoilt');
  onTestFinished(() => api.delete(resource.path('spoilt', 'first')));
  const { items, unread } = await readableList({ api, resource, skipsUnreadable: true }, [], keyOf);
  expect([items.length, unread]).toEqual([COUNT + 2, ['first']]);
});

it('a watch leaves out those that there is no room for, says so, and reads them when there is', async () => {
  const warn = vi.fn();
  const informer = new Informer(api, resource, { warn }, { restarts: { inc: () => undefined } }, { rationing: { allowance: new Allowance(0) } });
  onTestFinished(() => informer.stop());
  const told: string[] = [];
  informer.onUnread((namespace) => told.push(namespace));
  await informer.start();
  const seen = () => expect.poll(() => informer.list().map(keyOf).sort(), { timeout: 40_000 });
  const large = (...numbers: number[]) => numbers.map((number) => `heavy/large-${number}`);
  await seen().toEqual([...large(10, 11), 'heavy/ordinary', 'neighbour/large']);
  expect([informer.whyUnread('heavy'), informer.whyUnread('neighbour')]).toEqual([expect.stringContaining('NetworkPolicy heavy/large-12 is left aside'), undefined]);
  expect(warn.mock.calls).toEqual([[informer.whyUnread('heavy'), expect.objectContaining({ code: 'TooLarge' })]]);

  await api.patch(resource.path('ordinary', 'heavy'), 'application/merge-patch+json', { metadata: LARGE });
  await seen().toEqual([...large(10, 11), 'neighbour/large']);

  for (let number = 0; number < COUNT - 1; number++) await api.delete(resource.path(`large-${number + 10}`, 'heavy'));
  await seen().toEqual([...large(29), 'heavy/ordinary', 'neighbour/large']);
  expect([informer.whyUnread('heavy'), told]).toEqual([undefined, ['heavy', 'heavy']]);
}, 90_000);
