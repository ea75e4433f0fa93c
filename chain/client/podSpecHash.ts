// The hash of a pod's spec to which its admission verdict and its placement are bound; operator and webhooks take it alike.
import { sha256OfJson } from '../../crypto/canonicalJson.js';
import { podSpecSubject } from '../../policy/pod/podSpecSubject.js';

type PodWithSpec = Parameters<typeof podSpecSubject>[0];

/** sha256 of the canonical JSON of the spec without its node, hex. */
export function podSpecHash(pod: PodWithSpec): string {
  return sha256OfJson(podSpecSubject(pod));
}

/** As webhooks of version 0.1.0 took it: undefined where it is the same. */
export function legacyPodSpecHash(pod: PodWithSpec): string | undefined {
  return pod.spec?.['activeDeadlineSeconds'] === undefined ? undefined : sha256OfJson(podSpecSubject(pod, ['schedulingGates']));
}

/** Of another kind's, of which nothing changes after admission. */
export const wholeSpecHash = (spec: object): string => sha256OfJson(spec);
