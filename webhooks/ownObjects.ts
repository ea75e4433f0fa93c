// What the webhooks keep in the API server goes by one name and one manager; and how a request says that it met what was to be expected.
import type { KubeApi } from '../kube/kubeApi.js';
import { isStatus } from '../kube/kubeError.js';
import { RESOURCES, type KubeObject } from '../kube/kubeObject.js';
import { serverSideApply } from '../kube/serverSideApply.js';

/** Name of both webhook configurations, and of the policy and its binding. */
export const CONFIGURATION = 'enc-mainnet';
export const FIELD_MANAGER = 'enc-webhooks';
/** As which the operator runs where it is not said otherwise. */
export const OPERATOR_USER = 'system:serviceaccount:enc-system:enc-operator';

export interface OwnObject extends KubeObject {
  kind: 'ValidatingWebhookConfiguration' | 'MutatingWebhookConfiguration' | 'MutatingAdmissionPolicy' | 'MutatingAdmissionPolicyBinding';
  [field: string]: unknown;
}

/** Where the API server has it. */
export const locationOf = ({ kind, metadata: { name } }: OwnObject): string => RESOURCES[kind].path(name);

/** Server-side apply: what others wrote into our fields is taken back. Returns the object as it is then. */
export const apply = <T extends OwnObject>(api: KubeApi, own: T): Promise<T> =>
  serverSideApply<T>(api, RESOURCES[own.kind], own, FIELD_MANAGER);

/** Undefined where the API server answers with this status. */
export async function orNothing<T>(status: number, asked: Promise<T>): Promise<T | undefined> {
  try {
    return await asked;
  } catch (error) {
    if (isStatus(error, status)) return undefined;
    throw error;
  }
}
