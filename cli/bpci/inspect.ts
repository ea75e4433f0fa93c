// The commands that look at a running chain: status, validators, peers, block, tx, why-halted.
import type { Command } from 'commander';
import { predicateIn } from '../../receipts/predicateIn.js';
import { quorum } from '../../receipts/quorum.js';
import { verifyCertificate } from '../../receipts/certificates.js';
import { followSteps } from '../../receipts/setSteps.js';
import type { ValidatorSet } from '../../receipts/types.js';
import { stepsAnswer } from '../../chain/client/answers.js';
import { readHaltStatement } from '../../chain/client/haltStatements.js';
import type { FinalisedBlock, Genesis, TransactionResult } from '../../chain/types.js';
import type { NodeStatus } from '../../chain/node/api/context.js';
import { describeAbsence } from '../../chain/node/haltWatch.js';
import { isCutOff } from '../../chain/node/nodeStatus.js';
import { CliError } from './cliError.js';
import { endpointOption } from './flags.js';
import { facts, table, timeOf } from './table.js';
import { ask, askStatus } from './validatorApi.js';

export interface Flags {
  endpoint: string;
  output: 'text' | 'json';
}
export type Print = (text: string) => void;

export function addInspectCommands(program: Command, print: Print): void {
  const command = (name: string, description: string) =>
    program
      .command(name)
      .description(description)
      .addOption(endpointOption())
      .option('-o, --output <format>', 'text or json', output, 'text');
  command('status', 'where the chain is and whether it is halted').action(async (flags: Flags) => show(flags, await askStatus(flags.endpoint), statusText, print));
  command('peers', 'whom this validator hears').action(async (flags: Flags) => show(flags, await askStatus(flags.endpoint), peersText, print));
  command('block', 'one block, its certificate verified')
    .argument('<height>', 'a height, or latest')
    .action(async (height: string, flags: Flags) => {
      if (!/^(latest|[1-9]\d{0,8})$/.test(height)) throw new CliError(`block ${height}: expected a height from 1, or latest`);
      const [block, genesis] = await Promise.all([ask<FinalisedBlock>(flags.endpoint, `/v1/blocks/${height}`), ask<Genesis>(flags.endpoint, '/v1/genesis')]);
      const set = await setAt(flags.endpoint, genesis, block.header.height);
      const verdict = verifyCertificate(genesis.chainId, set, block.header, block.certificate);
      if (!verdict.ok) throw new CliError(`${flags.endpoint} shows a block ${block.header.height} whose certificate is not valid: ${verdict.message}`, 1);
      show(flags, block, () => blockText(block, set, verdict.signers), print);
    });
  command('tx', 'what came of one transaction')
    .argument('<id>', 'transaction id')
    .action(async (id: string, flags: Flags) => {
      if (!/^[0-9a-f]{64}$/.test(id)) throw new CliError(`tx ${id}: expected a transaction id of 64 lower-case hex digits`);
      show(flags, await ask<{ height: number; index: number; result: TransactionResult }>(flags.endpoint, `/v1/transactions/${id}`), transactionText, print);
    });
  command('why-halted', 'the signed statement of which validators are missing since when').action(async (flags: Flags) => {
    const [envelope, genesis] = await Promise.all([ask<unknown>(flags.endpoint, '/v1/halt'), ask<Genesis>(flags.endpoint, '/v1/genesis')]);
    const { height, index } = await askStatus(flags.endpoint);
    const set = await setAt(flags.endpoint, genesis, height + 1);
    // Verifies, whatever is shown.
    const text = haltText(envelope, set, { chainId: genesis.chainId, height, index });
    show(flags, envelope, () => text, print);
  });
}

export function output(text: string): 'text' | 'json' {
  if (text !== 'text' && text !== 'json') throw new CliError(`--output ${text}: expected text or json`);
  return text;
}

export function show<T>(flags: Flags, value: T, text: (value: T) => string, print: Print): void {
  print(flags.output === 'json' ? JSON.stringify(value, null, 2) : text(value));
}

export function statusText(status: NodeStatus): string {
  const { chainId, height, headHash, address, index, peersConnected, validators, mempool, withheld, version } = status;
  return facts([
    ['chain', chainId],
    ['height', height],
    ['head', headHash],
    ['validator', `${address} (${index === null ? 'follows only' : `index ${index}`}, version ${version})`],
    ['connected', `${peersConnected + (index === null ? 0 : 1)} of ${validators.length} validators`],
    ['mempool', `${mempool.size} transactions`],
    ...(withheld && withheld.count > 0 ? [withheldFact(withheld)] : []),
    ['state', stateText(status)],
  ]);
}

function stateText(status: NodeStatus): string {
  const { halted, syncing } = status;
  if (!halted) return syncing ? 'catching up' : 'running';
  if (status.upToDate) return `halted since ${timeOf(halted.since)}: those that it follows have no later block either; ask a validator who is missing`;
  const missing = halted.missing.map((one) => `${one.address} (${describeAbsence(one)})`).join(', ') || 'nobody';
  if (isCutOff(status)) return `cut off: no block came here since ${timeOf(halted.since)}, but the others may go on; ask one of them. Missing here: ${missing}`;
  return `halted since ${timeOf(halted.since)}: missing ${missing}`;
}

