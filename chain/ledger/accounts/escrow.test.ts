// Whatever accounts do with money, in any order: the supply is conserved, nothing that is due fails, escrow holds exactly what records say is somebody's, and a replay comes to the same.
import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { SparseMerkleTree } from '../../../crypto/sparseMerkleTree.js';
import { MerkleFrontier } from '../../../receipts/merkle/merkleFrontier.js';
import { REMEDIES, type ArbitratorRecord, type CaseRecord } from '../../courtTypes.js';
import type { LeaseRecord, MeshEscrow, SlashRecord, UnbondingRecord } from '../../economyTypes.js';
import type { ProposalContent, ProposalRecord } from '../../governanceTypes.js';
import { stateKeys, type SupplyRecord } from '../../types.js';
import { CachedState } from '../cachedState.js';
import { executeBlock } from '../executeBlock.js';
import { genesisHeader, genesisState } from '../genesis.js';
import { MemoryState } from '../memoryState.js';
import { podFacts, uidOf } from '../testing/samplePayloads.js';
import { doubleVote } from '../testing/testEvidence.js';
import { ARBITRATORS, DAY, GovernedChain, governedGenesis, VALIDATOR_KEYS } from '../testing/governedChain.js';
import { BPI, keyOf } from '../testing/testGenesis.js';

const PEOPLE = ['bank', 'processor', 'operator', 'node-operator', 'owner-a', 'visitor'] as const;
const GB = 1_000_000_000;
const of = (name: string) => keyOf(name).publicKey;
const isNew = ({ genesis }: GovernedChain) => genesis.protocol === 2;

function all<T>(chain: GovernedChain, prefix: string): T[] {
  return [...chain.state.list(prefix)].map(([, text]) => JSON.parse(text) as T);
}

/** µBPI in escrow that belong to somebody. */
function claimed(chain: GovernedChain): number {
  const sum = (amounts: number[]) => amounts.reduce((total, amount) => total + amount, 0);
  return sum([
    ...all<UnbondingRecord>(chain, 'unbonding/').map(({ amount }) => amount),
    ...all<SlashRecord>(chain, 'slash/').map(({ state, amount }) => (state === 'Held' || state === 'Appealed' ? amount : 0)),
    ...all<ProposalRecord>(chain, 'proposal/').map(({ deposit }) => deposit),
    ...all<ArbitratorRecord>(chain, 'arbitrator/').map(({ bond }) => bond),
    ...all<CaseRecord>(chain, 'case/').flatMap(({ held, deposits }) => [held, ...deposits.map(({ amount }) => amount)]),
    ...all<LeaseRecord>(chain, 'lease/').map(({ escrow }) => escrow),
    ...all<MeshEscrow>(chain, 'mesh/').map(({ escrow }) => escrow),
  ]);
}

interface Step {
  what: number;
  who: (typeof PEOPLE)[number];
  whom: (typeof PEOPLE)[number];
  /** BPI */
  amount: number;
  pick: number;
}
const step: fc.Arbitrary<Step> = fc.record({ what: fc.nat(), who: fc.constantFrom(...PEOPLE), whom: fc.constantFrom(...PEOPLE), amount: fc.integer({ min: 1, max: 2_000 }), pick: fc.nat(1_000) });

const contents = (chain: GovernedChain, { whom, amount }: Step): ProposalContent[] => [
  { kind: 'EconomicParameter', changes: { proposalDeposit: (amount % 20) * BPI, caseDeposit: (amount % 30) * BPI, arbitratorBond: (amount % 200) * BPI }, height: 1 },
  { kind: 'EconomicParameter', changes: { schedulingFee: amount, receiptFee: amount % 100, workloadStorageFee: amount * 100 }, height: chain.nextHeight + (amount % 20) },
  ...(isNew(chain) ? [{ kind: 'AccountRoles', account: of(`heir of ${whom}`), roles: ['node-operator', 'operator'], replaces: of(whom) } satisfies ProposalContent] : []),
  { kind: 'Termination', cause: amount % 2 === 0 ? 'voluntary' : 'legalProhibition' },
];

