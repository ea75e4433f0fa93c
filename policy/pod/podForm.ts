// Whether a template's pod has maps and lists where Kubernetes does, as far as it is read here. Its schema leaves that open, and a text that is read as a map has a member for each character.
import { showValue } from '../../api/fieldError.js';

/** A map with the forms of some members, a list of one form, or neither: a list that is sorted as a text is written out for each comparison. */
type Form = { readonly [member: string]: Form } | readonly [Form] | typeof PLAIN;

const PLAIN = 'plain';
const MAP = {};
const LIST = [PLAIN] as const;
const RESOURCES = { requests: MAP, limits: MAP };
const SECURITY = { seccompProfile: MAP, appArmorProfile: MAP, windowsOptions: MAP, seLinuxOptions: MAP, capabilities: { add: LIST, drop: LIST }, sysctls: [{ name: PLAIN }] } as const;
const HANDLER = { httpGet: { host: PLAIN }, tcpSocket: { host: PLAIN } } as const;
const PROBES = { livenessProbe: HANDLER, readinessProbe: HANDLER, startupProbe: HANDLER, lifecycle: { postStart: HANDLER, preStop: HANDLER } };
const CONTAINERS = [{ name: PLAIN, image: PLAIN, resources: RESOURCES, securityContext: SECURITY, ports: [{ hostPort: PLAIN }], volumeMounts: [MAP], ...PROBES }] as const;
const EXPRESSIONS = [{ values: LIST }] as const;
const NODE_TERM = { matchExpressions: EXPRESSIONS, matchFields: EXPRESSIONS };
const POD_TERM = { labelSelector: { matchLabels: MAP, matchExpressions: EXPRESSIONS }, namespaces: LIST, matchLabelKeys: LIST, mismatchLabelKeys: LIST };
const POD_AFFINITY = { requiredDuringSchedulingIgnoredDuringExecution: [POD_TERM], preferredDuringSchedulingIgnoredDuringExecution: [{ podAffinityTerm: POD_TERM }] } as const;

const POD_SPEC: Form = {
  containers: CONTAINERS,
  initContainers: CONTAINERS,
  ephemeralContainers: CONTAINERS,
  volumes: [{ name: PLAIN, hostPath: MAP, image: { reference: PLAIN } }],
  tolerations: [MAP],
  nodeSelector: MAP,
  affinity: {
    nodeAffinity: { requiredDuringSchedulingIgnoredDuringExecution: { nodeSelectorTerms: [NODE_TERM] }, preferredDuringSchedulingIgnoredDuringExecution: [{ preference: NODE_TERM }] },
    podAffinity: POD_AFFINITY,
    podAntiAffinity: POD_AFFINITY,
  },
  topologySpreadConstraints: [POD_TERM],
  resources: RESOURCES,
  overhead: MAP,
  securityContext: SECURITY,
};

const isList = (form: Form): form is readonly [Form] => Array.isArray(form);

function faultIn(value: unknown, form: Form, path: string): string | undefined {
  if (form === PLAIN) return typeof value === 'object' && value !== null ? `${path} is ${showValue(value)}, where a pod has one text or number` : undefined;
  if (typeof value !== 'object' || value === null || Array.isArray(value) !== isList(form)) return `${path} is ${showValue(value)}, where a pod has a ${isList(form) ? 'list' : 'map'}`;
  const members = value as Record<string, unknown>;
  const parts: [unknown, Form, string][] = isList(form)
    ? (value as unknown[]).map((item, index) => [item, form[0], `${path}[${index}]`])
    : Object.keys(form).flatMap((name) => ((members[name] ?? null) === null ? [] : [[members[name], form[name]!, `${path}.${name}`]]));
  for (const part of parts) {
    const fault = faultIn(...part);
    if (fault !== undefined) return fault;
  }
  return undefined;
}

export const FORM_CURE = 'compare it with kubectl explain pod.spec --recursive';

/** The first member of another form, by its path; undefined where there is none. One that is null is left out, as by the API server. */
export const formFault = (spec: unknown, path: string): string | undefined => faultIn(spec, POD_SPEC, path);
