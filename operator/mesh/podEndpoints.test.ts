import { describe, expect, it } from 'vitest';
import { RUNTIME_LABELS } from '../../api/labels.js';
import type { ServicePort } from '../../kube/kubeObject.js';
import { pod, service, type PodOptions } from '../testing/meshObjects.js';
import { podEndpoints } from './podEndpoints.js';

const LABELS = { app: 'api' };
const urls = (ports?: ServicePort[], pods = [pod(1)], spec = {}) => podEndpoints(service('app=api', ports, spec), LABELS, pods).endpoints.map(({ endpointUrl }) => endpointUrl);
const named = { containers: [{ ports: [{ name: 'web', containerPort: 8080 }, { name: 'dns', containerPort: 53, protocol: 'UDP' }] }] };

describe('pods that serve', () => {
  it.each<[string, PodOptions, boolean]>([
    ['is ready', {}, true],
    ['has more labels', { labels: { app: 'api', tier: 'web' } }, true],
    ['has other labels', { labels: { app: 'other' } }, false],
    ['is not ready', { ready: false }, false],
    ['is on its way out', { deletionTimestamp: '2026-01-01T00:00:00Z' }, false],
    ['is cut off', { labels: { app: 'api', [RUNTIME_LABELS.cut]: 'true' } }, false],
    ['has no address yet', { ips: [] }, false],
  ])('one that %s', (_name, options, serves) => expect(urls(undefined, [pod(1, options)])).toEqual(serves ? ['http://10.0.0.1:8080'] : []));

  it('at the first port of a name, which a sidecar may have too', () => {
    const sidecar = { restartPolicy: 'Always', ports: [{ name: 'web', containerPort: 9090 }] };
    expect(urls([{ port: 80, targetPort: 'web' }], [pod(1, { containers: [...named.containers, sidecar], initContainers: [sidecar] })])).toEqual(['tcp://10.0.0.1:8080']);
  });
  it('are in the order of their names, each for every port', () => {
    const ports = [{ name: 'http', port: 80, targetPort: 8080 }, { name: 'db', port: 5432 }];
    expect(urls(ports, [pod(2), pod(1)])).toEqual(['http://10.0.0.1:8080', 'http://10.0.0.2:8080', 'tcp://10.0.0.1:5432', 'tcp://10.0.0.2:5432']);
  });
  it('are as many as the ledger takes, each with all of its ports', () => {
    const ports = [{ name: 'http', port: 80 }, { name: 'db', port: 5432 }];
    const many = Array.from({ length: 130 }, (_, index) => pod(100 + index));
    const { endpoints, faults } = podEndpoints(service('app=api', ports), LABELS, many);
    expect([endpoints.length, endpoints.at(-1)?.endpointUrl, faults]).toEqual([256, 'tcp://10.0.0.227:5432', [{ code: 'TooMany', message: expect.stringContaining('2 of 130 ready pods get no calls') as string }]]);
  });
  it('have addresses of the families that the Service has', () => {
    const both = [pod(1, { ips: ['10.0.0.1', 'fd00::1'] })];
    expect(urls(undefined, both)).toEqual(['http://10.0.0.1:8080', 'http://[fd00::1]:8080']);
    expect(urls(undefined, both, { ipFamilies: ['IPv6'] })).toEqual(['http://[fd00::1]:8080']);
  });
});

describe('a port', () => {
  it.each<[string, ServicePort, string]>([
    ['without a name', { port: 80 }, 'tcp://10.0.0.1:80'],
    ['called https-admin', { name: 'https-admin', port: 443 }, 'https://10.0.0.1:443'],
    ['called httpd, which says nothing', { name: 'httpd', port: 80 }, 'tcp://10.0.0.1:80'],
    ['whose appProtocol says more than its name', { name: 'http', appProtocol: 'kubernetes.io/h2c', port: 80 }, 'tcp://10.0.0.1:80'],
    ['by the name of a container’s port', { name: 'http', port: 80, targetPort: 'web' }, 'http://10.0.0.1:8080'],
  ])('%s', (_name, port, url) => expect(urls([port], [pod(1, named)])).toEqual([url]));

  it('of a sidecar is found by its name', () => {
    expect(urls([{ port: 80, targetPort: 'web' }], [pod(1, { initContainers: [{ restartPolicy: 'Always', ...named.containers[0] }] })])).toEqual(['tcp://10.0.0.1:8080']);
    expect(urls([{ port: 80, targetPort: 'web' }], [pod(1, { initContainers: named.containers })])).toEqual([]);
  });

  it.each<[string, ServicePort, string]>([
    ['no container names', { port: 80, targetPort: 'http' }, 'spec.ports[0].targetPort is "http", which no container of pod api-1 names: use web, the number of its port'],
    ['is no TCP', { port: 53, protocol: 'UDP' }, 'spec.ports[0].protocol is UDP'],
  ])('that %s is told of, and others go on', (_name, port, message) => {
    const { endpoints, faults } = podEndpoints(service('app=api', [port, { name: 'http', port: 80 }]), LABELS, [pod(1, named)]);
    expect(faults).toEqual([{ code: 'BadPort', message: expect.stringContaining(message) as string }]);
    expect(endpoints.map(({ endpointUrl }) => endpointUrl)).toEqual(['http://10.0.0.1:80']);
  });
});
