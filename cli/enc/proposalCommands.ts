// kubectl enc proposals, propose, vote: what is voted on, how it stands, and one's own part in it (agreement 5).
import { type Command, InvalidArgumentError } from 'commander';
import { loadSigningKey } from '../../chain/client/keyFile.js';
import { signInstruction } from '../../chain/client/instructions.js';
import { contentOf, proposalIdOf } from '../../chain/client/proposalObject.js';
import { validatorSetAt } from '../../chain/client/validatorsAt.js';
import type { GovernancePayloads, ProposalRecord } from '../../chain/governanceTypes.js';
import { governanceKeys } from '../../chain/governanceTypes.js';
import { tallyOf, VOTING_RULES } from '../../chain/ledger/governance/tally.js';
import type { ValidatorSet } from '../../receipts/types.js';
import { CliError } from '../bpci/cliError.js';
import { facts, table, timeOf } from '../bpci/table.js';
import { inputName } from '../readInput.js';
import { readGenesis } from './config.js';
import { asRead, readObjectFile, unsignedIn, writeObjectFile } from './objectFile.js';
import { chainOptions, outputOption, type CommonFlags, type Print } from './options.js';
import { checked, fileOptions, signingOptions, submit, tell, type FileFlags, type SigningFlags } from './signing.js';
import { startingWith, wholeId } from './wholeId.js';
import { withChain } from './withChain.js';
import { yamlDocument } from './yamlInput.js';

const WITHOUT_NODES = ', or more: what rules say of their nodes was not asked, which kubectl enc diff-policy does';
const unasked = ({ withoutNodes, leftOut }: NonNullable<ProposalRecord['affected']>) => `${withoutNodes ? WITHOUT_NODES : ''}${leftOut ? `; ${leftOut} more were too large to be evaluated` : ''}`;

export function addProposalCommands(program: Command, print: Print): void {
  const proposals = program.command('proposals').description('proposals, the newest first; with an id, one of them whole').argument('[id]', 'a proposal, or the beginning of its id');
  outputOption(chainOptions(proposals)).action(async (id: string | undefined, flags: CommonFlags) => {
    const isJson = flags.output === 'json';
    print(
      await withChain(flags, async ({ client }) => {
        const set = await validatorSetAt(client, client.head().height + 1);
        if (id === undefined) {
          const all = (await client.listState<ProposalRecord>(governanceKeys.proposal(''))).map(({ value }) => value);
          return isJson ? JSON.stringify(all, null, 2) : proposalTable(all, set);
        }
        const found = await startingWith<ProposalRecord>(client, 'proposal', id);
        return isJson ? JSON.stringify(found, null, 2) : proposalText(found, set);
      }),
    );
  });

  signingOptions(program.command('propose').description('put a proposal to the vote').argument('<file>', 'YAML or JSON: a Proposal, or its title, reason and content alone (see docs/governance.md)'))
    .action(async (file: string, flags: SigningFlags) => tell(print, await submit(flags, 'proposal.submit', readProposal(file))));

  signingOptions(program.command('vote').description('vote with a validator\'s key; a later vote takes the place of an earlier one').argument('<id>', 'the proposal, or the beginning of its id').argument('<choice>', 'approve or reject', choice))
    .action(async (id: string, approve: boolean, flags: SigningFlags) => tell(print, await submit(flags, 'proposal.vote', async (client) => ({ proposal: await wholeId(client, 'proposal', id), approve }))));
  addProposalFileCommands(program, print);
}

