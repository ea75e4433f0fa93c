import { beforeEach, describe, expect, it } from 'vitest';
import type { PodFacts } from '../../policy/types.js';
import { archiveCopyOf, testBundles, testFacts } from '../../receipts/testing/testReceipts.js';
import { testValidators } from '../../receipts/testing/testValidators.js';
import { signInstruction } from '../client/instructions.js';
import type { Payloads } from '../types.js';
import { checkTransaction } from './checkTransaction.js';
import { LedgerError } from './ledgerError.js';
import { knownIn } from './seen/seenTransactions.js';
import { selectTransactions } from './selectTransactions.js';
import { ReadyChain } from './testing/readyChain.js';
import { agreementDeploy, agreementSpec, exceptionPut, nodeCommit, nodeReport, samplePayloads } from './testing/samplePayloads.js';
import { keyOf, testGenesis } from './testing/testGenesis.js';
import { LEDGER_ACTOR } from './systemEvent.js';
import { encodeTransaction, MAX_TRANSACTION_BYTES } from './transaction.js';
import { TransactionReader } from './transactionReader.js';

let chain: ReadyChain;
beforeEach(() => {
  chain = new ReadyChain();
});
const report = (actor = 'operator', changes = {}) => chain.sign(actor, 'reconcile.report', samplePayloads['reconcile.report'](), changes);
const verdict = (change: (honest: ReturnType<ReadyChain['verdict']>) => ReturnType<ReadyChain['verdict']> = (honest) => honest) =>
  chain.sign('webhook', 'admission.verdict', change(chain.verdict(chain.facts('pod-1'))));
const check = (raw: string) => {
  const read = new TransactionReader().read(raw);
  const context = { genesis: chain.genesis, height: chain.nextHeight, time: chain.nextTime, isKnown: knownIn(chain.state) };
  return read instanceof LedgerError ? read : (checkTransaction(chain.state, read, context) ?? read);
};
const select = (candidates: string[], genesis = chain.genesis) =>
  selectTransactions(chain.state, candidates, {
    genesis,
    height: chain.nextHeight,
    isKnown: knownIn(chain.state),
    transactionReader: new TransactionReader(),
  });

describe('checkTransaction', () => {
  it('takes what can be executed', () => {
    for (const raw of [report(), verdict()]) expect(check(raw)).toMatchObject({ raw });
  });

  const refused: [name: string, raw: () => string, code: string][] = [
    ['what is malformed', () => '{}', 'Malformed'],
    ['a forged signature', () => report().replace('applied a Deployment', 'applied a deployment'), 'BadSignature'],
    ['another chain', () => report('operator', { chainId: 'other' }), 'WrongChain'],
    ['what has expired', () => report('operator', { validUntil: 1 }), 'Expired'],
    ['an unknown sender', () => report('stranger'), 'UnknownSender'],
    ['a sender without the role', () => report('visitor'), 'NotPermitted'],
    ['a sender without funds', () => report('poor'), 'InsufficientFunds'],
    ['a verdict with another outcome', () => verdict(({ facts, verdict }) => ({ facts, verdict: { ...verdict, message: 'no' } })), 'VerdictMismatch'],
    ['a verdict of another time', () => verdict(({ facts }) => chain.verdict({ ...facts, time: facts.time - 70_000 })), 'StaleVerdict'],
    [
      'a verdict on an admitted pod as something else',
      () => (chain.admit('pod-1'), verdict(({ facts }) => chain.verdict({ ...facts, object: { ...facts.object, specHash: '0'.repeat(64) } }))),
      'AdmissionConflict',
    ],
    [
      'a verdict by a policy set to come',
      () => verdict(({ facts, verdict }) => ({ facts, verdict: { ...verdict, policyHeight: 9 } })),
      'UnknownPolicyHeight',
    ],
  ];
  it.each(refused)('refuses %s', (_name, raw, code) => {
    const result = check(raw());
    expect(result).toBeInstanceOf(LedgerError);
    expect(result).toMatchObject({ code });
  });

  it('refuses what was executed', () => {
    const raw = report();
    chain.commit([raw]);
    expect(check(raw)).toMatchObject({ code: 'Duplicate' });
  });
});

