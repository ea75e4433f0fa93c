import { beforeEach, describe, expect, it, vi } from 'vitest';
import { canonicalJson } from '../../../crypto/canonicalJson.js';
import { signEd25519 } from '../../../crypto/ed25519.js';
import { toHex } from '../../../crypto/encoding.js';
import type { SlashRecord } from '../../economyTypes.js';
import type { ProposalContent, ProposalKind } from '../../governanceTypes.js';
import type { NodeRecord, ValidatorSetIndex } from '../../types.js';
import { testValidators } from '../../../receipts/testing/testValidators.js';
import { executeBlock } from '../executeBlock.js';
import { Overlay } from '../state.js';
import { parametersIn } from '../parameters/parameters.js';
import { genesisParameters } from '../parameters/parameters.js';
import { FLOOD } from '../../consensus/contradict.js';
import { SUPPORTED_PROTOCOL } from '../protocol/protocol.js';
import { ARBITRATORS, DAY, governedGenesis, GovernedChain, VALIDATOR_KEYS } from '../testing/governedChain.js';
import { floodOf } from '../testing/testEvidence.js';
import { doubleVote } from '../testing/testEvidence.js';
import { agreementDeploy, agreementSpec, nodeCommit, podFacts, policyPut, specHashOf, uidOf } from '../testing/samplePayloads.js';
import { BPI, keyOf } from '../testing/testGenesis.js';
import { encodeTransaction, signTransaction } from '../transaction.js';
import { changeMessage } from '../validators/changeMessage.js';
import { latestSet } from '../validators/validatorSets.js';
import { mustBeAnother } from './removals.js';
import { neededVotes, tallyOf, VOTING_RULES } from './tally.js';

let chain: GovernedChain;
beforeEach(() => {
  chain = new GovernedChain();
});
const newcomer = () => ({ ...testValidators(1, 67, 9).set.validators[0]!, address: 'newcomer', endpoint: '127.0.0.1:21399' });
const parameter = (changes = { receiptFee: 3 }, height = 1): ProposalContent => ({ kind: 'EconomicParameter', changes, height });
const parameters = () => parametersIn(new Overlay(chain.state), chain.genesis);

describe('thresholds (5.2)', () => {
  const timelocks = genesisParameters(new GovernedChain().genesis);
  it.each<[section: string, says: string, kind: ProposalKind, needed: number[], timelock: number]>([
    ['5.2', 'protocol_upgrades: 2/3+ node consensus + 7-day timelock', 'ProtocolUpgrade', [3, 3, 5, 5, 7], 7 * DAY],
    ['5.2', 'economic_parameter_changes: 2/3+ node consensus + 3-day timelock', 'EconomicParameter', [3, 3, 5, 5, 7], 3 * DAY],
    ['5.2', 'node_addition: Simple majority + stake verification', 'NodeAddition', [2, 3, 4, 4, 6], 0],
    ['5.2', 'node_removal: 2/3+ consensus + evidence of violations', 'NodeRemoval', [3, 3, 5, 5, 7], 0],
    ['5.2', 'emergency_actions: 3/4+ consensus for immediate execution', 'Emergency', [3, 3, 5, 6, 8], 0],
    ['5.2', 'roles and lost keys: as emergency actions', 'AccountRoles', [3, 3, 5, 6, 8], 0],
    ['5.2', 'keeping or ending an emergency action: 2/3+', 'EmergencyConfirmation', [3, 3, 5, 5, 7], 0],
    ['5.3', 'Security Patches: Emergency deployment with 3/4+ consensus', 'SecurityPatch', [3, 3, 5, 6, 8], 0],
    ['5.3', 'Feature Additions: Standard governance process', 'PolicyChange', [3, 3, 5, 5, 7], 3 * DAY],
    ['11.1', 'voluntary_termination: 2/3+ node consensus', 'Termination', [3, 3, 5, 5, 7], 0],
  ])('%s %s', (section, _says, kind, needed, timelock) => {
    const rule = VOTING_RULES[kind];
    const sets = [3, 4, 6, 7, 10].map((n) => ({ validators: Array.from({ length: n }, (_, i) => ({ ed25519PublicKey: `${i}` }) as never), quorumPercent: 67 }));
    expect(sets.map((set) => neededVotes(rule.threshold, set))).toEqual(needed);
    expect([rule.section, rule.timelock(timelocks)]).toEqual([section, timelock]);
  });

  it('counts each validator in force once, and nobody else', () => {
    const set = { validators: ['a', 'b', 'c'].map((ed25519PublicKey) => ({ ed25519PublicKey }) as never), quorumPercent: 67 };
    expect(tallyOf({ a: true, b: false, gone: true }, 'majority', set)).toEqual({ approve: 1, reject: 1, validators: 3, needed: 2 });
  });
});

