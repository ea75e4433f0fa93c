// Evictions in enforced namespaces: harmless, for what comes in the pod's place needs its own verdict and placement, and with a receipt as long as validators answer.
import { factsOf, type Check } from './check.js';
import { enforcementOf } from './enforcement.js';
import { recordedLabels, uidIfKnown } from './outside.js';

export const checkEviction: Check = async (request, context) => {
  const enforcement = await enforcementOf(request.namespace, context);
  if (!enforcement) return null;
  const name = request.name || request.object?.metadata?.name || 'pod';
  const uid = await uidIfKnown(request.namespace, name, context);
  const namespace = { name: request.namespace, labels: recordedLabels(enforcement.namespace.labels, context) };
  return factsOf(request, context, { ...enforcement, namespace, object: { kind: 'Eviction', namespace: request.namespace, name, uid, specHash: '' } });
};
