// Reads objects of the Kubernetes API as plain JSON, or deletes one, through the user's kubeconfig.
import path from 'node:path';
import { parseDocument } from 'yaml';
import { HttpsKubeApi } from '../../kube/kubeApi.js';
import { readKubeconfig } from '../../kube/kubeconfig.js';
import { KubeError } from '../../kube/kubeError.js';
import { CliError } from '../bpci/cliError.js';
import { readInput } from '../readInput.js';

export interface ClusterReader {
  /** Its address, to say which cluster an answer is of. */
  server: string;
  /** Of the kubeconfig's context, else 'default'. */
  namespace: string;
  /** The object or list at an API path; undefined when there is none (404). Throws CliError when the API server does not answer or refuses. */
  get<T>(apiPath: string): Promise<T | undefined>;
  /** Deletes the object; that there is none is as good. Throws CliError as get does. */
  remove(apiPath: string): Promise<void>;
}

/** `context`: in place of the current one. Throws CliError. */
export function openCluster(kubeconfig: string, context?: string): ClusterReader {
  const { access, api } = open(kubeconfig, context);
  /** undefined: 404. */
  async function orNothing<T>(asked: Promise<T>): Promise<T | undefined> {
    try {
      return await asked;
    } catch (cause) {
      const { message } = cause as Error;
      if (!(cause instanceof KubeError)) throw new CliError(`--kubeconfig ${kubeconfig}: its credentials cannot be used (${message.split('\n')[0]})`, 2, { cause });
      if (cause.status === 404) return undefined;
      if (cause.status === 0) throw new CliError(`the API server ${access.server} does not answer (${message}); is the cluster running?`, 2, { cause });
      throw new CliError(`the API server ${access.server} refused ${message}`, 2, { cause });
    }
  }
  return {
    server: access.server,
    namespace: access.namespace,
    get: <T>(apiPath: string) => orNothing(api.get<T>(apiPath)),
    remove: (apiPath) => orNothing(api.delete(apiPath)),
  };
}

/** The kubeconfig's text, with that context as its current one. Of a file that is no YAML, its reader says so. */
function textOf(kubeconfig: string, context: string | undefined): string {
  const text = readInput('--kubeconfig', kubeconfig);
  const document = context === undefined ? undefined : parseDocument(text);
  if (!document || document.errors.length > 0) return text;
  const config = document.toJS() as { contexts?: { name?: string }[] } | null;
  const names = Array.isArray(config?.contexts) ? config.contexts.map(({ name }) => name) : [];
  if (!names.includes(context)) throw new CliError(`--context ${context}: ${kubeconfig} has no such context; it has ${names.join(', ') || 'none'}`);
  return JSON.stringify({ ...config, 'current-context': context });
}

function open(kubeconfig: string, context: string | undefined) {
  try {
    const access = readKubeconfig(textOf(kubeconfig, context), path.dirname(kubeconfig));
    return { access, api: new HttpsKubeApi(access) };
  } catch (cause) {
    if (!(cause instanceof KubeError)) throw cause;
    const cure = cause.code === 'NoCluster' ? '; of several files, make one: kubectl config view --minify --flatten > FILE' : '';
    throw new CliError(`--kubeconfig ${kubeconfig}: ${cause.message}${cure}`, 2, { cause });
  }
}
