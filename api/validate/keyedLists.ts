// Lists of a pod whose members server-side apply tells apart by a key: it fails on a repeated one, although a plain create takes it.
import type { FieldError } from '../fieldError.js';
import { duplicateErrors } from './duplicates.js';

type Members = Readonly<Record<string, unknown>>;

/** The schema leaves their form open. */
const listIn = (members: Members, name: string): Members[] => (Array.isArray(members[name]) ? (members[name] as (Members | null)[]).map((item) => item ?? {}) : []);

function ofContainer(path: string, container: Members): FieldError[] {
  const ports = listIn(container, 'ports').map(({ containerPort, protocol }) => ({ containerPort: `${JSON.stringify(containerPort)}/${typeof protocol === 'string' ? protocol : 'TCP'}` }));
  return [
    ...duplicateErrors(`${path}.env`, listIn(container, 'env'), 'name', 'keep the last one, which is the one that counts'),
    ...duplicateErrors(`${path}.ports`, ports, 'containerPort', 'list each port once, under one name'),
  ];
}

export function repeatedKeys(path: string, spec: Members): FieldError[] {
  return [
    ...['initContainers', 'containers'].flatMap((list) => listIn(spec, list).flatMap((container, index) => ofContainer(`${path}.${list}[${index}]`, container))),
    ...duplicateErrors(`${path}.imagePullSecrets`, listIn(spec, 'imagePullSecrets').map(({ name }) => ({ name: name ?? '' })), 'name', 'name each Secret once'),
    ...duplicateErrors(`${path}.hostAliases`, listIn(spec, 'hostAliases'), 'ip', 'give all its hostnames in one entry'),
  ];
}
