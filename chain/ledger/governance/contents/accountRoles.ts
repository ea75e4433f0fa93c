// What accounts may do, by vote: who joins later gets a role, and an account whose key is lost goes on under another key.
import { parseJson } from '../../../../crypto/parseJson.js';
import type { ProposalContent } from '../../../governanceTypes.js';
import { stateKeys, type AccountRecord } from '../../../types.js';
import { heirOf, mustNotBeReplaced } from '../../accounts/heirOf.js';
import { accountOf } from '../../accounts/money.js';
import { takeOver } from '../../accounts/succession.js';
import { Refusal } from '../../ledgerError.js';
import type { BlockContext } from '../../operation.js';
import { validatorsInForce } from '../../staking/validatorsInForce.js';
import type { Overlay } from '../../state.js';
import { latestSet } from '../../validators/validatorSets.js';
import { letOwnerReturn } from '../removals.js';

type Content = ProposalContent<'AccountRoles'>;

function check(state: Overlay, block: BlockContext, { account, replaces }: Content): void {
  accountOf(state, replaces ?? account);
  // What it had is with its heir, who would keep it, and lose whatever bars the old key.
  if (replaces !== undefined) mustNotBeReplaced(state, 'content.replaces', replaces);
  if (heirOf(state, account) !== replaces) mustNotBeReplaced(state, 'content.account', account);
  if (replaces === account) throw new Refusal('InvalidProposal', `content.replaces: ${replaces} is the account itself; leave it out`);
  const validators = [...validatorsInForce(state, block), ...latestSet(state).set.validators];
  if (validators.some(({ ed25519PublicKey }) => ed25519PublicKey === replaces))
    throw new Refusal('InvalidProposal', `content.replaces: ${replaces} is a validator, which its stake answers for; change the validator set first`);
}

/** Whether one of them has the role, and nobody else. Looks at all accounts, of which anybody can open millions. */
function isLastOperator(state: Overlay, accounts: readonly (string | undefined)[]): boolean {
  const isOperator = (record: AccountRecord | undefined) => record?.roles.includes('operator') ?? false;
  const keys = accounts.flatMap((account) => (account === undefined ? [] : [stateKeys.account(account)]));
  if (!keys.some((key) => isOperator(state.read(key)))) return false;
  for (const [key, text] of state.list(stateKeys.account(''))) if (!keys.includes(key) && isOperator(parseJson(text) as AccountRecord)) return false;
  return true;
}

/** Throws Refusal: what only a vote may have the ledger look for is looked for here. */
function apply(state: Overlay, block: BlockContext, { account, roles, replaces }: Content): string {
  if (!roles.includes('operator') && isLastOperator(state, [account, replaces]))
    throw new Refusal('InvalidProposal', 'content.roles: no other account would have the role operator, without which nothing is placed; give it to another one first');
  if (replaces !== undefined) takeOver(state, block, { from: replaces, to: account });
  const record = accountOf(state, account);
  state.write(stateKeys.account(account), { ...record, roles: [...new Set(roles)].sort() } satisfies AccountRecord);
  // A new key alone is no pardon.
  if (replaces === undefined && roles.includes('node-operator')) letOwnerReturn(state, account);
  const what = `account ${record.name} (${account}) has ${roles.length === 0 ? 'no role' : `the role ${roles.join(', ')}`}`;
  return replaces === undefined ? what : `${what}, and what account ${replaces} had`;
}

export const accountRolesRules = { check, apply };
