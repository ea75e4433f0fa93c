// kubectl enc exception: an approver gives its approval of a PolicyException or takes it back, wherever the approver keeps its key.
import { statSync } from 'node:fs';
import { Option, type Command } from 'commander';
import { withDefaults } from '../../api/defaults.js';
import { HOUR_MS } from '../../api/durations.js';
import { formatFieldErrors } from '../../api/fieldError.js';
import { notThisChain } from '../../api/notThisChain.js';
import { OBJECT_NAME } from '../../api/validate/labelSyntax.js';
import { exceptionHash, signException } from '../../chain/client/exceptionSignatures.js';
import { loadKeyFile } from '../../chain/client/keyFile.js';
import { signWithdrawal } from '../../chain/client/withdrawals.js';
import { timeFault } from '../../policy/exceptionTime.js';
import { CliError } from '../bpci/cliError.js';
import { remark } from '../runProgram.js';
import { readGenesis, type ChainFlags } from './config.js';
import { asRead, readObjectFile, writeObjectFile } from './objectFile.js';
import { chainOptions, type Print } from './options.js';
import { submit, tell } from './signing.js';
import { warn } from './warn.js';

/** The longest that any EncCluster lets the glass be broken for. */
const LONGEST_GLASS_MS = 12 * HOUR_MS;

type WithdrawFlags = ChainFlags & { key: string; output?: string; sender?: string };

export function addExceptionCommand(program: Command, print: Print): void {
  const exception = program.command('exception').description('approvals of PolicyExceptions');
  exception
    .command('sign')
    .description("add an approver's signature to a PolicyException; any change of it afterwards makes the signature void")
    .argument('<file>', 'the PolicyException, YAML or JSON')
    .requiredOption('--key <file>', "the approver's key file (kubectl enc agreement keygen makes one)")
    .option('-o, --output <file>', 'where the signed PolicyException goes (default: standard output)')
    .action((file: string, flags: { key: string; output?: string }) => sign(file, flags, print));
  chainOptions(exception.command('withdraw'))
    .description("take back all that an approver has signed under an exception's name, for good: in its file, for kubectl apply; or with --sender past the cluster")
    .argument('<file-or-name>', 'the PolicyException, YAML or JSON; with --sender, its name is enough')
    .requiredOption('--key <file>', "the approver's key file")
    .option('-o, --output <file>', 'where the PolicyException goes (default: standard output)')
    .addOption(new Option('--sender <file>', 'key file of any account, which sends it to the validators and pays for the receipt').conflicts('output'))
    .action((given: string, { sender, ...flags }: WithdrawFlags) => (sender === undefined ? withdraw(given, flags, print) : sendWithdrawal(given, flags, sender, print)));
}

function readException(file: string) {
  const source = readObjectFile(file, 'PolicyException');
  const name = source.object.metadata?.name;
  if (typeof name !== 'string') throw new CliError(`${file}: metadata.name is missing; the signature is under the name too`);
  return { source, name, spec: withDefaults('PolicyException', source.object.spec) };
}

function sign(file: string, { key, output }: { key: string; output?: string }, print: Print): Promise<void> {
  const { source, name, spec: before } = readException(file);
  const pair = loadKeyFile(key);
  if (before.withdrawals?.some(({ publicKey }) => publicKey === pair.publicKey))
    throw new CliError(`${file}: this key is in spec.withdrawals, and approves nothing under the name ${name} once that is applied; sign an exception of another name, without that list`);
  const spec = signException(name, before, pair);
  const fault = timeFault(name, spec, Date.now());
  if (fault) warn(fault.message);
  if (spec.breakGlass && Date.parse(spec.expiresAt) - Date.now() > LONGEST_GLASS_MS)
    remark(`warning: spec.expiresAt ${spec.expiresAt} is more than 12 hours ahead: the validators refuse this now, and whoever keeps it can break the glass shortly before then`);
  source.document.setIn(['spec', 'approvals'], source.document.createNode(spec.approvals));
  return writeObjectFile(source, output, { print, line: [`${pair.publicKey} signed PolicyException ${name}, hash ${exceptionHash(name, spec)}, until ${spec.expiresAt}`, ...asRead({ targets: spec.targets, breakGlass: spec.breakGlass, scope: spec.scope, chainId: spec.chainId }), `written to ${output}`].join('\n') });
}

/** A withdrawal for another chain than the exception's would leave that as it is. */
function readFor(chainId: string, file: string): ReturnType<typeof readException> {
  const read = readException(file);
  const errors = notThisChain('spec.chainId', read.spec.chainId, chainId, "name that chain's --genesis");
  if (errors.length > 0) throw new CliError(`${file}: ${formatFieldErrors(errors)}`);
  return read;
}

function withdraw(file: string, flags: WithdrawFlags, print: Print): Promise<void> {
  const { chainId } = readGenesis(flags);
  const { source, name, spec: { approvals, withdrawals = [] } } = readFor(chainId, file);
  const withdrawal = signWithdrawal(chainId, name, loadKeyFile(flags.key));
  const isOthers = ({ publicKey }: { publicKey: string }) => publicKey !== withdrawal.publicKey;
  if ([...approvals, ...withdrawals].every(isOthers)) warn(`${file} has no approval of this key; is it the one that signed?`);
  const { document } = source;
  document.setIn(['spec', 'approvals'], document.createNode(approvals.filter(isOthers)));
  document.setIn(['spec', 'withdrawals'], document.createNode([...withdrawals.filter(isOthers), withdrawal]));
  const line = `${withdrawal.publicKey} withdraws its approval of PolicyException ${name} on chain ${chainId}\nwritten to ${flags.output}; it counts only when that is applied and the operator has sent it, or when you send it with --sender`;
  return writeObjectFile(source, flags.output, { print, line });
}

async function sendWithdrawal(given: string, flags: WithdrawFlags, sender: string, print: Print): Promise<void> {
  const { chainId } = readGenesis(flags);
  // A file's name can be an object's, too.
  const isFile = !OBJECT_NAME.test(given) || /\.(ya?ml|json)$/.test(given) || statSync(given, { throwIfNoEntry: false })?.isFile();
  const name = isFile ? readFor(chainId, given).name : given;
  const result = await submit({ ...flags, key: sender }, 'exception.withdraw', { name, ...signWithdrawal(chainId, name, loadKeyFile(flags.key)) });
  tell(print, result);
  if ((result.details as { wasInForce?: boolean } | undefined)?.wasInForce === false) warn(`no PolicyException ${name} with this approval was in force; if one was to end, see its name in kubectl enc status`);
}
