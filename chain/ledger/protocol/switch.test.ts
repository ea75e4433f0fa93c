// A chain that ran by version 1 goes on by version 2: what was written before is read by the rules of after.
import { beforeEach, describe, expect, it } from 'vitest';
import { canonicalJson } from '../../../crypto/canonicalJson.js';
import { signEd25519 } from '../../../crypto/ed25519.js';
import { toHex } from '../../../crypto/encoding.js';
import { FLOOD } from '../../consensus/contradict.js';
import { governanceKeys } from '../../governanceTypes.js';
import { stateKeys, type Payloads } from '../../types.js';
import { Overlay } from '../state.js';
import { ARBITRATORS, DAY, GovernedChain, VALIDATOR_KEYS } from '../testing/governedChain.js';
import { nodeCommit, podFacts, rulePut } from '../testing/samplePayloads.js';
import { floodOf } from '../testing/testEvidence.js';
import { BPI, keyOf, validators } from '../testing/testGenesis.js';
import { policyPointer, policySetAt } from '../policySet/policySet.js';
import { changeMessage } from '../validators/changeMessage.js';
import { latestSet } from '../validators/validatorSets.js';
import { protocolAt } from './protocol.js';

let chain: GovernedChain;
beforeEach(() => {
  chain = new GovernedChain();
});

const REMOVED = VALIDATOR_KEYS[3]!;
const isOnRecord = () => chain.record(governanceKeys.removal(`validator/${REMOVED.publicKey}`)) !== undefined;

/** Takes the fourth validator in or out. */
function bySignatures(what: 'add' | 'remove'): void {
  const { hash: expectedSetHash, since: expectedSince } = latestSet(chain.state);
  const [add, remove] = what === 'add' ? [[{ ...validators.set.validators[3]!, endpoint: '127.0.0.1:1' }], []] : [[], [REMOVED.publicKey]];
  const change = { expectedSetHash, expectedSince, add, remove, reason: 'a test', ...(protocolAt(chain.state, chain.header.height + 1) >= 2 ? { expiresAt: chain.nextTime + 60_000 } : {}) };
  const signatures = VALIDATOR_KEYS.slice(0, 3).map(({ publicKey, privateKey }) => ({ validator: publicKey, signature: toHex(signEd25519(privateKey, changeMessage(chain.genesis.chainId, change))) }));
  if (what === 'add') chain.run('bank', 'stake.bond', { account: REMOVED.publicKey, name: 'back', amount: 500 * BPI });
  expect(chain.run('bank', 'validators.change', { ...change, signatures }).code).toBe('SetChanged');
  for (let i = 0; i < 3; i++) chain.pass(1_000);
}

function switchToVersion2(): void {
  const { transactionId } = chain.propose({ kind: 'SecurityPatch', version: 2, height: 1 });
  expect(chain.vote(transactionId, [0, 1, 2]).at(-1)!.code).toBe('Executed');
  for (let i = 0; i < 2; i++) chain.pass(1_000);
}

describe('pods that were placed before', () => {
  const pod = podFacts().pod!;

  it('keep their host ports', () => {
    const web = { ...pod, containers: [{ name: 'web', image: 'web', hostPorts: [8_080] }] };
    chain.admit('before', { pod: web });
    expect(chain.place('before').code).toBe('Placed');
    switchToVersion2();
    chain.admit('after', { pod: web });
    expect(chain.place('after')).toMatchObject({ code: 'Waiting', reason: expect.stringContaining('1 node with another pod on hostPort 8080') as string });
    chain.move('before', 'Released');
    expect(chain.place('after', { attempt: 2 }).code).toBe('Placed');
  });

  it('keep no pods of other namespaces away any more', () => {
    const selfish = { topologyKey: 'topology.kubernetes.io/region', namespaces: ['payments'], selector: {} };
    const [object, namespace] = [{ ...podFacts('selfish').object, namespace: 'others' }, { ...podFacts().namespace, name: 'others' }];
    chain.admit('selfish', { object, namespace, pod: { ...pod, constraints: { awayFromPods: [selfish] } } });
    expect(chain.place('selfish').code).toBe('Placed');
    chain.admit('pod-1');
    expect(chain.place('pod-1').code).toBe('Waiting');
    switchToVersion2();
    expect(chain.place('pod-1', { attempt: 2 }).code).toBe('Placed');
  });
});

