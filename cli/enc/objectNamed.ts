// The object that KIND/NAME means: in the namespace of -n, else in that of the kubeconfig's context, else in default.
import { CliError } from '../bpci/cliError.js';
import { openCluster } from './clusterReader.js';
import { kubeconfigFile } from './config.js';
import { controllerNamed } from './controllers.js';
import { isNamespace, parseObjectName, type ObjectName } from './objectKinds.js';
import type { ClusterFlags } from './options.js';

/** Throws CliError. */
export async function objectNamed(text: string, { namespace, kubeconfig, context }: ClusterFlags, others?: readonly string[]): Promise<ObjectName> {
  if (controllerNamed(text)) throw new CliError(`"${text}": the chain knows only its pods; "kubectl enc explain ${text}" names them`);
  if (namespace && !isNamespace(namespace)) throw new CliError(`--namespace ${namespace}: is no name of a namespace`);
  const object = parseObjectName(text, namespace ?? '', others);
  if (object.namespace !== '') return object;
  const file = kubeconfigFile(kubeconfig);
  return { ...object, namespace: file === undefined ? 'default' : openCluster(file, context).namespace };
}
