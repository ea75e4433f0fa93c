// kubectl enc report: a tenant's compliance in a period, worked out of all of its receipts: OSCAL for machines, a page for people, and the receipts beside them.
import { existsSync, mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import type { Command } from 'commander';
import { isPruned } from '../../chain/client/chainError.js';
import { headerHash } from '../../receipts/headerHash.js';
import { namespaceScope } from '../../receipts/history.js';
import { complianceFindings, type Finding } from '../../receipts/report/findings.js';
import { htmlReport } from '../../receipts/report/html.js';
import { oscalReport } from '../../receipts/report/oscal.js';
import { HISTORY_FILE, NOT_SHOWN, receiptFile, type ReportHeader } from '../../receipts/report/reportHeader.js';
import type { SavedHistory } from '../../receipts/verify/verifySavedHistory.js';
import { CliError } from '../bpci/cliError.js';
import { utcTime } from '../bpci/flags.js';
import { oneLine } from '../../api/oneLine.js';
import { timeOf } from '../bpci/table.js';
import { inputName } from '../readInput.js';
import { agreementOfPeriod } from './agreementOfPeriod.js';
import { periodOf, readHistory } from './historyCommand.js';
import { chainOptions, type CommonFlags, type Print } from './options.js';
import { mustVerify } from './readReceipts.js';
import { saveJson } from './saveJson.js';
import { withChain, type OpenChain } from './withChain.js';

interface Flags extends CommonFlags {
  in?: string;
  offline?: string;
  agreement?: string;
  from?: number;
  to?: number;
  out?: string;
}
type Asked = Flags & { in: string };

const AT_ONCE = 8;
const RECEIPT_FILE = /^[0-9a-f]{64}\.json$/;

export function addReportCommand(program: Command, print: Print): void {
  const command = program
    .command('report')
    .description('compliance of a tenant in a period: OSCAL assessment results and a page, each statement with its receipts')
    .option('--in <namespace>', 'the tenant: its namespace')
    .option('--offline <file>', 'history.json of a report: works the statements out again from it alone, and asks no validator')
    .option('--agreement <name>', 'under this agreement, whose required policies are reported on')
    .option('--from <time>', 'first day or time, UTC (default: that of the first receipt)', utcTime)
    .option('--to <time>', 'end of the period, which is not in it (default: now)', utcTime)
    .option('--out <folder>', 'where assessment-results.json, report.html, history.json and receipts/ go (default: compliance-report)');
  chainOptions(command).action(async (flags: Flags) => {
    if (flags.offline !== undefined) return print(workedOutAgain(flags, flags.offline));
    if (!isAsked(flags)) throw new CliError('report: name the tenant with --in NAMESPACE');
    print(await withChain(flags, (chain) => writeReport(chain, flags)));
  });
}

const isAsked = (flags: Flags): flags is Asked => flags.in !== undefined;
const NAMESPACE_SCOPE = namespaceScope('');
const linesOf = (findings: readonly Finding[]): string[] => findings.map(({ state, title, reason }) => `${state.padEnd(14)} ${oneLine(`${title}: ${reason}`)}`);

function basisOf({ namespace, from, to, receipts }: Pick<ReportHeader, 'namespace' | 'from' | 'to' | 'receipts'>): string {
  const basis = `worked out from all ${receipts} receipts of namespace ${namespace} ${from === 0 ? '' : `from ${timeOf(from)} `}to ${timeOf(to)}`;
  return receipts === 0 ? `${basis}: nothing is known to have happened, so these statements say nothing` : basis;
}

/** Nothing against a policy is in no receipts at all either: a misspelt name, or a namespace that nobody enforces, would get a clean report. */
const isEnforced = ({ parts }: SavedHistory): boolean => parts[0]!.value !== null;

/** Whoever wrote a report can write anything into it. What its receipts show follows from them, so nobody has to believe it. Throws CliError. */
function workedOutAgain(flags: Flags, file: string): string {
  if ([flags.in, flags.out].some((flag) => flag !== undefined)) throw new CliError('report: history.json says itself of which tenant it is; give --offline without --in and --out');
  const { statements, saved } = readHistory(flags, file);
  if (!saved.scope.startsWith(NAMESPACE_SCOPE)) throw new CliError(`--offline ${inputName(file)}: it is of ${saved.scope}, not of a tenant's namespace`);
  const namespace = saved.scope.slice(NAMESPACE_SCOPE.length);
  if (!isEnforced(saved)) throw new CliError(`--offline ${inputName(file)}: the chain has no receipt of namespace ${namespace}, so there is nothing to report on; is it the tenant's, and is it enforced?`);
  const { from, to } = provedPeriod(flags, saved, file);
  const receipts = statements.map(({ predicate }) => predicate).filter(({ timestamp }) => timestamp >= from && timestamp < to);
  const findings = complianceFindings(receipts, flags.agreement === undefined ? undefined : { name: flags.agreement, requiredPolicies: [] });
  return [...linesOf(findings), '', NOT_SHOWN, `${basisOf({ namespace, from, to, receipts: receipts.length })}; which policies an agreement requires is not in them`].join('\n');
}

/** That was asked for, or all that the history covers. Throws CliError. */
function provedPeriod(flags: Pick<Flags, 'from' | 'to'>, saved: SavedHistory, file: string): { from: number; to: number } {
  const { after, before } = periodOf(saved);
  const { from = after === null ? 0 : after + 1, to = before } = flags;
  if (flags.from !== undefined && flags.to !== undefined && from > to) throw new CliError(`--from ${timeOf(from)} is after --to ${timeOf(to)}`);
  if (from <= (after ?? -1) || to > before || from > to) throw new CliError(`not proved: ${inputName(file)} holds all receipts ${after === null ? '' : `after ${timeOf(after)} and `}before ${timeOf(before)}, and not all of the time that was asked for`, 1);
  return { from, to };
}

async function writeReport(chain: OpenChain, { in: namespace, agreement, from = 0, to = Infinity, out = 'compliance-report' }: Asked): Promise<string> {
  const { client } = chain;
  const head = client.head();
  const end = Math.min(to, head.timestamp + 1);
  if (from >= end) throw new CliError(`--from ${new Date(from).toISOString()} is not before ${new Date(end).toISOString()}, where the period or the chain ends`);
  const blocks = await blocksOf(chain, { from, end });
  const scope = namespaceScope(namespace);
  const { statements, saved: history } = await client.history({ scope, ...blocks });
  mustReachBack(history, from);
  if (!isEnforced(history)) throw new CliError(`--in ${namespace}: the chain has no receipt of this namespace, so there is nothing to report on; is its name right, and is it enforced?`);
  const receipts = statements.map(({ predicate }) => predicate).filter(({ timestamp }) => timestamp >= from && timestamp < end);
  // A period that was left open begins with its first receipt.
  const period = from > 0 ? blocks : { ...blocks, from: receipts[0]?.blockHeight ?? blocks.to };
  const begin = from > 0 ? from : (receipts[0]?.timestamp ?? end);
  const terms = agreement === undefined ? undefined : await agreementOfPeriod(client, agreement, { ...period, times: { from: begin, end } });
  const findings = complianceFindings(receipts, terms);
  const proof = history.parts.at(-1)!.header;
  const header: ReportHeader = {
    chainId: client.chainId,
    namespace,
    from: begin,
    to: end,
    height: proof.height,
    headerHash: headerHash(proof),
    receipts: receipts.length,
    ...(terms ? { agreement: terms } : {}),
  };
  const ids = new Set(findings.flatMap(({ evidence }) => evidence.map(({ receiptId }) => receiptId)));
  const texts = textsOf(header, findings);
  makeRoom(out, client.chainId, scope, ids);
  mkdirSync(path.join(out, 'receipts'), { recursive: true });
  saveJson(path.join(out, HISTORY_FILE), history);
  await saveReceipts(chain, ids, out);
  writeFileSync(path.join(out, 'assessment-results.json'), texts.oscal);
  writeFileSync(path.join(out, 'report.html'), texts.html);
  return [...linesOf(findings), '', NOT_SHOWN, basisOf({ ...header, from }), `${ids.size} receipts, ${HISTORY_FILE}, report.html and assessment-results.json (OSCAL) are in ${out}`].join('\n');
}

/** Each statement lists its receipts, so they can be longer than a string may be. Throws CliError. */
function textsOf(header: ReportHeader, findings: readonly Finding[]): { oscal: string; html: string } {
  try {
    return { oscal: `${JSON.stringify(oscalReport(header, findings), null, 2)}\n`, html: htmlReport(header, findings) };
  } catch (cause) {
    if (!(cause instanceof RangeError)) throw cause;
    throw new CliError(`report: that of ${header.receipts} receipts is too long for one file; ask for the period in pieces, with --from and --to`, 2, { cause });
  }
}

/** Its first block is the first that validators have, where the period begins before that. Throws CliError. */
function mustReachBack(history: SavedHistory, from: number): void {
  const { after } = periodOf(history);
  if (after !== null && after >= from) throw new CliError(`--from ${timeOf(from)}: the validators have no blocks before ${history.from}, and there are receipts of the period before that; name an archive in --endpoints`);
}

/** No others than the period's: who gets their proof sees no more receipts than the report is about. */
async function blocksOf({ client }: OpenChain, { from, end }: { from: number; end: number }): Promise<{ from: number; to: number }> {
  const { height, timestamp } = client.head();
  /** Who began with a snapshot has no earlier headers. */
  const timeAt = (at: number): Promise<number> =>
    client.headerAt(at).then(
      (header) => header.timestamp,
      (error: unknown) => (isPruned(error) ? -Infinity : Promise.reject(error as Error)),
    );
  /** The first block that is not before this time. */
  const since = async (time: number): Promise<number> => {
    let [first, last] = [1, height];
    while (first < last) {
      const middle = Math.floor((first + last) / 2);
      if ((await timeAt(middle)) < time) first = middle + 1;
      else last = middle;
    }
    return first;
  };
  const first = from === 0 ? 1 : await since(from);
  return { from: first, to: end > timestamp ? height : Math.max(first, (await since(end)) - 1) };
}

/** The folder is handed to an auditor, who must not get another tenant's receipts with it; those of a former report of the same tenant go. Throws CliError. */
function makeRoom(out: string, chainId: string, scope: string, ids: ReadonlySet<string>): void {
  const folder = path.join(out, 'receipts');
  const others = existsSync(folder) ? readdirSync(folder).filter((file) => !ids.has(path.basename(file, '.json'))) : [];
  if (others.length === 0) return;
  if (!isOf(path.join(out, HISTORY_FILE), chainId, scope) || !others.every((file) => RECEIPT_FILE.test(file)))
    throw new CliError(`--out ${out}: ${folder} holds ${others.length} files that are not of this tenant, such as those of another report; name a folder that is not there yet`);
  for (const file of others) rmSync(path.join(folder, file));
}

function isOf(history: string, chainId: string, scope: string): boolean {
  try {
    const saved = JSON.parse(readFileSync(history, 'utf8')) as Partial<SavedHistory> | null;
    return saved?.chainId === chainId && saved.scope === scope;
  } catch {
    return false;
  }
}

/** Every receipt that a statement rests on, verified. */
async function saveReceipts({ client, genesis }: OpenChain, ids: ReadonlySet<string>, out: string): Promise<void> {
  const waiting = [...ids];
  const worker = async (): Promise<void> => {
    for (let id = waiting.pop(); id !== undefined; id = waiting.pop()) {
      const { bundle } = mustVerify(await client.receipt(id), genesis);
      writeFileSync(path.join(out, receiptFile(id)), JSON.stringify(bundle));
    }
  };
  await Promise.all(Array.from({ length: AT_ONCE }, worker));
}