describe('what is due after it', () => {
  /** Returns its id, and what lets its timelock pass. */
  function passedRule(ports: string) {
    const spec = { ...rulePut().spec, light: 'Yellow' as const, obligations: [{ type: 'encrypt' as const, parameters: { ports } }] };
    const { transactionId: id } = chain.propose({ kind: 'PolicyChange', changes: [{ do: 'putRule', name: 'r', spec }] });
    chain.vote(id, [0, 1, 2]);
    switchToVersion2();
    chain.pass(chain.proposal(id).closesAt - chain.header.timestamp);
    return { id, whenDue: () => chain.pass(chain.proposal(id).executesAt! - chain.header.timestamp) };
  }

  it('fails by the new rules, though the refusal quotes half a character', () => {
    const { id, whenDue } = passedRule(`${'4'.repeat(77)}🔒xxxx`);
    whenDue();
    expect(chain.proposal(id)).toMatchObject({ state: 'Failed', outcome: expect.stringContaining('4\ufffd') as string });
  });

  it('halts no chain where its record cannot be written', () => {
    const { id, whenDue } = passedRule('443');
    chain.state.apply([[governanceKeys.proposal(id), JSON.stringify({ ...chain.proposal(id), title: '\ud83d' })]]);
    expect(whenDue).toThrow('half a surrogate pair');
    expect(chain.pass(DAY).map(({ operationType }) => operationType)).not.toContain('proposal.execute');
  });
});

it('policies and agreements are evaluated by the new rules from then on, without being put again', () => {
  const current = () => policySetAt(chain.state, policyPointer(chain.state).policyHeight)!;
  const { policyHeight, ...before } = current();
  expect(before.protocol).toBeUndefined();
  switchToVersion2();
  expect(current()).toEqual({ ...before, policyHeight: chain.header.height, protocol: 2 });
  expect(policySetAt(chain.state, policyHeight)).toEqual({ ...before, policyHeight });
  chain.pass(1_000);
  expect(current().policyHeight).toBe(chain.header.height - 1);
});

it('a change of parameters that took effect before is not annulled: what it changed is not on record', () => {
  const { transactionId: proposal } = chain.propose({ kind: 'EconomicParameter', changes: { receiptFee: 3 }, height: 1 });
  chain.vote(proposal, [0, 1, 2]);
  for (const days of [7, 3]) chain.pass(days * DAY);
  expect(chain.proposal(proposal).state).toBe('Executed');
  switchToVersion2();
  const dispute: Payloads['case.open'] = { category: 'Governance', respondent: '', remedy: 'AnnulProposal', subject: `proposal/${proposal}`, amount: 0, claim: 'a test', evidence: [] };
  expect(chain.run('bank', 'case.open', dispute)).toMatchObject({ code: 'AlreadyEnded', reason: expect.stringContaining('propose the way back') as string });
});

it('the owner of a node that was removed before brings it back under no other name either', () => {
  const evidence = 'ab'.repeat(32);
  chain.state.apply([[`slash/${evidence}`, canonicalJson({ id: evidence, subject: 'node/us-1', account: keyOf('node-operator').publicKey, state: 'Final' })]]);
  chain.vote(chain.propose({ kind: 'NodeRemoval', subject: 'node/us-1', evidence: [evidence] }).transactionId, [0, 1, 2]);
  switchToVersion2();
  expect(chain.run('node-operator', 'node.commit', nodeCommit('us-2', { region: 'US' })).code).toBe('Removed');
});

it('arbitrators whom somebody made up before sit on no panel; those of the genesis do, whoever bonded stake for them', () => {
  const [honest, madeUp] = [ARBITRATORS.slice(0, 3), ['x', 'y', 'z']];
  for (const name of [...honest, ...madeUp]) chain.run('bank', 'stake.bond', { account: keyOf(name).publicKey, name, amount: 102 * BPI });
  // Their stake has been released since.
  chain.state.apply(madeUp.map((name) => [stateKeys.account(keyOf(name).publicKey), canonicalJson({ ...chain.account(name), balance: 102 * BPI, stake: 0 })]));
  chain.registerArbitrators([...honest, ...madeUp]);
  switchToVersion2();
  const { transactionId } = chain.run('bank', 'case.open', { category: 'Economic', respondent: keyOf('processor').publicKey, remedy: 'Compensation', subject: '', amount: 800 * BPI, claim: 'a test', evidence: [] });
  expect(chain.draw(transactionId).toSorted()).toEqual(honest);
});