describe('a parameter change', () => {
  it('waits for the vote to close and for its timelock, whoever approves when, and is in force from its height on', () => {
    const { transactionId: id } = chain.propose(parameter({ receiptFee: 3 }, 60));
    // The deposit, and what one operation in a block of its own costs: receipt 1, consensus round 10, block 1 µBPI.
    expect(chain.account('bank').balance).toBe(990 * BPI - 12);
    chain.vote(id, [0, 1, 2, 3]);
    expect(chain.proposal(id).state).toBe('Voting');
    expect(chain.pass(7 * DAY)).toMatchObject([{ operationType: 'proposal.close', code: 'Passed', object: { kind: 'Proposal', name: id } }]);
    expect(chain.account('bank').balance).toBe(1_000 * BPI - 12);
    chain.pass(3 * DAY - 1_000);
    expect(chain.proposal(id).state).toBe('Passed');
    expect(chain.pass(1_000).at(-1)).toMatchObject({ operationType: 'proposal.execute', code: 'Executed' });
    while (chain.nextHeight < 59) chain.pass(1_000);
    expect(parameters().receiptFee).toBe(1);
    expect(chain.pass(1_000).at(-1)).toMatchObject({ operationType: 'parameters.change', code: 'Changed', blockHeight: 59 });
    expect(parameters().receiptFee).toBe(3);
  });

  it('lets votes change until it closes, and is rejected with its deposit when too few approve', () => {
    const { transactionId: id } = chain.propose(parameter());
    chain.vote(id, [0, 1, 2]);
    expect(chain.vote(id, [2], false)[0]).toMatchObject({ code: 'Voted' });
    chain.pass(7 * DAY);
    expect(chain.proposal(id)).toMatchObject({ state: 'Rejected', tally: { approve: 2, reject: 1, validators: 4, needed: 3 } });
    expect(chain.account('bank').balance).toBe(990 * BPI - 12);
  });

  it('fails when other changes made it impossible meanwhile', () => {
    const longer = chain.propose(parameter({ unbondingMs: 20 * DAY } as never)).transactionId;
    const window = chain.propose(parameter({ appealWindowMs: 14 * DAY - 1 } as never)).transactionId;
    for (const id of [longer, window]) chain.vote(id, [0, 1, 2]);
    chain.pass(7 * DAY);
    chain.pass(3 * DAY);
    expect([longer, window].map((id) => chain.proposal(id).state)).toEqual(['Executed', 'Executed']);
    const shorter = chain.propose(parameter({ unbondingMs: 14 * DAY } as never)).transactionId;
    const wider = chain.propose(parameter({ appealWindowMs: 18 * DAY } as never)).transactionId;
    for (const id of [shorter, wider]) chain.vote(id, [0, 1, 2]);
    chain.pass(7 * DAY);
    chain.pass(3 * DAY);
    const states = [shorter, wider].map((id) => chain.proposal(id).state).sort();
    expect(states).toEqual(['Executed', 'Failed']);
  });
});

describe('a list that is full', () => {
  it('keeps no validator from proposing, since version 2', () => {
    const content: ProposalContent = { kind: 'Termination', cause: 'voluntary' };
    const codes = [1, 2].map((protocol) => {
      chain = new GovernedChain(governedGenesis(protocol === 1 ? {} : { protocol }));
      for (const { code } of ARBITRATORS.slice(0, 8).flatMap((actor) => Array.from({ length: 8 }, () => chain.propose(content, actor)))) expect(code).toBe('Proposed');
      const submit = () => chain.asValidator(0, 'proposal.submit', { title: 'a way out', reason: '', content }).code;
      return [chain.propose(content, 'bank').code, submit()];
    });
    expect(codes).toEqual([['LimitReached', 'LimitReached'], ['LimitReached', 'Proposed']]);
  });
});