function withheldFact({ count, oldest }: NonNullable<NodeStatus['withheld']>): [string, string] {
  const by = [...new Set(oldest.flatMap(({ withheldBy }) => withheldBy))].join(', ');
  return ['withheld', `${count} transactions were left out of blocks with room for them by ${by}; the oldest is ${oldest[0]?.transactionId ?? 'none'}`];
}

export function peersText({ validators, index, halted }: NodeStatus): string {
  const since = new Map(halted?.missing.map((missing) => [missing.index, timeOf(missing.since)]));
  const state = (validator: NodeStatus['validators'][number]) =>
    validator.index === index ? 'this one' : validator.connected ? 'connected' : index === null ? 'no link' : `missing${since.has(validator.index) ? ` since ${since.get(validator.index)}` : ''}`;
  const rows = validators.map((validator) => [validator.index, validator.address, state(validator), validator.lastHeight ?? '-']);
  return table([['INDEX', 'ADDRESS', 'STATE', 'HEIGHT'], ...rows]);
}

/** The set that signs a height, followed from the genesis by steps that each set before certified. */
async function setAt(from: string, { chainId, validatorSet }: Genesis, height: number): Promise<ValidatorSet> {
  // A node without a block shows no steps.
  if (height === 1) return validatorSet;
  const { steps } = stepsAnswer(await ask<unknown>(from, '/v1/validators/steps'), 'steps');
  const { sets, fault } = followSteps(chainId, validatorSet, steps);
  if (fault !== undefined) throw new CliError(`${from} shows a step of the validator set that does not verify: ${fault}`, 1);
  return sets.findLast(({ since }) => since <= height)!.set;
}

function blockText({ header, certificate, transactions, statements }: FinalisedBlock, validatorSet: ValidatorSet, signers: readonly number[]): string {
  const names = signers.map((i) => validatorSet.validators[i]!.address);
  const operations = statements.map((statement, i) => {
    const { receiptId, operationType, outcome, code } = predicateIn(statement);
    return [i, operationType, outcome, code, receiptId];
  });
  const head = facts([
    ['height', header.height],
    ['hash', certificate.blockHash],
    ['time', timeOf(header.timestamp)],
    ['proposer', validatorSet.validators[header.proposer]?.address ?? header.proposer],
    ['round', certificate.round],
    ['signers', `${names.length} of ${validatorSet.validators.length}: ${names.join(', ')}`],
    ['certificate', 'valid'],
    ['state root', header.stateRoot],
    ['receipt log', `${header.logSize} entries, root ${header.logRoot}`],
    ['transactions', transactions.length],
  ]);
  return operations.length === 0 ? head : `${head}\n\n${table([['INDEX', 'TYPE', 'OUTCOME', 'CODE', 'RECEIPT'], ...operations])}`;
}

function transactionText({ height, index, result }: { height: number; index: number; result: TransactionResult }): string {
  const { transactionId, outcome, code, reason, object } = result;
  return facts([
    ['transaction', transactionId],
    ['block', `${height}, index ${index}`],
    ['outcome', `${outcome} (${code})`],
    ['reason', reason],
    ...(object ? [['object', [object.kind, object.namespace, object.name].filter(Boolean).join('/')] as [string, string]] : []),
  ]);
}

/** `asked.index` is null where that only follows. */
export function haltText(envelope: unknown, validatorSet: ValidatorSet, asked: Pick<NodeStatus, 'chainId' | 'height' | 'index'>): string {
  if (envelope === null) return 'the chain is not halted';
  const { validators, quorumPercent } = validatorSet;
  const reading = readHaltStatement(envelope, validatorSet);
  if (!reading.ok && asked.index === null) throw new CliError(`no block comes here, but this node only follows the chain and cannot say why; ask a validator: ${validators.map(({ address }) => address).join(', ')}`, 1);
  if (!reading.ok) throw new CliError(`the statement does not verify: ${reading.message}`, 1);
  const { chainId, height, since, missing, statedAt } = reading.statement;
  if (chainId !== asked.chainId) throw new CliError(`the statement is about another chain than ${asked.chainId}`, 1);
  if (height !== asked.height) throw new CliError(`the statement is about a halt at height ${height}, but the chain is at ${asked.height}; ask again`, 1);
  const needed = quorum(validators.length, quorumPercent);
  return facts([
    ['chain', chainId],
    ['height', height],
    ['no block since', timeOf(since)],
    ['needed', `${needed} of ${validators.length} validators`],
    ...missing.map((one) => ['missing', `${one.address}, ${describeAbsence(one)}`] as [string, string]),
    ...(missing.length >= needed ? [['halted', 'perhaps not: the missing are enough to go on without this validator; ask one of them'] as [string, string]] : []),
    ...(validators.length - missing.length >= needed ? [['heard', 'enough for a quorum: they may not reach each other; ask each of them'] as [string, string]] : []),
    ['stated by', `${validators[reading.signer]!.address} at ${timeOf(statedAt)}, signature valid`],
  ]);
}
