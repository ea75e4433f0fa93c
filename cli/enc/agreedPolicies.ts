// Which text of its required policies an Agreement is signed for: by name alone it would pin whatever the cluster's administrator has made of them when it is deployed (ADR 3).
import { otherThanAgreed } from '../../api/agreementSubject.js';
import type { AgreementSpec } from '../../api/index.js';
import { hashOfJson } from '../../chain/client/hashOfJson.js';
import { CliError } from '../bpci/cliError.js';
import { policiesOf } from './manifests/policiesOf.js';
import { readManifests, type Manifest } from './manifests/readManifests.js';

const FLAG = '--policies';

const withoutHash = ({ terms }: AgreementSpec): string[] => terms.requiredPolicies.filter((name) => !Object.hasOwn(terms.policyHashes ?? {}, name));

/** `terms.policyHashes` for the policies in these files and folders, a line for each that says where it was found, and one for each TrafficRule in the same file. Throws CliError when one is not there, or is not what the agreement or its signatures are for. */
export function agreedHashes(spec: AgreementSpec, files: readonly string[]): { policyHashes: Record<string, string>; sources: string[] } {
  const found = new Map<string, { hash: string; file: string }>();
  const manifests = readManifests(FLAG, files, { isSigned: true });
  for (const manifest of manifests.filter(({ kind }) => kind === 'BisoPolicy')) {
    for (const { name, spec: text } of policiesOf([manifest]).policies) {
      const hash = hashOfJson(text);
      if (spec.terms.requiredPolicies.includes(name) && (found.get(name)?.hash ?? hash) !== hash) throw new CliError(`${FLAG}: ${manifest.file} has a second text of BisoPolicy ${name}; name only the file that you have read`);
      found.set(name, { hash, file: manifest.file });
    }
  }
  const absent = spec.terms.requiredPolicies.filter((name) => !found.has(name));
  if (absent.length > 0) throw new CliError(`${FLAG}: has no BisoPolicy ${absent.join(', ')}, which the agreement requires; name the file of each`);
  const other = otherThanAgreed(spec.terms, (name) => found.get(name)?.hash);
  if (other.length > 0) throw new CliError(`${FLAG}: the agreement is for another text of BisoPolicy ${other.join(', ')} than yours; get the one that spec.terms.policyHashes names, and read it`, 1);
  const signers = spec.signatures.map(({ party }) => party);
  if (signers.length > 0 && withoutHash(spec).length > 0)
    throw new CliError(`${FLAG}: ${signers.join(' and ')} signed for any text of BisoPolicy ${withoutHash(spec).join(', ')}; take spec.signatures out, sign, and have the others sign again`, 1);
  const required = spec.terms.requiredPolicies;
  const beside = manifests.filter(({ kind, file }) => kind === 'TrafficRule' && required.some((name) => found.get(name)!.file === file));
  return { policyHashes: Object.fromEntries(required.map((name) => [name, found.get(name)!.hash])), sources: [...required.map((name) => `BisoPolicy ${name} as in ${found.get(name)!.file}`), ...unpinned(beside)] };
}

/** Whoever has read a file would take all of it for agreed. */
const unpinned = (rules: readonly Manifest[]): string[] =>
  rules.map(({ metadata, file }) => `not signed for: TrafficRule ${metadata.name} in ${file}; an agreement pins no TrafficRule, so it can be changed or left out`);

/** For who signs without files: what the signature then leaves open. */
export function unreadPolicies(spec: AgreementSpec): string[] {
  const names = withoutHash(spec);
  if (names.length > 0) return [`signed for whatever text BisoPolicy ${names.join(', ')} has at deployment; with ${FLAG} FILE, for yours alone`];
  return spec.terms.requiredPolicies.length > 0 ? [`spec.terms.policyHashes was not compared with policies that you have read; ${FLAG} FILE does that`] : [];
}