const nth = <T>(list: readonly T[], index: number): T | undefined => list[index % Math.max(1, list.length)];
/** `podUid` is new each time. */
let pods = 0;

const acts: ((chain: GovernedChain, step: Step) => unknown)[] = [
  (chain, { who, whom, amount }) => chain.run(who, 'stake.bond', { account: of(whom), name: whom, amount: amount * BPI }),
  (chain, { who, whom, amount }) => isNew(chain) && chain.run(who, 'account.transfer', { account: of(whom), amount: amount * BPI }),
  (chain, { who, amount }) => chain.run(who, 'stake.unbond', { amount: amount * BPI }),
  (chain, { who, amount }) => chain.run(who, 'mesh.open', { amount: amount * BPI }),
  (chain, { whom, pick }) => chain.run('operator', 'mesh.settle', { caller: of(whom), calls: pick * 1_000 }),
  (chain, { who }) => chain.run(who, 'mesh.close', {}),
  (chain, { who, whom }) => chain.run(who, 'fees.settle', { account: of(whom) }),
  (chain, { pick }) => chain.run(ARBITRATORS[pick % ARBITRATORS.length]!, 'arbitrator.register', { categories: ['Economic', 'Security', 'Governance'], conflicts: [] }),
  (chain, { pick }) => chain.run(ARBITRATORS[pick % ARBITRATORS.length]!, 'arbitrator.resign', {}),
  (chain, { pick }) => chain.run('visitor', 'evidence.report', doubleVote(pick % 4, pick % 2 === 0 ? 'prepare' : 'proposal')),
  (chain, one) => {
    const { transactionId, code } = chain.propose(nth(contents(chain, one), one.pick)!, one.who);
    if (code === 'Proposed' && one.amount % 4 > 0) chain.vote(transactionId, [0, 1, 2]);
  },
  (chain, { whom, amount, pick }) => {
    if (isNew(chain) && pick % 3 === 0) chain.run('operator', 'tenant.assign', { namespace: 'payments', account: of(whom) });
    if (isNew(chain) && pick % 3 === 0) chain.run(whom, 'tenant.agree', { namespace: 'payments', pays: true });
    const name = `pod-${(pods += 1)}`;
    const storageBytes = amount % 2 === 0 ? 0 : (amount % 50) * GB;
    chain.admit(name, { pod: { ...podFacts(name).pod!, storageBytes } });
    chain.place(name);
  },
  (chain, { pick }) => {
    const lease = nth(all<LeaseRecord>(chain, 'lease/'), pick);
    if (lease) chain.run('operator', 'placement.transition', { podUid: lease.podUid, to: pick % 2 === 0 ? 'Failed' : 'Released', reason: '' });
    else chain.run('operator', 'placement.transition', { podUid: uidOf('nobody'), to: 'Released', reason: '' });
  },
  (chain, { who, whom, amount, pick }) => {
    const remedy = nth(REMEDIES.slice(0, 3), pick)!;
    const isNetwork = remedy === 'ReverseSlash' || amount % 3 === 0;
    const slashed = nth(all<SlashRecord>(chain, 'slash/'), amount);
    const subject = remedy === 'ReverseSlash' ? `slash/${slashed?.id ?? '00'.repeat(32)}` : remedy === 'RemoveNode' ? 'node/eu-1' : '';
    const payload = { category: 'Economic' as const, respondent: isNetwork ? '' : of(whom), remedy, subject, amount: remedy === 'Compensation' ? amount * BPI : 0, claim: 'a test', evidence: [] };
    const validator = VALIDATOR_KEYS.findIndex(({ publicKey }) => publicKey === slashed?.account);
    if (remedy === 'ReverseSlash' && validator >= 0) chain.asValidator(validator, 'case.open', payload);
    else chain.run(who, 'case.open', payload);
  },
  (chain, { who, pick }) => {
    const found = nth(all<ProposalRecord>(chain, 'proposal/').filter(({ state }) => state !== 'Failed' && state !== 'Rejected'), pick);
    const payload = { category: 'Governance' as const, respondent: '', remedy: 'AnnulProposal' as const, subject: `proposal/${found?.id}`, amount: 0, claim: 'a test', evidence: [] };
    if (found && isNew(chain)) chain.run(who, 'case.open', payload);
  },
  // A service level that was missed is a case without a panel.
  (chain, { pick }) => [1, 2].forEach((other) => void chain.asValidator((pick + other) % 4, 'level.state', { level: 'storage_time', respondent: VALIDATOR_KEYS[pick % 4]!.publicKey, ms: 9_000 })),
  (chain, { amount, pick }) => {
    const found = nth(all<CaseRecord>(chain, 'case/').filter(({ state }) => state === 'Commit'), pick);
    // As they come: some uphold it, some do not, some say nothing.
    if (found) chain.judge(found.id, found.panel.map((_, index) => ((amount + index) % 3 === 0 ? null : (amount + index) * BPI)));
  },
  (chain, { pick }) => {
    const found = nth(all<CaseRecord>(chain, 'case/').filter(({ state }) => state === 'Decided'), pick);
    if (!found) return;
    const appeal = { caseId: found.id, grounds: 'on' };
    const loser = found.decisions.at(-1)!.decision === 'Upheld' ? found.respondent : found.claimant;
    const name = PEOPLE.find((one) => of(one) === loser);
    if (name) chain.run(name, 'case.appeal', appeal);
    else chain.asValidator(Math.max(0, VALIDATOR_KEYS.findIndex(({ publicKey }) => publicKey === loser)), 'case.appeal', appeal);
  },
  (chain, { amount }) => chain.pass(amount * 1_000),
  (chain, { amount }) => chain.pass((amount % 5) * DAY + 1),
  (chain, { amount }) => chain.halt((amount % 20) * DAY),
  // A panel is drawn two blocks after it was asked for.
  (chain) => [chain.pass(3 * DAY), chain.pass(1_000), chain.pass(1_000)],
];

