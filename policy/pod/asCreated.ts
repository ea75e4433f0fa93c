// A template's pod with what the API server fills in and policies ask for: its service account, the volume with that account's token, the type of a volume that has none, AppArmor profiles, and requests of the pod as a whole.
import { containersOf } from './podFacts.js';
import type { ContainerLike, PodLike, PodSpecLike } from './podLike.js';

const APP_ARMOR = 'container.apparmor.security.beta.kubernetes.io/';
const profileTypeOf = (annotation: string) => ({ 'runtime/default': 'RuntimeDefault', unconfined: 'Unconfined' })[annotation] ?? (annotation.startsWith('localhost/') ? 'Localhost' : undefined);

/** With each container and init container changed so. */
export function withContainers(spec: PodSpecLike, changed: (container: ContainerLike) => ContainerLike): PodSpecLike {
  const { containers, initContainers } = spec;
  return { ...spec, ...(containers && { containers: containers.map(changed) }), ...(initContainers && { initContainers: initContainers.map(changed) }) };
}

/** Charts from before Kubernetes 1.30 state a container's AppArmor profile in an annotation, which counts where the container has none of its own. */
function withProfiles(spec: PodSpecLike, annotations: Readonly<Record<string, string>>): PodSpecLike {
  if (!Object.keys(annotations).some((key) => key.startsWith(APP_ARMOR))) return spec;
  const profiled = (container: ContainerLike): ContainerLike => {
    const type = profileTypeOf(annotations[`${APP_ARMOR}${container.name}`] ?? '');
    return type === undefined ? container : { ...container, securityContext: { appArmorProfile: { type }, ...container.securityContext } };
  };
  return withContainers(spec, profiled);
}

/** A limit of the pod as a whole is its request, unless it or one of its containers asks for that resource. */
function withRequests(spec: PodSpecLike): PodSpecLike {
  const { resources } = spec;
  if (!resources?.limits) return spec;
  const asked = new Set(containersOf(spec).flatMap((one) => Object.keys({ ...one.resources?.requests, ...one.resources?.limits })));
  return { ...spec, resources: { ...resources, requests: { ...Object.fromEntries(Object.entries(resources.limits).filter(([name]) => !asked.has(name))), ...resources.requests } } };
}

export function asCreated({ metadata, spec = {} }: PodLike): PodLike {
  const { serviceAccountName, serviceAccount, automountServiceAccountToken } = spec;
  const volumes = (spec.volumes ?? []).map((volume) => (Object.keys(volume).some((key) => key !== 'name') ? volume : { ...volume, emptyDir: {} }));
  return {
    ...(metadata ? { metadata } : {}),
    spec: {
      ...withProfiles(withRequests(spec), metadata?.annotations ?? {}),
      serviceAccountName: serviceAccountName || (serviceAccount as string | undefined) || 'default',
      volumes: automountServiceAccountToken === false ? volumes : [...volumes, { name: 'kube-api-access', projected: {} }],
    },
  };
}
