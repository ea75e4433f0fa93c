// A running pod's labels as policies see them. Pure.
import { GROUP, LABELS, RUNTIME_LABELS } from '../../api/labels.js';
import { having } from '../../api/only.js';
import type { Pod } from '../../kube/kubeObject.js';
import type { AdmissionFacts } from '../../policy/types.js';
import { TEMPLATE_HASHES } from '../rolledOutBy.js';

const PLACE_LABELS: readonly string[] = [LABELS.region, LABELS.zone];

/** Without those by which the operator enforces. */
export const ownLabels = ({ metadata: { labels = {} } }: Pod): Record<string, string> => having(labels, (key) => !key.startsWith(`runtime.${GROUP}/`));

/** The API server adds them when a pod is bound. */
export const placeLabels = ({ metadata: { labels = {} } }: Pod): Record<string, string> =>
  Object.fromEntries(PLACE_LABELS.flatMap((key) => (labels[key] === undefined ? [] : [[key, labels[key]]])));

/** Those that it was admitted with, as somebody has changed them since: not its binding, nor the operator that moves it. */
export function relabelled(pod: Pod, admitted: Readonly<Record<string, string>>): Record<string, string> {
  const isKept = (key: string) => PLACE_LABELS.includes(key) || (Object.values(TEMPLATE_HASHES).includes(key) && pod.metadata.labels?.[RUNTIME_LABELS.moving] !== undefined);
  return Object.fromEntries([...Object.entries(ownLabels(pod)).filter(([key]) => !isKept(key)), ...Object.entries(admitted).filter(([key]) => isKept(key))]);
}

/** What it was admitted with, but with these labels. */
export const withLabels = (facts: AdmissionFacts, labels: Readonly<Record<string, string>>): AdmissionFacts => ({ ...facts, pod: { ...facts.pod!, labels } });