describe('upgrades', () => {
  it('switch at a height; a node without the code stops there, one with it goes on', () => {
    const { transactionId: id } = chain.propose({ kind: 'SecurityPatch', version: SUPPORTED_PROTOCOL + 1, height: chain.nextHeight + 6 });
    const at = chain.nextHeight + 5;
    expect(chain.vote(id, [0, 1, 2]).at(-1)).toMatchObject({ code: 'Executed' });
    while (chain.nextHeight < at) chain.pass(1_000);
    expect(() => chain.execute([])).toThrow(expect.objectContaining({ code: 'UnsupportedProtocol' }) as Error);
    const input = { genesis: chain.genesis, height: chain.nextHeight, timestamp: chain.nextTime, transactions: [], tree: chain.tree, frontier: chain.frontier, previousHeader: chain.header };
    expect(executeBlock(chain.state, { ...input, supportedProtocol: SUPPORTED_PROTOCOL + 1 }).faults).toEqual([]);
  });

  it('by the usual way wait seven days after the vote', () => {
    const { transactionId: id } = chain.propose({ kind: 'ProtocolUpgrade', version: 2, height: 1 });
    chain.vote(id, [0, 1, 2]);
    chain.pass(7 * DAY);
    chain.pass(7 * DAY - 1);
    expect(chain.proposal(id).state).toBe('Passed');
    chain.pass(1);
    expect(chain.proposal(id)).toMatchObject({ state: 'Executed' });
    expect(chain.propose({ kind: 'ProtocolUpgrade', version: 3, height: 1 })).toMatchObject({ code: 'ChangePending' });
  });

  it('that are months away hold up no patch', () => {
    chain = new GovernedChain(governedGenesis({ protocol: 2 }));
    const upgrade = chain.propose({ kind: 'ProtocolUpgrade', version: 4, height: 1_000_000 }).transactionId;
    chain.vote(upgrade, [0, 1, 2]);
    for (const days of [7, 7]) chain.pass(days * DAY);
    expect(chain.propose({ kind: 'SecurityPatch', version: 3, height: 1 }).code).toBe('ChangePending');
    expect(chain.vote(chain.propose({ kind: 'SecurityPatch', version: 5, height: 1 }).transactionId, [0, 1, 2]).at(-1)!.code).toBe('Executed');
    expect(chain.record('protocol')).toEqual({ version: 2, next: { version: 5, height: chain.header.height + 2 } });
  });
});

