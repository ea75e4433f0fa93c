// kubectl enc break-glass: writes the emergency's PolicyException, for the cluster's approvers to sign and for kubectl apply.
import { type Command, InvalidArgumentError } from 'commander';
import { Document } from 'yaml';
import { formatFieldErrors } from '../../api/fieldError.js';
import type { PolicyException } from '../../api/index.js';
import { API_VERSION } from '../../api/labels.js';
import { OBJECT_NAME } from '../../api/validate/labelSyntax.js';
import { validatePolicyException } from '../../api/validate/validatePolicyException.js';
import { CliError } from '../bpci/cliError.js';
import type { Print } from './options.js';
import { yamlText } from './yamlText.js';

interface Flags {
  cluster: string;
  namespace: string[];
  workload?: string[];
  minutes: number;
  reason: string;
  name?: string;
  chainId?: string;
}

function minutes(text: string): number {
  if (!/^[1-9][0-9]{0,3}$/.test(text)) throw new InvalidArgumentError('Expected whole minutes, as 60.');
  return Number(text);
}

function objectName(text: string): string {
  if (!OBJECT_NAME.test(text)) throw new InvalidArgumentError('Expected lower-case letters, digits, - and ., as an object is named.');
  return text;
}

export function addBreakGlassCommand(program: Command, print: Print, now: () => number = Date.now): void {
  program
    .command('break-glass')
    .description("write a PolicyException that opens a cluster's own policies in an emergency; then kubectl enc exception sign by its approvers, and kubectl apply")
    .requiredOption('--cluster <name>', 'EncCluster whose spec.breakGlass names the approvers')
    .requiredOption('-n, --namespace <name...>', 'namespaces that it is for')
    .option('--workload <name...>', 'only for these Workloads')
    .requiredOption('--minutes <count>', 'it ends so long from now; signing and applying are included', minutes)
    .requiredOption('--reason <text>', 'why, in words that an auditor understands')
    .option('--name <name>', 'name of the PolicyException (default: break-glass-<time>)', objectName)
    .option('--chain-id <id>', 'the only network on which it counts, as its genesis names it')
    .action((flags: Flags) => print(yamlText(new Document(breakGlass(flags, now())))));
}

/** Throws CliError naming the field. */
function breakGlass({ cluster, namespace, workload, reason, name, chainId, ...flags }: Flags, now: number): PolicyException {
  const stamp = new Date(now).toISOString().replace(/\..*$/, '').replaceAll(/[-:]/g, '').toLowerCase();
  const exception: PolicyException = {
    apiVersion: API_VERSION,
    kind: 'PolicyException',
    metadata: { name: name ?? `break-glass-${stamp}` },
    spec: {
      targets: [],
      breakGlass: { cluster },
      scope: { namespaces: namespace, ...(workload ? { workloads: workload } : {}) },
      reason,
      expiresAt: new Date(now + flags.minutes * 60_000).toISOString(),
      ...(chainId === undefined ? {} : { chainId }),
      approvals: [],
    },
  };
  const errors = validatePolicyException(exception);
  if (errors.length > 0) throw new CliError(formatFieldErrors(errors));
  return exception;
}