/** By validators that remember what they have read, each from a copy of the state that the one before left after some blocks. */
function replay({ genesis, blocks }: GovernedChain): void {
  let memory = new MemoryState(genesisState(genesis));
  let state = new CachedState(memory);
  let tree = SparseMerkleTree.fromEntries(memory.entries());
  let [frontier, previousHeader] = [MerkleFrontier.empty(), genesisHeader(genesis)];
  for (const { header, transactions, leastHaltMs = Infinity } of blocks) {
    const execution = executeBlock(state, { genesis, height: header.height, timestamp: header.timestamp, transactions, tree, frontier, previousHeader, leastHaltMs });
    expect([execution.stateRoot, execution.logRoot]).toEqual([header.stateRoot, header.logRoot]);
    memory.apply(execution.changes);
    state.changed(execution.changes);
    [tree, frontier, previousHeader] = [execution.tree, execution.frontier, header];
    if (header.height % 25 > 0) continue;
    memory = new MemoryState(memory.entries());
    state = new CachedState(memory);
    tree = SparseMerkleTree.fromEntries(memory.entries());
  }
}

it.each([1, 2])('by the rules of version %i', async (protocol) => {
  await fc.assert(
    fc.property(fc.array(step, { minLength: 20, maxLength: 60 }), (steps) => {
      const chain = new GovernedChain(governedGenesis({ protocol }));
      chain.registerArbitrators(ARBITRATORS.slice(0, 9));
      for (const one of steps) {
        nth(acts, one.what)!(chain, one);
        const { escrow, pools, burned } = chain.record<SupplyRecord>(stateKeys.supply)!;
        expect(escrow).toBe(claimed(chain));
        expect(Math.min(escrow, burned, ...Object.values(pools))).toBeGreaterThanOrEqual(0);
      }
      replay(chain);
    }),
    { numRuns: 15 },
  );
}, 120_000);
