// kubectl enc agreement: makes a party's key, puts its signature under an Agreement, wherever the party keeps its key, and asks for the end of one (agreement 11.1, 12.1).
import type { Command } from 'commander';
import { formatFieldErrors } from '../../api/fieldError.js';
import type { AgreementSpec } from '../../api/index.js';
import { agreementHash, signAgreement, verifyAgreementSignatures } from '../../chain/client/agreementSignatures.js';
import { loadKeyFile, writeKeyFile } from '../../chain/client/keyFile.js';
import type { ChainClient } from '../../chain/client/types.js';
import { generateEd25519 } from '../../crypto/ed25519.js';
import { idleRules } from '../../policy/idleRules.js';
import { CliError } from '../bpci/cliError.js';
import { agreedHashes, unreadPolicies } from './agreedPolicies.js';
import { asRead, readObjectFile, writeObjectFile } from './objectFile.js';
import type { Print } from './options.js';
import { signingOptions, submit, tell, type SigningFlags } from './signing.js';

interface SignFlags {
  party: string;
  key: string;
  policies?: string[];
  output?: string;
}

export function addAgreementCommand(program: Command, print: Print): void {
  const agreement = program.command('agreement').description('keys of parties, and their signatures under agreements');
  agreement
    .command('keygen')
    .description('make a party\'s key; it is written with mode 0600 and never shown')
    .argument('<name>', 'name of the party')
    .requiredOption('--out <file>', 'a file that is not there yet')
    .action((name: string, { out }: { out: string }) => {
      const key = generateEd25519();
      writeKeyFile(out, key);
      print(`key of ${name} written to ${out}\npublicKey: ${key.publicKey}`);
    });
  agreement
    .command('sign')
    .description('add a party\'s signature to an Agreement and say who has signed')
    .argument('<file>', 'the Agreement, YAML or JSON')
    .requiredOption('--party <name>', 'the party that signs')
    .requiredOption('--key <file>', 'its key file')
    .option('--policies <path...>', 'files or folders with the BisoPolicies that it requires: it comes into force only with this text of them, and under its present name')
    .option('-o, --output <file>', 'where the signed Agreement goes (default: standard output)')
    .action((file: string, flags: SignFlags) => sign(file, flags, print));
  signingOptions(agreement.command('terminate').description('ask for the end of an agreement as one of its parties; it ends when all have').argument('<name>', 'name of the Agreement'))
    .option('--reason <text>', 'why', '')
    .action(async (name: string, { reason, ...flags }: SigningFlags & { reason: string }) => tell(print, await submit(flags, 'agreement.terminate', (client) => Promise.resolve({ name, uid: uidOf(client, name), reason }))));
}

/** Of an agreement by its name. Throws CliError. */
export function uidOf(client: Pick<ChainClient, 'policySet'>, name: string): string {
  const found = client.policySet().agreements.find((one) => one.name === name);
  if (!found) throw new CliError(`${name}: the ledger has no such agreement; kubectl enc status lists them`, 1);
  return found.uid;
}

function sign(file: string, { party, key, policies, output }: SignFlags, print: Print): Promise<void> {
  const source = readObjectFile(file, 'Agreement');
  const { document, object: agreement } = source;
  const spec: AgreementSpec = { ...agreement.spec, signatures: agreement.spec.signatures ?? [] };
  const member = spec.parties.find(({ name }) => name === party);
  if (!member) throw new CliError(`--party ${party}: is no party of ${file}; its parties are ${spec.parties.map(({ name }) => name).join(', ')}`);
  const pair = loadKeyFile(key);
  if (member.publicKey !== pair.publicKey) throw new CliError(`--key ${key}: its publicKey ${pair.publicKey} is not ${party}'s in ${file}, ${member.publicKey}; use that party's key, or write this publicKey into the agreement before anybody signs`);
  const found = policies && spec.terms.requiredPolicies.length > 0 ? agreedHashes(spec, policies) : undefined;
  if (found) {
    // Under another name, rules that match it by this one would be pinned to no effect.
    const agreed = { policyHashes: found.policyHashes, ...(spec.signatures.length === 0 ? { name: agreement.metadata.name } : {}) };
    spec.terms = { ...spec.terms, ...agreed };
    for (const [member, value] of Object.entries(agreed)) document.setIn(['spec', 'terms', member], document.createNode(value));
  }
  const signed = signAgreement(spec, pair);
  document.setIn(['spec', 'signatures'], document.createNode(signed.signatures));
  const read = [...asRead({ ...spec.terms, policyHashes: undefined, enforcementRules: spec.enforcementRules }), ...(policies ? (found?.sources ?? []) : unreadPolicies(spec))];
  return writeObjectFile(source, output, { print, line: [`${party} signed agreement ${spec.agreementId} ${spec.version}, hash ${agreementHash(spec)}`, ...read, ...idleRules(spec), `written to ${output}; ${standing(signed)}`].join('\n') });
}

function standing(spec: AgreementSpec): string {
  const { errors, missing } = verifyAgreementSignatures(spec);
  if (errors.length > 0) return `not ready: ${formatFieldErrors(errors)}`;
  return missing.length === 0 ? 'all parties have signed: kubectl apply it' : `still to sign: ${missing.join(', ')}`;
}
