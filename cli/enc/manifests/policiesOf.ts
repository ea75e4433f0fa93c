// A policy set from files, as the ledger would have it if everything in them were in force.
import { formatFieldErrors, type FieldError } from '../../../api/fieldError.js';
import type { Agreement, BisoPolicy, EncCluster, PolicyException, Resource, ResourceByKind, TrafficRule } from '../../../api/index.js';
import { API_VERSION, KINDS, type Kind } from '../../../api/labels.js';
import { withDefaults } from '../../../api/defaults.js';
import { agreementHash } from '../../../chain/client/agreementSignatures.js';
import { exceptionErrorsBy, exceptionSignatureErrors } from '../../../chain/client/exceptionSignatures.js';
import { SUPPORTED_PROTOCOL } from '../../../chain/ledger/protocol/protocol.js';
import { appliedErrors } from '../../../policy/appliedErrors.js';
import { policyWarnings, ruleWarnings } from '../../../policy/appliedWarnings.js';
import { validateApplied } from '../../../policy/obligationParameters.js';
import { protocolOf, type Named, type PolicySet } from '../../../policy/types.js';
import { CliError } from '../../bpci/cliError.js';
import type { Manifest } from './readManifests.js';

/** What a policy set is made of. */
const NO_POLICY: readonly string[] = ['Workload', 'Proposal', 'Dispute'] satisfies Kind[];
type PolicyKind = Exclude<Kind, 'Workload' | 'Proposal' | 'Dispute'>;

export const isOurs = ({ apiVersion, kind }: Manifest): boolean => apiVersion === API_VERSION && (KINDS as readonly string[]).includes(kind);
export const isPolicy = (manifest: Manifest) => isOurs(manifest) && !NO_POLICY.includes(manifest.kind);

function meaningErrors(resource: Resource, base: PolicySet | undefined, chainId: string | undefined): FieldError[] {
  switch (resource.kind) {
    case 'BisoPolicy':
    case 'TrafficRule':
      return appliedErrors(resource as BisoPolicy | TrafficRule, base);
    case 'PolicyException': {
      const [{ name }, spec] = [resource.metadata, withDefaults('PolicyException', resource.spec as PolicyException['spec'])];
      return base && chainId !== undefined ? exceptionErrorsBy(chainId, base, name, spec) : exceptionSignatureErrors(name, spec);
    }
    default:
      return [];
  }
}

/** Throws CliError naming file, object and field. */
export function mustBeValid(manifest: Manifest, base?: PolicySet, chainId?: string): void {
  const resource = manifest as unknown as Resource;
  const shape = validateApplied(resource);
  const errors = shape.length > 0 ? shape : meaningErrors(resource, base, chainId);
  if (errors.length > 0) throw new CliError(`${manifest.file}: ${manifest.kind} ${manifest.metadata.name}: ${formatFieldErrors(errors)}`);
}

function named<K extends PolicyKind>(manifests: readonly Manifest[], kind: K): Named<ResourceByKind[K]['spec']>[] {
  const found = new Map<string, Named<ResourceByKind[K]['spec']>>();
  for (const manifest of manifests.filter((one) => one.kind === kind)) {
    const { name } = manifest.metadata;
    found.set(name, { name, uid: '', generation: 1, spec: withDefaults(kind, manifest.spec as never) });
  }
  return [...found.values()];
}

/** What `kubectl apply` would warn of for the policies and rules of the files, once all of `set` is in force. */
export function warningsOf(manifests: readonly Manifest[], set: PolicySet): string[] {
  const ours = manifests.filter(isPolicy);
  return [
    ...named(ours, 'BisoPolicy').flatMap((one) => policyWarnings(set, one).map((text) => `BisoPolicy ${one.name}: ${text}`)),
    ...named(ours, 'TrafficRule').flatMap((one) => ruleWarnings(set, one).map((text) => `TrafficRule ${one.name}: ${text}`)),
  ];
}

/** A policy that is passed over lets everything through: one of another version, or of a kind that is misspelt. Throws CliError. */
function mustBeKnown({ file, apiVersion, kind, metadata }: Manifest): void {
  if (String(apiVersion).startsWith(`${API_VERSION.split('/')[0]}/`) && !isOurs({ apiVersion, kind } as Manifest))
    throw new CliError(`${file}: ${kind} ${metadata.name} of ${apiVersion}: there is none; ${API_VERSION} has ${KINDS.join(', ')}`);
}

/** The same terms again change nothing: one that has ended stays so. */
function asDeployed(agreement: Named<Agreement['spec']>, base: PolicySet | undefined): PolicySet['agreements'][number] {
  const hash = agreementHash(agreement.spec);
  return base?.agreements.find(({ name, spec }) => name === agreement.name && agreementHash(spec) === hash) ?? { ...agreement, state: 'InForce', hash };
}

/** `base`, of the chain with that id, with the objects of the files put in the place of those of their kind and name. Agreements that it has not count as in force within their dates. */
export function policiesOf(manifests: readonly Manifest[], base?: PolicySet, chainId?: string): PolicySet {
  manifests.forEach(mustBeKnown);
  const ours = manifests.filter(isPolicy);
  for (const manifest of ours) mustBeValid(manifest, base, chainId);
  const over = <T extends { name: string }>(before: readonly T[] | undefined, put: readonly T[]): T[] => [...(before ?? []).filter(({ name }) => !put.some((one) => one.name === name)), ...put];
  return {
    policyHeight: base?.policyHeight ?? 0,
    protocol: base ? protocolOf(base) : SUPPORTED_PROTOCOL,
    clusters: over<Named<EncCluster['spec']>>(base?.clusters, named(ours, 'EncCluster')),
    agreements: over(base?.agreements, named(ours, 'Agreement').map((agreement) => asDeployed(agreement, base))),
    policies: over(base?.policies, named(ours, 'BisoPolicy')),
    rules: over(base?.rules, named(ours, 'TrafficRule')),
    exceptions: over(base?.exceptions, named(ours, 'PolicyException')),
  };
}
