// What only a break-glass let in does not outlive it, though its policy asks nothing of pods that run: against a real ledger.
import { expect, it } from 'vitest';
import { RUNTIME_LABELS } from '../../api/labels.js';
import { ReadyChain } from '../../chain/ledger/testing/readyChain.js';
import { CLUSTER, exceptionApproval, exceptionPut, podFacts, policyPut, uidOf } from '../../chain/ledger/testing/samplePayloads.js';
import { START, testGenesis } from '../../chain/ledger/testing/testGenesis.js';
import type { Pod } from '../../kube/kubeObject.js';
import { PodBooks } from '../ledger/podBooks.js';
import { createMetrics } from '../runtime/metrics.js';
import { journalTelling } from '../testing/journalTelling.js';
import { MemoryChain } from '../testing/memoryChain.js';
import { silentLogger } from '../testing/silentLogger.js';
import { EnforcementReconciler, type EnforcementSources } from './enforcementReconciler.js';
import { RunningPods } from './runningPods.js';

const ENDS = START + 3_600_000;
const glass = exceptionPut('fire', { targets: [], breakGlass: { cluster: CLUSTER }, scope: { namespaces: ['payments'] }, expiresAt: new Date(ENDS).toISOString() });

/** At admission and placement alone. */
function demand(name: string, expression: string) {
  const { spec } = policyPut();
  return policyPut(name, { spec: { ...spec, enforcement: 'pre-scheduling', violationAction: 'reject_workload', rules: [{ ...spec.rules[0]!, match: {}, requirement: { expression } }] } });
}

async function stand(protocol = 2) {
  const chain = new ReadyChain({ breakGlass: { ...exceptionApproval, maxMinutes: 120 } }, testGenesis({ protocol }));
  const client = new MemoryChain(chain);
  const running = new RunningPods();
  const run = (...[actor, type, payload]: Parameters<ReadyChain['sign']>) => client.commit([chain.sign(actor, type, payload)])[0]!.code;
  const lead = async () => {
    const books = new PodBooks(client, silentLogger());
    await books.start();
    return books;
  };
  const fromBlocks = await lead();
  return {
    run,
    admit: (name: string, cpuMillis: number) => expect(run('webhook', 'admission.verdict', chain.verdict(chain.facts(name, { pod: { ...podFacts().pod!, cpuMillis } })))).toBe('Admitted'),
    place(name: string) {
      expect(run('operator', 'placement.request', { podUid: uidOf(name), specHash: podFacts(name).object.specHash, attempt: 1 })).toBe('Placed');
      const metadata = { name, namespace: 'payments', uid: uidOf(name), labels: { app: 'sample', [RUNTIME_LABELS.region]: 'EU' } };
      running.put({ metadata, spec: { nodeName: 'eu-1', containers: [{ name: 'main', image: podFacts().pod!.images[0] }] }, status: { phase: 'Running' } } as unknown as Pod);
    },
    /** Of the operator that saw it placed, and of one that leads later. */
    async remedies(name: string, now: number) {
      const found = [];
      for (const { admissions, decisions } of [fromBlocks, await lead()]) {
        const quiet = () => Promise.resolve();
        const cluster = { api: { patch: quiet }, events: { record: quiet }, cutOff: (_namespace: string, label: () => Promise<boolean>) => label(), namespaceLabels: () => podFacts().namespace.labels, networkPoliciesOf: () => [], isKeptOpen: () => false };
        const journal = journalTelling(async () => ({ transactionId: 'r' }));
        const sources = { ...cluster, client, journal, running, admissions, decisions, metrics: createMetrics(), regions: { of: async () => 'EU' }, found: quiet, now: () => now };
        await new EnforcementReconciler(sources as unknown as EnforcementSources).reconcile(uidOf(name));
        found.push(running.judged(uidOf(name))?.judgement.remedy);
      }
      return found;
    },
  };
}

it.each([
  [2, 'cut'],
  [1, 'report'],
])('by version %i, a pod that needed it runs until it ends; then the remedy is %s', async (protocol, remedy) => {
  const { run, admit, place, remedies } = await stand(protocol);
  run('operator', 'policy.put', demand('small', 'pod.cpuMillis <= 100'));
  expect(run('operator', 'exception.put', glass)).toBe('GlassBroken');
  admit('large', 250);
  place('large');
  expect(await remedies('large', ENDS - 1)).toEqual(['none', 'none']);
  expect(await remedies('large', ENDS)).toEqual([remedy, remedy]);
});

it('so it is with one that was admitted before and needed it to be placed, and when the exception is deleted', async () => {
  const { run, admit, place, remedies } = await stand();
  admit('large', 250);
  run('operator', 'policy.put', demand('small', 'pod.cpuMillis <= 100'));
  run('operator', 'exception.put', glass);
  place('large');
  expect(run('operator', 'exception.remove', { name: 'fire', uid: uidOf('fire') })).toBe('Removed');
  expect(await remedies('large', START)).toEqual(['cut', 'cut']);
});

it('a pod that did not need it is reported like any other when that policy becomes stricter', async () => {
  const { run, admit, place, remedies } = await stand();
  run('operator', 'policy.put', demand('small', 'pod.cpuMillis <= 100'));
  run('operator', 'exception.put', glass);
  admit('fitting', 100);
  place('fitting');
  run('operator', 'policy.put', { ...demand('small', 'pod.cpuMillis <= 50'), generation: 2 });
  expect(await remedies('fitting', ENDS)).toEqual(['report', 'report']);
});

it('one that needed it may stay once that policy allows it, and one that it had met only reports it', async () => {
  const { run, admit, place, remedies } = await stand();
  run('operator', 'policy.put', demand('met', 'pod.cpuMillis <= 500'));
  run('operator', 'policy.put', demand('small', 'pod.cpuMillis <= 100'));
  run('operator', 'exception.put', glass);
  admit('large', 250);
  place('large');
  run('operator', 'policy.put', { ...demand('small', 'pod.cpuMillis <= 500'), generation: 2 });
  expect(await remedies('large', ENDS)).toEqual(['none', 'none']);
  run('operator', 'policy.put', { ...demand('met', 'pod.cpuMillis <= 50'), generation: 2 });
  expect(await remedies('large', ENDS)).toEqual(['report', 'report']);
});
