// A running pod's labels as policies see them. Pure.
import { GROUP, LABELS } from '../../api/labels.js';
import type { Pod } from '../../kube/kubeObject.js';
import type { AdmissionFacts } from '../../policy/types.js';

/** Without those by which the operator enforces. */
export const ownLabels = ({ metadata: { labels = {} } }: Pod): Record<string, string> => Object.fromEntries(Object.entries(labels).filter(([key]) => !key.startsWith(`runtime.${GROUP}/`)));

/** The API server adds them when a pod is bound. */
export const placeLabels = ({ metadata: { labels = {} } }: Pod): Record<string, string> =>
  Object.fromEntries([LABELS.region, LABELS.zone].flatMap((key) => (labels[key] === undefined ? [] : [[key, labels[key]]])));

/** What it was admitted with, but with these labels. */
export const withLabels = (facts: AdmissionFacts, labels: Readonly<Record<string, string>>): AdmissionFacts => ({ ...facts, pod: { ...facts.pod!, labels } });
