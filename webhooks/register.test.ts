// What the API server is told to ask: everything the registry checks, failing closed, with no exemption but by name.
import { describe, expect, it } from 'vitest';
import type { KubeApi } from '../kube/kubeApi.js';
import { KubeError } from '../kube/kubeError.js';
import { hostOf, register, unitedAuthorities, watchedConfigurations, webhookConfigurations } from './register.js';
import { tamperedHooks, type Hooked } from './tamperedHooks.js';
import { makeAuthority } from './tls/selfMade.js';
import { registry } from './registry.js';

interface Hook {
  name: string;
  failurePolicy: string;
  rules: { apiGroups: string[]; resources: string[]; operations: string[]; scope: string }[];
  namespaceSelector: unknown;
  objectSelector?: unknown;
  matchConditions?: unknown;
}
const configurations = webhookConfigurations({ at: 'https://127.0.0.1:21443', authority: 'PEM' }) as unknown as { kind: string; webhooks: Hook[] }[];
const THERE = 'control-plane.enc.metanode.io';
const hooks = configurations.flatMap(({ webhooks }) => webhooks).filter(({ name }) => name !== THERE);
const there = configurations.flatMap(({ webhooks }) => webhooks).find(({ name }) => name === THERE)!;

describe('webhookConfigurations', () => {
  it('fail closed (but for what must be there before them, and what is done when something is wrong), within 10 s, without effects of dry runs', () => {
    for (const hook of hooks)
      expect(hook).toMatchObject({
        failurePolicy: ['definitions.enc.metanode.io', 'evictions.enc.metanode.io'].includes(hook.name) ? 'Ignore' : 'Fail',
        timeoutSeconds: hook.name === 'evictions.enc.metanode.io' ? 3 : 10,
        sideEffects: 'NoneOnDryRun',
        matchPolicy: 'Equivalent',
        clientConfig: { caBundle: Buffer.from('PEM').toString('base64') },
      });
  });

  const byName = (operator: string, ...more: string[]) => ({ matchExpressions: [{ key: 'kubernetes.io/metadata.name', operator, values: ['kube-system', 'enc-system', ...more] }] });

  it('let everything pass on the control plane’s own ground, soon, and on what an administrator adds to it', () => {
    expect(there).toMatchObject({ failurePolicy: 'Ignore', timeoutSeconds: 3, namespaceSelector: byName('In') });
    const all = webhookConfigurations({ at: 'https://127.0.0.1:21443', authority: 'PEM' }, { hostNamespaces: ['calico-system'] }) as unknown as { webhooks: Hook[] }[];
    const selectors = Object.fromEntries(all.flatMap(({ webhooks }) => webhooks).map(({ name, namespaceSelector }) => [name, namespaceSelector]));
    expect(selectors).toMatchObject({ [THERE]: byName('In', 'calico-system'), 'admission.enc.metanode.io': byName('NotIn', 'calico-system'), 'operator.enc.metanode.io': {} });
  });

  it('except namespaces by name only, and identities only where a kubelet and the control plane report what runs', () => {
    for (const { name, namespaceSelector, objectSelector, matchConditions } of hooks) {
      expect(namespaceSelector).toEqual(name === 'operator.enc.metanode.io' ? {} : byName('NotIn'));
      expect(objectSelector).toBeUndefined();
      const identities = name === 'status.enc.metanode.io';
      const limited = ['identity', 'admission', 'status', 'definitions', 'erasure', 'flows', 'operator'].map((part) => `${part}.enc.metanode.io`);
      expect(matchConditions === undefined).toBe(!limited.includes(name));
      if (identities) expect(JSON.stringify(matchConditions)).toContain('system:nodes');
      if (name === 'admission.enc.metanode.io')
        expect(matchConditions).toEqual([
          { name: 'not-a-namespace-that-keeps-its-labels', expression: expect.stringMatching(/^!\(request\.resource\.resource == "namespaces" && request\.operation == "UPDATE" && .*labels == oldObject\.metadata\.labels\)$/) as string },
          { name: 'not-a-pod-that-stays-as-it-is', expression: expect.stringMatching(/^!\(\(.*"system:serviceaccount:kube-system:".*\) && request\.resource\.resource == "pods" && !has\(request\.subResource\) && request\.operation == "UPDATE" && object\.spec == oldObject\.spec && /) as string },
          { name: 'not-an-ordinary-volume', expression: expect.stringMatching(/^request\.resource\.resource != "persistentvolumes" \|\| /) as string },
        ]);
    }
  });

  it('are left as they are by AKS, which else has every webhook pass over namespaces with a label that anybody may write', () => {
    expect(configurations).toMatchObject(Array(2).fill({ metadata: { annotations: { 'admissions.enforcer/disabled': 'true' } } }));
  });

  it('name every registered resource and operation once among the validating ones', () => {
    const validating = configurations
      .find(({ kind }) => kind === 'ValidatingWebhookConfiguration')!
      .webhooks.filter(({ name }) => name !== THERE)
      .flatMap(({ name, rules }) => rules.filter(({ resources }) => name !== 'operator.enc.metanode.io' || !['pods', 'pods/status'].includes(resources[0]!)));
    const asked = validating
      .flatMap(({ apiGroups, resources, operations }) => operations.map((operation) => `${apiGroups[0]}/${resources[0]} ${operation}`))
      .sort();
    expect(asked).toEqual(
      registry.flatMap(({ group, resource, operations }) => operations.map((operation) => `${group}/${resource} ${operation}`)).sort(),
    );
    expect(new Set(asked).size).toBe(asked.length);
    expect(asked).toEqual(
      expect.arrayContaining([
        '/pods CREATE',
        '/pods UPDATE',
        '/pods/binding CREATE',
        '/bindings CREATE',
        '/pods/ephemeralcontainers UPDATE',
        '/pods/resize UPDATE',
        '/pods/dynamic UPDATE',
        '/namespaces UPDATE',
        '/namespaces/status UPDATE',
        '/namespaces/finalize UPDATE',
        '/pods/status UPDATE',
        '/pods/eviction CREATE',
        '/pods/exec CONNECT',
        '/pods/attach CONNECT',
        '/pods/portforward CONNECT',
        '/pods/proxy CONNECT',
        '/services/proxy CONNECT',
        '/nodes/proxy CONNECT',
        'apiextensions.k8s.io/customresourcedefinitions DELETE',
      ]),
    );
  });

  it('mutate pods when they are created, and again when others changed them', () => {
    const mutating = configurations.find(({ kind }) => kind === 'MutatingWebhookConfiguration')!.webhooks;
    expect(mutating).toMatchObject([{ reinvocationPolicy: 'IfNeeded', rules: [{ resources: ['pods'], operations: ['CREATE'] }] }]);
  });
});

describe('behind a Service', () => {
  const at = { namespace: 'enc-system', name: 'mainnet-webhooks', port: 443 };

  it('names the Service with the path, and no url', () => {
    const all = webhookConfigurations({ at, authority: 'PEM' }) as unknown as { webhooks: { clientConfig: object }[] }[];
    const paths = all.flatMap(({ webhooks }) => webhooks.map(({ clientConfig }) => (clientConfig as { service: { path: string } }).service.path));
    expect(new Set(paths)).toEqual(new Set(['/mutate', '/validate']));
    expect(all.flatMap(({ webhooks }) => webhooks.map(({ clientConfig }) => clientConfig))).toEqual(
      paths.map((path) => ({ service: { ...at, path }, caBundle: Buffer.from('PEM').toString('base64') })),
    );
    expect(hostOf(at)).toBe('mainnet-webhooks.enc-system.svc');
  });

  it('does not take another replica’s authority for tampering, but another Service', () => {
    const reachable = { at, authority: 'PEM' };
    const live = webhookConfigurations({ at, authority: 'PEM and another' });
    const elsewhere = webhookConfigurations({ at: { ...at, name: 'other' }, authority: 'PEM' });
    for (const [index, wanted] of watchedConfigurations(reachable, {}).entries()) {
      expect(tamperedHooks(wanted, live[index] as Hooked)).toEqual([]);
      expect(tamperedHooks(wanted, elsewhere[index] as Hooked)).toEqual(wanted.webhooks!.map(({ name }) => name));
    }
  });

  it('sees the one hook whose bundle has its authority no more, or not so that it can be read', async () => {
    const now = new Date();
    const [mine, other] = await Promise.all([now, now].map(async (made) => (await makeAuthority(made)).certificate));
    const wanted = watchedConfigurations({ at, authority: mine! }, {}).at(-1)!;
    const live = webhookConfigurations({ at, authority: unitedAuthorities(other!, mine!, now) }).at(-1)!;
    expect(tamperedHooks(wanted, live)).toEqual([]);
    const hook = live.webhooks!.find(({ name }) => name.startsWith('control-plane'))!;
    for (const bundle of ['', other!, `#${mine!}\n`]) {
      Object.assign(hook['clientConfig']!, { caBundle: Buffer.from(bundle).toString('base64') });
      expect(tamperedHooks(wanted, live)).toEqual([hook.name]);
    }
  });

  it('does not miss its authority once that has ended, when the other replicas take it out', async () => {
    const now = new Date();
    const [mine, other] = await Promise.all([new Date(now.getTime() - 4_000 * 86_400_000), now].map(async (made) => (await makeAuthority(made)).certificate));
    const live = webhookConfigurations({ at, authority: unitedAuthorities(other!, mine!, now) }).at(-1)!;
    expect(tamperedHooks(watchedConfigurations({ at, authority: mine! }, {}, now).at(-1)!, live)).toEqual([]);
  });

  it('has room for every replica again after somebody filled the bundle', async () => {
    const now = new Date();
    const [a, b, later] = await Promise.all([now, now, new Date(now.getTime() + 86_400_000)].map(async (made) => (await makeAuthority(made)).certificate));
    const filled = unitedAuthorities(a!, `${later!}\n`.repeat(63), now);
    expect(unitedAuthorities(a!, unitedAuthorities(b!, filled, now), now)).toBe(unitedAuthorities(a!, b!, now));
  });

  it('keeps the authorities of other replicas while they are valid, whoever writes last', async () => {
    const now = new Date();
    const day = 86_400_000;
    const [mine, other, old] = await Promise.all([now, now, new Date(now.getTime() - 4_000 * day)].map(async (made) => (await makeAuthority(made)).certificate));
    const united = unitedAuthorities(mine!, `${other!}\n${old!}`, now);
    expect(united.match(/BEGIN CERTIFICATE/g)).toHaveLength(2);
    expect(united).not.toContain(old!.trim());
    expect(unitedAuthorities(other!, united, now)).toBe(united);
    expect(unitedAuthorities(mine!, '', now).trim()).toBe(mine!.trim());
    const damaged = '-----BEGIN CERTIFICATE-----\nAAAA\n-----END CERTIFICATE-----\n';
    expect(unitedAuthorities(mine!, `${damaged}${other!}`, now)).toBe(unitedAuthorities(mine!, other!, now));
  });
});

it('puts a configuration right to which somebody added what contradicts it, as another address', async () => {
  const reachable = { at: 'https://127.0.0.1:21443', authority: 'PEM' };
  const objects = new Map(webhookConfigurations(reachable).map((own) => [own.kind as string, own]));
  for (const { webhooks } of objects.values()) webhooks![0]!['clientConfig'] = { service: { namespace: 'default', name: 'lets-all-in' } };
  const kindAt = (path: string) => (path.includes('mutating') ? 'MutatingWebhookConfiguration' : 'ValidatingWebhookConfiguration');
  const api = {
    get: (path: string) => Promise.resolve(objects.get(kindAt(path))),
    // Applied to it, ours would have both.
    patch: () => Promise.reject(new KubeError('Invalid', 422, 'webhooks[0].clientConfig: Required value: exactly one of url or service is required')),
    replace: (path: string, object: Hooked) => Promise.resolve(void objects.set(kindAt(path), object)),
  };
  await register(api as unknown as KubeApi, reachable);
  for (const own of webhookConfigurations(reachable)) expect(objects.get(own.kind)).toEqual(own);
});
