// The agreement that had a name in the period of a report: names are used again, and one that has ended is no longer in the policy set.
import type { AgreementSpec } from '../../api/index.js';
import { agreementHash } from '../../chain/client/agreementSignatures.js';
import { isPruned } from '../../chain/client/chainError.js';
import type { ChainClient } from '../../chain/client/types.js';
import { stateKeys, type AgreementRecord, type PolicySetRecord } from '../../chain/types.js';
import { objectScope } from '../../receipts/history.js';
import type { AgreementTerms } from '../../receipts/report/findings.js';
import { CliError } from '../bpci/cliError.js';
import { timeOf } from '../bpci/table.js';

type Client = Pick<ChainClient, 'policySet' | 'getState' | 'history'>;
interface Period {
  /** Heights, both within it. */
  from: number;
  to: number;
  /** In ms; the end is not within it. */
  times: { from: number; end: number };
}

/** Codes of the receipts with which an agreement begins or ends; the court's are those that name it. */
const TURNS = ['Deployed', 'Terminated', 'Expired', 'Removed'];

/** Its `state` is that of today. Throws CliError where there was none, or more than one. */
export async function agreementOfPeriod(client: Client, name: string, period: Period): Promise<AgreementTerms> {
  const read = async <T>(key: string): Promise<T> => (await client.getState<T>(key)).value!;
  const present = client.policySet().agreements.find((one) => one.name === name);
  const since = present && (await read<AgreementRecord>(stateKeys.agreement(present.hash))).height;
  const isOlder = since !== undefined && since < period.from;
  // Most often no old receipts are needed. Only they tell when one has ended; without them it is taken as it is.
  const height = isOlder && present?.state === 'InForce' ? since : await deployedAt(client, name, period).catch((error: unknown) => (isOlder && isPruned(error) ? since : Promise.reject(error as Error)));
  const member = height && (await read<PolicySetRecord>(stateKeys.policySet(height))).members.find((one) => one.kind === 'Agreement' && one.name === name);
  if (!member) throw new CliError(`--agreement ${name}: no agreement of this name was in force in the period; kubectl enc status lists the present ones`, 1);
  const spec = await read<AgreementSpec>(stateKeys.object(member.hash));
  const { validFrom, validUntil } = spec.terms;
  if (Date.parse(validFrom) >= period.times.end || Date.parse(validUntil) <= period.times.from) throw new CliError(`--agreement ${name}: it is valid from ${validFrom} until ${validUntil}, and so at no time of the period`, 1);
  const hash = agreementHash(spec);
  const { state } = await read<AgreementRecord>(stateKeys.agreement(hash));
  return { name, hash, state, requiredPolicies: [...spec.terms.requiredPolicies], regulations: [...spec.terms.regulations] };
}

/** Of the one of this name that was in force in the period. */
async function deployedAt(client: Client, name: string, { from, to }: Period): Promise<number | undefined> {
  const { statements } = await client.history({ scope: objectScope('Agreement', '', name), from: 1, to });
  const turns = statements.map(({ predicate }) => predicate).filter(({ outcome, code, object }) => outcome === 'applied' && (TURNS.includes(code) || object?.kind === 'Dispute'));
  const atStart = turns.findLast(({ blockHeight }) => blockHeight < from);
  const within = turns.filter((turn) => turn.code === 'Deployed' && (turn === atStart || turn.blockHeight >= from));
  if (within.length > 1)
    throw new CliError(`--agreement ${name}: ${within.length} agreements had this name in the period, the last from ${timeOf(within.at(-1)!.timestamp)} on; report on the time of each by itself, with --from and --to`);
  return within[0]?.blockHeight;
}
