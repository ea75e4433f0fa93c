// Hours as the ledger settles them: what was measured is paid from fees first, in proportion where pools run short and in full later, and a day's absence costs 15 % (agreement 4.1, 4.3).
import { beforeEach, describe, expect, it, vi } from 'vitest';
import type { MeterRecord, SlashRecord } from '../../economyTypes.js';
import { governanceKeys } from '../../governanceTypes.js';
import { stateKeys, type AccountRecord } from '../../types.js';
import { move, poolOf } from '../accounts/money.js';
import { Overlay } from '../state.js';
import { EconomyWorld, economyGenesis, VALIDATORS } from '../testing/economyWorld.js';
import { BPI, keyOf } from '../testing/testGenesis.js';
import { currentHour, writeHour } from './hour.js';
import { forfeitHour, hear, meterOf, METERS, nodeParticipant, validatorParticipant, writeMeter } from './participants.js';

const MINUTE = 60_000;
let world: EconomyWorld;
const begin = (rewardPool: number) => {
  world = new EconomyWorld(economyGenesis({ economy: { rewardPool, insuranceFund: 0, parameters: {} } }));
  world.commitNode('a', 'owner-a');
  world.commitNode('b', 'owner-b');
};
beforeEach(() => begin(10_000 * BPI));

const owner = (name: string) => keyOf(`owner-${name}`).publicKey;
const balance = (name: string) => world.state.read<AccountRecord>(stateKeys.account(owner(name)))!.balance;
const meter = (name: string) => world.state.read<MeterRecord>(METERS + nodeParticipant(name))!;
/** Minutes of blocks in which some are heard, to the end of an hour and into the next: by participant, the account that speaks for it. */
function hourOf(heard: Readonly<Record<string, string>>): void {
  for (let minute = 0; minute < 60; minute++) {
    world.advance(MINUTE);
    for (const [participant, account] of Object.entries(heard)) hear(world.state, world.block, participant, account);
  }
}
const hour = (nodes: string[]) => hourOf(Object.fromEntries(nodes.map((name) => [nodeParticipant(name), owner(name)])));

describe('an hour', () => {
  it('pays 0.01 BPI and the bonus above 99 %, out of the fees before the reward pool', () => {
    move(world.state, { balance: keyOf('bank').publicKey }, { pool: 'scheduling' }, 15_000);
    const [before, rewards] = [balance('a'), poolOf(world.state, 'rewards')];
    // The first hour is cut: it began when the network did.
    hour(['a']);
    hour(['a']);
    const gained = balance('a') - before;
    expect(gained % 12_000).toBe(0);
    expect(gained).toBeGreaterThan(0);
    expect([poolOf(world.state, 'scheduling'), rewards - poolOf(world.state, 'rewards')]).toEqual([Math.max(0, 15_000 - gained), Math.max(0, gained - 15_000)]);
    expect(world.isConserved()).toBe(true);
  });

  it('pays nothing for nodes that share a stake which carries only one', () => {
    world.commitNode('second', 'owner-a');
    move(world.state, { stake: owner('a') }, { balance: owner('a') }, 1_000 * BPI - world.block.parameters.minimumStake);
    for (let i = 0; i < 2; i++) hourOf({ 'node/a': owner('a'), 'node/second': owner('a'), 'node/b': owner('b') });
    expect(['a', 'second', 'b'].map((name) => meter(name).earned > 0)).toEqual([false, false, true]);
  });

  it('keeps no listing of the meters, which would be copied for each that it writes', () => {
    const kept = vi.spyOn(Overlay.prototype, 'records');
    hour(['a']);
    hour(['a']);
    const prefixes = kept.mock.calls.map(([prefix]) => prefix);
    kept.mockRestore();
    expect(meter('a').earned).toBeGreaterThan(0);
    expect(prefixes).not.toContain(METERS);
  });

  it('that nobody can pay for is owed, and paid when the pools fill', () => {
    begin(0);
    hour(['a', 'b']);
    hour(['a', 'b']);
    const owed = meter('a').owed;
    expect([owed > 0, meter('b').owed, balance('a')]).toEqual([true, owed, 1_000 * BPI]);
    move(world.state, { balance: keyOf('bank').publicKey }, { pool: 'mesh' }, owed);
    hour([]);
    expect([meter('a').owed, meter('b').owed].map((left) => left <= owed)).toEqual([true, true]);
    expect([poolOf(world.state, 'mesh'), world.isConserved()]).toEqual([0, true]);
    move(world.state, { balance: keyOf('bank').publicKey }, { pool: 'mesh' }, 10 * owed);
    hour([]);
    expect([meter('a').owed, meter('b').owed]).toEqual([0, 0]);
  });

  it('that owes more than a number can hold exactly does not end the chain', () => {
    begin(0);
    hour(['a']);
    const most = Number.MAX_SAFE_INTEGER;
    writeMeter(world.state, { ...meter('a'), owed: most - 1, earned: most - 1 });
    hour(['a']);
    expect([meter('a').owed, meter('a').earned]).toEqual([most, most]);
  });
});

