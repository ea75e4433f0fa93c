import { expect, it } from 'vitest';
import { SCHEDULER_NAME } from '../../api/labels.js';
import type { PodSpecLike } from './podLike.js';
import { readTemplate } from './readTemplate.js';

const read = (spec: object, container: object = {}) => readTemplate({ spec: { schedulerName: SCHEDULER_NAME, containers: [{ name: 'a', image: 'i', ...container }], ...spec } as PodSpecLike }, []);

it.each<[object, object, string]>([
  [{ volumes: ['data'] }, {}, 'volumes[0] is "data", where a pod has a map'],
  [{ volumes: { name: 'data' } }, {}, 'volumes is {"name":"data"}, where a pod has a list'],
  [{ tolerations: [null] }, {}, 'tolerations[0] is null, where a pod has a map'],
  [{ securityContext: 'restricted' }, {}, 'securityContext is "restricted", where a pod has a map'],
  [{ overhead: [1] }, {}, 'overhead is [1], where a pod has a map'],
  [{ topologySpreadConstraints: [{ labelSelector: { matchLabels: 'app=a' } }] }, {}, 'topologySpreadConstraints[0].labelSelector.matchLabels is "app=a", where a pod has a map'],
  [{ volumes: [{ image: { reference: [['i']] } }] }, {}, 'volumes[0].image.reference is [["i"]], where a pod has one text or number'],
  [{}, { resources: { limits: '1Gi' } }, 'containers[0].resources.limits is "1Gi", where a pod has a map'],
  [{}, { securityContext: { capabilities: { drop: 'ALL' } } }, 'containers[0].securityContext.capabilities.drop is "ALL", where a pod has a list'],
])('names what has another form in %j %j', (spec, container, fault) => {
  expect(read(spec, container)).toMatchObject({ pod: null, guards: [{ name: 'InvalidField', message: `spec.template.spec.${fault}` }] });
});

it('refuses a number where a text belongs, and reads a pod that is in form', () => {
  expect(read({}, { securityContext: { capabilities: { add: [1] } } }).guards).toMatchObject([{ name: 'InvalidField' }]);
  expect(read({ volumes: [{ name: 'data', emptyDir: {} }], unknown: 'member' })).toMatchObject({ pod: { images: ['i'] }, guards: [] });
});

it('names only some of the ways into the node', () => {
  const [{ message } = { message: '' }] = read({}, { securityContext: { capabilities: { add: Array<string>(1_000).fill('ALL') } } }).guards;
  expect([message.split('capability ALL').length - 1, message.includes(' and more')]).toEqual([16, true]);
});

it('looks no further into a pod with more selectors than are recorded', () => {
  const nodeSelector = Object.fromEntries(Array.from({ length: 5_000 }, (_, index) => [`k${index}`, '']));
  expect(read({ nodeSelector, nodeName: 'preset' }).guards).toMatchObject([{ name: 'TooLarge', message: expect.stringContaining('spec.nodeSelector has 5000 entries') as string }]);
});
