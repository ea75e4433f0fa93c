// Transactions of a form that version 1 does not know: a program from before it refuses their whole block, and so does this one until version 2 is in force.
import type { PodFacts } from '../../../policy/types.js';
import type { Evidence } from '../../courtTypes.js';
import type { Payloads, TransactionBody, TransactionType } from '../../types.js';
import { LedgerError } from '../ledgerError.js';
import type { StateReader } from '../state.js';
import { protocolAt } from './protocol.js';

/** Version 1 takes no more kinds of extended resources of a node. */
const DEVICES_OF_VERSION_1 = 16;

const isArchiveCopy = (evidence: Evidence): boolean => evidence.type === 'receipt' && evidence.bundle.archiveCopy === true;

const hasNewFacts = ({ gated, containers = [], constraints }: PodFacts): boolean =>
  gated !== undefined || containers.some(({ writableCgroups }) => writableCgroups) || (constraints?.spread ?? []).some((term) => (term.nodeAffinityPolicy ?? term.nodeTaintsPolicy) !== undefined);

const isNew: { readonly [T in TransactionType]?: (payload: Payloads[T]) => boolean } = {
  'admission.verdict': ({ facts: { pod } }) => pod !== null && hasNewFacts(pod),
  'agreement.deploy': ({ spec: { terms } }) => (terms.policyHashes ?? terms.name ?? terms.chainId) !== undefined,
  'exception.put': ({ spec }) => (spec.chainId ?? spec.withdrawals) !== undefined,
  'exception.withdraw': () => true,
  'node.commit': ({ extended = {} }) => Object.keys(extended).length > DEVICES_OF_VERSION_1,
  'node.report': ({ allocatable, others }) => others !== undefined || allocatable?.extended !== undefined,
  'participation.report': ({ certificates }) => certificates.some(({ header }) => header === undefined),
  'placement.request': ({ volumes }) => volumes !== undefined,
  'proposal.submit': ({ content }) =>
    content.kind === 'AccountRoles' || (content.kind === 'Termination' && content.successor !== undefined) || (content.kind === 'EconomicParameter' && content.changes.identityRequired !== undefined),
  'case.open': ({ remedy, subject, evidence }) => remedy === 'AnnulProposal' || subject.startsWith('proposal/') || evidence.some(isArchiveCopy),
  'case.evidence': ({ evidence }) => isArchiveCopy(evidence),
  'instruction.carry': (instruction) => isOfVersion2(instruction),
  'validators.change': ({ expiresAt }) => expiresAt !== undefined,
  'account.transfer': () => true,
  'tenant.assign': () => true,
  'tenant.agree': () => true,
  'identity.attest': () => true,
  'evidence.proposal': () => true,
};

const isOfVersion2 = ({ type, payload }: Pick<TransactionBody, 'type' | 'payload'>): boolean =>
  'asOf' in payload || ((isNew[type] as ((payload: unknown) => boolean) | undefined)?.(payload) ?? false);

export function prematurity(state: Pick<StateReader, 'get'>, height: number, body: TransactionBody): LedgerError | undefined {
  if (!isOfVersion2(body) || protocolAt(state, height) >= 2) return undefined;
  return new LedgerError('TooNew', `this ${body.type} is of protocol version 2, which is not in force; vote for it first, as a SecurityPatch`, 'body.payload');
}
