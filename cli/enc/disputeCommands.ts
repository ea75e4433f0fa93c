// kubectl enc disputes, dispute: cases before the Agreement Court, and the parts that parties and arbitrators have in them (agreement 9).
import { randomBytes } from 'node:crypto';
import { existsSync, writeFileSync } from 'node:fs';
import type { Command } from 'commander';
import { loadSigningKey } from '../../chain/client/keyFile.js';
import { formatAmount } from '../../api/amounts.js';
import { writeFault } from '../../api/textFile.js';
import { ballotCommitment } from '../../chain/courtBallot.js';
import { ballotState, caseIdOf, caseOf } from '../../chain/client/disputeObject.js';
import { signInstruction } from '../../chain/client/instructions.js';
import type { SignedInstruction } from '../../chain/instructionTypes.js';
import type { Ballot, CaseRecord, CourtPayloads, Evidence } from '../../chain/courtTypes.js';
import { stateKeys } from '../../chain/types.js';
import { toHex } from '../../crypto/encoding.js';
import type { ReceiptBundle } from '../../receipts/types.js';
import { CliError } from '../bpci/cliError.js';
import { oneLine } from '../../api/oneLine.js';
import { facts, table, timeOf } from '../bpci/table.js';
import { readJsonInput } from '../readInput.js';
import { readGenesis } from './config.js';
import { appealsOf, filedTexts } from './filedTexts.js';
import { readObjectFile, unsignedIn, writeObjectFile } from './objectFile.js';
import { chainOptions, outputOption, type CommonFlags, type Print } from './options.js';
import { mustBeDisclosable, mustBeRevealable } from './sealedUntilDue.js';
import { checked, fileOptions, signingOptions, submit, tell, type FileFlags, type SigningFlags } from './signing.js';
import { startingWith, wholeId } from './wholeId.js';
import { withChain } from './withChain.js';
import { yamlDocument } from './yamlInput.js';

export function addDisputeCommands(program: Command, print: Print): void {
  const list = program.command('disputes').description('cases before the Agreement Court; with an id, one of them whole').argument('[id]', 'a case, or the beginning of its id');
  outputOption(chainOptions(list)).action(async (id: string | undefined, flags: CommonFlags) => {
    const isJson = flags.output === 'json';
    print(
      await withChain(flags, async ({ client }) => {
        if (id === undefined) {
          const cases = (await client.listState<CaseRecord>(stateKeys.case(''))).map(({ value }) => value);
          return isJson ? JSON.stringify(cases, null, 2) : caseTable(cases);
        }
        const found = await startingWith<CaseRecord>(client, 'case', id);
        const [texts, appeals] = [await filedTexts(client, found), await appealsOf(client, found)];
        return isJson
          ? JSON.stringify({ ...found, evidence: found.evidence.map((one) => ({ ...one, text: texts.get(one.hash) })), appeals }, null, 2)
          : caseText(found, texts, appeals);
      }),
    );
  });

  const dispute = program.command('dispute').description('open a case, add evidence, judge it, appeal it');
  const sub = (name: string, description: string) => signingOptions(dispute.command(name).description(description));
  sub('open', 'open a case from a file').argument('<file>', 'YAML or JSON: a Dispute, or its category, respondent, remedy, subject, amount, claim and evidence alone')
    .action(async (file: string, flags: SigningFlags) => tell(print, await submit(flags, 'case.open', readCase(file))));
  sub('evidence', 'file evidence').argument('<case>').argument('<file>', 'YAML or JSON with type and what belongs to it, or a saved receipt')
    .action(async (id: string, file: string, flags: SigningFlags) => {
      const evidence = readEvidence(file);
      tell(print, await submit(flags, 'case.evidence', async (client) => {
        const found = await startingWith<CaseRecord>(client, 'case', id);
        mustBeDisclosable(checked('case.evidence', { caseId: found.id, evidence }).evidence, found);
        return { caseId: found.id, evidence };
      }));
    });
  sub('appeal', 'appeal a decision to the next tier').argument('<case>').requiredOption('--grounds <text>', 'why')
    .action(async (id: string, flags: SigningFlags & { grounds: string }) => tell(print, await submit(flags, 'case.appeal', async (client) => ({ caseId: await wholeId(client, 'case', id), grounds: flags.grounds }))));
  sub('commit', 'commit to a ballot as an arbitrator; the ballot is kept in a file until it is revealed').argument('<case>').requiredOption('--ballot <file>', 'a file that is not there yet')
    .option('--uphold', 'uphold the case; else it is dismissed').option('--award <µBPI>', 'what is awarded', '0')
    .action((caseId: string, flags: CommitFlags) => commit(caseId, flags, print));
  sub('reveal', 'reveal the ballot that was committed to').argument('<case>').requiredOption('--ballot <file>', 'the file that commit wrote')
    .action(async (id: string, flags: SigningFlags & { ballot: string }) => {
      const ballot = readJsonInput('--ballot', flags.ballot) as Ballot;
      tell(print, await submit(flags, 'case.reveal', async (client) => {
        const found = await startingWith<CaseRecord>(client, 'case', id);
        mustBeRevealable(checked('case.reveal', { caseId: found.id, ballot }).ballot, found, loadSigningKey(flags.key).publicKey);
        return { caseId: found.id, ballot };
      }));
    });
  sub('arbitrate', 'register as an arbitrator').requiredOption('--categories <list>', 'Scheduling, Performance, Economic, Security, Governance').option('--conflicts <accounts>', 'whose cases you cannot hear', '')
    .action(async (flags: SigningFlags & { categories: string; conflicts: string }) =>
      tell(print, await submit(flags, 'arbitrator.register', { categories: words(flags.categories) as CourtPayloads['arbitrator.register']['categories'], conflicts: words(flags.conflicts) })));
  sub('resign', 'be no arbitrator any more, and have the bond back').action(async (flags: SigningFlags) => tell(print, await submit(flags, 'arbitrator.resign', {})));
  addDisputeFileCommands(dispute, print);
}

