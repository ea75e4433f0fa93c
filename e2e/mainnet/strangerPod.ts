// Pods that do not belong to the mainnet.
import { DEMO_IMAGE } from '../cluster/images/ensureImages.js';
import { MAINNET_IMAGE } from '../cluster/images/mainnetImage.js';

function manifest(namespace: string, name: string, program: object, spec: object): string {
  const security = { allowPrivilegeEscalation: false, capabilities: { drop: ['ALL'] }, runAsNonRoot: true, runAsUser: 65532, seccompProfile: { type: 'RuntimeDefault' } };
  const container = { name: 'main', imagePullPolicy: 'Never', securityContext: security, ...program };
  return JSON.stringify({ apiVersion: 'v1', kind: 'Pod', metadata: { name, namespace }, spec: { restartPolicy: 'Never', containers: [container], ...spec } });
}

/** The manifest of one with the Node.js of the mainnet's image; `arguments_` are Node's. It may write to /data. */
export const strangerPod = (namespace: string, name: string, arguments_: string[]): string =>
  manifest(namespace, name, { image: MAINNET_IMAGE, command: ['/usr/bin/node', ...arguments_], volumeMounts: [{ name: 'data', mountPath: '/data' }] }, { volumes: [{ name: 'data', emptyDir: {} }] });

/** The manifest of one that prints those of `addresses` that answer a ping. */
export const pingingPod = (namespace: string, name: string, addresses: string[]): string =>
  manifest(namespace, name, { image: DEMO_IMAGE, args: ['--timeout=2s', `--ping=${addresses.join()}`] }, { securityContext: { sysctls: [{ name: 'net.ipv4.ping_group_range', value: '0 2147483647' }] } });
