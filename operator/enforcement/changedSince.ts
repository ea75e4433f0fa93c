// What of a running pod is not as its verdict let it in. Admission lets nobody change that, so it was changed past it, as while somebody had opened its configuration. Pure.
import { isDeepStrictEqual } from 'node:util';
import { GROUP } from '../../api/labels.js';
import { having } from '../../api/only.js';
import { containerImagesOf, imagesOf } from '../../policy/pod/podFacts.js';
import type { PodSpecLike } from '../../policy/pod/podLike.js';
import type { PodFacts } from '../../policy/types.js';
import type { Pod } from '../../kube/kubeObject.js';

const ownLabels = (labels: Readonly<Record<string, string>> = {}) => having(labels, (key) => key.startsWith(`${GROUP}/`));

/** undefined: nothing. Only what no version of Kubernetes fills in by itself is compared. */
export function changedSince(admitted: Pick<PodFacts, 'images' | 'labels'>, { metadata, spec }: Pod): string | undefined {
  // No pod is made with them. They may be privileged, and run an image that was admitted.
  const ephemeral = ((spec as PodSpecLike).ephemeralContainers ?? []).map(({ name }) => name);
  if (ephemeral.length > 0) return `ephemeral containers were added to it: ${ephemeral.join(', ')}`;
  // Volumes cannot change; a verdict of before they were looked at names the containers' images alone.
  const [images, ofContainers] = [imagesOf(spec as PodSpecLike), containerImagesOf(spec as PodSpecLike)];
  if (![images, ofContainers].some((now) => isDeepStrictEqual(now, admitted.images))) return `it runs ${images.join(', ')}, but was admitted with ${admitted.images.join(', ')}`;
  const [then, now] = [ownLabels(admitted.labels), ownLabels(metadata.labels)];
  const label = Object.keys({ ...then, ...now }).find((key) => then[key] !== now[key]);
  return label === undefined ? undefined : `its label ${label} is ${now[label] ?? 'gone'}, but was ${then[label] ?? 'absent'} when it was admitted`;
}