describe('nodes', () => {
  it('a validator with stake comes by a simple majority, at once', () => {
    const validator = newcomer();
    expect(chain.propose({ kind: 'NodeAddition', validator })).toMatchObject({ code: 'InsufficientStake' });
    chain.run('node-operator', 'stake.bond', { account: validator.ed25519PublicKey, name: 'newcomer', amount: 500 * BPI });
    expect(chain.propose({ kind: 'NodeAddition', validator: { ...validator, blsProofOfPossession: testValidators(1).set.validators[0]!.blsProofOfPossession } })).toMatchObject({ code: 'BadPossession' });
    const { transactionId: id } = chain.propose({ kind: 'NodeAddition', validator });
    expect(chain.vote(id, [0, 1])[1]).toMatchObject({ code: 'Voted' });
    expect(chain.vote(id, [2])[0]).toMatchObject({ code: 'Executed' });
    expect(chain.record<ValidatorSetIndex>('validatorsets')!.since).toEqual([0, chain.header.height + 2]);
  });

  it('a validator goes by the signatures of a quorum alone only when its own is among them', () => {
    chain = new GovernedChain(governedGenesis({ protocol: 2 }));
    const { hash: expectedSetHash, since: expectedSince } = latestSet(chain.state);
    const remove = [VALIDATOR_KEYS[3]!.publicKey];
    const change = { expectedSetHash, expectedSince, add: [], remove, reason: 'a test', expiresAt: chain.nextTime + 60_000 };
    const signedBy = (indices: number[]) => ({ ...change, signatures: indices.map((i) => ({ validator: VALIDATOR_KEYS[i]!.publicKey, signature: toHex(signEd25519(VALIDATOR_KEYS[i]!.privateKey, changeMessage(chain.genesis.chainId, change))) })) });
    expect(chain.run('bank', 'validators.change', signedBy([0, 1, 2]))).toMatchObject({ code: 'NotPermitted', reason: expect.stringContaining('NodeRemoval') as string });
    expect(chain.run('bank', 'validators.change', signedBy([1, 2, 3]))).toMatchObject({ code: 'SetChanged' });
  });

  it('a node goes by 2/3+ with evidence that the court did not reverse, and its operator cannot bring it back', () => {
    const subject = 'node/eu-1';
    expect(chain.propose({ kind: 'NodeRemoval', subject, evidence: ['00'.repeat(32)] })).toMatchObject({ code: 'UnknownSlash' });
    chain.run('visitor', 'evidence.report', doubleVote(3, 'prepare'));
    const slash = [...chain.state.list('slash/')].map(([, text]) => JSON.parse(text) as SlashRecord)[0]!;
    expect(chain.propose({ kind: 'NodeRemoval', subject, evidence: [slash.id] })).toMatchObject({ code: 'BadEvidence' });
    const { transactionId: id } = chain.propose({ kind: 'NodeRemoval', subject: slash.subject, evidence: [slash.id] });
    chain.vote(id, [0, 1, 2]);
    expect(chain.proposal(id)).toMatchObject({ state: 'Executed' });
    chain.pass(1_000);
    chain.pass(1_000);
    const other = chain.propose(parameter()).transactionId;
    expect(chain.vote(other, [3])[0]).toMatchObject({ outcome: 'refused', code: 'NotPermitted' });
  });
});

describe('a validator that the court removed, since protocol version 2', () => {
  const offender = VALIDATOR_KEYS[3]!.publicKey;
  const isMember = () => latestSet(chain.state).set.validators.some(({ ed25519PublicKey }) => ed25519PublicKey === offender);
  const offence = () => chain.sign('bank', 'evidence.flood', { messages: floodOf(3, FLOOD) });

  it('leaves the set when the change that was under way has taken effect', () => {
    chain = new GovernedChain(governedGenesis({ protocol: 2 }));
    const validator = newcomer();
    chain.run('node-operator', 'stake.bond', { account: validator.ed25519PublicKey, name: 'newcomer', amount: 500 * BPI });
    const { transactionId: proposal } = chain.propose({ kind: 'NodeAddition', validator });
    chain.vote(proposal, [0, 1]);
    const { publicKey: sender, privateKey } = VALIDATOR_KEYS[2]!;
    const last = encodeTransaction(signTransaction(chain.body('bank', 'proposal.vote', { proposal, approve: true }, { sender }), privateKey));
    expect(chain.commit([last, offence()]).results).toMatchObject([{ code: 'Executed' }, { code: 'EvidenceRecorded' }]);
    for (let i = 0; i < 4; i++) chain.pass(1_000);
    expect(isMember()).toBe(false);
  });

  it('is not held to be gone where the others could not go on without it: it can be voted out once they can', () => {
    chain = new GovernedChain(governedGenesis({ protocol: 2, validatorSet: testValidators(3).set }));
    chain.run('bank', 'evidence.flood', { messages: floodOf(2, FLOOD) });
    for (let i = 0; i < 4; i++) chain.pass(1_000);
    expect(latestSet(chain.state).set.validators).toHaveLength(3);
    const [slash] = [...chain.state.list('slash/')].map(([, text]) => JSON.parse(text) as SlashRecord);
    expect(chain.propose({ kind: 'NodeRemoval', subject: slash!.subject, evidence: [slash!.id] }).code).toBe('BadSetSize');
  });
});

