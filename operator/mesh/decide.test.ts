import { describe, expect, it } from 'vitest';
import type { Resolved } from '../resolver/serviceTable.js';
import { pod, service } from '../testing/meshObjects.js';
import { decide, type MeshFacts } from './decide.js';
import { changedSlices, slicesOf } from './endpointSlices.js';

const url = (host: number, port = 8080) => `http://10.0.0.${host}:${port}`;
const healthy = (...urls: string[]): Resolved => ({ serviceId: 'payments/api', height: 7, targets: urls.map((one) => ({ url: one, nodeId: 'eu-1', weight: 1 })) });
const START = Date.parse('2026-01-01T00:00:00Z');
const facts = (changes: Partial<MeshFacts>): MeshFacts => ({ service: service('app=api'), pods: [pod(1), pod(2)], decided: undefined, believed: new Set(['eu-1']), present: [], isCommitted: () => true, now: START, ...changes });
const served = (changes: Partial<MeshFacts>) => decide(facts(changes)).targets.map(({ address, port }) => `${address}:${port}`);
const codes = (changes: Partial<MeshFacts>) => decide(facts(changes)).faults.map(({ code }) => code);
const both = slicesOf(service('app=api'), decide(facts({ decided: healthy(url(1), url(2)) })).targets);

describe('calls go to', () => {
  it.each<[string, Partial<MeshFacts>, string[]]>([
    ['nobody before the chain has decided', {}, []],
    ['pods that the chain found healthy', { decided: healthy(url(1), url(2)) }, ['10.0.0.1:8080', '10.0.0.2:8080']],
    ['no pod that the chain takes them from', { decided: healthy(url(2)), present: both }, ['10.0.0.2:8080']],
    ['no pod that went, whatever the chain has', { decided: healthy(url(1), url(2)), pods: [pod(2)], present: both }, ['10.0.0.2:8080']],
    ['no address that is no pod of the Service', { decided: healthy(url(1), url(9)) }, ['10.0.0.1:8080']],
    ['those who had them where nobody answers any more', { decided: healthy(), present: both }, ['10.0.0.1:8080', '10.0.0.2:8080']],
    ['nobody new where nobody answers', { decided: healthy(), present: both, pods: [pod(2), pod(3)] }, ['10.0.0.2:8080']],
    ['nobody by the chain where nobody asked it', { service: service(undefined), decided: healthy(url(1)) }, []],
    ['nobody while the Service says it wrongly', { service: service('app'), decided: healthy(url(1)) }, []],
  ])('%s', (_name, changes, expected) => expect(served(changes)).toEqual(expected));

  it('pods on their way out, only while no other is measured', () => {
    const leaving = pod(1, { deletionTimestamp: '2026-01-01T00:00:01Z' });
    const conditions = (changes: Partial<MeshFacts>) => slicesOf(service('app=api'), decide(facts({ present: both, ...changes })).targets).flatMap(({ endpoints }) => endpoints!.map((one) => [one.addresses[0], one.conditions]));
    expect(conditions({ pods: [leaving, pod(3)], decided: healthy() })).toEqual([['10.0.0.1', { ready: false, serving: true, terminating: true }]]);
    expect(conditions({ pods: [leaving, pod(3)], decided: healthy(url(3)) })).toEqual([['10.0.0.3', { ready: true, serving: true, terminating: false }]]);
    expect(served({ pods: [{ ...leaving, status: {} }, pod(3)], decided: healthy(), present: both })).toEqual([]);
  });

  it.each(['internalTrafficPolicy', 'externalTrafficPolicy'])('with %s Local, those on their way out while no other on their node is measured', (policy) => {
    const beside = (nodeName: string) =>
      served({ service: service('app=api', undefined, { [policy]: 'Local' }), pods: [pod(1, { deletionTimestamp: 'now' }), pod(3, { nodeName })], decided: healthy(url(3)), present: both });
    expect([beside('eu-1'), beside('eu-2')]).toEqual([['10.0.0.3:8080'], ['10.0.0.3:8080', '10.0.0.1:8080']]);
  });

  it.each(['127.0.0.1', '169.254.1.1', '0.0.0.0', '[::1]', '[fe80::1]', '[::ffff:10.0.0.2]'])('not to %s, for which Kubernetes would refuse the others too', (host) => {
    const given = { service: service('ledger'), decided: healthy(`tcp://${host}:9000`, 'tcp://192.0.2.1:9000', 'tcp://[2001:db8::1]:9000') };
    expect([decide(facts(given)).targets.map(({ address }) => address), codes(given)]).toEqual([['192.0.2.1', '2001:db8::1'], ['NoCalls']]);
  });

  describe('in each family by itself', () => {
    const dual = (host: number, changes = {}) => {
      const { status, ...rest } = pod(host, changes);
      return { ...rest, status: { ...status, podIPs: [{ ip: `10.0.0.${host}` }, { ip: `fd00::${host}` }] } };
    };
    const present = slicesOf(service('app=api'), decide(facts({ pods: [dual(1)], decided: healthy(url(1), 'http://[fd00::1]:8080') })).targets);

    it('those who had them where nobody answers any more', () => {
      const given = { pods: [dual(1)], decided: healthy(url(1)), present };
      expect([served(given), codes(given)]).toEqual([['10.0.0.1:8080', 'fd00::1:8080'], ['NobodyAnswers']]);
    });

    it('those on their way out while no other is measured', () => {
      expect(served({ pods: [dual(1, { deletionTimestamp: 'now' }), dual(3)], decided: healthy(url(3)), present })).toEqual(['10.0.0.3:8080', 'fd00::1:8080']);
    });

    it('what agents announced, if the Service has it', () => {
      const given = { service: service('ledger', undefined, { ipFamilies: ['IPv4'] }), decided: healthy('tcp://192.0.2.1:9000', 'tcp://[2001:db8::1]:9000') };
      expect(served(given)).toEqual(['192.0.2.1:9000']);
      expect(decide(facts(given)).faults).toEqual([{ code: 'NoCalls', message: expect.stringContaining('no IPv6 address; set spec.ipFamilyPolicy') as string }]);
    });
  });

  it('what agents announced, in the same order whichever answers fastest', () => {
    const urls = ['tcp://192.0.2.1:9000', 'tcp://192.0.2.2:9000'];
    expect([urls, urls.toReversed()].map((order) => decide(facts({ service: service('ledger'), decided: healthy(...order) })).targets.map(({ address }) => address))).toEqual([['192.0.2.1', '192.0.2.2'], ['192.0.2.1', '192.0.2.2']]);
  });

  it('not to a node whose name Kubernetes would refuse', () => {
    const decided = { ...healthy(), targets: [{ url: 'tcp://192.0.2.1:9000', nodeId: 'a..b', weight: 1_000 }] };
    expect(decide(facts({ service: service('ledger'), decided, believed: new Set(['a..b']) }))).toMatchObject({ targets: [], faults: [{ code: 'NoCalls' }] });
  });

  it('what agents announced, at the port that has its number', () => {
    const announced = healthy('tcp://192.0.2.1:9000', 'http://192.0.2.1:8080', 'http://db.example:8080');
    const ports = [{ name: 'http', port: 80, targetPort: 8080 }, { name: 'db', port: 9000 }];
    const { targets, faults } = decide(facts({ service: service('ledger', ports), decided: announced }));
    expect(targets.map(({ port, servicePort }) => [port, servicePort.name])).toEqual([[8080, 'http'], [9000, 'db']]);
    expect(faults.map(({ message }) => message)).toEqual([expect.stringContaining('http://db.example:8080 gets no calls')]);
    expect(codes({ service: service('ledger', [ports[0]!, { name: 'x', port: 1 }]), decided: healthy('tcp://192.0.2.1:9000') })).toEqual(['BadPort']);
    expect(served({ service: service('ledger'), decided: healthy('tcp://192.0.2.1:9000') })).toEqual(['192.0.2.1:9000']);
    expect(codes({ service: service('ledger'), decided: healthy('tcp://192.0.2.1:99999') })).toEqual(['NoCalls']);
    const others = decide(facts({ service: service('ledger'), decided: healthy('tcp://192.0.2.1:9000'), believed: new Set() }));
    expect(others).toMatchObject({ targets: [], faults: [{ message: expect.stringContaining('node eu-1 is of an account whose endpoints do not count here') as string }] });
  });
});

