// Writes and removes the operator's NetworkPolicies, whatever a tenant did to them, and remembers what it wrote: the watch may lag behind that.
import { isDeepStrictEqual } from 'node:util';
import { boundedCache } from '../../api/boundedCache.js';
import type { KubeApi } from '../../kube/kubeApi.js';
import { isDeclined, isKubeError, isOfObject, isTooLarge } from '../../kube/kubeError.js';
import { keyOf, RESOURCES } from '../../kube/kubeObject.js';
import { serverSideApply } from '../../kube/serverSideApply.js';
import { mergePatch } from '../runtime/statusWriter.js';
import { LIGHTS_ANNOTATION, type NetworkPolicy } from './networkPolicies.js';

export const contentOf = ({ spec, metadata }: NetworkPolicy) => ({ spec, lights: metadata.annotations?.[LIGHTS_ANNOTATION] });

type Sent = 'write' | 'removal';
interface Applied {
  content: object;
  version: string | undefined;
}

/** Namespaces. */
export const REMEMBERED = 20_000;

export class NetworkPolicyWriter {
  /** By namespace and name: as last applied, and its resourceVersion then. What differs from it was changed by somebody else. */
  readonly #applied = boundedCache<Map<string, Applied>>(REMEMBERED);
  /** By namespace/name, what was sent since a policy was last applied: the watch may still have it as it was before. */
  readonly #sent = boundedCache<Sent>(REMEMBERED);

  constructor(private readonly api: KubeApi) {}

  /** Its removal was sent last: what the watch has of it does not count. */
  mayBeGone(policy: NetworkPolicy): boolean {
    return this.#sent.get(keyOf(policy)) === 'removal';
  }

  /** By what was done from here, whatever the watch says. */
  mayBeOther(policy: NetworkPolicy): boolean {
    const applied = this.appliedOf(policy);
    return this.#sent.has(keyOf(policy)) || (applied !== undefined && !isDeepStrictEqual(applied.content, contentOf(policy)));
  }

  appliedOf({ metadata: { name, namespace = '' } }: NetworkPolicy): Applied | undefined {
    return this.#applied.get(namespace)?.get(name);
  }

  /** What is not wanted any more may go without being removed from here, as with its namespace. The watch may have told nothing of it yet. */
  forget(namespace: string, names?: readonly string[]): void {
    const applied = this.#applied.get(namespace);
    for (const name of names ?? [...(applied?.keys() ?? [])]) if (applied?.delete(name)) this.#sent.set(`${namespace}/${name}`, 'write');
    if (applied?.size === 0) this.#applied.delete(namespace);
  }

  /** The API server has it as wanted, at this resourceVersion. */
  remember(policy: NetworkPolicy, version: string | undefined): void {
    const { name, namespace = '' } = policy.metadata;
    this.#sent.delete(`${namespace}/${name}`);
    this.#applied.set(namespace, (this.#applied.get(namespace) ?? new Map<string, Applied>()).set(name, { content: contentOf(policy), version }));
  }

  /** Leaves no more in its spec than is wanted. Rejects with KubeError. */
  async put(policy: NetworkPolicy, live: NetworkPolicy | undefined): Promise<NetworkPolicy> {
    return this.#takeAway(await this.apply(policy, live), policy);
  }

  /** Anew where somebody has filled its annotations or labels until ours do not fit any more. */
  async apply(policy: NetworkPolicy, live: NetworkPolicy | undefined): Promise<NetworkPolicy> {
    const send = () => this.#send(policy, 'write', () => serverSideApply<NetworkPolicy>(this.api, RESOURCES.NetworkPolicy, policy));
    try {
      return await send();
    } catch (error) {
      if (live && (isKubeError(error, 'Invalid') || isTooLarge(error))) await this.remove(live);
      else if (isKubeError(error, 'Http500') && isOfObject(error)) await this.#clear(policy, { annotations: null }).catch(() => Promise.reject(error));
      else throw error;
      return send();
    }
  }

  /** False where it was gone. */
  async remove(policy: NetworkPolicy): Promise<boolean> {
    const { name, namespace = '', uid, finalizers = [] } = policy.metadata;
    const remove = async () => {
      // Held by one it would stay, and open for good what is closed: anybody may have made it, with our label.
      if (finalizers.length > 0) await this.#clear(policy, { finalizers: null });
      await this.api.delete(RESOURCES.NetworkPolicy.path(name, namespace), { preconditions: { uid } });
      return true;
    };
    const wasThere = await this.#send(policy, 'removal', () => remove().catch((error: unknown) => (isKubeError(error, 'NotFound', 'Conflict') ? false : Promise.reject(error))));
    this.#applied.get(namespace)?.delete(name);
    return wasThere;
  }

  async #send<T>(policy: NetworkPolicy, what: Sent, request: () => Promise<T>): Promise<T> {
    const key = keyOf(policy);
    const before = this.#sent.get(key);
    // To write again what was applied last makes nothing else of it: whoever has a mend fail is counted at the next try.
    if (what === 'removal' || !this.appliedOf(policy) || this.mayBeOther(policy)) this.#sent.set(key, what);
    try {
      return await request();
    } catch (error) {
      if (isDeclined(error) && before) this.#sent.set(key, before);
      else if (isDeclined(error)) this.#sent.delete(key);
      throw error;
    }
  }

  /** With its managed fields: a time in them that is in the year 10000 by UTC fails every patch that keeps it. */
  #clear({ metadata: { name, namespace, uid } }: NetworkPolicy, metadata: object): Promise<unknown> {
    return this.api.patch(RESOURCES.NetworkPolicy.path(name, namespace), 'application/merge-patch+json', { metadata: { uid, managedFields: [{}], ...metadata } });
  }

  /** Applying leaves what it does not state to whoever wrote it: rules that somebody added to a cut would open it for good. */
  async #takeAway(live: NetworkPolicy, wanted: NetworkPolicy): Promise<NetworkPolicy> {
    const { name, namespace, uid } = live.metadata;
    const patch = mergePatch(live.spec, wanted.spec);
    if (Object.keys(patch).length === 0) return live;
    return this.api.patch<NetworkPolicy>(RESOURCES.NetworkPolicy.path(name, namespace), 'application/merge-patch+json', { metadata: { uid }, spec: patch });
  }
}
