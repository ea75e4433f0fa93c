// kubectl enc accounts: balances and stakes; of one account also what is on its way out, fees, rewards and penalties (agreement 4).
import type { Command } from 'commander';
import { formatAmount } from '../../api/amounts.js';
import type { ChainClient } from '../../chain/client/types.js';
import type { FeeMeter, MeterRecord, SlashRecord, UnbondingRecord } from '../../chain/economyTypes.js';
import { stateKeys, type AccountRecord } from '../../chain/types.js';
import { CliError } from '../bpci/cliError.js';
import { oneLine } from '../../api/oneLine.js';
import { facts, table, timeOf } from '../bpci/table.js';
import { chainOptions, outputOption, type CommonFlags, type Print } from './options.js';
import { withChain } from './withChain.js';

export interface Account extends AccountRecord {
  publicKey: string;
}
export interface WholeAccount extends Account {
  unbonding: UnbondingRecord[];
  fees: FeeMeter | null;
  /** Of its nodes and its validator. */
  meters: MeterRecord[];
  penalties: SlashRecord[];
}

export function addAccountsCommand(program: Command, print: Print): void {
  const command = program.command('accounts').description('balances and stakes; with an account, also its withdrawals, fees, rewards and penalties').argument('[account]', 'its name, or the beginning of its public key');
  outputOption(chainOptions(command)).action(async (wanted: string | undefined, { output, ...flags }: CommonFlags) => {
    const isJson = output === 'json';
    const text = await withChain(flags, async ({ client }) => {
      const accounts = (await client.listState<AccountRecord>(stateKeys.account(''))).map(({ key, value }) => ({ publicKey: key.slice(stateKeys.account('').length), ...value }));
      if (wanted === undefined) return isJson ? JSON.stringify(accounts, null, 2) : accountTable(accounts);
      const whole = await wholeAccount(client, accountCalled(accounts, wanted));
      return isJson ? JSON.stringify(whole, null, 2) : accountText(whole);
    });
    print(text);
  });
}

/** Throws CliError when none or several are meant. */
export function accountCalled(accounts: readonly Account[], wanted: string): Account {
  const matching = accounts.filter(({ name, publicKey }) => name === wanted || publicKey.startsWith(wanted));
  if (matching.length === 1) return matching[0]!;
  throw new CliError(matching.length === 0 ? `there is no account ${wanted}; kubectl enc accounts lists them` : `${wanted} can be ${matching.length} accounts; give more of the public key`, 1);
}

async function wholeAccount(client: Pick<ChainClient, 'getState' | 'listState'>, account: Account): Promise<WholeAccount> {
  const { publicKey } = account;
  const own = async <T extends { account: string }>(prefix: string) =>
    (await client.listState<T>(prefix, (one) => one.account === publicKey)).map(({ value }) => value);
  const [unbonding, meters, penalties, { value: fees }] = await Promise.all([
    own<UnbondingRecord>(`unbonding/${publicKey}/`),
    own<MeterRecord>('meter/'),
    own<SlashRecord>('slash/'),
    client.getState<FeeMeter>(`fees/${publicKey}`),
  ]);
  return { ...account, unbonding, fees: fees ?? null, meters, penalties };
}

export function accountTable(accounts: readonly Account[]): string {
  const rows = accounts
    .toSorted((a, b) => (a.name < b.name ? -1 : 1))
    .map(({ name, publicKey, roles, balance, stake }) => [name, publicKey.slice(0, 16), roles.join(',') || '-', formatAmount(balance), formatAmount(stake)]);
  return table([['NAME', 'KEY', 'ROLES', 'BALANCE', 'STAKE'], ...rows]);
}

export function accountText({ name, publicKey, roles, balance, stake, unbonding, fees, meters, penalties }: WholeAccount): string {
  const total = (amounts: number[]) => formatAmount(Math.min(Number.MAX_SAFE_INTEGER, amounts.reduce((sum, amount) => sum + amount, 0)));
  const head = facts([
    ['account', name],
    ['key', publicKey],
    ['roles', roles.join(', ') || 'none'],
    ['balance', formatAmount(balance)],
    ['stake', formatAmount(stake)],
    ...unbonding.toSorted((a, b) => a.releaseAt - b.releaseAt).map(({ amount, releaseAt }): [string, string] => ['withdrawn', `${formatAmount(amount)}, released at ${timeOf(releaseAt)}`]),
    ['fees owed', formatAmount(fees?.owed ?? 0)],
    ['rewards', `${total(meters.map(({ earned }) => earned))} earned, ${total(meters.map(({ owed }) => owed))} of them not paid yet`],
  ]);
  const listed = penalties
    .toSorted((a, b) => b.time - a.time)
    .map(({ id, amount, offence, subject, state, appealUntil, evidence }) => `\n  slash/${id}: ${formatAmount(amount)} of ${subject} for ${offence}, ${state}${state === 'Held' ? `, can be appealed until ${timeOf(appealUntil)}` : ''}: ${oneLine(evidence)}`);
  return `${head}\n\npenalties${listed.join('') || '\n  none'}`;
}
