// A template is filled in before anything has counted its containers.
import { expect, it } from 'vitest';
import { asCreated } from './asCreated.js';

it('takes a pod’s limit for its request, unless it or a container asks for that resource', () => {
  const spec = { initContainers: [{ name: 'a', resources: { limits: { memory: '1Gi' } } }], resources: { requests: { a: 1 }, limits: { a: 2, cpu: 4, memory: '2Gi' } } };
  expect(asCreated({ spec }).spec?.resources?.requests).toEqual({ a: 1, cpu: 4 });
});

it('takes a volume without a source for an emptyDir', () =>
  expect(asCreated({ spec: { automountServiceAccountToken: false, volumes: [{ name: 'a' }, { name: 'b', secret: {} }] } }).spec?.volumes).toEqual([{ name: 'a', emptyDir: {} }, { name: 'b', secret: {} }]));

it('looks at a container no more often for many limits than for one', () => {
  const looksFor = (count: number) => {
    let looks = 0;
    const container = { name: 'a', get resources() { return (looks += 1, {}); } };
    asCreated({ spec: { containers: [container], resources: { limits: Object.fromEntries(Array.from({ length: count }, (_, index) => [`r${index}`, 1])) } } });
    return looks;
  };
  expect(looksFor(100)).toBe(looksFor(1));
});