describe('the key that receipts name where the ledger acted by itself', () => {
  /** It is a point of small order: without a secret, one of four signatures fits. */
  function forged(): string {
    const points = ['01'.padEnd(64, '0'), `ec${'ff'.repeat(30)}7f`, '0'.repeat(64), '80'.padStart(64, '0')];
    for (let tries = 0; tries < 200; tries++) {
      const body = chain.body('bank', 'fees.settle', samplePayloads['fees.settle'](), { sender: LEDGER_ACTOR });
      const raw = points.map((point) => encodeTransaction({ body, signature: point + '0'.repeat(64) })).find((one) => !(new TransactionReader().read(one) instanceof LedgerError));
      if (raw !== undefined) return raw;
    }
    throw new Error('no signature of small order is taken');
  }

  it('sends nothing, though anybody can sign for it, and open an account under it', () => {
    chain = new ReadyChain({}, testGenesis({ protocol: 2 }));
    expect(chain.run('bank', 'stake.bond', { account: LEDGER_ACTOR, name: 'ledger', amount: 1 }).code).toBe('Bonded');
    const raw = forged();
    expect(check(raw)).toMatchObject({ code: 'UnknownSender' });
    expect(select([raw]).transactions).toEqual([]);
    expect(() => chain.execute([raw])).toThrow(/stands for the ledger itself/);
  });
});

describe('a transaction of a form that protocol version 2 brought', () => {
  const proposal: Payloads['proposal.submit'] = { title: 'a role', reason: '', content: { kind: 'AccountRoles', account: keyOf('visitor').publicKey, roles: ['party'] } };
  const measured = { cpuMillis: 1, memoryBytes: 1, storageBytes: 1, pods: 1 };
  const dispute = { ...samplePayloads['case.open'](), category: 'Governance', respondent: '', remedy: 'AnnulProposal', subject: `proposal/${'0'.repeat(64)}`, amount: 0 } as const;
  const instruction = () => signInstruction(chain.genesis.chainId, { type: 'proposal.submit', payload: proposal, serial: 1 }, keyOf('bank'));
  const spread = { topologyKey: 'rack', maxSkew: 1, minDomains: 1, hard: true, selector: {}, nodeTaintsPolicy: 'Honor' } as const;
  const verdictOn = (pod: Partial<PodFacts>) => chain.verdict(chain.facts('a', { pod: { ...chain.facts('a').pod!, ...pod } }));
  const archived = { type: 'receipt', bundle: archiveCopyOf(testBundles(testValidators(4), [testFacts(0)])[0]!) } as const;
  const ofVersion2: [name: string, sign: () => string][] = [
    ['a vote on roles', () => chain.sign('operator', 'proposal.submit', proposal)],
    ['the same, carried', () => chain.sign('operator', 'instruction.carry', instruction())],
    ['a vote on identities', () => chain.sign('operator', 'proposal.submit', { ...proposal, content: { kind: 'EconomicParameter', changes: { identityRequired: 1 }, height: 1 } })],
    ['an end with a successor', () => chain.sign('operator', 'proposal.submit', { ...proposal, content: { kind: 'Termination', cause: 'voluntary', successor: { chainId: 'next', genesisHash: '0'.repeat(64) } } })],
    ['a case against a vote', () => chain.sign('operator', 'case.open', dispute)],
    ["a report of others' pods", () => chain.sign('operator', 'node.report', nodeReport('eu-1', { others: measured }))],
    ['a report of devices', () => chain.sign('operator', 'node.report', nodeReport('eu-1', { allocatable: { ...measured, extended: {} } }))],
    ['a node with more than 16 kinds of devices', () => chain.sign('node-operator', 'node.commit', nodeCommit('eu-3', { extended: Object.fromEntries(Array.from({ length: 17 }, (_, index) => [`example.com/d${index}`, 1])) }))],
    ['where the volumes of a pod can be used', () => chain.sign('operator', 'placement.request', { ...samplePayloads['placement.request'](), volumes: [[{ matchExpressions: [] }]] })],
    ['a spread that honours taints', () => chain.sign('webhook', 'admission.verdict', verdictOn({ constraints: { spread: [spread] } }))],
    ['a container that may write its control groups', () => chain.sign('webhook', 'admission.verdict', verdictOn({ containers: [{ name: 'a', image: 'a', writableCgroups: true }] }))],
    ['an invalid block that was proposed', () => chain.sign('operator', 'evidence.proposal', samplePayloads['evidence.proposal']())],
    ['an agreement on the text of its policies', () => chain.sign('operator', 'agreement.deploy', agreementDeploy('other', { spec: agreementSpec({ terms: { ...agreementSpec().terms, policyHashes: {} } }) }))],
    ['an agreement for one chain', () => chain.sign('operator', 'agreement.deploy', agreementDeploy('other', { spec: agreementSpec({ terms: { ...agreementSpec().terms, chainId: 'a' } }) }))],
    ['an exception for one chain', () => chain.sign('operator', 'exception.put', exceptionPut('legacy', { chainId: 'a' }))],
    ['an exception that lists withdrawals', () => chain.sign('operator', 'exception.put', exceptionPut('legacy', { withdrawals: [] }))],
    ['a change of validators that expires', () => chain.sign('operator', 'validators.change', { ...samplePayloads['validators.change'](), expiresAt: 1 })],
    ['the withdrawal of an approval', () => chain.sign('bank', 'exception.withdraw', samplePayloads['exception.withdraw']())],
    ["a case with an archive's copy", () => chain.sign('bank', 'case.open', { ...samplePayloads['case.open'](), evidence: [archived] })],
    ["an archive's copy as evidence", () => chain.sign('bank', 'case.evidence', { ...samplePayloads['case.evidence'](), evidence: archived })],
    ['the name of a tenant', () => chain.sign('operator', 'tenant.assign', samplePayloads['tenant.assign']())],
  ];

  it.each(ofVersion2)('is neither taken nor proposed under version 1, and makes a block invalid: %s', (_name, sign) => {
    const raw = sign();
    expect(check(raw)).toMatchObject({ code: 'TooNew' });
    expect(select([raw])).toMatchObject({ transactions: [], dropped: [{ error: { code: 'TooNew' } }] });
    expect(() => chain.execute([raw])).toThrow(expect.objectContaining({ code: 'TooNew', field: 'transactions[0]' }));
    chain = new ReadyChain({}, testGenesis({ protocol: 2 }));
    const anew = sign();
    expect([check(anew), select([anew]).transactions]).toMatchObject([{ raw: anew }, [anew]]);
  });

  it('keeps out nothing that an upgraded network needs until then', () => {
    const upgrade = chain.sign('bank', 'proposal.submit', { ...proposal, content: { kind: 'SecurityPatch', version: 2, height: 1 } });
    const reported = chain.sign('operator', 'node.report', nodeReport('eu-1', { allocatable: measured }));
    expect([check(upgrade), check(reported)]).toMatchObject([{ raw: upgrade }, { raw: reported }]);
  });
});

