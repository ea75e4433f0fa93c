// What the API server's admission plugin LimitRanger gives a pod's containers, by the LimitRanges of its namespace.
import { withContainers } from './asCreated.js';
import type { ContainerLike, PodSpecLike } from './podLike.js';

type Amounts = Record<string, string | number>;
export interface LimitRangeLike {
  spec?: { limits?: { type?: string; default?: Amounts; defaultRequest?: Amounts; max?: Amounts; min?: Amounts }[] };
}

export function withLimitRanges(spec: PodSpecLike, ranges: readonly LimitRangeLike[]): PodSpecLike {
  const items = ranges.flatMap((range) => range.spec?.limits ?? []);
  const filled = (container: ContainerLike): ContainerLike =>
    items.filter(({ type }) => type === 'Container').reduce((given, item) => {
      const { limits, requests } = given.resources ?? {};
      const usual = { ...item.max, ...item.default };
      return { ...given, resources: { limits: { ...usual, ...limits }, requests: { ...item.min, ...usual, ...item.defaultRequest, ...limits, ...requests } } };
    }, container);
  return withContainers(spec, filled);
}
