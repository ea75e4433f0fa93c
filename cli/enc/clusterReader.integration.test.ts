import path from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { startControlPlane } from '../../e2e/cluster/controlPlane.js';
import { openCluster } from './clusterReader.js';
import { temporaryFolder } from './testing/temporaryFolder.js';

describe('openCluster', () => {
  let plane: Awaited<ReturnType<typeof startControlPlane>>;
  beforeAll(async () => {
    plane = await startControlPlane();
  });
  afterAll(() => plane?.stop());

  it('reads objects and lists with the kubeconfig\'s credentials, and says when there is none', async () => {
    const cluster = openCluster(plane.kubeconfig);
    expect(cluster.namespace).toBe('default');
    expect(await cluster.get('/api/v1/namespaces/kube-system')).toMatchObject({ kind: 'Namespace', metadata: { name: 'kube-system' } });
    expect(await cluster.get('/api/v1/namespaces/default/pods?labelSelector=a%3Db')).toMatchObject({ kind: 'PodList', items: [] });
    expect(await cluster.get('/api/v1/namespaces/none')).toBeUndefined();
  });

  it('says what the API server says when it refuses', async () => {
    const cluster = openCluster(plane.kubeconfig);
    await expect(cluster.get('/api/v1/pods?labelSelector=%21%21')).rejects.toMatchObject({ exitCode: 2, message: expect.stringMatching(/refused .*unable to parse/) as string });
  });

  it.each([
    ['a file that is no kubeconfig', { config: 'hello: [' }, /--kubeconfig .*config: this is no kubeconfig/],
    ['an empty file', { config: '' }, /no current cluster/],
    ['a kubeconfig that names no cluster', { config: { apiVersion: 'v1', kind: 'Config', clusters: [], users: [], contexts: [] } }, /no current cluster/],
  ])('refuses %s', (_name, files, message) => {
    expect(() => openCluster(path.join(temporaryFolder(files), 'config'))).toThrow(message);
  });

  const kubeconfigOf = (server: string) => ({
    apiVersion: 'v1', kind: 'Config', clusters: [{ name: 'c', cluster: { server } }], users: [{ name: 'u', user: {} }],
    contexts: [{ name: 'x', context: { cluster: 'c', user: 'u', namespace: 'shop' } }], 'current-context': 'x',
  });

  const fileOf = (server: string) => path.join(temporaryFolder({ config: kubeconfigOf(server) }), 'config');

  it('says that nobody answers', async () => {
    const cluster = openCluster(fileOf('https://127.0.0.1:1'));
    expect(cluster.namespace).toBe('shop');
    await expect(cluster.get('/api')).rejects.toMatchObject({ exitCode: 2, message: expect.stringMatching(/127\.0\.0\.1:1 does not answer .*ECONNREFUSED/) as string });
  });
  it('takes another context than the current one, or says which there are', () => {
    const one = kubeconfigOf('https://127.0.0.1:1');
    const config = { ...one, clusters: [...one.clusters, { name: 'd', cluster: { server: 'https://127.0.0.1:2' } }], contexts: [...one.contexts, { name: 'y', context: { cluster: 'd', user: 'u', namespace: 'lab' } }] };
    const file = path.join(temporaryFolder({ config }), 'config');
    expect(openCluster(file, 'y')).toMatchObject({ server: 'https://127.0.0.1:2', namespace: 'lab' });
    expect(() => openCluster(file, 'z')).toThrow(/^--context z: .* has no such context; it has x, y$/);
  });
  it('refuses to send credentials in the clear', () => expect(() => openCluster(fileOf('http://127.0.0.1:1'))).toThrow(/--kubeconfig .*http:\/\/127\.0\.0\.1:1 is not reached by https/));
});
