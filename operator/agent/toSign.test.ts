import { describe, expect, it, vi } from 'vitest';
import type { KubeApi } from '../../kube/kubeApi.js';
import type { ConfigMap } from '../../kube/kubeObject.js';
import { configMapOf } from './config.js';
import type { WantedEndpoint } from './endpointPlan.js';
import { toSignOn, ToSignReconciler } from './toSign.js';

const PLACE = { namespace: 'enc-system', name: 'endpoints' };
const endpoint = (host: number, nodeId: string): WantedEndpoint => ({ serviceId: 'payments/api', nodeId, endpointUrl: `http://10.0.0.${host}:80`, capabilities: [] });

describe('what nodes are asked to sign', () => {
  it('is written when it changes and everything is known, and each finds its own', async () => {
    const written: ConfigMap[] = [];
    const api = { patch: (_path: string, _type: string, body: ConfigMap) => Promise.resolve(written.push(body)) } as unknown as KubeApi;
    let wanted = { wanted: [] as WantedEndpoint[], complete: false };
    const reconciler = new ToSignReconciler({ api, place: PLACE, wanted: () => wanted });
    expect(await reconciler.reconcile()).toHaveProperty('quiet');
    wanted = { wanted: [endpoint(1, 'eu-1'), endpoint(2, 'eu-2'), endpoint(3, 'eu-1')], complete: true };
    expect(await reconciler.reconcile()).not.toHaveProperty('quiet');
    expect(await reconciler.reconcile()).toHaveProperty('quiet');
    expect(written).toMatchObject([{ metadata: PLACE }]);
    expect(toSignOn('eu-1', written[0]!)).toEqual([endpoint(1, 'eu-1'), endpoint(3, 'eu-1')]);
    expect(toSignOn('eu-3', written[0]!)).toEqual([]);
  });
  it('is written again after a write whose answer was lost, though it is as it was before', async () => {
    const patch = vi.fn().mockResolvedValueOnce({}).mockRejectedValueOnce(new Error('lost')).mockResolvedValue({});
    const wanted = [endpoint(1, 'eu-1')];
    const reconciler = new ToSignReconciler({ api: { patch } as unknown as KubeApi, place: PLACE, wanted: () => ({ wanted, complete: true }) });
    await reconciler.reconcile();
    const left = wanted.pop()!;
    await expect(reconciler.reconcile()).rejects.toThrow('lost');
    wanted.push(left);
    await reconciler.reconcile();
    expect(patch).toHaveBeenCalledTimes(3);
  });
  it('is never of another node than the one that is asked', () => {
    expect(toSignOn('eu-1', { metadata: PLACE, data: { 'eu-1': JSON.stringify([endpoint(1, 'eu-2')]) } })).toEqual([]);
  });
  it.each(['enc-system', '/endpoints', 'a/b/c'])('is in no ConfigMap called %s', (text) => expect(() => configMapOf(text)).toThrow('namespace/name'));
  it('is in the one that is named', () => expect(configMapOf('enc-system/endpoints')).toEqual(PLACE));
});
