// A kubeconfig's current context: where its API server is, and as whom it is asked.
import { readFile } from 'node:fs/promises';
import type { RequestOptions } from 'node:https';
import { createRequire } from 'node:module';
import { isIP } from 'node:net';
import path from 'node:path';
import { checkServerIdentity } from 'node:tls';
import { having } from '../api/only.js';
import type { KubeConfig } from '@kubernetes/client-node';
import type * as Yaml from 'yaml';
import type { KubeAccess } from './kubeApi.js';
import { KubeError } from './kubeError.js';

/** Loaded when it is needed: a program in a pod reads no kubeconfig. */
const yaml = () => createRequire(import.meta.url)('yaml') as typeof Yaml;

interface Cluster {
  server?: string;
  'certificate-authority'?: string;
  'certificate-authority-data'?: string;
  'insecure-skip-tls-verify'?: boolean;
  'tls-server-name'?: string;
  'proxy-url'?: string;
}
interface User {
  'client-certificate'?: string;
  'client-certificate-data'?: string;
  'client-key'?: string;
  'client-key-data'?: string;
  token?: string;
  tokenFile?: string;
}
interface Kubeconfig {
  'current-context'?: string;
  clusters?: { name: string; cluster?: Cluster }[];
  contexts?: { name: string; context?: { cluster?: string; user?: string; namespace?: string } }[];
  users?: { name: string; user?: User }[];
}

/** What a user can have that is read here; programs, providers, passwords and impersonation are client-node's. */
const READ_HERE = ['client-certificate', 'client-certificate-data', 'client-key', 'client-key-data', 'token', 'tokenFile'];

export interface KubeconfigAccess extends KubeAccess {
  /** Of the context, else 'default'. */
  namespace: string;
}

/** `folder`: of the file, from which its relative paths go. Throws KubeError 'BadKubeconfig' or 'NoCluster'. */
export function readKubeconfig(text: string, folder: string): KubeconfigAccess {
  const { context, cluster, user } = currentContext(text);
  if (!cluster.server) throw new KubeError('NoCluster', 0, 'the kubeconfig has no current cluster: set current-context to one that names a cluster');
  const readable = cluster['proxy-url'] === undefined && Object.keys(user).every((key) => READ_HERE.includes(key));
  let library: Promise<KubeConfig> | undefined;
  return {
    server: cluster.server,
    namespace: context.namespace ?? 'default',
    options: async () => withoutAddressAsName(await (readable ? credentials(cluster, user, folder) : credentialsOf((library ??= loadLibrary(text, folder)), cluster))),
  };
}

/** `tls-server-name` may be an IP address, for which the certificate has to be. It is no name to send (RFC 6066, section 3), and Node.js 26 throws on it. */
function withoutAddressAsName(options: RequestOptions): RequestOptions {
  const { servername = '' } = options;
  return isIP(servername) === 0 ? options : { ...options, servername: '', checkServerIdentity: (_, certificate) => checkServerIdentity(servername, certificate) };
}

/** To kubectl, a member that is left empty is none. */
const filled = <T extends object>(part: T | undefined): Partial<T> => having<Partial<T>>(part ?? {}, (_, value) => value !== null && value !== '');

function currentContext(text: string): { context: { namespace?: string }; cluster: Cluster; user: User } {
  try {
    const { clusters, contexts, users, 'current-context': current } = (yaml().parse(text) as Kubeconfig | null) ?? {};
    const context = contexts?.find(({ name }) => name === current)?.context ?? {};
    const cluster = clusters?.find(({ name }) => name === context.cluster)?.cluster;
    return { context, cluster: filled(cluster), user: filled(users?.find(({ name }) => name === context.user)?.user) };
  } catch (cause) {
    throw new KubeError('BadKubeconfig', 0, `this is no kubeconfig: ${(cause as Error).message.split('\n')[0]}`, { cause });
  }
}

/** Files are read each time: they are renewed. */
async function credentials(cluster: Cluster, user: User, folder: string): Promise<RequestOptions> {
  const given = async (data: string | undefined, file: string | undefined) =>
    data !== undefined ? Buffer.from(data, 'base64') : file === undefined ? undefined : readFile(path.resolve(folder, file));
  const [ca, cert, key] = await Promise.all([
    given(cluster['certificate-authority-data'], cluster['certificate-authority']),
    given(user['client-certificate-data'], user['client-certificate']),
    given(user['client-key-data'], user['client-key']),
  ]);
  const token = user.tokenFile === undefined ? user.token : (await readFile(path.resolve(folder, user.tokenFile), 'utf8')).trim();
  return {
    ...(ca && { ca }),
    ...(cert && { cert }),
    ...(key && { key }),
    ...(cluster['tls-server-name'] !== undefined && { servername: cluster['tls-server-name'] }),
    ...(cluster['insecure-skip-tls-verify'] && { rejectUnauthorized: false }),
    ...(token !== undefined && { headers: { authorization: `Bearer ${token}` } }),
  };
}

/** It takes 0.7 s and 60 MiB, which every program of the mainnet would need for nothing. */
async function loadLibrary(text: string, folder: string): Promise<KubeConfig> {
  const { KubeConfig } = await import('@kubernetes/client-node');
  const config = new KubeConfig();
  config.loadFromString(text);
  config.makePathsAbsolute(folder);
  return config;
}

/** One and the same `config` each time: it remembers what a program gave, until that expires. */
async function credentialsOf(config: Promise<KubeConfig>, cluster: Cluster): Promise<RequestOptions> {
  const options: RequestOptions = {};
  await (await config).applyToHTTPSOptions(options);
  // Its agent keeps no connections; only that of a proxy is needed.
  if (cluster['proxy-url'] === undefined) delete options.agent;
  return options;
}