/** For the resource Dispute: signatures that the operator carries to the chain. */
function addDisputeFileCommands(dispute: Command, print: Print): void {
  const sub = (name: string, description: string) => fileOptions(dispute.command(name).description(description).argument('<file>', 'the Dispute, YAML or JSON'));
  sub('sign', 'sign a Dispute as its claimant; afterwards only filings and appeals may be added').action((file: string, flags: FileFlags) => {
    const source = readObjectFile(file, 'Dispute');
    const { document, object } = source;
    const { signature: before, filings = [], appeals = [] } = object.spec;
    if (before !== undefined && filings.length + appeals.length > 0) throw new CliError(`${file}: its filings and appeals are for the case as it is signed; to sign another, remove spec.filings and spec.appeals`);
    const { chainId } = readGenesis(flags);
    const { signer: claimant, serial, signature } = signInstruction(chainId, { type: 'case.open', payload: checked('case.open', caseOf(object.spec)), serial: Date.now() }, loadSigningKey(flags.key));
    for (const [member, value] of Object.entries({ claimant, serial, signature })) document.setIn(['spec', member], value);
    const id = caseIdOf(chainId, { ...object.spec, claimant, serial, signature });
    return writeObjectFile(source, flags.output, { print, line: `${claimant} opens case ${id}\nwritten to ${flags.output}: kubectl apply it` });
  });
  sub('file', 'put evidence into a signed Dispute').argument('<evidence>', 'YAML or JSON with type and what belongs to it, or a saved receipt').action((file: string, evidenceFile: string, flags: FileFlags) => {
    const evidence = readEvidence(evidenceFile);
    return add(file, flags, print, 'filings', (caseId, chainId, serial) => signInstruction(chainId, { type: 'case.evidence', payload: checked('case.evidence', { caseId, evidence }), serial }, loadSigningKey(flags.key)), { evidence });
  });
  sub('sign-appeal', 'put an appeal to the next tier into a signed Dispute').requiredOption('--grounds <text>', 'why').action((file: string, flags: FileFlags & { grounds: string }) => {
    const { grounds } = flags;
    return add(file, flags, print, 'appeals', (caseId, chainId, serial) => signInstruction(chainId, { type: 'case.appeal', payload: checked('case.appeal', { caseId, grounds }), serial }, loadSigningKey(flags.key)), { grounds });
  });
}

/** One more filing or appeal. */
function add(
  ...[file, flags, print, list, sign, what]: [file: string, flags: FileFlags, print: Print, list: 'filings' | 'appeals', sign: (caseId: string, chainId: string, serial: number) => SignedInstruction, what: object]
): Promise<void> {
  const source = readObjectFile(file, 'Dispute');
  const { document, object } = source;
  const { chainId } = readGenesis(flags);
  const caseId = caseIdOf(chainId, object.spec);
  if (caseId === undefined) throw new CliError(`${file}: nobody has signed it; sign it first with kubectl enc dispute sign`);
  const { signer: account, serial, signature } = sign(caseId, chainId, Date.now());
  document.setIn(['spec', list], document.createNode([...(object.spec[list] ?? []), { account, ...what, serial, signature }]));
  return writeObjectFile(source, flags.output, { print, line: `${account} adds to ${list} of case ${caseId}\nwritten to ${flags.output}: kubectl apply it` });
}

type CommitFlags = SigningFlags & { ballot: string; uphold?: boolean; award: string };