/** For the resource Proposal: signatures that the operator carries to the chain. */
function addProposalFileCommands(program: Command, print: Print): void {
  const proposal = program.command('proposal').description('signatures in a Proposal, which the operator carries to the chain');
  fileOptions(proposal.command('sign').description("sign it as its proposer; afterwards only votes may be added").argument('<file>', 'the Proposal, YAML or JSON'))
    .action((file: string, flags: FileFlags) => {
      const source = readObjectFile(file, 'Proposal');
      const { document, object } = source;
      const { chainId } = readGenesis(flags);
      const { title, reason = '', signature: before, votes = [] } = object.spec;
      if (before !== undefined && votes.length > 0) throw new CliError(`${file}: its ${votes.length === 1 ? 'vote is' : `${votes.length} votes are`} for the proposal as it is signed; to sign another, remove spec.votes`);
      const { signer: proposer, serial, signature } = signInstruction(chainId, { type: 'proposal.submit', payload: checked('proposal.submit', { title, reason, content: contentOf(object.spec) }), serial: Date.now() }, loadSigningKey(flags.key));
      for (const [member, value] of Object.entries({ proposer, serial, signature })) document.setIn(['spec', member], value);
      const id = proposalIdOf(chainId, { ...object.spec, proposer, serial, signature });
      return writeObjectFile(source, flags.output, { print, line: `${proposer} proposes ${id}\nwritten to ${flags.output}: kubectl apply it` });
    });
  fileOptions(proposal.command('vote').description('put a validator\'s vote into it; a later vote of a validator takes the place of its earlier one').argument('<file>', 'the signed Proposal, YAML or JSON').argument('<choice>', 'approve or reject', choice))
    .action((file: string, approve: boolean, flags: FileFlags) => {
      const source = readObjectFile(file, 'Proposal');
      const { document, object } = source;
      const { chainId } = readGenesis(flags);
      const id = proposalIdOf(chainId, object.spec);
      if (id === undefined) throw new CliError(`${file}: nobody has signed it; sign it first with kubectl enc proposal sign`);
      const { signer: validator, serial, signature } = signInstruction(chainId, { type: 'proposal.vote', payload: { proposal: id, approve }, serial: Date.now() }, loadSigningKey(flags.key));
      const others = (object.spec.votes ?? []).filter((vote) => vote.validator !== validator);
      document.setIn(['spec', 'votes'], document.createNode([...others, { validator, approve, serial, signature }]));
      return writeObjectFile(source, flags.output, { print, line: `${validator} ${approve ? 'approves' : 'rejects'} ${id}\n${asRead(object.spec.content).join('\n')}\nwritten to ${flags.output}: kubectl apply it` });
    });
}

function choice(text: string): boolean {
  if (text !== 'approve' && text !== 'reject') throw new InvalidArgumentError('Expected approve or reject.');
  return text === 'approve';
}

/** The three members alone, or the resource that kubectl takes. */
function readProposal(file: string): GovernancePayloads['proposal.submit'] {
  const { value } = yamlDocument(file, 'a proposal');
  if ((value as { kind?: unknown }).kind === 'Proposal') {
    const { spec } = unsignedIn(file, value, 'Proposal');
    return { title: spec.title, reason: spec.reason ?? '', content: contentOf(spec) };
  }
  const { title, reason = '', content } = value as Partial<GovernancePayloads['proposal.submit']>;
  if (title === undefined || content === undefined) throw new CliError(`${inputName(file)}: ${title === undefined ? 'title' : 'content'} is missing; a proposal has title, reason and content`);
  return { title, reason, content };
}

/** As it was counted; while it is voted on, as it would be now. */
function standing({ tally, votes, content }: ProposalRecord, set: ValidatorSet): string {
  const { approve, validators, needed } = tally ?? tallyOf(votes, VOTING_RULES[content.kind].threshold, set);
  return `${approve} of ${validators}, ${needed} needed`;
}

/** The newest first. `set`: of the validators in force. */
export function proposalTable(found: readonly ProposalRecord[], set: ValidatorSet): string {
  if (found.length === 0) return 'no proposal was ever made';
  const rows = found
    .toSorted((a, b) => b.height - a.height)
    .map((record) => {
      const { id, content, state, closesAt, executesAt, title } = record;
      const next = state === 'Voting' ? `closes ${timeOf(closesAt)}` : state === 'Passed' ? `takes effect ${timeOf(executesAt!)}` : '';
      return [id.slice(0, 16), content.kind, state, standing(record, set), next, title];
    });
  return table([['ID', 'KIND', 'STATE', 'APPROVE', 'NEXT', 'TITLE'], ...rows]);
}

export function proposalText(record: ProposalRecord, set: ValidatorSet): string {
  const { id, title, reason, content, state, votes, opened, closesAt, executesAt, outcome, affected } = record;
  const nameOf = (key: string) => set.validators.find(({ ed25519PublicKey }) => ed25519PublicKey === key)?.address ?? key;
  const said = (approve: boolean) => Object.entries(votes).filter(([, vote]) => vote === approve).map(([key]) => nameOf(key)).toSorted().join(', ') || 'nobody';
  const { kind, ...rest } = content;
  const known: [string, string | number][] = [
    ['proposal', id],
    ['title', title],
    ['reason', reason || 'none given'],
    ['kind', kind],
    ['content', JSON.stringify(rest)],
    ['state', state],
    ['approve', said(true)],
    ['reject', said(false)],
    ['opened', timeOf(opened)],
    ['closes', timeOf(closesAt)],
    ...(executesAt === null ? [] : [['takes effect', timeOf(executesAt)] as [string, string]]),
    ['approvals', standing(record, set)],
    ...(outcome === '' ? [] : [['outcome', outcome] as [string, string]]),
  ];
  const touched = affected === null ? '' : `\n\n${affected.changed} of ${affected.evaluated} running pods would get another light${unasked(affected)}${affected.list.map(({ pod, from, to }) => `\n  ${pod.namespace}/${pod.name}: ${from} → ${to}`).join('')}`;
  return `${facts(known)}${touched}`;
}
