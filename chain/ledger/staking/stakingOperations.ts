// Stake leaves slowly: it stays liable for at least the appeal window after it was asked for (agreement 4.1, 4.3).
import { formatAmount } from '../../../api/amounts.js';
import type { CaseRecord } from '../../courtTypes.js';
import type { UnbondingRecord } from '../../economyTypes.js';
import { accountOf, move } from '../accounts/money.js';
import { endOf, haltedSince, schedule, unschedule } from '../due/due.js';
import { Refusal } from '../ledgerError.js';
import { accountObject, applied, type BlockContext, type Effect, type Operation, type OperationTable } from '../operation.js';
import { protocolAt } from '../protocol/protocol.js';
import type { Overlay } from '../state.js';
import { event, type SystemEvent } from '../systemEvent.js';
import { terminationOf } from '../termination/terminationRecord.js';
import { nodesBehind, openClaims, stakeNeeded, unbondingKey, unbondingOf } from './liability.js';

/** At once, for each account; bounds what a penalty has to look at. */
const MAX_UNBONDING = 16;
export const UNBONDING_DUE = 'unbonding';

function unbond({ id, payload: { amount }, body: { sender }, state, block }: Operation<'stake.unbond'>): Effect {
  const account = accountOf(state, sender);
  mustKeepEnough(state, block, { sender, name: account.name, left: account.stake - amount });
  if (unbondingOf(state, sender).length >= MAX_UNBONDING)
    throw new Refusal('LimitReached', `account ${account.name} has ${MAX_UNBONDING} amounts on their way out; wait until the first is released`);
  const releaseAt = beginUnbonding(state, block, { id, account: sender, amount });
  return applied(
    'Unbonding',
    `${formatAmount(amount)} of account ${account.name} are released at ${new Date(releaseAt).toISOString()}; liable until then`,
    {
      amount,
      releaseAt,
    },
  );
}

/** Returns when it is released, ms since the epoch: not before the next deadline of a claim against the account, which keeps it from then on. `claims`: where they were read already. */
export function beginUnbonding(state: Overlay, block: BlockContext, { id, account, amount }: Pick<UnbondingRecord, 'id' | 'account' | 'amount'>, claims?: readonly CaseRecord[]): number {
  // First, so that nobody has all cases read by what is refused.
  move(state, { stake: account }, 'escrow', amount);
  const askedFor = block.timestamp + Math.max(block.parameters.unbondingMs, block.parameters.appealWindowMs);
  const releaseAt = (claims ?? openClaims(state, block)).reduce((latest, claim) => (claim.respondent === account ? Math.max(latest, endOf(state, claim.deadline, 'case', claim.id)) : latest), askedFor);
  state.write(unbondingKey(account, id), { id, account, amount, releaseAt, ...(releaseAt > askedFor ? { askedFor } : {}) } satisfies UnbondingRecord);
  schedule(state, { at: releaseAt }, UNBONDING_DUE, `${account}.${id}`);
  return releaseAt;
}

/** The stake that is left must carry every node that is left (agreement 4.1); since version 2 not after the cluster's end, when a court may still give some back. */
function mustKeepEnough(state: Overlay, block: BlockContext, { sender, name, left }: { sender: string; name: string; left: number }): void {
  if (terminationOf(state)?.state === 'Terminated' && protocolAt(state, block.height) >= 2) return;
  const nodes = nodesBehind(state, block, sender);
  const needed = stakeNeeded(state, block, sender, nodes);
  if (left >= needed || left < 0) return;
  throw new Refusal(
    'InsufficientStake',
    `${nodes} nodes of account ${name} need a stake of ${formatAmount(needed)}, ${formatAmount(left)} would be left; remove nodes first`,
  );
}

/** As it will be postponed (ADR 33). */
function afterHalts(state: Overlay, entry: UnbondingRecord): UnbondingRecord {
  const { id, account, releaseAt, askedFor } = entry;
  const ms = haltedSince(state, { at: releaseAt }, UNBONDING_DUE, `${account}.${id}`);
  return { ...entry, releaseAt: releaseAt + ms, ...(askedFor === undefined ? {} : { askedFor: askedFor + ms }) };
}

/** What was on its way out when the claim was made stays at least so long. One that came later keeps nothing, or somebody with ever new ones could keep all stake for good. */
export function keepLiable(state: Overlay, account: string, { opened, until }: { opened: number; until: number }): void {
  for (const entry of unbondingOf(state, account)) {
    const { releaseAt, askedFor = releaseAt } = afterHalts(state, entry);
    if (releaseAt >= until || askedFor < opened) continue;
    const due = `${account}.${entry.id}`;
    unschedule(state, { at: entry.releaseAt }, UNBONDING_DUE, due);
    state.write(unbondingKey(account, entry.id), { ...entry, releaseAt: until, askedFor } satisfies UnbondingRecord);
    schedule(state, { at: until }, UNBONDING_DUE, due);
  }
}

/** Another account has what is on its way out, and answers with it. */
export function passOnUnbonding(state: Overlay, from: string, to: string): void {
  for (const entry of unbondingOf(state, from)) {
    const passed: UnbondingRecord = { ...afterHalts(state, entry), account: to };
    unschedule(state, { at: entry.releaseAt }, UNBONDING_DUE, `${from}.${entry.id}`);
    state.remove(unbondingKey(from, entry.id));
    state.write(unbondingKey(to, entry.id), passed);
    schedule(state, { at: passed.releaseAt }, UNBONDING_DUE, `${to}.${entry.id}`);
  }
}

/** `id` = account.unbonding */
export function releaseUnbonding(state: Overlay, _block: BlockContext, id: string): SystemEvent {
  const [account, unbonding] = id.split('.') as [string, string];
  const key = unbondingKey(account, unbonding);
  const { amount } = state.read<UnbondingRecord>(key)!;
  move(state, 'escrow', { balance: account }, amount);
  state.remove(key);
  return event('stake.release', { kind: 'Account', name: account }, 'Released', `${formatAmount(amount)} that were unbonded are released`, { amount });
}

export const stakingOperations: OperationTable<'stake.unbond'> = {
  'stake.unbond': { roles: 'anybody', object: accountObject, execute: unbond },
};