it.each([
  [1, true],
  [2, false],
])('by version %i, a node that was removed earns: %s', (protocol, earns) => {
  world = new EconomyWorld(economyGenesis(protocol === 1 ? {} : { protocol }));
  for (const name of ['a', 'b']) world.commitNode(name, `owner-${name}`);
  world.state.write(governanceKeys.removal('node/a'), { subject: 'node/a', by: 'a vote', height: 1 });
  hour(['a', 'b']);
  hour(['a', 'b']);
  expect(['a', 'b'].map((name) => balance(name) > 1_000 * BPI)).toEqual([earns, true]);
});

it.each([
  [1, 75, false],
  [2, 75, true],
  [2, 67, false],
])('by version %i, one of four validators that signed %i of 100 blocks, because another one kept its own from it perhaps, is paid: %s', (protocol, rounds, isPaid) => {
  world = new EconomyWorld(economyGenesis(protocol === 1 ? {} : { protocol }));
  const [key] = VALIDATORS as [string];
  const participant = validatorParticipant(key);
  hourOf({ [participant]: key });
  writeHour(world.state, { ...currentHour(world.state)!, certified: 100 });
  const begun = meterOf(world.state, participant)!;
  writeMeter(world.state, { ...begun, rounds });
  hourOf({ [participant]: key });
  expect(meterOf(world.state, participant)!.earned > begun.earned).toBe(isPaid);
});

it.each([
  [1, 20_000],
  [2, 1_800],
])('by version %i, of 20,000 blocks in an hour, which anybody can have made for the fees of a transaction each, %i are paid', (protocol, paid) => {
  world = new EconomyWorld(economyGenesis(protocol === 1 ? {} : { protocol }));
  const [key] = VALIDATORS as [string];
  const participant = validatorParticipant(key);
  hourOf({ [participant]: key });
  const begun = meterOf(world.state, participant)!;
  writeHour(world.state, { ...currentHour(world.state)!, certified: 20_000 });
  writeMeter(world.state, { ...begun, rounds: 20_000 });
  hourOf({ [participant]: key });
  // Beside the base reward and the bonuses.
  expect(Math.floor((meterOf(world.state, participant)!.earned - begun.earned) / 5_000)).toBe(paid + 2);
});

it.each([[1, 2], [2, 1]])('by version %i, what is owed for two nodes that have left is in %i meters, and paid when the pools fill', (protocol, meters) => {
  world = new EconomyWorld(economyGenesis({ ...(protocol === 1 ? {} : { protocol }), economy: { rewardPool: 0, insuranceFund: 0, parameters: { minimumStake: BPI } } }));
  for (const name of ['a', 'b']) world.commitNode(name, 'owner-a');
  for (let i = 0; i < 2; i++) hourOf({ 'node/a': owner('a'), 'node/b': owner('a') });
  for (const name of ['a', 'b']) world.state.remove(stateKeys.node(name));
  hour([]);
  const claims = () => world.state.recordsOnce<MeterRecord>(METERS).filter(({ account }) => account === owner('a'));
  const earned = claims().reduce((sum, claim) => sum + claim.earned, 0);
  hour([]);
  expect([claims().length, earned > 0]).toEqual([meters, true]);
  move(world.state, { balance: keyOf('bank').publicKey }, { pool: 'mesh' }, BPI);
  hour([]);
  expect([claims(), balance('a'), world.isConserved()]).toEqual([[], 1_000 * BPI + earned, true]);
});

describe('absence', () => {
  const slashes = () => [...world.state.list('slash/')].map(([, text]) => JSON.parse(text) as SlashRecord);

  it('of 24 hours in a row is service unavailability: 15 %; of 23 it is not', () => {
    hour(['a', 'b']);
    hour(['b']);
    for (let i = 0; i < 22; i++) hour(['b']);
    expect(slashes()).toEqual([]);
    for (let i = 0; i < 2; i++) hour(['b']);
    expect(slashes()).toMatchObject([{ subject: 'node/a', offence: 'serviceUnavailability', percent: 15, amount: 150 * BPI }]);
    expect(world.isConserved()).toBe(true);
  });

  it('is counted anew after an hour of service', () => {
    for (let turn = 0; turn < 2; turn++) {
      for (let i = 0; i < 2; i++) hour(['a', 'b']);
      for (let i = 0; i < 14; i++) hour(['b']);
    }
    expect(slashes()).toEqual([]);
  });

  it('is not that of nodes which follow one another under a name', () => {
    for (let i = 0; i < 26; i++) {
      world.advance(MINUTE);
      hear(world.state, world.block, 'node/a', owner('a'));
      forfeitHour(world.state, 'node/a');
      hour(['b']);
    }
    expect(slashes()).toEqual([]);
  });

  it('that an hour of presence breaks counts anew', () => {
    for (let i = 0; i < 20; i++) hour(['b']);
    hour(['a', 'b']);
    hour(['a', 'b']);
    for (let i = 0; i < 20; i++) hour(['b']);
    expect(slashes()).toEqual([]);
  });
});
