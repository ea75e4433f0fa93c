// What the API server's admission plugin LimitRanger gives a pod's containers, by the LimitRanges of its namespace.
import { withContainers } from './asCreated.js';
import type { ContainerLike, PodSpecLike } from './podLike.js';

type Amounts = Record<string, string | number>;
export interface LimitRangeLike {
  spec?: { limits?: { type?: string; default?: Amounts; defaultRequest?: Amounts; max?: Amounts; min?: Amounts }[] };
}

/** Of all in a namespace, as JSON. Beyond, a template is judged without them; its pods never are. */
export const LIMIT_RANGE_BYTES = 256 * 1024;

/** More kinds of resources than any pod is admitted with. */
const MOST_KINDS = 128;
/** The last counts. */
const merged = (all: readonly (Amounts | undefined)[]): Amounts => Object.fromEntries([...new Map(all.flatMap((amounts) => Object.entries(amounts ?? {})))].slice(0, MOST_KINDS));

export function withLimitRanges(spec: PodSpecLike, ranges: readonly LimitRangeLike[]): PodSpecLike {
  const items = ranges.flatMap((range) => range.spec?.limits ?? []).filter(({ type }) => type === 'Container').toReversed();
  if (items.length === 0) return spec;
  const usualLimits = merged(items.flatMap((item) => [item.max, item.default]));
  const usualRequests = merged(items.flatMap((item) => [item.min, item.max, item.default, item.defaultRequest]));
  return withContainers(spec, (container: ContainerLike): ContainerLike => {
    const { limits = {}, requests = {} } = container.resources ?? {};
    // A template's form is open: what is no map is refused when it is read.
    if (typeof limits !== 'object' || typeof requests !== 'object') return container;
    return { ...container, resources: { limits: { ...usualLimits, ...limits }, requests: { ...usualRequests, ...limits, ...requests } } };
  });
}