describe('a case that was opened before', () => {
  const owner = keyOf('owner-a').publicKey;
  const sue = (changes: Partial<Payloads['case.open']>) =>
    chain.run('bank', 'case.open', { category: 'Economic', respondent: owner, remedy: 'Compensation', subject: '', amount: 1_000 * BPI, claim: 'a test', evidence: [], ...changes }).transactionId;
  const hear = (caseId: string, award: number | null) => (chain.judge(caseId, chain.draw(caseId).map(() => award)), caseId);
  const close = (caseId: string) => chain.pass(chain.case(caseId).deadline - chain.header.timestamp);
  beforeEach(() => chain.registerArbitrators());

  it('keeps the stake that is on its way out', () => {
    chain.run('owner-a', 'stake.unbond', { amount: 1_000 * BPI });
    const caseId = hear(sue({ amount: 2_000 * BPI }), 1_900 * BPI);
    switchToVersion2();
    chain.pass(12 * DAY);
    expect(chain.account('owner-a').balance).toBeLessThan(BPI);
    close(caseId);
    expect([chain.case(caseId).state, chain.case(caseId).unpaid]).toEqual(['Closed', undefined]);
  });

  it('keeps it for as long as the case is put off, where the switch comes after a halt', () => {
    chain.run('owner-a', 'stake.unbond', { amount: 1_000 * BPI });
    chain.pass(13 * DAY);
    const caseId = sue({ amount: 2_000 * BPI });
    const { deadline } = chain.case(caseId);
    chain.vote(chain.propose({ kind: 'SecurityPatch', version: 2, height: 1 }).transactionId, [0, 1, 2]);
    while (protocolAt(new Overlay(chain.state), chain.nextHeight) < 2) chain.pass(1_000);
    chain.halt(DAY);
    const releases = chain.pass(deadline + DAY / 2 - chain.header.timestamp).filter(({ operationType }) => operationType === 'stake.release');
    expect([chain.case(caseId).state, releases]).toEqual(['Evidence', []]);
  });

  it('keeps the upper limit of its award', () => {
    chain.run('owner-a', 'node.commit', nodeCommit('a'));
    const caseId = sue({ subject: 'node/a' });
    switchToVersion2();
    expect(chain.run('owner-a', 'node.commit', nodeCommit('b')).outcome).toBe('applied');
    expect(chain.case(hear(caseId, 1_000 * BPI)).decisions).toMatchObject([{ award: 1_000 * BPI }]);
  });

  it.each([[0, true], [null, false]])('keeps a node removed whose first removal is overturned, if it was upheld (%s): %s', (award, isRemoved) => {
    const against = { remedy: 'RemoveNode', respondent: keyOf('node-operator').publicKey, subject: 'node/eu-1', amount: 0 } as const;
    const first = hear(sue(against), 0);
    hear(sue(against), award);
    switchToVersion2();
    chain.run('node-operator', 'case.appeal', { caseId: first, grounds: 'on' });
    hear(first, null);
    expect(chain.record(governanceKeys.removal('node/eu-1')) !== undefined).toBe(isRemoved);
  });

  it.each([['that validator', REMOVED.publicKey, 3], ['somebody else', owner, 4]])("for a validator's removal, against %s", (_, respondent, left) => {
    const caseId = sue({ remedy: 'RemoveNode', respondent, subject: `validator/${REMOVED.publicKey}`, amount: 0 });
    switchToVersion2();
    close(hear(caseId, 0));
    for (let i = 0; i < 3; i++) chain.pass(1_000);
    expect([latestSet(chain.state).set.validators.length, isOnRecord()]).toEqual([left, left === 3]);
  });

  describe("and upheld, for a validator's removal", () => {
    const removal = { remedy: 'RemoveNode', respondent: REMOVED.publicKey, subject: `validator/${REMOVED.publicKey}`, amount: 0 } as const;
    const endsWith = (caseId: string, isOut: boolean): void => {
      switchToVersion2();
      close(caseId);
      for (let i = 0; i < 3; i++) chain.pass(1_000);
      expect([latestSet(chain.state).set.validators.length, isOnRecord()]).toEqual([isOut ? 3 : 4, isOut]);
    };

    it('while that was out, does not hold after its return', () => {
      const caseId = sue(removal);
      bySignatures('remove');
      hear(caseId, 0);
      bySignatures('add');
      endsWith(caseId, false);
    });

    it('after its return, holds', () => {
      close(hear(sue(removal), 0));
      bySignatures('add');
      endsWith(hear(sue(removal), 0), true);
    });

    it('against somebody else, leaves no mark on one that had to stay', () => {
      bySignatures('remove');
      const subject = `validator/${VALIDATOR_KEYS[2]!.publicKey}`;
      const isMarked = () => chain.record(governanceKeys.removal(subject)) !== undefined;
      hear(sue({ ...removal, respondent: owner, subject }), 0);
      expect(isMarked()).toBe(true);
      switchToVersion2();
      expect(isMarked()).toBe(false);
    });
  });
});

it.each([true, false])('a validator that the court removed is not held to that, if signatures took it in again (%s)', (returns) => {
  chain.run('visitor', 'evidence.flood', { messages: floodOf(3, FLOOD) });
  for (let i = 0; i < 3; i++) chain.pass(1_000);
  if (returns) bySignatures('add');
  expect(isOnRecord()).toBe(true);
  switchToVersion2();
  for (const ms of [15 * DAY, 1_000, 1_000]) chain.pass(ms);
  expect([latestSet(chain.state).set.validators.length, isOnRecord()]).toEqual([returns ? 4 : 3, !returns]);
});
