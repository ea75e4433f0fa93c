// kubectl enc history: all operations on an object, in a namespace or by an account between two blocks, proved to be all of them.
import { type Command, InvalidArgumentError } from 'commander';
import type { Genesis } from '../../chain/types.js';
import type { ProvedHistory } from '../../chain/client/types.js';
import { accountScope, namespaceScope, objectScope } from '../../receipts/history.js';
import { predicateIn } from '../../receipts/predicateIn.js';
import { verifySavedHistory, type SavedHistory } from '../../receipts/verify/verifySavedHistory.js';
import { CliError } from '../bpci/cliError.js';
import { oneLine } from '../../api/oneLine.js';
import { timeOf } from '../bpci/table.js';
import { inputName, readJsonInput } from '../readInput.js';
import { isNamespace, isObject, showObject } from './objectKinds.js';
import { objectNamed } from './objectNamed.js';
import { chainOptions, clusterOptions, outputOption, type CommonFlags, type Print } from './options.js';
import { receiptTable } from './receiptTable.js';
import { saveJson } from './saveJson.js';
import { genesisTrust, trustCure, type TrustFlags } from './trust.js';
import { withChain, type OpenChain } from './withChain.js';

interface Flags extends CommonFlags {
  save?: string;
  offline?: string;
  for?: string;
  in?: string;
  by?: string;
  from?: number;
  to?: number;
}
/** `protocol`: the version that the chain began with; version 1 where there is none. */
type KnownHistory = ProvedHistory & Pick<Genesis, 'protocol'>;
const PUBLIC_KEY = /^[0-9a-f]{64}$/;

function heightOf(text: string): number {
  const value = /^\d{1,9}$/.test(text) ? Number(text) : 0;
  if (value < 1) throw new InvalidArgumentError('Expected a height from 1.');
  return value;
}

export function addHistoryCommand(program: Command, print: Print): void {
  const command = program
    .command('history')
    .description('all operations on an object, in a namespace or by an account, oldest first, proved to be all of them')
    .option('--for <kind/name>', 'on this object, as workload/eu-payments')
    .option('--in <namespace>', 'on everything in this namespace')
    .option('--by <key>', 'by the account with this Ed25519 public key, also what others carried for it')
    .option('--from <height>', 'first block (default: 1)', heightOf)
    .option('--to <height>', 'last block (default: the newest)', heightOf)
    .option('--save <file>', 'also save the proof, to be verified with --offline')
    .option('--offline <file>', 'a saved history; nothing is asked of any validator');
  outputOption(clusterOptions(chainOptions(command))).action(async (flags: Flags) => {
    if (flags.offline !== undefined) return print(historyText(savedHistory(flags, flags.offline), flags));
    const scope = await scopeOf(flags);
    const history = await withChain(flags, (chain) => askHistory(chain, flags, scope));
    if (flags.save !== undefined) saveJson(flags.save, history.saved);
    print([historyText(history, flags), ...(flags.save === undefined || flags.output === 'json' ? [] : [`saved; try: kubectl enc history --offline ${flags.save} --genesis genesis.json`])].join('\n'));
  });
}

function savedHistory(flags: Flags, file: string): KnownHistory {
  if ([flags.for, flags.in, flags.by, flags.from, flags.to, flags.save].some((flag) => flag !== undefined)) throw new CliError('history: a saved history says itself what it is of; give --offline without --for, --in, --by, --from, --to and --save');
  return readHistory(flags, file);
}

/** Throws CliError: with exit code 1 when the file does not prove what it says. */
export function readHistory(flags: TrustFlags, file: string): KnownHistory {
  const value = readJsonInput('--offline', file);
  if (typeof value !== 'object' || value === null || !('parts' in value)) throw new CliError(`--offline ${inputName(file)}: this is no saved history; save one with kubectl enc history --save FILE`);
  const { protocol, ...trust } = genesisTrust(flags);
  const verdict = verifySavedHistory(value, trust);
  if (!verdict.ok) throw new CliError(`not proved: ${inputName(file)}: ${verdict.message}${trustCure(verdict.code)}`, 1);
  if (!isScope(verdict.saved.scope)) throw new CliError(`not proved: ${inputName(file)}: it is of "${verdict.saved.scope}", which no receipt can be of`, 1);
  return { ...verdict, protocol };
}