describe('who looks after the Service is told', () => {
  const later = START + 10_000;
  it('of a ready pod that gets no calls, when it had time to get some', () => {
    expect(decide(facts({ decided: healthy(url(1)), now: START + 4_000 }))).toMatchObject({ faults: [], againMs: 6_000 });
    const { faults, againMs } = decide(facts({ decided: healthy(url(1)), now: later }));
    expect([faults, againMs]).toEqual([[{ code: 'NoCalls', message: expect.stringContaining(`pod api-2 is ready and gets no calls: the node agent finds nothing that answers at ${url(2)}`) as string }], undefined]);
  });
  it('of a node that is not committed', () => {
    expect(decide(facts({ now: later, isCommitted: () => false })).faults[0]?.message).toContain('its node eu-1 is not committed');
  });
  it('that no pod has the labels, when one could have been made since', () => {
    const misspelt = { service: { ...service('app=apu') } };
    misspelt.service.metadata = { ...misspelt.service.metadata, creationTimestamp: '2026-01-01T00:00:00Z' };
    expect(decide(facts({ ...misspelt, now: START + 4_000 }))).toEqual({ targets: [], faults: [], againMs: 6_000 });
    expect(decide(facts({ ...misspelt, now: later })).faults).toEqual([{ code: 'NoPods', message: 'no pod in namespace payments has the labels app=apu, which metadata.annotations[enc.metanode.io/endpoints] names' }]);
  });
  it('that nobody answers, and that calls go on', () => {
    expect(codes({ decided: healthy(), present: both, now: later })).toEqual(['NobodyAnswers']);
  });
});

