// kubectl enc exception: an approver's signature under a PolicyException, wherever the approver keeps its key.
import type { Command } from 'commander';
import { withDefaults } from '../../api/defaults.js';
import { HOUR_MS } from '../../api/durations.js';
import { exceptionHash, signException } from '../../chain/client/exceptionSignatures.js';
import { loadKeyFile } from '../../chain/client/keyFile.js';
import { timeFault } from '../../policy/exceptionTime.js';
import { CliError } from '../bpci/cliError.js';
import { remark } from '../runProgram.js';
import { asRead, readObjectFile, writeObjectFile } from './objectFile.js';
import type { Print } from './options.js';
import { warn } from './warn.js';

/** The longest that any EncCluster lets the glass be broken for. */
const LONGEST_GLASS_MS = 12 * HOUR_MS;

export function addExceptionCommand(program: Command, print: Print): void {
  program
    .command('exception')
    .description('approvals of PolicyExceptions')
    .command('sign')
    .description("add an approver's signature to a PolicyException; any change of it afterwards makes the signature void")
    .argument('<file>', 'the PolicyException, YAML or JSON')
    .requiredOption('--key <file>', "the approver's key file (kubectl enc agreement keygen makes one)")
    .option('-o, --output <file>', 'where the signed PolicyException goes (default: standard output)')
    .action((file: string, flags: { key: string; output?: string }) => sign(file, flags, print));
}

function sign(file: string, { key, output }: { key: string; output?: string }, print: Print): Promise<void> {
  const source = readObjectFile(file, 'PolicyException');
  const { document, object: exception } = source;
  const name = exception.metadata?.name;
  if (typeof name !== 'string') throw new CliError(`${file}: metadata.name is missing; the signature is under the name too`);
  const pair = loadKeyFile(key);
  const spec = signException(name, withDefaults('PolicyException', exception.spec), pair);
  const fault = timeFault(name, spec, Date.now());
  if (fault) warn(fault.message);
  if (spec.breakGlass && Date.parse(spec.expiresAt) - Date.now() > LONGEST_GLASS_MS)
    remark(`warning: spec.expiresAt ${spec.expiresAt} is more than 12 hours ahead: the validators refuse this now, and whoever keeps it can break the glass shortly before then`);
  document.setIn(['spec', 'approvals'], document.createNode(spec.approvals));
  return writeObjectFile(source, output, { print, line: [`${pair.publicKey} signed PolicyException ${name}, hash ${exceptionHash(name, spec)}, until ${spec.expiresAt}`, ...asRead({ targets: spec.targets, breakGlass: spec.breakGlass, scope: spec.scope }), `written to ${output}`].join('\n') });
}
