// What the attempts of a security reviewer share: a bare API server with the webhooks before it, requests as anybody, a pod that was let in, and how a refusal looks.
import { afterAll, beforeAll, beforeEach, expect } from 'vitest';
import { LABELS } from '../../api/labels.js';
import { stateKeys } from '../../chain/types.js';
import type { WebhookStand } from '../../webhooks/testing/webhookStand.js';
import { must, type Kubectl, type KubectlResult } from '../stack/kubectl.js';
import { IDENTITY, newestSet, startAdmissionPlane, type AdmissionPlane } from './admissionPlane.js';

/** The API server lets this user do anything; only admission stands between. */
export const as = (user: string, ...groups: string[]) => [`--as=${user}`, ...groups.map((group) => `--as-group=${group}`)];

/** Of the file that calls it: up before its tests, with these namespaces too, and before each of them as if nothing had been asked. */
export function attackedPlane(...namespaces: string[]) {
  let plane: AdmissionPlane | undefined;
  beforeAll(async () => {
    plane = await startAdmissionPlane();
    for (const name of namespaces) await must(plane.kubectl, ['create', 'namespace', name]);
  });
  afterAll(() => plane?.stop());
  beforeEach(() => {
    on.stand.chain.verdicts.length = 0;
    on.stand.chain.policies = newestSet();
  });
  const kubectl: Kubectl = (...given) => plane!.kubectl(...given);
  const podOf: AdmissionPlane['podOf'] = (...given) => plane!.podOf(...given);
  const create: AdmissionPlane['create'] = (...given) => plane!.create(...given);
  const raw: AdmissionPlane['raw'] = (...given) => plane!.raw(...given);
  const read: AdmissionPlane['read'] = (...given) => plane!.read(...given);
  const last = () => on.stand.chain.verdicts.at(-1)!;
  const on = {
    kubectl,
    podOf,
    create,
    raw,
    read,
    last,
    get plane() {
      return plane!.plane;
    },
    get stand(): WebhookStand {
      return plane!.stand;
    },
    /** By the webhook, with these words and the receipt of the verdict that was recorded. */
    expectRefused({ code, stderr }: KubectlResult, ...words: string[]): void {
      expect(code).not.toBe(0);
      for (const word of [...words, 'denied the request', `(receipt ${last().receiptId})`]) expect(stderr).toContain(word);
      expect(last().verdict.decision).toBe('refuse');
    },
    /** A pod of Restricted EU data as the chain knows it, made on the API server. */
    async admitted(spec: object = {}): Promise<{ name: string; uid: string }> {
      const pod = podOf(spec, { ...IDENTITY, [LABELS.dataClassification]: 'Restricted' });
      await must(kubectl, ['create', '-f', '-'], JSON.stringify(pod));
      const { facts } = last();
      on.stand.chain.records.set(stateKeys.admission(facts.object.uid), { facts, policyHeight: 5, verdictId: '', height: 1 });
      return { name: pod.metadata.name, uid: facts.object.uid };
    },
    patch: (resource: string, name: string, change: object, ...flags: string[]) => kubectl(['patch', resource, name, '--type=merge', '-p', JSON.stringify(change), ...flags]),
  };
  return on;
}
