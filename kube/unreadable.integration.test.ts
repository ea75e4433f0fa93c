// One tenant's object that the API server cannot put into JSON costs a watch that tenant's namespace, and no other.
import { afterAll, beforeAll, expect, it, onTestFinished, vi } from 'vitest';
import { startControlPlane, type ControlPlane } from '../e2e/cluster/controlPlane.js';
import { createUnreadable } from '../e2e/testing/unreadable.js';
import { Informer } from './informer.js';
import type { KubeApi } from './kubeApi.js';
import { kubeApiFromFile } from './kubeApiFromFile.js';
import { isUnreadable } from './kubeError.js';
import { keyOf, RESOURCES, within } from './kubeObject.js';
import { PAGE } from './pagesOf.js';
import { readableList } from './readableList.js';

const resource = RESOURCES.NetworkPolicy;
const NAMESPACES = ['first', 'full', 'later', 'neighbour'];
let plane: ControlPlane;
let api: KubeApi;
const create = (namespace: string, name: string) => api.create(within(namespace, resource).collection, { metadata: { name }, spec: { podSelector: {} } });
const spoil = (namespace: string) => createUnreadable(plane.kubeconfig, 'NetworkPolicy', namespace, 'spoilt');
const mend = (namespace: string) => api.delete(resource.path('spoilt', namespace));

beforeAll(async () => {
  plane = await startControlPlane();
  api = kubeApiFromFile(plane.kubeconfig);
  for (const name of NAMESPACES) await api.create(RESOURCES.Namespace.collection, { metadata: { name } });
  for (const namespace of NAMESPACES) await create(namespace, 'own');
});
afterAll(async () => {
  api?.close();
  await plane?.stop();
});

it('a watch goes on without the namespace, says so, and has it back when the object is deleted', async () => {
  const warn = vi.fn();
  const informer = new Informer(api, resource, { warn }, { restarts: { inc: () => undefined } }, { skipsUnreadable: true });
  onTestFinished(() => informer.stop());
  const told: string[] = [];
  informer.onUnread((namespace) => told.push(namespace));
  await informer.start();
  const seen = () => expect.poll(() => informer.list().map(keyOf).sort(), { timeout: 40_000 });

  await spoil('later');
  await create('neighbour', 'spoilt');
  await seen().toEqual(['first/own', 'full/own', 'neighbour/own', 'neighbour/spoilt']);
  expect(NAMESPACES.map((name) => informer.whyUnread(name))).toEqual([undefined, undefined, expect.stringContaining('kubectl -n later get NetworkPolicy'), undefined]);
  expect(warn).toHaveBeenCalledWith(informer.whyUnread('later'), expect.objectContaining({ code: 'Unreadable' }));

  await mend('later');
  await mend('neighbour');
  await seen().toEqual(NAMESPACES.map((name) => `${name}/own`));
  expect([informer.whyUnread('later'), told]).toEqual([undefined, ['later', 'later']]);
}, 90_000);

it('a list finds such namespaces on each of its pages, and fails where none may be left out', async () => {
  await Promise.all(Array.from({ length: PAGE }, (_, number) => create('full', `one-${number}`)));
  for (const namespace of ['first', 'later']) await spoil(namespace);
  const { items, unread } = await readableList({ api, resource, skipsUnreadable: true }, ['neighbour'], (item) => item);
  expect([items.length, unread]).toEqual([PAGE + 2, ['first', 'later']]);
  await expect(readableList({ api, resource }, [], (item) => item)).rejects.toSatisfy(isUnreadable);
});