describe('a node that was removed, its owner and its TPM', () => {
  const owner = keyOf('node-operator').publicKey;
  const keyHash = 'cc'.repeat(32);
  const evidence = 'ab'.repeat(32);
  const commitAnother = () => chain.run('node-operator', 'node.commit', nodeCommit('eu-9')).code;

  it.each([
    [1, 'Committed'],
    [2, 'Removed'],
  ])('by version %i, another name: %s', (protocol, code) => {
    chain = new GovernedChain(governedGenesis(protocol === 1 ? {} : { protocol }));
    const attested = { ...chain.record<NodeRecord>('node/eu-1')!, attested: { keyHash, pcrs: {}, time: 0 } };
    chain.state.apply([['node/eu-1', canonicalJson(attested)], [`slash/${evidence}`, canonicalJson({ id: evidence, subject: 'node/eu-1', account: owner, state: 'Final' })]]);
    const removal = () => chain.propose({ kind: 'NodeRemoval', subject: 'node/eu-1', evidence: [evidence] }).transactionId;
    chain.vote(removal(), [0, 1, 2]);
    chain.run('node-operator', 'node.remove', { name: 'eu-1' });
    expect(commitAnother()).toBe(code);
    expect(chain.run('node-operator', 'node.commit', nodeCommit('us-1', { region: 'US', pods: 7 })).code).toBe('Updated');
    if (protocol === 1) return;
    expect(() => mustBeAnother(new Overlay(chain.state), [keyOf('owner-a').publicKey, keyHash])).toThrow(/node\/eu-1, which had this owner or TPM/);
    chain.vote(chain.propose({ kind: 'AccountRoles', account: owner, roles: ['node-operator'] }).transactionId, [0, 1, 2]);
    expect(commitAnother()).toBe('Committed');
  });

  it('is removed also when its owner took it back before the vote', () => {
    chain = new GovernedChain(governedGenesis({ protocol: 2 }));
    chain.state.apply([[`slash/${evidence}`, canonicalJson({ id: evidence, subject: 'node/eu-1', account: owner, state: 'Final' })]]);
    chain.run('node-operator', 'node.remove', { name: 'eu-1' });
    chain.vote(chain.propose({ kind: 'NodeRemoval', subject: 'node/eu-1', evidence: [evidence] }).transactionId, [0, 1, 2]);
    expect(commitAnother()).toBe('Removed');
  });
});

describe('roles', () => {
  const [lost, fresh] = [keyOf('operator').publicKey, keyOf('fresh').publicKey];
  const decide = (content: ProposalContent) => chain.vote(chain.propose(content).transactionId, [0, 1, 2]).at(-1)!;
  beforeEach(() => {
    chain = new GovernedChain(governedGenesis({ protocol: 2 }));
  });

  it('and all that it had go from an operator whose key is lost to its new key, at once', () => {
    const { balance } = chain.account('operator');
    expect(decide({ kind: 'AccountRoles', account: fresh, roles: ['operator'], replaces: lost })).toMatchObject({ code: 'Executed' });
    expect(chain.account('operator')).toEqual({ name: 'operator', roles: [], balance: 0, stake: 0 });
    expect(chain.account('fresh')).toEqual({ name: 'operator', roles: ['operator'], balance, stake: 0 });
    chain.admit('pod-1');
    const request = { podUid: uidOf('pod-1'), specHash: specHashOf('pod-1'), attempt: 1 };
    expect(chain.run('fresh', 'placement.request', request)).toMatchObject({ code: 'Placed' });
  });

  it('of whoever runs nodes go with the nodes and their stake', () => {
    const { stake } = chain.account('node-operator');
    decide({ kind: 'AccountRoles', account: fresh, roles: ['node-operator'], replaces: keyOf('node-operator').publicKey });
    expect(chain.account('fresh').stake).toBe(stake);
    expect(chain.run('fresh', 'node.beat', { nodes: ['eu-1', 'us-1'] })).toMatchObject({ code: 'Heard' });
  });

  it('are given to who joins later, and taken away', () => {
    chain.run('owner-a', 'stake.bond', { account: fresh, name: 'fresh', amount: 500 * BPI });
    const commit = () => chain.run('fresh', 'node.commit', nodeCommit('eu-9')).code;
    expect(commit()).toBe('NotPermitted');
    decide({ kind: 'AccountRoles', account: fresh, roles: ['node-operator', 'node-operator'] });
    expect(commit()).toBe('Committed');
    decide({ kind: 'AccountRoles', account: fresh, roles: [] });
    expect(chain.account('fresh').roles).toEqual([]);
  });

  it.each<[what: string, content: Omit<ProposalContent<'AccountRoles'>, 'kind'>, code: string, why: string]>([
    ['of nobody', { account: fresh, roles: ['party'] }, 'UnknownAccount', fresh],
    ['that replace the account itself', { account: lost, roles: ['operator'], replaces: lost }, 'InvalidProposal', 'the account itself'],
    ['that take over a validator', { account: fresh, roles: [], replaces: VALIDATOR_KEYS[0]!.publicKey }, 'InvalidProposal', 'is a validator'],
  ])('%s are refused', (_what, content, code, why) => {
    decide({ kind: 'AccountRoles', account: keyOf('poor').publicKey, roles: [] });
    expect(chain.propose({ kind: 'AccountRoles', ...content })).toMatchObject({ code, reason: expect.stringContaining(why) as string });
  });

  it('never leave a chain without an operator, which only a vote has it look for: anybody can open millions of accounts', () => {
    decide({ kind: 'AccountRoles', account: keyOf('poor').publicKey, roles: [] });
    const list = vi.spyOn(chain.state, 'list');
    const { transactionId: id } = chain.propose({ kind: 'AccountRoles', account: lost, roles: ['party'] });
    expect(list.mock.calls.filter(([prefix]) => prefix === 'account/')).toHaveLength(1);
    chain.vote(id, [0, 1, 2]);
    expect(chain.proposal(id)).toMatchObject({ state: 'Failed', outcome: expect.stringContaining('no other account would have the role operator') as string });
    expect(chain.account('operator').roles).toEqual(['operator']);
  });

  it('wait for version 2', () => {
    chain = new GovernedChain();
    expect(() => chain.propose({ kind: 'AccountRoles', account: lost, roles: ['operator'] })).toThrow('is of protocol version 2');
  });
});

