// Invalid blocks: whose word counts, how much of it takes stake, and that fewer than a quorum take none.
import { beforeEach, describe, expect, it } from 'vitest';
import type { SlashRecord } from '../../economyTypes.js';
import type { InvalidBlocksRecord, ProofRecord } from '../../evidenceTypes.js';
import { stateKeys, type AccountRecord } from '../../types.js';
import { validatorsHash } from '../../../receipts/validatorSet.js';
import { GovernedChain, governedGenesis, VALIDATOR_KEYS } from '../testing/governedChain.js';
import { proposalOf, signedBy } from '../testing/testEvidence.js';
import { validators } from '../testing/testGenesis.js';
import { addSet } from '../validators/validatorSets.js';
import { EVIDENCE_WINDOW } from './evidenceOperations.js';
import { forgetInvalidBlocks, invalidBlocksKey } from './invalidBlocks.js';

const PROPOSER = 2;
const key = VALIDATOR_KEYS[PROPOSER]!.publicKey;
let chain: GovernedChain;
beforeEach(() => {
  chain = new GovernedChain(governedGenesis({ protocol: 2 }));
  for (let i = 0; i < 4; i++) chain.pass(1_000);
});

const state = (sender: number, height: number, round = 0) => chain.asValidator(sender, 'evidence.proposal', { proposal: proposalOf(PROPOSER, height, round) });
const stake = () => chain.record<AccountRecord>(stateKeys.account(key))!.stake;
const known = () => chain.record<InvalidBlocksRecord>(invalidBlocksKey(key));

describe('invalid blocks', () => {
  it('at two heights cost 5 % of the stake, once a quorum refused them', () => {
    const before = stake();
    const first = [0, 1, 3].map((sender) => state(sender, 1));
    expect(first.map(({ code }) => code)).toEqual(['Stated', 'Stated', 'Stated']);
    expect(first[0]).toMatchObject({ object: { kind: 'Validator', name: validators.set.validators[PROPOSER]!.address } });
    expect([0, 1].map((sender) => state(sender, 3).code)).toEqual(['Stated', 'Stated']);
    expect(stake()).toBe(before);
    expect(state(3, 3)).toMatchObject({ code: 'EvidenceRecorded', details: { offence: 'consensusFailure', subject: `validator/${key}` } });
    expect(stake()).toBe(before - before / 20);
    const proof = chain.record<ProofRecord>(`proof/blocks.${key}.3`)!;
    expect(chain.record<SlashRecord>(`slash/${proof.slash}`)).toMatchObject({ account: key, percent: 5, state: 'Held' });
  });

  it('that are proved are stated no more, and punished once', () => {
    for (const height of [1, 3]) for (const sender of [0, 1, 3]) state(sender, height);
    const after = stake();
    expect([0, 1, 3].map((sender) => state(sender, 4).code)).toEqual(['Exists', 'Exists', 'Exists']);
    expect(stake()).toBe(after);
  });

  it('need not be the same for all: a proposer may show each to some', () => {
    const stated: [number, number][] = [[0, 1], [0, 2], [1, 2], [1, 3], [3, 1], [3, 3]]; // prettier-ignore
    expect(stated.map(([sender, height]) => state(sender, height).code)).toEqual([...Array<string>(5).fill('Stated'), 'EvidenceRecorded']);
  });

  it('at one height take no stake, in however many rounds', () => {
    for (const sender of [0, 1, 3]) expect([0, 4, 8].map((round) => state(sender, 1, round).code)).toEqual(['Stated', 'Exists', 'Exists']);
    expect(known()).toEqual({ refused: Object.fromEntries([0, 1, 3].map((i) => [VALIDATOR_KEYS[i]!.publicKey, [1]])), proved: false });
  });

  it('are not believed of fewer than a quorum, and two statements of each are kept', () => {
    const before = stake();
    for (const sender of [0, 1]) expect([1, 2, 3, 4].map((height) => state(sender, height).code)).toEqual(['Stated', 'Stated', 'Exists', 'Exists']);
    expect([stake(), known()!.proved]).toEqual([before, false]);
  });

  it('are not believed of who is no validator any more', () => {
    for (const sender of [0, 1]) for (const height of [1, 3]) state(sender, height);
    const { state: next } = chain.execute([]);
    const set = { ...validators.set, validators: validators.set.validators.slice(1) };
    addSet(next, { since: chain.nextHeight, hash: validatorsHash(set), set, endpoints: {}, changedBy: null });
    chain.state.apply([...next.changes()].filter(([name]) => name.startsWith('validator')));
    expect([1, 3].map((height) => state(3, height).code)).toEqual(['Stated', 'EvidenceRecorded']);
  });

  it('are forgotten after a while', () => {
    state(0, 1);
    const due = [...chain.state.list('due/h/')].map(([name]) => name).filter((name) => name.includes('invalidBlocks'));
    expect(due).toEqual([`due/h/${String(chain.header.height + EVIDENCE_WINDOW).padStart(16, '0')}/invalidBlocks/${key}`]);
    const execution = chain.execute([]);
    forgetInvalidBlocks(execution.state, undefined as never, key);
    expect(execution.state.get(invalidBlocksKey(key))).toBeUndefined();
  });

  const good = proposalOf(PROPOSER);
  it.each([
    ['by their proposer', PROPOSER, good, 'NotPermitted'],
    ['with a forged signature', 0, signedBy(PROPOSER, good.payload, { key: validators.ed25519Keys[0]! }), 'BadEvidenceSignature'],
    ['of another chain', 0, signedBy(PROPOSER, good.payload, { chainId: 'enc-other' }), 'BadEvidenceSignature'],
    ['of nobody in the set of their height', 0, { ...good, from: 4 }, 'UnknownValidator'],
    ['of a height to come', 0, proposalOf(PROPOSER, 1_000), 'StaleEvidence'],
  ])('stated %s are refused', (_, sender, proposal, code) => {
    expect(chain.asValidator(sender, 'evidence.proposal', { proposal })).toMatchObject({ outcome: 'refused', code });
    expect(known()).toBeUndefined();
  });

  it('stated by who is no validator, or too late, are refused', () => {
    expect(chain.run('bank', 'evidence.proposal', { proposal: good }).code).toBe('NotPermitted');
    chain.header = { ...chain.header, height: EVIDENCE_WINDOW + 1 };
    expect(state(0, 1).code).toBe('StaleEvidence');
  });
});
