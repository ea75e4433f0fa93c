// The API server reads what is applied as YAML: texts of a tenant's arrive as they are, whatever characters they have.
import { afterAll, beforeAll, expect, it } from 'vitest';
import { startControlPlane, type ControlPlane } from '../e2e/cluster/controlPlane.js';
import type { KubeApi } from './kubeApi.js';
import { kubeApiFromFile } from './kubeApiFromFile.js';
import { RESOURCES, type ConfigMap } from './kubeObject.js';
import { serverSideApply } from './serverSideApply.js';

let plane: ControlPlane;
let api: KubeApi;

beforeAll(async () => {
  plane = await startControlPlane();
  api = kubeApiFromFile(plane.kubeconfig);
  await api.create(RESOURCES.Namespace.collection, { metadata: { name: 'texts' } });
});
afterAll(async () => {
  api?.close();
  await plane?.stop();
});

async function applied(text: string): Promise<string | undefined> {
  const object = { apiVersion: 'v1', kind: 'ConfigMap', metadata: { name: 'text', namespace: 'texts' }, data: { text } };
  return (await serverSideApply<ConfigMap>(api, RESOURCES.ConfigMap, object)).data?.['text'];
}

it('every character of the basic plane, and one beyond', async () => {
  const all = Array.from({ length: 0x1_0000 }, (_, code) => String.fromCharCode(code)).filter((character) => !/\p{Surrogate}/u.test(character));
  const text = `${all.join('')}😀`;
  expect((await applied(text)) === text).toBe(true);
});

it.each(['a \u0085--- b', 'a \u2028 b', String.raw`\ud800 \\ud800 \\\u007f`])('%j', async (text) => expect(await applied(text)).toBe(text));

it('half a character, which a cut can leave, is replaced', async () => expect(await applied('a\ud83d')).toBe('a\ufffd'));
