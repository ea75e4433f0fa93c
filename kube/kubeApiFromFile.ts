// The API server of a kubeconfig.
import { readFileSync } from 'node:fs';
import path from 'node:path';
import { HttpsKubeApi, type KubeApi, type KubeApiOptions } from './kubeApi.js';
import { readKubeconfig } from './kubeconfig.js';

/** Throws at once when the kubeconfig cannot be read or used: KubeError 'BadKubeconfig', 'NoCluster' or 'NotTls', or that of the file system. */
export function kubeApiFromFile(kubeconfig: string, options?: KubeApiOptions): KubeApi {
  return new HttpsKubeApi(readKubeconfig(readFileSync(kubeconfig, 'utf8'), path.dirname(kubeconfig)), options);
}