describe('emergencies', () => {
  it('halt placement at once, end by themselves, and stay when confirmed until ended', () => {
    const halt: ProposalContent = { kind: 'Emergency', action: 'HaltPlacement', node: '' };
    const { transactionId: id } = chain.propose(halt);
    chain.vote(id, [0, 1, 2]);
    chain.admit('pod-1');
    expect(chain.place('pod-1')).toMatchObject({ code: 'EmergencyHalt' });
    expect(chain.pass(3 * DAY).at(-1)).toMatchObject({ operationType: 'emergency.end', code: 'Expired' });
    expect(chain.place('pod-1')).toMatchObject({ code: 'Placed' });

    const again = chain.propose(halt).transactionId;
    chain.vote(again, [0, 1, 2]);
    const keep = chain.propose({ kind: 'EmergencyConfirmation', emergency: again, keep: true }).transactionId;
    chain.vote(keep, [0, 1, 2]);
    chain.pass(10 * DAY);
    chain.admit('pod-2');
    expect(chain.place('pod-2')).toMatchObject({ code: 'EmergencyHalt' });
    const end = chain.propose({ kind: 'EmergencyConfirmation', emergency: again, keep: false }).transactionId;
    chain.vote(end, [0, 1, 2]);
    expect(chain.place('pod-2')).toMatchObject({ code: 'Placed' });
  });

  it('cordon one node and no other', () => {
    const { transactionId: id } = chain.propose({ kind: 'Emergency', action: 'CordonNode', node: 'eu-1' });
    chain.vote(id, [0, 1, 2]);
    chain.admit('pod-1');
    expect(chain.place('pod-1')).toMatchObject({ code: 'Waiting' });
  });
});

