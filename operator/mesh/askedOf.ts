// What a Service asks of the chain by its annotation, and what of it cannot be, with the field and the cure. Pure.
import { showValue } from '../../api/fieldError.js';
import { ENDPOINTS_ANNOTATION } from '../../api/labels.js';
import { isLabelKey, isLabelValue } from '../../api/validate/labelSyntax.js';
import type { Service } from '../../kube/kubeObject.js';

export interface Fault {
  code: string;
  message: string;
}
export type Asked = { pods: Readonly<Record<string, string>> } | { ledger: true } | { fault: Fault };

export const FIELD = `metadata.annotations[${ENDPOINTS_ANNOTATION}]`;
/** What the ledger takes of one service. */
export const MOST_ENDPOINTS = 256;
/** Each is compared with every pod of the namespace. */
const MOST_LABELS = 128;
/** See emptySlice(). */
const AS_A_SLICE = /-enc-ipv[46](-|$)/;

export const isAsking = ({ metadata }: Pick<Service, 'metadata'>): boolean => metadata.annotations?.[ENDPOINTS_ANNOTATION] !== undefined;

/** As app=api,tier=web; what a Service's selector can say, and no more. */
function labelsIn(text: string): Record<string, string> | undefined {
  const pairs = text.split(',').map((pair) => pair.trim().split('='));
  const isPair = (pair: string[]): pair is [string, string] => pair.length === 2 && isLabelKey(pair[0]!) && isLabelValue(pair[1]!);
  return pairs.every(isPair) ? Object.fromEntries(pairs) : undefined;
}

/** Undefined: the Service is Kubernetes' own affair. */
export function askedOf({ metadata, spec }: Service): Asked | undefined {
  const text = metadata.annotations?.[ENDPOINTS_ANNOTATION];
  if (text === undefined) return undefined;
  const fault = (code: string, message: string) => ({ fault: { code, message } });
  if (spec.selector && Object.keys(spec.selector).length > 0)
    return fault('TwoSelectors', `spec.selector is set, by which Kubernetes gives calls to every ready pod itself: remove it, for ${FIELD} names the pods, or remove the annotation`);
  if (AS_A_SLICE.test(metadata.name)) return fault('BadName', 'metadata.name has "-enc-ipv" in it, so its EndpointSlices could be called as those of another Service: give it another name');
  const ports = (spec.ports ?? []).length;
  if (ports === 0) return fault('BadPort', 'spec.ports is empty: name the ports that the pods serve');
  if (ports > MOST_ENDPOINTS) return fault('TooMany', `spec.ports has ${ports} ports: the chain shares the calls of at most ${MOST_ENDPOINTS}; have several Services`);
  if (text === 'ledger') return { ledger: true };
  if (text.split(',').length > MOST_LABELS) return fault('BadSelector', `${FIELD} names more than ${MOST_LABELS} labels: give its pods a label of their own, and name that`);
  const pods = labelsIn(text);
  return pods ? { pods } : fault('BadSelector', `${FIELD} is ${showValue(text)}: give the labels of its pods, as app=api,tier=web`);
}
