// The API server that a program talks to: of its kubeconfig where one is given, else that of its pod, as the pod's service account.
import { existsSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import path from 'node:path';
import { hostAndPort } from '../api/listen.js';
import { podEnvironment } from './config.js';
import { HttpsKubeApi, type KubeAccess, type KubeApi, type KubeApiOptions } from './kubeApi.js';
import { kubeApiFromFile } from './kubeApiFromFile.js';
import { KubeError } from './kubeError.js';

const ACCOUNT_FOLDER = '/var/run/secrets/kubernetes.io/serviceaccount';

/** Throws what kubeApiFromFile or podAccess throws. */
export function kubeApiFor(kubeconfig: string | undefined, options?: KubeApiOptions): KubeApi {
  if (kubeconfig !== undefined) return kubeApiFromFile(kubeconfig, options);
  return new HttpsKubeApi(podAccess(ACCOUNT_FOLDER, podEnvironment()), options);
}

/** As every pod is given it: token and authority are files that the kubelet renews, the address is in the environment. Throws KubeError 'NoCluster'. */
export function podAccess(folder: string, { KUBERNETES_SERVICE_HOST: host, KUBERNETES_SERVICE_PORT: port }: NodeJS.ProcessEnv): KubeAccess {
  const token = path.join(folder, 'token');
  if (!existsSync(token)) throw new KubeError('NoCluster', 0, `${token} is not there: give --kubeconfig, or run in a pod with a service account`);
  if (!host || !port) throw new KubeError('NoCluster', 0, 'KUBERNETES_SERVICE_HOST or KUBERNETES_SERVICE_PORT is not set: give --kubeconfig, or run in a pod');
  return {
    server: `https://${hostAndPort({ host, port: Number(port) })}`,
    options: async () => ({ ca: await readFile(path.join(folder, 'ca.crt')), headers: { authorization: `Bearer ${(await readFile(token, 'utf8')).trim()}` } }),
  };
}
