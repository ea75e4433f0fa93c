// Settles an hour: what each has earned is paid from fees and the reward pool, and who was away too long is penalised; work in proportion to the nodes (agreement 4.1, 4.3).
import { formatAmount } from '../../../api/amounts.js';
import { HOUR_MS } from '../../../api/durations.js';
import { faulty } from '../../../receipts/quorum.js';
import type { HourRecord, MeterRecord, SlashRecord } from '../../economyTypes.js';
import { stateKeys, type AccountRecord } from '../../types.js';
import { move, poolOf, shares, type Pool } from '../accounts/money.js';
import { isRemoved } from '../governance/removals.js';
import { allNodes } from '../nodes/nodeOperations.js';
import type { BlockContext } from '../operation.js';
import { protocolAt } from '../protocol/protocol.js';
import { slash } from '../slashing/slash.js';
import { validatorsInForce } from '../staking/validatorsInForce.js';
import type { Overlay } from '../state.js';
import { event, type SystemEvent } from '../systemEvent.js';
import { watchCluster } from '../termination/watchCluster.js';
import { assess, type Assessment } from './assess.js';
import { accountBehind, addToClaim, countable, meterOf, METERS, openMeter, validatorParticipant, writeMeter } from './participants.js';

/** In this order: what the cluster has taken in comes before what it began with. */
const PAYING_POOLS: readonly Pool[] = ['scheduling', 'mesh', 'storage', 'consensus', 'receipts', 'rewards'];

/** Returns what is to have a receipt: what was paid, and each penalty. */
export function settleHour(state: Overlay, block: BlockContext, hour: HourRecord): SystemEvent[] {
  const meters = state.recordsOnce<MeterRecord>(METERS);
  const stakes = stakePerNode(state, block);
  const assessments = assess(
    meters.map((meter) => ({ meter, hasStake: stakes(meter.account) >= block.parameters.minimumStake })),
    { ...hour, certified: heightsForAll(state, block, hour), ...paidBlocks(state, block) },
    block.parameters,
  );
  const penalties: SlashRecord[] = [];
  const earned = assessments.map((one) => credited(one, state, block, hour, penalties));
  const isNew = protocolAt(state, block.height) >= 2;
  const claims: MeterRecord[] = [];
  let paid = 0;
  for (const { meter, left } of pay(state, earned)) {
    paid += meter.owed - left;
    const gone = accountBehind(state, block, meter.participant) !== meter.account;
    if (gone && (left === 0 || isNew)) state.remove(METERS + meter.participant);
    else writeMeter(state, { ...meter, owed: left });
    if (gone && left > 0 && isNew) claims.push({ ...meter, owed: left });
  }
  for (const claim of claims) addToClaim(state, claim);
  if (isNew) meterSilentValidators(state, block);
  const active = assessments.filter((one) => one.active).length;
  watchCluster(state, block, hour, active);
  const of = new Date(hour.hour).toISOString();
  const told = event('rewards.settle', { kind: 'Hour', name: of }, 'Settled', `${formatAmount(paid)} are paid to ${active} active nodes and validators for the hour of ${of}`, { paid });
  return meters.length === 0 ? [] : [told, ...penalties.map(toldPenalty)];
}

/** From the next hour on. Version 1 began with a validator's first sign of life: one that gave none was never penalised, and no vote could remove it. */
function meterSilentValidators(state: Overlay, block: BlockContext): void {
  for (const { ed25519PublicKey } of validatorsInForce(state, block)) {
    const participant = validatorParticipant(ed25519PublicKey);
    const account = meterOf(state, participant) ? undefined : accountBehind(state, block, participant);
    if (account !== undefined) writeMeter(state, openMeter(state, block, participant, account));
  }
}

