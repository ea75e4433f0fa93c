// No pod is bound before the NetworkPolicy that limits it is written.
import { describe, expect, it } from 'vitest';
import { KubeError } from '../../kube/kubeError.js';
import type { Pod } from '../../kube/kubeObject.js';
import { aPolicySet, aTrafficRule, NOON, someFacts } from '../../policy/testing/builders.js';
import { start } from '../testing/networkStand.js';

describe('a pod that is to be bound', () => {
  const admitted = { first: someFacts({ time: NOON }), second: someFacts({ time: NOON }), open: someFacts({ time: NOON, data: { classification: 'Public' } }) };
  function stand() {
    const started = start(undefined, admitted);
    const isReady = (uid: string) => {
      const pod = { metadata: { uid, name: uid, namespace: 'payments' }, spec: {} } as unknown as Pod;
      started.running.put(pod);
      return started.reconciler.isReadyFor(pod);
    };
    return { ...started, isReady, pass: () => started.reconciler.reconcile('payments') };
  }

  it('waits for its NetworkPolicy; the next of its kind does not', async () => {
    const { isReady, pass, gated, policies } = stand();
    expect([await isReady('first'), gated]).toEqual([false, { passes: ['payments'], woken: [] }]);
    await pass();
    expect([[...policies.keys()], gated.woken]).toEqual([['payments/enc-flows-restricted-eu'], ['first']]);
    expect([await isReady('first'), await isReady('second'), gated.passes]).toEqual([true, true, ['payments']]);
  });

  it('waits while its namespace’s labels, or its EncCluster, have not been heard of', async () => {
    const [labels, cluster] = [stand(), stand()];
    labels.namespaces.set('payments', { 'enc.metanode.io/enforced': 'not yet' });
    cluster.inForce.set = aPolicySet({ clusters: [] });
    for (const { isReady } of [labels, cluster]) await expect(isReady('first')).rejects.toThrow('does not see namespace payments enforced');
  });

  it('does not count on a NetworkPolicy that was removed, though the watch still has it', async () => {
    const { isReady, pass, running, policies, watched } = stand();
    await isReady('first');
    await pass();
    watched.policies = new Map(policies);
    running.remove('first');
    await pass();
    expect([policies.size, await isReady('second')]).toEqual([0, false]);
    await pass();
    expect([policies.size, await isReady('second')]).toEqual([1, true]);
  });

  it.each([['answered', false], ['not answered', true]])('nor on what the watch has from before a write that was %s', async (_, isLost) => {
    const { isReady, pass, policies, watched, inForce, api } = stand();
    await isReady('first');
    await pass();
    const specs = (some: typeof policies) => [...some.values()].map(({ spec }) => spec);
    const { patch } = api;
    watched.policies = new Map(policies);
    inForce.set = aPolicySet({ rules: [aTrafficRule('abroad', { light: 'Green', destination: { regions: ['US'] } })] });
    if (isLost) api.patch = (...sent) => patch(...sent).then(() => Promise.reject(new KubeError('Timeout', 0, 'no answer')));
    await (isLost ? expect(pass()).rejects.toThrow('no answer') : pass());
    expect(specs(policies)).not.toEqual(specs(watched.policies));
    [api.patch, inForce.set] = [patch, aPolicySet()];
    await pass();
    expect(specs(policies)).toEqual(specs(watched.policies));
  });

  it('is not held up by a write that was refused, when what is there is wanted again', async () => {
    const { isReady, pass, inForce, api } = stand();
    await isReady('first');
    await pass();
    api.patch = () => Promise.reject(new KubeError('Forbidden', 403, 'no'));
    inForce.set = aPolicySet({ rules: [aTrafficRule('abroad', { light: 'Green', destination: { regions: ['US'] } })] });
    await expect(pass()).rejects.toThrow('no');
    inForce.set = aPolicySet();
    await pass();
    expect(await isReady('first')).toBe(true);
  });

  it('waits again when the policies have changed', async () => {
    const { isReady, pass, inForce } = stand();
    await isReady('first');
    await pass();
    inForce.set = aPolicySet();
    expect(await isReady('second')).toBe(false);
    await pass();
    expect(await isReady('second')).toBe(true);
  });

  it('does not count on a NetworkPolicy that is being removed, for the last of its kind has gone', async () => {
    const { isReady, pass, running, api, policies } = stand();
    await isReady('first');
    await pass();
    running.remove('first');
    const remove = api.delete;
    let meanwhile: boolean | undefined;
    api.delete = async (path) => {
      meanwhile = await isReady('second');
      await remove(path);
    };
    await pass();
    expect([meanwhile, policies.size, await isReady('second')]).toEqual([false, 0, false]);
    await pass();
    expect([policies.size, await isReady('second')]).toEqual([1, true]);
  });

  it('is told why its NetworkPolicy cannot be written, and holds up no pod that needs none', async () => {
    const { isReady, pass, api, gated } = stand();
    const { patch } = api;
    api.patch = () => Promise.reject(new KubeError('Forbidden', 403, 'exceeded quota'));
    await Promise.all([isReady('first'), isReady('open')]);
    await expect(pass()).rejects.toThrow('exceeded quota');
    await expect(isReady('first')).rejects.toThrow(/enc-flows-restricted-eu.*exceeded quota/);
    expect(await isReady('open')).toBe(true);
    api.patch = patch;
    await pass();
    expect([gated.woken, await isReady('first')]).toEqual([['first', 'open', 'first'], true]);
  });
});
