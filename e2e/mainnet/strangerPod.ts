// A pod that does not belong to the mainnet, with the Node.js of its image.
import { MAINNET_IMAGE } from '../cluster/images/mainnetImage.js';

/** Its manifest; `arguments_` are Node's. It may write to /data. */
export function strangerPod(namespace: string, name: string, arguments_: string[]): string {
  const security = { allowPrivilegeEscalation: false, capabilities: { drop: ['ALL'] }, runAsNonRoot: true, runAsUser: 65532, seccompProfile: { type: 'RuntimeDefault' } };
  const container = { name: 'main', image: MAINNET_IMAGE, imagePullPolicy: 'Never', command: ['/usr/bin/node', ...arguments_], securityContext: security, volumeMounts: [{ name: 'data', mountPath: '/data' }] };
  return JSON.stringify({ apiVersion: 'v1', kind: 'Pod', metadata: { name, namespace }, spec: { restartPolicy: 'Never', containers: [container], volumes: [{ name: 'data', emptyDir: {} }] } });
}
