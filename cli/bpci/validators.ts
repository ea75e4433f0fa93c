// bpci validators: the sets and their heights, and a change of the set from proposal over signatures to the chain (ADR 6).
import type { Command } from 'commander';
import { DAY_MS } from '../../api/durations.js';
import { governanceKeys } from '../../chain/governanceTypes.js';
import { protocolAt } from '../../chain/ledger/protocol/protocol.js';
import type { NodeStatus } from '../../chain/node/api/context.js';
import { stateKeys, type ValidatorSetRecord } from '../../chain/types.js';
import { quorum } from '../../receipts/quorum.js';
import { introduction, makeCandidate, type CandidateFlags } from './candidate.js';
import { endpointOption, hostPort, integer, port } from './flags.js';
import { remark } from '../runProgram.js';
import { output, show, type Flags, type Print } from './inspect.js';
import { facts, table } from './table.js';
import { ask } from './validatorApi.js';
import { propose, sign, submit, type ProposeFlags } from './validatorsChange.js';

export function addValidatorsCommand(program: Command, print: Print): void {
  const validators = program
    .command('validators')
    .description('who signs, and from which height on; with the commands that change it')
    .addOption(endpointOption())
    .option('-o, --output <format>', 'text or json', output, 'text')
    .action(async (flags: Flags) => {
      const sets = await setsOf(flags.endpoint);
      const { height } = await ask<NodeStatus>(flags.endpoint, '/v1/status');
      show(flags, sets, () => setsText(sets, height), print);
    });
  // Of the command above, so that it may stand on either side of the subcommand.
  const at = (command: Command): string => command.optsWithGlobals<{ endpoint: string }>().endpoint;
  validators
    .command('candidate')
    .description('make the key and home directory of a node that may join, and say who it is')
    .requiredOption('--from <path>', "the network's genesis.json, or a home directory of it, which also has the peers' addresses")
    .requiredOption('--home <dir>', 'the new home, empty or not there yet')
    .requiredOption('--name <name>', 'what it is called')
    .requiredOption('--peer-address <host:port>', 'where its peer link is reached', hostPort)
    .requiredOption('--out <file>', 'who it is, for "bpci validators propose"; a file that is not there yet')
    .option('--api-port <port>', 'HTTP API port', port, 21_001)
    .option('--metrics-port <port>', 'metrics port', port, 21_101)
    .action(async (flags: CandidateFlags) => print(await makeCandidate(flags)));
  validators
    .command('introduce')
    .description('say who the holder of a home is that follows the chain already, for "propose --add"')
    .requiredOption('--home <dir>', 'with its key')
    .requiredOption('--peer-address <host:port>', 'where its peer link is reached', hostPort)
    .action(({ home, peerAddress }: Pick<CandidateFlags, 'home' | 'peerAddress'>) => print(JSON.stringify(introduction(home, peerAddress), null, 2)));
  validators
    .command('propose')
    .description('write down a change of the set in force, for its members to sign')
    .option('--add <file>', 'made by "bpci validators candidate"; repeat', (file: string, before: string[] = []) => [...before, file])
    .option('--remove <name>', 'a member of the set; repeat', (name: string, before: string[] = []) => [...before, name])
    .requiredOption('--reason <text>', 'why; it is signed and stays on the chain')
    .requiredOption('--out <file>', 'a file that is not there yet')
    .option('--days <count>', 'for so long it can be signed and sent; under protocol version 1 it does not expire', integer('a number of days', 1, 366), 14)
    .action(async ({ days, ...flags }: Omit<ProposeFlags, 'sets'> & { days: number }, command: Command) => {
      const expiresAt = (await protocolOf(at(command))) >= 2 ? Date.now() + days * DAY_MS : undefined;
      print(await propose({ ...flags, expiresAt, sets: await setsOf(at(command)) }));
    });
  validators
    .command('sign')
    .description("add a member's signature to a proposed change")
    .argument('<file>', 'made by "bpci validators propose"; - signs the input and prints it, for a home in a pod')
    .requiredOption('--home <dir>', "the member's home directory")
    .action(async (file: string, { home }: { home: string }) => print(await sign(file, home, remark)));
  validators
    .command('submit')
    .description('send a change that enough members have signed')
    .argument('<file>', 'signed')
    .requiredOption('--key <file>', 'key of the account that sends it')
    .action(async (file: string, { key }: { key: string }, command: Command) => print(await submit(file, await setsOf(at(command)), { key, endpoint: at(command) })));
}

interface StatePage {
  entries: { key: string; value: string }[];
  more: boolean;
}

async function protocolOf(from: string): Promise<number> {
  const [{ height }, { entries }] = await Promise.all([ask<NodeStatus>(from, '/v1/status'), ask<StatePage>(from, `/v1/state-list?prefix=${governanceKeys.protocol}`)]);
  return protocolAt({ get: (wanted) => entries.find(({ key }) => key === wanted)?.value }, height + 1);
}

async function setsOf(from: string, after = ''): Promise<ValidatorSetRecord[]> {
  const { entries, more } = await ask<StatePage>(from, `/v1/state-list?prefix=${stateKeys.everyValidatorSet}${after}`);
  const later = more ? await setsOf(from, `&after=${encodeURIComponent(entries.at(-1)!.key)}`) : [];
  return [...entries.map(({ value }) => JSON.parse(value) as ValidatorSetRecord), ...later];
}

function setsText(sets: ValidatorSetRecord[], height: number): string {
  const inForce = sets.findLast(({ since }) => since <= height + 1)!;
  const { set, endpoints } = inForce;
  const rows = set.validators.map(({ address, ed25519PublicKey, blsPublicKey }, i) => [i, address, ed25519PublicKey, `${blsPublicKey.slice(0, 16)}…`, endpoints[ed25519PublicKey] ?? 'as in node.json']);
  const history = sets.map(({ since, hash, set: of, changedBy }) => [since, of.validators.length, quorum(of.validators.length, of.quorumPercent), hash.slice(0, 16), changedBy?.slice(0, 16) ?? 'genesis', since > height + 1 ? 'to come' : since === inForce.since ? 'in force' : 'past']);
  const head = facts([
    ['set', inForce.hash],
    ['since', `block ${inForce.since}`],
    ['needed', `${quorum(set.validators.length, set.quorumPercent)} of ${set.validators.length}`],
  ]);
  return [head, table([['INDEX', 'ADDRESS', 'ED25519 KEY', 'BLS KEY', 'ENDPOINT'], ...rows]), table([['SINCE', 'SIZE', 'NEEDED', 'SET', 'CHANGED BY', 'STATE'], ...history])].join('\n\n');
}