describe('policy changes', () => {
  it('carry the running workloads whose light they change, and can be changed by a vote alone from then on', () => {
    chain.admit('pod-1');
    chain.place('pod-1');
    const sample = policyPut('us-only');
    const rules = sample.spec.rules.map((rule) => ({ ...rule, match: { podSelector: rule.match.podSelector! }, requirement: { regions: ['US' as const] } }));
    const { transactionId: id, details, reason } = chain.propose({ kind: 'PolicyChange', changes: [{ do: 'putPolicy', name: 'us-only', spec: { ...sample.spec, rules } }] });
    expect(reason).toContain('is voted on until');
    expect(details).toMatchObject({ affected: { evaluated: 1, changed: 1, list: [{ pod: { name: 'pod-1' }, from: 'Green', to: 'Red' }] } });
    chain.vote(id, [0, 1, 2]);
    chain.pass(7 * DAY);
    chain.pass(3 * DAY);
    expect(chain.proposal(id)).toMatchObject({ state: 'Executed' });
    expect(chain.run('operator', 'policy.put', policyPut('us-only', { generation: 99 }))).toMatchObject({ code: 'GovernedByVote' });
    expect(chain.run('operator', 'policy.remove', { name: 'us-only', uid: `proposal-${id}` })).toMatchObject({ code: 'GovernedByVote' });
  });
});

describe('policy changes that would take long to evaluate for what runs', () => {
  const images = Array.from({ length: 200 }, (_, index) => `registry.bank.example/${'x'.repeat(450)}:${index}`);
  const expression = 'pod.images.all(i, i.contains("a") && i.contains("b") && i.contains("c") && i.contains("d"))';
  const rules = Array.from({ length: 16 }, (_, index) => ({ name: `r${index}`, clause: { text: 'c' }, match: {}, requirement: { expression } }));
  const changes = Array.from({ length: 16 }, (_, index) => ({ do: 'putPolicy' as const, name: `p${index}`, spec: { ...policyPut().spec, rules } }));

  it('are refused, one at a time is not', () => {
    chain = new GovernedChain(governedGenesis({ protocol: 2 }));
    chain.admit('pod-1', { pod: { ...podFacts('pod-1').pod!, images } });
    chain.place('pod-1');
    expect(chain.propose({ kind: 'PolicyChange', changes })).toMatchObject({ code: 'LimitReached', reason: expect.stringContaining('for the 1 pods that run may take') as string });
    expect(chain.propose({ kind: 'PolicyChange', changes: changes.slice(0, 1) })).toMatchObject({ outcome: 'applied', details: { affected: { evaluated: 1 } } });
  });
});

describe('termination (11.1)', () => {
  it('by vote has 30 days’ notice, then stakes go back and nothing is placed', () => {
    const { transactionId: id } = chain.propose({ kind: 'Termination', cause: 'voluntary' });
    chain.vote(id, [0, 1, 2]);
    chain.pass(30 * DAY - 1_000);
    expect(chain.account('owner-a').stake).toBe(1_000 * BPI);
    expect(chain.pass(1_000).map(({ operationType }) => operationType)).toContain('cluster.terminate');
    expect(chain.account('owner-a')).toMatchObject({ stake: 0, balance: 2_000 * BPI });
    chain.admit('late');
    expect(chain.place('late')).toMatchObject({ code: 'ClusterTerminated' });
  });

  it('names whom data and obligations go to (11.2), which is another chain', () => {
    chain = new GovernedChain(governedGenesis({ protocol: 2 }));
    const successor = { chainId: 'enc-next', genesisHash: 'ab'.repeat(32) };
    expect(chain.propose({ kind: 'Termination', cause: 'voluntary', successor: { ...successor, chainId: chain.genesis.chainId } })).toMatchObject({ code: 'InvalidProposal' });
    chain.run('operator', 'agreement.deploy', agreementDeploy('payments', { spec: agreementSpec() }));
    const { transactionId: id } = chain.propose({ kind: 'Termination', cause: 'legalProhibition', successor });
    chain.vote(id, [0, 1, 2]);
    const told = chain.pass(1_000).find(({ operationType }) => operationType === 'cluster.terminate')!;
    expect(told.reason).toContain('1 agreements and the cluster\'s data go to chain enc-next');
    expect(chain.record('termination/state')).toMatchObject({ cause: 'legalProhibition', successor });
  });
});

