import { expect, it } from 'vitest';
import { withLimitRanges, type LimitRangeLike } from './limitRanges.js';

const range = (item: object): LimitRangeLike => ({ spec: { limits: [{ type: 'Container', ...item }] } });
const given = (resources: object, ...ranges: LimitRangeLike[]) => withLimitRanges({ containers: [{ name: 'app', resources }] }, ranges).containers![0]!.resources!;

it('a container’s own amounts count first, then those of the first LimitRange that has any', () => {
  const ranges = [range({ default: { memory: '1Gi' }, defaultRequest: { cpu: '1' } }), range({ max: { memory: '2Gi', 'ephemeral-storage': '3Gi' } })];
  expect(given({ limits: { cpu: '4' } }, ...ranges)).toEqual({ limits: { cpu: '4', memory: '1Gi', 'ephemeral-storage': '3Gi' }, requests: { cpu: '4', memory: '1Gi', 'ephemeral-storage': '3Gi' } });
});

it('neither a huge LimitRange nor a text in the place of limits is copied into each container', () => {
  const huge = range({ default: Object.fromEntries(Array.from({ length: 20_000 }, (_, index) => [`example.com/r${index}`, '1'])) });
  expect(Object.keys(given({}, huge).limits!)).toHaveLength(128);
  expect(given({ limits: 'text' }, huge)).toEqual({ limits: 'text' });
});
