// One try: a value for each member that is read. The facts that it stands for, and how a warning words it.
import { NO_DATA, NO_FLOW, NO_POD, type ExpressionInput } from '../expressionVariables.js';
import type { ContainerFacts, DataFacts, NodeFacts } from '../types.js';
import { NO_REQUEST } from '../validatePolicy.js';
import type { Value } from './samples.js';

/** By path, as `pod.cpuMillis`. */
export type Example = ReadonlyMap<string, Value>;

const [IMAGE, PRIVILEGED] = ['pod.containers[].image', 'pod.containers[].privileged'];
const OF_THE_POD: ReadonlyMap<string, string> = new Map([[IMAGE, 'pod.images[]'], [PRIVILEGED, 'pod.privileged']]);
/** The same for two paths that tell of one thing. */
export const matterOf = (path: string): string => OF_THE_POD.get(path) ?? path;

/** Which pods are so, as one is privileged exactly if a container is. */
export function podsLike(example: Example): 'any' | 'with another container' | 'none' {
  const [pod, container] = [example.get(matterOf(PRIVILEGED)), example.get(PRIVILEGED)];
  if (pod === undefined || container === undefined || pod === container) return 'any';
  return pod ? 'with another container' : 'none';
}

function containerOf({ cpuLimitMillis, memoryLimitBytes, seLinuxType, seLinuxUser, seLinuxRole, ...others }: Record<string, Value>): ContainerFacts {
  return { name: '', image: '', ...others, limits: { cpuMillis: cpuLimitMillis, memoryBytes: memoryLimitBytes }, seLinux: { type: seLinuxType, user: seLinuxUser, role: seLinuxRole } } as ContainerFacts;
}

/** Of a pod with one container, which can mount another image. */
export function inputOf(example: Example): ExpressionInput {
  const given = [...example].filter(([, value]) => value !== undefined);
  const of = (owner: string) =>
    Object.fromEntries(given.flatMap(([path, value]) => (path.startsWith(`${owner}.`) ? [[path.slice(owner.length + 1, Array.isArray(value) ? -2 : undefined), value]] : [])));
  const labelled = (owner: string) => ({ ...of(owner), labels: of(`${owner}.labels`) as Record<string, string> });
  const tried = [example.get(IMAGE), example.get(matterOf(IMAGE))].filter((image) => typeof image === 'string');
  const images = tried.length > 0 ? tried : [''];
  const pod = { ...NO_POD, ...labelled('pod'), nodeSelector: of('pod.nodeSelector') as Record<string, string>, images, containers: [containerOf(of('pod.containers[]'))] };
  const facts = { ...NO_REQUEST.facts, ...of('request'), namespace: { name: '', ...labelled('namespaceObject') }, data: { ...NO_DATA, ...of('data') } as DataFacts, pod };
  return { facts, node: labelled('node') as NodeFacts, agreements: [], flow: { ...NO_FLOW, ...of('flow') } };
}

/** As `pod.cpuMillis 4001, no pod.labels.tier`. */
export const worded = (example: Example): string => [...example].map(([path, value]) => (value === undefined ? `no ${path}` : `${path} ${JSON.stringify(value)}`)).join(', ');
