import { describe, expect, it } from 'vitest';
import { move } from '../ledger/accounts/money.js';
import { terminate } from '../ledger/termination/termination.js';
import { EconomyWorld } from '../ledger/testing/economyWorld.js';
import { BPI, keyOf } from '../ledger/testing/testGenesis.js';
import { stateKeys } from '../types.js';
import type { NodeStatus } from './api/context.js';
import type { LedgerHead } from './ledgerMetrics.js';
import { NodeMetrics } from './metrics.js';

const validator = (address: string, connected: boolean) => ({ index: 0, address, connected, lastHeight: null });
const status = (index: number | null, validators: NodeStatus['validators']) =>
  ({ height: 7, round: 0, peersConnected: 0, mempool: { size: 0, bytes: 0 }, halted: null, index, validators }) as unknown as NodeStatus;
const missingIn = (text: string) => text.split('\n').filter((line) => line.startsWith('bpci_validator_missing{'));
const kept = () => ({ folder: '.', from: 1 });
const metricsOf = (now: () => NodeStatus) => new NodeMetrics(now, kept);

describe('NodeMetrics', () => {
  it('tells which validators have no link, and forgets one that left the set', async () => {
    let now = status(0, [validator('one', true), validator('two', false)]);
    const metrics = metricsOf(() => now);
    expect(missingIn(await metrics.text())).toEqual(['bpci_validator_missing{validator="one"} 0', 'bpci_validator_missing{validator="two"} 1']);
    now = status(0, [validator('one', true)]);
    expect(missingIn(await metrics.text())).toEqual(['bpci_validator_missing{validator="one"} 0']);
  });

  it('says nothing of missing validators where it is none itself: a relay has no links', async () => {
    expect(missingIn(await metricsOf(() => status(null, [validator('one', false)])).text())).toEqual([]);
  });

  it('tells since when each validator is missing while the chain is halted, and no longer', async () => {
    const halt = { ...status(0, []), halted: { since: 9_000, missing: [{ index: 1, address: 'two', since: 8_500 }] } };
    let now: NodeStatus = halt;
    const metrics = metricsOf(() => now);
    expect(await metrics.text()).toContain('bpci_halt_missing_since_timestamp_seconds{validator="two"} 8.5');
    now = status(0, []);
    expect(await metrics.text()).not.toContain('since_timestamp_seconds{');
  });

  it('begins to count evidence at zero, so that the first proof is an increase', async () => {
    expect(await metricsOf(() => status(0, [])).text()).toContain('bpci_evidence_total{kind="commit"} 0');
  });

  it('tells how full the heap is', async () => {
    const ratio = Number(/^bpci_heap_used_ratio (.+)$/m.exec(await metricsOf(() => status(0, [])).text())![1]);
    expect(ratio).toBeGreaterThan(0);
    expect(ratio).toBeLessThan(1);
  });

  it('tells how much room there is where the chain is kept', async () => {
    const text = await metricsOf(() => status(0, [])).text();
    const [free, size] = ['free', 'size'].map((what) => Number(new RegExp(`^bpci_volume_${what}_bytes (\\d+)$`, 'm').exec(text)![1]));
    expect(size).toBeGreaterThan(1_000_000);
    expect(free).toBeLessThanOrEqual(size!);
  });
});

describe('of the ledger', () => {
  const linesOf = (world: EconomyWorld, prefix: string, now = status(0, [])) => {
    const metrics = new NodeMetrics(() => now, kept, () => ({ ...world, header: world.block }) as unknown as LedgerHead);
    return async () => (await metrics.text()).split('\n').filter((line) => line.startsWith(prefix));
  };

  it('tells when the cluster ends, but not while it catches up with what is past', async () => {
    const world = new EconomyWorld();
    const lines = linesOf(world, 'bpci_cluster_end');
    expect(await lines()).toEqual([]);
    for (const cause of ['voluntary', 'securityBreach'] as const) {
      const { at } = terminate(world.state, world.block, { cause, reason: 'a test' });
      expect(await lines()).toEqual([`bpci_cluster_end_timestamp_seconds{cause="${cause}"} ${at / 1_000}`]);
    }
    expect(await linesOf(world, 'bpci_cluster_end', { ...status(0, []), syncing: true })()).toEqual([]);
  });

  it('tells what an account has, and what stake its nodes need', async () => {
    const world = new EconomyWorld();
    const key = keyOf('owner-a').publicKey;
    const lines = linesOf(world, 'bpci_account_');
    const own = async () => (await lines()).filter((line) => line.includes(`{account="owner-a",key="${key}"}`)).map((line) => line.replace(/{.*}/, ''));
    expect(await own()).toEqual(['bpci_account_balance 1000', 'bpci_account_stake 1000', 'bpci_account_stake_needed 0']);
    for (const name of ['a', 'b']) world.commitNode(name, 'owner-a');
    move(world.state, { stake: key }, 'escrow', 75 * BPI);
    expect(await own()).toEqual(['bpci_account_balance 1000', 'bpci_account_stake 925', 'bpci_account_stake_needed 1000']);
  });

  it('tells of the account of a validator, and of the pools', async () => {
    const world = new EconomyWorld();
    const key = world.block.genesis.validatorSet.validators[0]!.ed25519PublicKey;
    world.state.write(stateKeys.account(key), { name: 'newcomer', roles: ['validator'], balance: BPI, stake: 499 * BPI });
    const own = (await linesOf(world, 'bpci_account_')()).filter((line) => line.includes(key)).map((line) => line.replace(/{.*}/, ''));
    expect(own).toEqual(['bpci_account_balance 1', 'bpci_account_stake 499', 'bpci_account_stake_needed 500']);
    const { rewardPool, insuranceFund } = world.block.genesis.economy!;
    expect(await linesOf(world, 'bpci_pool_')()).toEqual([`bpci_pool_balance{pool="rewards"} ${rewardPool / BPI}`, `bpci_pool_balance{pool="insurance"} ${insuranceFund / BPI}`]);
  });

  it('tells of no other accounts but those of programs, also of a new one, and no longer of one that was replaced', async () => {
    const world = new EconomyWorld();
    const lines = linesOf(world, 'bpci_account_balance');
    const names = async () => (await lines()).map((line) => /account="(.*?)"/.exec(line)![1]!).filter((name) => !name.startsWith('validator-')).sort();
    expect(await names()).toEqual(['node-operator', 'operator', 'owner-a', 'owner-b', 'poor', 'webhook']);
    world.state.write(stateKeys.account(keyOf('owner-a').publicKey), { name: 'owner-a', roles: [], balance: 0, stake: 0 });
    world.state.write(stateKeys.account('00'.repeat(32)), { name: 'heir', roles: ['webhook'], balance: 0, stake: 0 });
    world.advance(3_600_000);
    expect(await names()).toEqual(['heir', 'node-operator', 'operator', 'owner-b', 'poor', 'webhook']);
  });
});
