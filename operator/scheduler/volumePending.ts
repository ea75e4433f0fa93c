// A pod's volumes, and that it has to wait for one of them.
import type { Pod } from '../../kube/kubeObject.js';

type Volume = { name: string; persistentVolumeClaim?: { claimName: string }; ephemeral?: object };

export const volumesOf = ({ spec }: Pod): Volume[] => (spec['volumes'] ?? []) as Volume[];

export class VolumePending extends Error {
  readonly code = 'VolumePending';
}