async function askHistory({ client, genesis: { protocol } }: OpenChain, flags: Flags, scope: string): Promise<KnownHistory> {
  const newest = client.head().height;
  const { from = 1, to = newest } = flags;
  if (to > newest) throw new CliError(`--to ${to}: the newest block is ${newest}`);
  if (from > to) throw new CliError(`--from ${from} is after --to ${to}`);
  return { ...(await client.history({ scope, from, to })), protocol };
}

/** Heights tell nobody what time they cover. The proof does, for it shows the operations next to the blocks, and the block up to which there are no more. In ms. */
export function periodOf({ parts, from, to }: SavedHistory): { after: number | null; before: number } {
  const shown = parts.flatMap(({ statements }) => statements).map(predicateIn);
  const [last, next] = [shown.findLast(({ blockHeight }) => blockHeight < from), shown.find(({ blockHeight }) => blockHeight > to)];
  return { after: last?.timestamp ?? null, before: next?.timestamp ?? parts.at(-1)!.header.timestamp + 1 };
}

const LACKS: readonly [scope: RegExp, what: string][] = [
  [/^account\//, 'votes, proposals and steps in cases that the operator carried for the account'],
  [/^(namespace|object\/(Node|Service))\//, 'what a heartbeat of several nodes or endpoints changed'],
  [/^object\/(BisoPolicy|TrafficRule)\//, 'changes by a vote'],
  [/^object\/Agreement\//, 'its end by the court'],
];

/** What nobody can tell to be whole: by version 1 some receipts belonged to others' histories, and no proof here shows when it ended. */
function lackOf({ saved: { scope }, protocol = 1 }: KnownHistory): string | undefined {
  const lacking = protocol > 1 ? undefined : LACKS.find(([form]) => form.test(scope))?.[1];
  return lacking && `from before this chain had protocol version 2, ${lacking} can be missing`;
}

function historyText(history: KnownHistory, flags: Flags): string {
  const { statements, saved } = history;
  const { chainId, scope, from, to } = saved;
  const lack = lackOf(history);
  const { after, before } = periodOf(saved);
  const predicates = statements.map(({ predicate }) => predicate);
  if (flags.output === 'json') return JSON.stringify({ chainId, scope, from, to, after, before, complete: lack === undefined, lack, operations: predicates }, null, 2);
  const period = `${after === null ? '' : `after ${timeOf(after)} and `}before ${timeOf(before)}`;
  const where = oneLine(`${titleOf(scope)} in blocks ${from} to ${to} of chain ${chainId}, proved by the ledger's state; none is missing ${period}${lack === undefined ? '' : `; but ${lack}`}`);
  if (predicates.length === 0) return `no operation ${where}`;
  return `${receiptTable(predicates)}\n\n${predicates.length === 1 ? 'this is the one operation' : `these are all ${predicates.length} operations`} ${where}`;
}

function titleOf(scope: string): string {
  const [what, kind = '', namespace = '', name = ''] = scope.split('/');
  if (what === 'object') return `on ${showObject({ kind, namespace, name })}`;
  return what === 'account' ? `by account ${kind}` : `in namespace ${kind}`;
}

/** One that only reads like another, as "namespace/payments/", has no receipts, and would prove that the other has none. */
function isScope(scope: string): boolean {
  const [what, first = '', namespace = '', name = ''] = scope.split('/');
  if (what === 'namespace') return scope === namespaceScope(first) && isNamespace(first);
  if (what === 'account') return scope === accountScope(first) && PUBLIC_KEY.test(first);
  return scope === objectScope(first, namespace, name) && isObject({ kind: first, namespace, name });
}

async function scopeOf(flags: Flags): Promise<string> {
  const given = [flags.for, flags.in, flags.by].filter((flag) => flag !== undefined);
  if (given.length !== 1) throw new CliError('history: name exactly one of --for KIND/NAME, --in NAMESPACE and --by KEY');
  if (flags.in !== undefined) {
    if (!isNamespace(flags.in)) throw new CliError(`--in ${flags.in}: is no name of a namespace`);
    return namespaceScope(flags.in);
  }
  if (flags.by !== undefined) {
    if (!PUBLIC_KEY.test(flags.by)) throw new CliError(`--by ${flags.by}: expected an Ed25519 public key of 64 lower-case hex digits`);
    return accountScope(flags.by);
  }
  const object = await objectNamed(flags.for!, flags);
  return objectScope(object.kind, object.namespace ?? '', object.name);
}
