import { expect, it, vi } from 'vitest';
import { ChainError } from '../chain/client/chainError.js';
import type { KubeApi } from '../kube/kubeApi.js';
import { KubeError } from '../kube/kubeError.js';
import { aPolicySet } from '../policy/testing/builders.js';
import { recordTampering, tamperingFacts, tamperingsFound, watchConfigurations, type Tampering } from './configurationWatch.js';
import type { Logger } from './logger.js';
import { CONFIGURATION, FIELD_MANAGER } from './ownObjects.js';

it('names who wrote a changed configuration last, besides this program', () => {
  const managedFields = [
    { manager: 'helm', time: '2026-01-01T00:00:00Z' },
    { manager: 'kubectl-edit', time: '2026-01-03T00:00:00Z' },
    { manager: 'kubectl-patch', time: '2026-01-02T00:00:00Z' },
    { manager: FIELD_MANAGER, time: '2026-01-04T00:00:00Z' },
    { manager: 'unknown-when' },
  ];
  const kind = 'ValidatingWebhookConfiguration';
  const facts = tamperingFacts({ kind, operation: 'UPDATE', hooks: ['admission'], object: { kind, metadata: { name: CONFIGURATION, uid: 'u', resourceVersion: '7', managedFields } } }, 1);
  expect(facts).toMatchObject({ requestUid: 'u/7', guards: [{ message: expect.stringMatching(/was changed by "kubectl-edit", as it calls itself \(admission\)/) as string }] });
});

it('says of no user that it was him: whoever writes may call himself as he likes, and as another person in receipts', () => {
  const managedFields = [{ manager: `person:${'a'.repeat(64)}`, time: '2026-01-01T00:00:00Z' }];
  const kind = 'ValidatingWebhookConfiguration';
  const facts = tamperingFacts({ kind, operation: 'UPDATE', hooks: ['admission'], object: { kind, metadata: { name: CONFIGURATION, uid: 'u', managedFields } } }, 1);
  expect(facts.user).toBe('');
});

it("takes a gateway's 404 for no deletion", async () => {
  const api = { get: () => Promise.reject(KubeError.fromAnswer('GET', 404, 'no route')) };
  await expect(tamperingsFound(api, [{ kind: 'ValidatingWebhookConfiguration', metadata: { name: CONFIGURATION } }])).rejects.toThrow('no route');
});

it('finds out who wrote it', async () => {
  const kind = 'ValidatingWebhookConfiguration' as const;
  const wanted = { apiVersion: 'admissionregistration.k8s.io/v1', kind, metadata: { name: CONFIGURATION }, webhooks: [{ name: 'admission' }] };
  const live = { metadata: { name: CONFIGURATION, uid: 'u', resourceVersion: '7', managedFields: [{ manager: 'kubectl-edit' }] }, webhooks: [] };
  const api = { get: () => Promise.resolve({ items: [live], metadata: { resourceVersion: '7' } }), watch: () => new Promise(() => undefined) } as unknown as KubeApi;
  const found = vi.fn((_tampering: Tampering) => undefined);
  const watch = watchConfigurations(api, () => [wanted], { tell: found, repair: () => undefined }, {} as Logger, { restarts: { inc: () => undefined } });
  watch.start();
  await vi.waitFor(() => expect(found).toHaveBeenCalled());
  expect(tamperingFacts(found.mock.calls[0]![0], 1).guards[0]!.message).toContain('by "kubectl-edit"');
});

it('is sent again when validators answer again', async () => {
  const away = new ChainError('Unreachable', 'no validator');
  const submit = vi.fn().mockRejectedValueOnce(away).mockResolvedValue({});
  const receiptsFor = vi.fn().mockRejectedValueOnce(away).mockResolvedValue([]);
  const context = { client: { submit, receiptsFor, policySet: () => aPolicySet() }, now: () => 1 } as unknown as Parameters<typeof recordTampering>[0];
  const kind = 'ValidatingWebhookConfiguration';
  await recordTampering(context, { kind, operation: 'DELETE', hooks: ['admission'], object: { kind, metadata: { name: CONFIGURATION } } });
  expect([submit.mock.calls.length, receiptsFor.mock.calls.length]).toEqual([2, 2]);
});

it.each([
  ['MempoolFull', 2],
  ['InsufficientFunds', 2],
  ['StalePolicyHeight', 2],
  ['Malformed', 1],
])('that is refused for %s is sent %i times', async (code, times) => {
  const submit = vi.fn().mockRejectedValueOnce(new ChainError('Refused', 'no', { refusal: { code, message: '' } })).mockResolvedValue({});
  const context = { client: { submit, receiptsFor: () => Promise.resolve([]), policySet: () => aPolicySet() }, now: () => 1 } as unknown as Parameters<typeof recordTampering>[0];
  const kind = 'ValidatingWebhookConfiguration';
  await recordTampering(context, { kind, operation: 'DELETE', hooks: ['admission'], object: { kind, metadata: { name: CONFIGURATION } } }).catch(() => undefined);
  expect(submit).toHaveBeenCalledTimes(times);
});