describe('refused', () => {
  const unknown = 'ab'.repeat(32);
  it.each<[what: string, code: string, act: () => { code: string }]>([
    ['a vote by somebody who is no validator', 'NotPermitted', () => chain.run('bank', 'proposal.vote', { proposal: chain.propose(parameter()).transactionId, approve: true })],
    ['a vote by a validator that was removed', 'NotPermitted', () => {
      chain.run('bank', 'evidence.flood', { messages: floodOf(3, FLOOD) });
      for (let i = 0; i < 4; i++) chain.pass(1_000);
      return chain.vote(chain.propose(parameter()).transactionId, [3])[0]!;
    }],
    ['a vote on nothing', 'UnknownProposal', () => chain.vote(unknown, [0])[0]!],
    ['the same vote twice', 'AlreadyVoted', () => chain.vote(chain.propose(parameter()).transactionId, [0, 0])[1]!],
    ['a late vote', 'TooLate', () => {
      const { transactionId: id } = chain.propose(parameter());
      chain.pass(7 * DAY);
      return chain.vote(id, [0])[0]!;
    }],
    ["a title that is another's id", 'InvalidProposal', () => new GovernedChain(governedGenesis({ protocol: 2 })).run('bank', 'proposal.submit', { title: unknown, reason: 'a test', content: parameter() })],
    ['an empty change', 'InvalidProposal', () => chain.propose(parameter({} as never))],
    ['unbonding before an appeal could end', 'LocksOutReversal', () => chain.propose(parameter({ unbondingMs: DAY } as never))],
    ['a deposit that no quorum could pay to undo it', 'LocksOutReversal', () => {
      for (const { publicKey } of VALIDATOR_KEYS.slice(0, 2)) chain.asValidator(VALIDATOR_KEYS.findIndex((key) => key.publicKey === publicKey), 'stake.bond', { account: publicKey, name: 'validator', amount: 990 * BPI });
      return chain.propose(parameter({ proposalDeposit: 500 * BPI } as never));
    }],
    ['an upgrade so far ahead that none could follow', 'LocksOutReversal', () => chain.propose({ kind: 'ProtocolUpgrade', version: 2, height: 1e12 })],
    ['a measure about no node', 'InvalidProposal', () => chain.propose({ kind: 'Emergency', action: 'CordonNode', node: '' })],
    ['a measure about an unknown node', 'UnknownNode', () => chain.propose({ kind: 'Emergency', action: 'CordonNode', node: 'nowhere' })],
    ['confirming nothing', 'UnknownProposal', () => chain.propose({ kind: 'EmergencyConfirmation', emergency: unknown, keep: true })],
    ['removing a policy that is not there', 'UnknownPolicy', () => chain.propose({ kind: 'PolicyChange', changes: [{ do: 'removePolicy', name: 'none' }] })],
    ['a deposit that is not there', 'InsufficientFunds', () => {
      chain.run('visitor', 'mesh.open', { amount: 995 * BPI });
      return chain.propose(parameter(), 'visitor');
    }],
    ['too many at once', 'LimitReached', () => Array.from({ length: 9 }, () => chain.propose(parameter())).at(-1)!],
  ])('%s: %s', (_what, code, act) => expect(act().code).toBe(code));

  it.each<[what: string, content: unknown]>([
    ['a parameter out of bounds', { kind: 'EconomicParameter', changes: { votingMs: 1 }, height: 1 }],
    ['an unknown parameter', { kind: 'EconomicParameter', changes: { free: 1 }, height: 1 }],
    ['a negative amount', { kind: 'EconomicParameter', changes: { receiptFee: -1 }, height: 1 }],
    ['an overflow', { kind: 'EconomicParameter', changes: { receiptFee: Number.MAX_SAFE_INTEGER }, height: 1 }],
    ['an unknown kind', { kind: 'Coup' }],
    ['removal without evidence', { kind: 'NodeRemoval', subject: 'node/eu-1', evidence: [] }],
    ['an unknown role', { kind: 'AccountRoles', account: 'ab'.repeat(32), roles: ['king'] }],
    ['version 1 again', { kind: 'ProtocolUpgrade', version: 1, height: 1 }],
  ])('as malformed, before it costs anybody anything: %s', (_what, content) => {
    const raw = chain.sign('bank', 'proposal.submit', { title: 't', reason: '', content: content as ProposalContent });
    expect(() => chain.commit([raw])).toThrow(expect.objectContaining({ code: 'Malformed' }) as Error);
  });

  it('keyOf names who proposes', () => expect(chain.proposal(chain.propose(parameter()).transactionId).proposer).toBe(keyOf('bank').publicKey));
});
