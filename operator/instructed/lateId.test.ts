// A vote or a filing can be final before the watch has brought the status that says which Proposal or Dispute it is about; a party's notice changes no policy. Each is shown all the same.
import { randomUUID } from 'node:crypto';
import { expect, it, onTestFinished, vi } from 'vitest';
import type { Agreement } from '../../api/index.js';
import { FINALIZER } from '../../api/labels.js';
import { sample } from '../../api/testing/samples.js';
import { GovernedChain } from '../../chain/ledger/testing/governedChain.js';
import { agreementSpec, policyPut } from '../../chain/ledger/testing/samplePayloads.js';
import { signedDispute, signedProposal } from '../../chain/ledger/testing/signedObjects.js';
import { TestChain } from '../../chain/ledger/testing/testChain.js';
import type { KubeApi } from '../../kube/kubeApi.js';
import { RESOURCES } from '../../kube/kubeObject.js';
import { createInformers } from '../informers.js';
import { PodBooks } from '../ledger/podBooks.js';
import { Operator } from '../operator.js';
import { createMetrics } from '../runtime/metrics.js';
import { clusterOf, quietWatch } from '../testing/clusterOf.js';
import { MemoryChain } from '../testing/memoryChain.js';
import { silentLogger } from '../testing/silentLogger.js';
import type { Instructed } from './instructedKind.js';

/** Resolves when the operator has carried it to the chain and written its status, of which the watch tells at `catchUp`. */
async function carried<R extends Instructed | Agreement>(client: MemoryChain, object: R) {
  Object.assign(object.metadata, { uid: 'u', generation: 1, resourceVersion: '1' });
  const { collection } = RESOURCES[object.kind];
  let status: R['status'];
  let tell: (line: unknown) => void = () => undefined;
  const watch: KubeApi['watch'] = (path, query, onLine, ...more) => {
    if (path === collection) tell = onLine;
    return quietWatch(path, query, onLine, ...more);
  };
  const api = { ...clusterOf({ [collection]: object }, (path, patch) => (status = path.endsWith('/status') ? { ...status, ...(patch as R).status } : status)), watch };
  const [logger, metrics] = [silentLogger(), createMetrics()];
  const operator = new Operator({ api, client, genesis: client.ledger.genesis, logger, metrics, informers: createInformers(api, logger, metrics), books: new PodBooks(client, logger), identity: 'one' });
  onTestFinished(() => operator.stop());
  await operator.start();
  await vi.waitFor(() => expect(status).toBeDefined(), 5_000);
  const catchUp = () => tell({ type: 'MODIFIED', object: { ...object, metadata: { ...object.metadata, resourceVersion: '2' }, status } });
  return { status: (): NonNullable<R['status']> => status!, catchUp };
}

it('a Proposal shows a vote that came before the watch told of its id', async () => {
  const ledger = new GovernedChain();
  const client = new MemoryChain(ledger);
  const { status, catchUp } = await carried(client, signedProposal(ledger.genesis.chainId));
  expect(client.commit([ledger.signAsValidator(0, 'proposal.vote', { proposal: status().proposalId!, approve: true })])).toMatchObject([{ code: 'Voted' }]);
  catchUp();
  await vi.waitFor(() => expect(status().approve).toBe(1), 5_000);
});

it('a Dispute shows a filing that came before the watch told of its id', async () => {
  const ledger = new GovernedChain();
  const client = new MemoryChain(ledger);
  const { object, caseId } = signedDispute(ledger.genesis.chainId);
  const { status, catchUp } = await carried(client, object);
  expect(client.commit([ledger.sign('processor', 'case.evidence', { caseId, evidence: { type: 'record', key: 'supply' } }, { operationId: randomUUID() })])).toMatchObject([{ code: 'Filed' }]);
  catchUp();
  await vi.waitFor(() => expect(status().evidence).toHaveLength(2), 5_000);
});

it('an Agreement shows the receipt of a notice', async () => {
  const ledger = new TestChain();
  ledger.run('operator', 'policy.put', policyPut());
  const client = new MemoryChain(ledger);
  const object = { ...sample('Agreement'), spec: agreementSpec() };
  object.metadata.finalizers = [FINALIZER];
  const { status } = await carried(client, object);
  await vi.waitFor(() => expect(status().state).toBe('InForce'), 5_000);
  const notice = client.commit([ledger.sign('bank', 'agreement.terminate', { name: object.metadata.name, uid: 'u', reason: 'enough' }, { operationId: randomUUID() })]).at(-1);
  expect(notice).toMatchObject({ code: 'TerminationAsked' });
  await vi.waitFor(() => expect(status().latestReceipt?.id).toBe(notice!.transactionId), 5_000);
});