describe('EndpointSlices', () => {
  it('are one for each port and family, and called as the Service calls its port', () => {
    const ports = [{ name: 'http', port: 80, targetPort: 8080 }, { name: 'admin', port: 81, appProtocol: 'http' }];
    const object = service('app=api', ports, { clusterIP: 'None' });
    const pods = [pod(1, { ips: ['10.0.0.1', 'fd00::1'] }), pod(2)];
    const decided = healthy(url(1), url(2), 'http://[fd00::1]:8080', url(1, 81));
    const slices = slicesOf(object, decide(facts({ service: object, pods, decided })).targets);
    expect(slices.map(({ metadata, endpoints, ports: one }) => [metadata.name, endpoints!.flatMap(({ addresses }) => addresses), ...one!])).toEqual([
      ['api-enc-ipv4-http-8080', ['10.0.0.1', '10.0.0.2'], { name: 'http', port: 8080, protocol: 'TCP' }],
      ['api-enc-ipv6-http-8080', ['fd00::1'], { name: 'http', port: 8080, protocol: 'TCP' }],
      ['api-enc-ipv4-admin-81', ['10.0.0.1'], { name: 'admin', port: 81, protocol: 'TCP', appProtocol: 'http' }],
    ]);
    expect(slices[0]!.metadata).toMatchObject({
      labels: { 'kubernetes.io/service-name': 'api', 'service.kubernetes.io/headless': '' },
      ownerReferences: [{ kind: 'Service', name: 'api', uid: 'service-uid' }],
    });
  });
  it('name the pods of a StatefulSet, so that each is found by DNS', () => {
    const named = pod(1);
    Object.assign(named.spec, { hostname: 'api-1', subdomain: 'api' });
    const [slice] = slicesOf(service('app=api'), decide(facts({ pods: [named, pod(2)], decided: healthy(url(1), url(2)) })).targets);
    expect(slice!.endpoints!.map(({ hostname }) => hostname)).toEqual(['api-1', undefined]);
  });
  it('are applied when they differ, and emptied when nobody serves there any more', () => {
    expect(changedSlices(both, both)).toEqual([]);
    expect(changedSlices([], both)).toMatchObject([{ metadata: { name: 'api-enc-ipv4-http-8080', ownerReferences: [{ name: 'api' }] }, endpoints: [], ports: [] }]);
    expect(changedSlices([], both.map((slice) => ({ ...slice, endpoints: null })))).toEqual([]);
  });
});