/** Of the certified ones: a faulty proposer can keep its blocks from one validator, which then cannot sign them. Version 1 held that against it. */
function heightsForAll(state: Overlay, block: BlockContext, { certified }: HourRecord): number {
  if (protocolAt(state, block.height) < 2) return certified;
  const { length } = validatorsInForce(state, block);
  return Math.floor((certified * (length - faulty(length))) / length);
}

/** As many as a chain makes without work. Version 1 paid for each: a validator that had blocks made all the time, at 11 µBPI each, could empty the reward pool. */
function paidBlocks(state: Overlay, { height, genesis }: BlockContext): { paidBlocks?: number } {
  return protocolAt(state, height) < 2 ? {} : { paidBlocks: Math.ceil(HOUR_MS / genesis.consensus.blockTimeMs) };
}

function toldPenalty({ id, subject, offence, amount, evidence }: SlashRecord): SystemEvent {
  return event('slash.hold', { kind: 'Slash', name: id }, 'Held', `${formatAmount(amount)} of ${subject} are held for ${offence}: ${evidence}`);
}

/** The account's stake divided by the nodes that it answers for, metered or not. */
function stakePerNode(state: Overlay, block: BlockContext): (account: string) => number {
  const counts = new Map<string, number>();
  const count = (account: string) => counts.set(account, (counts.get(account) ?? 0) + 1);
  for (const { operator } of allNodes(state)) count(operator);
  for (const { ed25519PublicKey } of validatorsInForce(state, block)) count(ed25519PublicKey);
  return (account) => Math.floor((state.read<AccountRecord>(stateKeys.account(account))?.stake ?? 0) / (counts.get(account) ?? 1));
}

/** The meter with what it earned, and with its absence counted; too long an absence is service unavailability. */
function credited(
  { meter, reward, shortfalls }: Assessment,
  state: Overlay,
  block: BlockContext,
  { hour }: HourRecord,
  penalties: SlashRecord[],
): MeterRecord {
  const earned = isRemoved(state, meter.participant) && protocolAt(state, block.height) >= 2 ? 0 : reward;
  const missed = shortfalls.includes('uptime') ? meter.missed + 1 : 0;
  const away = missed >= block.parameters.missedHours;
  if (away && accountBehind(state, block, meter.participant) === meter.account) {
    const evidence = `below ${block.parameters.minimumUptimePercent} % uptime in ${missed} hours in a row until ${new Date(hour).toISOString()}`;
    const penalty = slash(state, block, { account: meter.account, subject: meter.participant, offence: 'serviceUnavailability', evidence });
    if (penalty) penalties.push(penalty);
  }
  return { ...meter, missed: away ? 0 : missed, earned: countable(meter.earned + earned), owed: countable(meter.owed + earned) };
}

/** In full while the pools last, else in proportion to what is owed; the rest stays owed and is paid first when the pools fill. */
function pay(state: Overlay, meters: readonly MeterRecord[]): { meter: MeterRecord; left: number }[] {
  const owed = meters.reduce((sum, meter) => sum + meter.owed, 0);
  const held = PAYING_POOLS.map((pool) => ({ pool, amount: poolOf(state, pool) }));
  const available = held.reduce((sum, { amount }) => sum + amount, 0);
  if (owed === 0 || available === 0) return meters.map((meter) => ({ meter, left: meter.owed }));
  const paid = owed <= available ? meters.map((meter) => meter.owed) : shares(available, meters.map((meter) => meter.owed)); // prettier-ignore

  let collect = Math.min(owed, available);
  for (const { pool, amount } of held) {
    const taken = Math.min(collect, amount);
    move(state, { pool }, 'escrow', taken);
    collect -= taken;
  }
  const byAccount = new Map<string, number>();
  meters.forEach(({ account }, index) => byAccount.set(account, (byAccount.get(account) ?? 0) + paid[index]!));
  for (const [account, amount] of byAccount) move(state, 'escrow', { balance: account }, amount);
  return meters.map((meter, index) => ({ meter, left: meter.owed - paid[index]! }));
}
