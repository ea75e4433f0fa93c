// Starts the parts of the hollow program (main.ts) as processes, and has an API server ask its webhook about new pods and their bindings.
import { fork, type ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import path from 'node:path';
import { kubeApiFromFile } from '../../kube/kubeApiFromFile.js';
import { RESOURCES, type KubeObject } from '../../kube/kubeObject.js';
import { makeAuthority, makeServing, type PemPair } from '../../webhooks/tls/selfMade.js';

export type Part =
  | { is: 'validator'; file: string }
  /** `validators` = their ports. */
  | ({ is: 'webhook'; validators: number[] } & PemPair)
  | { is: 'scheduler'; kubeconfig: string; namespace: string; nodes: readonly string[] };

export interface HollowSettings {
  kubeconfig: string;
  /** For the validators' logs. */
  folder: string;
  /** How many acknowledge each verdict. */
  validators: number;
  /** Whose pods are bound, and where; none are when it is left out. */
  binds?: { namespace: string; nodes: readonly string[] };
}

const NAME = 'hollow';

export async function startHollow({ kubeconfig, folder, validators, binds }: HollowSettings): Promise<{ pids: number[]; stop(): Promise<void> }> {
  const children: ChildProcess[] = [];
  /** Resolves with its port. The folder is an argument only so that its processor time is found. */
  const start = async (part: Part): Promise<number> => {
    const child = fork(new URL('main.js', import.meta.url), [`${folder}/`]);
    children.push(child);
    child.send(part);
    return (await once(child, 'message'))[0] as number;
  };
  const ports = await Promise.all(Array.from({ length: validators }, (_, i) => start({ is: 'validator', file: path.join(folder, `hollow-${i}.log`) })));
  const authority = await makeAuthority(new Date());
  const port = await start({ is: 'webhook', validators: ports, ...(await makeServing(authority, '127.0.0.1', new Date())) });
  if (binds) await start({ is: 'scheduler', kubeconfig, ...binds });
  const hook = {
    name: `${NAME}.example.com`,
    clientConfig: { url: `https://127.0.0.1:${port}`, caBundle: Buffer.from(authority.certificate).toString('base64') },
    rules: [{ apiGroups: [''], apiVersions: ['v1'], operations: ['CREATE'], resources: ['pods', 'pods/binding'] }],
    sideEffects: 'None',
    admissionReviewVersions: ['v1'],
  };
  const api = kubeApiFromFile(kubeconfig);
  const { collection, path: pathOf } = RESOURCES.ValidatingWebhookConfiguration;
  await api.create(collection, { metadata: { name: NAME }, webhooks: [hook] } as KubeObject);
  return {
    pids: children.map(({ pid }) => pid!),
    async stop() {
      await api.delete(pathOf(NAME));
      api.close();
      for (const child of children) child.kill();
    },
  };
}