/** The ballot is on the disk before anybody knows of it: who loses it loses part of the bond. */
async function commit(id: string, flags: CommitFlags, print: Print): Promise<void> {
  if (existsSync(flags.ballot)) throw new CliError(`--ballot ${flags.ballot}: is there already; a ballot is never overwritten, choose another name`);
  const award = /^\d{1,15}$/.test(flags.award) ? Number(flags.award) : undefined;
  if (award === undefined) throw new CliError(`--award ${flags.award}: expected a whole number of µBPI from 0 on`);
  if (award > 0 && !flags.uphold) throw new CliError(`--award ${flags.award}: without --uphold this ballot would dismiss the case; add --uphold, or leave --award out`);
  const { publicKey } = loadSigningKey(flags.key);
  const { id: caseId, tier } = await withChain(flags, ({ client }) => startingWith<CaseRecord>(client, 'case', id));
  const ballot: Ballot = { upheld: flags.uphold === true, award, salt: toHex(randomBytes(32)) };
  try {
    writeFileSync(flags.ballot, `${JSON.stringify(ballot)}\n`, { mode: 0o600, flag: 'wx' });
  } catch (cause) {
    throw new CliError(`--ballot ${flags.ballot}: ${writeFault(cause)}; name a file that can be made`, 2, { cause });
  }
  tell(print, await submit(flags, 'case.commit', { caseId, commitment: ballotCommitment(caseId, tier, publicKey, ballot) }));
}

const words = (text: string) => text.split(',').map((part) => part.trim()).filter(Boolean);

const fromFile = <T>(file: string, what: string): T => yamlDocument(file, what).value as T;

/** With its type, or a saved receipt as it is. */
function readEvidence(file: string): Evidence {
  const value = fromFile<Evidence | ReceiptBundle>(file, 'a piece of evidence');
  return typeof value === 'object' && 'envelope' in value ? { type: 'receipt', bundle: value } : value;
}

/** Its members alone, or the resource that kubectl takes. */
function readCase(file: string): CourtPayloads['case.open'] {
  const value = fromFile<CourtPayloads['case.open'] & { kind?: unknown }>(file, 'a case');
  return value.kind === 'Dispute' ? caseOf(unsignedIn(file, value, 'Dispute').spec) : value;
}

export function caseTable(found: readonly CaseRecord[]): string {
  if (found.length === 0) return 'no case was ever opened';
  const rows = found
    .toSorted((a, b) => b.height - a.height)
    .map(({ id, category, remedy, state, tier, deadline, decisions }) => [id.slice(0, 16), category, remedy, state, tier, decisions.at(-1)?.decision ?? '-', state === 'Closed' ? '' : timeOf(deadline)]);
  return table([['ID', 'CATEGORY', 'REMEDY', 'STATE', 'TIER', 'DECISION', 'UNTIL'], ...rows]);
}

export function caseText({ id, category, claimant, respondent, remedy, subject, amount, claim, state, tier, deadline, panel, evidence, held, unpaid, decisions }: CaseRecord, texts: ReadonlyMap<string, string> = new Map(), appeals: readonly string[] = []): string {
  const head = facts([
    ['case', id],
    ['category', category],
    ['claimant', claimant || 'the ledger'],
    ['respondent', respondent || 'the network'],
    ['remedy', `${remedy}${subject && ` of ${subject}`}${amount > 0 ? `, ${formatAmount(amount)}` : ''}`],
    ['claim', claim],
    ['state', `${state} in tier ${tier}${state === 'Closed' ? '' : ` until ${timeOf(deadline)}`}`],
    unpaid ? ['unpaid', `${formatAmount(unpaid)} of the award, for the respondent had no more`] : ['held', formatAmount(held)],
    ['panel', panel.map((member) => `${member.account.slice(0, 16)} (${ballotState(member)}${member.ballot && member.ballot.award > 0 ? ` ${formatAmount(member.ballot.award)}` : ''})`).join(', ') || 'none'],
  ]);
  const filed = evidence.map(({ type, by, shows, hash }) => `\n  ${type} by ${by === '' ? 'the ledger' : by.slice(0, 16)}: ${oneLine(texts.get(hash) ?? shows)}`).join('');
  const decided = decisions.map(({ tier: of, decision, award, reason, height }) => `\n  tier ${of}: ${decision}${award > 0 ? `, ${formatAmount(award)}` : ''} at height ${height}: ${oneLine(reason)}`).join('');
  const appealed = appeals.map((appeal) => `\n  ${oneLine(appeal)}`).join('');
  return `${head}\n\nevidence${filed || '\n  none'}\n\ndecisions${decided || '\n  none yet'}${appealed && `\n\nappeals${appealed}`}`;
}