describe('selectTransactions', () => {
  it('leaves out what would make the block invalid, once each, and keeps the order', () => {
    const executed = report();
    chain.commit([executed]);
    const [a, b] = [report(), report('visitor')];
    const { transactions, dropped } = select([a, executed, '{}', report('stranger'), b, a]);
    expect(transactions).toEqual([a, b]);
    expect(dropped.map(({ error }) => error.code)).toEqual(['Duplicate', 'Malformed', 'UnknownSender', 'Duplicate']);
    expect(() => chain.execute(transactions)).not.toThrow();
  });

  it('takes as many as fit in number and in bytes', () => {
    const raws = Array.from({ length: 5 }, () => report());
    expect(select(raws, testGenesis({ consensus: { ...chain.genesis.consensus, maxBlockTransactions: 3 } })).transactions).toEqual(raws.slice(0, 3));
    const large = Array.from({ length: 9 }, () =>
      chain.sign('operator', 'reconcile.report', {
        ...samplePayloads['reconcile.report'](),
        actions: Array.from({ length: 60 }, () => 'x'.repeat(500)),
      }),
    );
    const { transactions, dropped } = select(large, testGenesis({ consensus: { ...chain.genesis.consensus, maxBlockBytes: MAX_TRANSACTION_BYTES } }));
    expect(transactions).toEqual(large.slice(0, 8));
    expect(dropped).toEqual([]);
  });
});
