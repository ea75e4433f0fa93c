// Deploys agreements that all parties signed, and ends them when all parties ask for it (agreement 8.2, 11.1; the plan: AgreementDeployment).
import { otherChain, otherThanAgreed } from '../../../api/agreementSubject.js';
import { formatFieldErrors } from '../../../api/fieldError.js';
import type { Agreement, AgreementSpec } from '../../../api/index.js';
import { API_VERSION } from '../../../api/labels.js';
import { validateAgreement } from '../../../api/validate/validateAgreement.js';
import { verifyEd25519 } from '../../../crypto/ed25519.js';
import { fromHex } from '../../../crypto/encoding.js';
import { agreementHash, agreementMessage } from '../../signedMessages.js';
import { stateKeys, type AgreementRecord, type PolicySetMember } from '../../types.js';
import { accountOf } from '../accounts/money.js';
import { mustHaveRole } from '../accounts/mustHaveRole.js';
import { Refusal } from '../ledgerError.js';
import { applied, clusterObject, type BlockContext, type Effect, type Operation, type OperationTable } from '../operation.js';
import { currentMembers, findMember, MAX_MEMBERS, putMember, removeMember, specAt } from '../policySet/policySet.js';
import { protocolAt } from '../protocol/protocol.js';
import type { Overlay } from '../state.js';
import { deployedAt, recordVersion } from './agreementVersions.js';
import { claimNames, partiesNow } from './partyNames.js';

const MAX_AGREEMENTS = MAX_MEMBERS / 2;
/** Of a party that deploys them itself. */
const MAX_OF_ONE = 100;

function deploy({ payload, body, state, block }: Operation<'agreement.deploy'>): Effect {
  const { name, uid, generation, spec } = payload;
  const hash = agreementHash(spec);
  const known = state.read<AgreementRecord>(stateKeys.agreement(hash));
  if (known) return deployedBefore(payload, known, state, block, body.sender);

  mustBeNew(state, name, spec);
  mustBeWellFormed(name, spec, block.genesis.chainId);
  mustBeSigned(spec, hash);
  mustBeValidAt(block.timestamp, spec);
  mustHavePolicies(state, spec);
  mustLeaveRoom(state, block, payload, body.sender);
  mustLeaveEnded(state, block, name, body.sender);
  claimNames(state, block, spec);
  const { agreementId, version } = spec;
  state.write(stateKeys.agreement(hash), {
    agreementId,
    version,
    name,
    state: 'InForce',
    height: block.height,
    terminatedBy: [],
  } satisfies AgreementRecord);
  recordVersion(state, block, { agreementId, version });
  putMember(state, block, { kind: 'Agreement', name, uid, generation, state: 'InForce' }, spec);
  return applied(
    'Deployed',
    `Agreement ${name} (${agreementId} version ${version}) is in force, signed by ${spec.parties.map((party) => party.name).join(' and ')}`,
    {
      hash,
      policyHeight: block.height,
    },
  );
}

/** The same terms again: the object may have been made anew, the agreement is not. */
function deployedBefore(
  { name, uid, generation }: Operation<'agreement.deploy'>['payload'],
  known: AgreementRecord,
  state: Overlay,
  block: BlockContext,
  sender: string,
): Effect {
  if (known.state !== 'InForce')
    throw new Refusal(
      'AgreementEnded',
      `this agreement was deployed at height ${known.height} and is ${known.state}; deploy a new version, signed by its parties`,
    );
  if (known.name !== name) throw new Refusal('Exists', `this agreement is in force as Agreement ${known.name}; refer to that one`);
  const member = findMember(state, 'Agreement', name)!;
  // Each change is a policy set of its own for ever: only who sees the object in its cluster tells of it.
  const isTold = protocolAt(state, block.height) < 2 || accountOf(state, sender).roles.includes('operator');
  if (isTold && (member.uid !== uid || generation > member.generation))
    putMember(state, block, { ...member, uid, generation }, specAt<AgreementSpec>(state, member.hash));
  return applied('Unchanged', `Agreement ${name} has been in force since height ${known.height}`);
}

function mustBeNew(state: Overlay, name: string, { agreementId, version }: AgreementSpec): void {
  const member = findMember(state, 'Agreement', name);
  if (member?.state === 'InForce')
    throw new Refusal(
      'Immutable',
      `Agreement ${name} is in force and cannot be changed; deploy its successor under another name, with a higher spec.version`,
    );
  const before = deployedAt(state, { agreementId, version });
  if (before !== undefined)
    throw new Refusal(
      'Exists',
      `spec.version ${version} of agreement ${agreementId} was deployed at height ${before} with other terms; use a higher spec.version`,
    );
}

function mustBeWellFormed(name: string, spec: AgreementSpec, chainId: string): void {
  const errors = [...validateAgreement({ apiVersion: API_VERSION, kind: 'Agreement', metadata: { name }, spec } as Agreement), ...otherChain(spec.terms, chainId)];
  if (errors.length > 0) throw new Refusal('InvalidSpec', formatFieldErrors(errors));
}

function mustBeSigned({ parties, signatures }: AgreementSpec, hash: string): void {
  const message = agreementMessage(hash);
  const signatureOf = new Map(signatures.map(({ party, signature }) => [party, signature]));
  const missing = parties.filter(({ name }) => !signatureOf.has(name)).map(({ name }) => name);
  if (missing.length > 0)
    throw new Refusal('MissingSignature', `spec.signatures has none of ${missing.join(', ')}; every party signs agreement hash ${hash}`);
  const forged = parties.find(({ name, publicKey }) => !verifyEd25519(publicKey, message, fromHex(signatureOf.get(name)!, 64)));
  if (forged)
    throw new Refusal(
      'BadPartySignature',
      `the signature of ${forged.name} in spec.signatures is not by its key ${forged.publicKey} over agreement hash ${hash}; sign these terms again`,
    );
}

function mustBeValidAt(time: number, { terms: { validFrom, validUntil } }: AgreementSpec): void {
  const unread = [validFrom, validUntil].find((moment) => Number.isNaN(Date.parse(moment)));
  if (unread !== undefined) throw new Refusal('InvalidSpec', `spec.terms: ${unread} is no moment; write it as 2026-01-31T00:00:00Z`);
  if (Date.parse(validUntil) <= time) throw new Refusal('AgreementEnded', `spec.terms.validUntil ${validUntil} has passed`);
}

function mustHavePolicies(state: Overlay, { terms }: AgreementSpec): void {
  const policies = new Map(currentMembers(state).flatMap(({ kind, name, hash }) => (kind === 'BisoPolicy' ? [[name, hash]] : [])));
  const absent = terms.requiredPolicies.filter((name) => !policies.has(name));
  if (absent.length > 0)
    throw new Refusal(
      'UnknownPolicy',
      `spec.terms.requiredPolicies names ${absent.join(', ')}, which the ledger does not have; apply each as a BisoPolicy first`,
    );
  const other = otherThanAgreed(terms, (name) => policies.get(name));
  if (other.length > 0)
    throw new Refusal('NotAsAgreed', `the ledger has another text of BisoPolicy ${other.join(', ')} than spec.terms.policyHashes names; apply the one that the parties signed for`);
}

/**
 * Since version 2: parties can be made up, and with all of the room taken nobody could put a policy, or break the glass; nor deploy an agreement, if one
 * of those who deploy their own took the room of all others.
 */
function mustLeaveRoom(state: Overlay, { height }: BlockContext, { name, spec }: { name: string; spec: AgreementSpec }, sender: string): void {
  if (protocolAt(state, height) < 2) return;
  const others = currentMembers(state).filter((member) => member.kind === 'Agreement' && member.name !== name);
  if (others.length >= MAX_AGREEMENTS) throw new Refusal('LimitReached', `the policy set has ${MAX_AGREEMENTS} agreements, which is the most it may have; remove some that have ended first`);
  if (accountOf(state, sender).roles.includes('operator')) return;
  const isTheirs = ({ parties }: AgreementSpec) => parties.some(({ publicKey }) => publicKey === sender);
  const whoElse = 'an account with the role operator deploys it';
  if (!isTheirs(spec)) throw new Refusal('NotPermitted', `account ${sender} is no party to Agreement ${name}; one of its parties (${partyNames(spec)}), or ${whoElse}`);
  if (others.filter(({ hash }) => isTheirs(specAt<AgreementSpec>(state, hash))).length >= MAX_OF_ONE)
    throw new Refusal('LimitReached', `account ${sender} is a party to ${MAX_OF_ONE} agreements, the most that it may deploy itself; remove some that have ended, or ${whoElse}`);
}

const isPartyTo = (state: Overlay, { hash }: PolicySetMember, account: string): boolean => partiesNow(state, hash).some(({ publicKey }) => publicKey === account);

/** Since version 2. One that has ended still says what becomes of its pods: no stranger removes it, or puts another in its place. */
function mustLeaveEnded(state: Overlay, { height }: BlockContext, name: string, sender: string): void {
  const member = findMember(state, 'Agreement', name);
  if (!member || protocolAt(state, height) < 2 || accountOf(state, sender).roles.includes('operator')) return;
  if (!isPartyTo(state, member, sender))
    throw new Refusal('NotPermitted', `Agreement ${name} has ended, and account ${sender} was no party to it; one of its parties, or an account with the role operator, removes it`);
}

function terminate({ payload: { name, uid, reason }, body, state, block }: Operation<'agreement.terminate'>): Effect {
  const member = findMember(state, 'Agreement', name);
  const isParty = member !== undefined && isPartyTo(state, member, body.sender);
  // Since version 2 who signed it needs no role to end it.
  if (!isParty || protocolAt(state, block.height) < 2) mustHaveRole(accountOf(state, body.sender), ['operator', 'party'], 'agreement.terminate');
  if (member?.uid !== uid) return applied('Absent', `Agreement ${name} with uid ${uid} is not on the ledger`);
  if (member.state !== 'InForce') {
    mustLeaveEnded(state, block, name, body.sender);
    removeMember(state, block, member);
    return applied('Removed', `Agreement ${name} had ended (${member.state}) and is not in the policy set any more`);
  }
  const spec = specAt<AgreementSpec>(state, member.hash);
  if (!isParty)
    throw new Refusal(
      'NotPermitted',
      `Agreement ${name} is in force; only its parties (${partyNames(spec)}) can terminate it, each with its own key`,
    );
  return agreeToTerminate(state, block, member, { spec, party: body.sender, reason });
}

function agreeToTerminate(
  state: Overlay,
  block: BlockContext,
  member: PolicySetMember,
  { spec, party, reason }: { spec: AgreementSpec; party: string; reason: string },
): Effect {
  const key = stateKeys.agreement(agreementHash(spec));
  const record = state.read<AgreementRecord>(key)!;
  const terminatedBy = [...new Set([...record.terminatedBy, party])].sort();
  const open = partiesNow(state, member.hash).filter(({ publicKey }) => !terminatedBy.includes(publicKey)).map(({ name }) => name);
  if (open.length > 0) {
    state.write(key, { ...record, terminatedBy } satisfies AgreementRecord);
    return applied('TerminationAsked', `Agreement ${member.name} ends when ${open.join(' and ')} ask for it too (${reason})`, { open });
  }
  state.write(key, { ...record, terminatedBy, state: 'Terminated' } satisfies AgreementRecord);
  const { kind, name, uid, generation } = member;
  putMember(state, block, { kind, name, uid, generation, state: 'Terminated' }, spec);
  return applied('Terminated', `Agreement ${member.name} is terminated by ${partyNames(spec)} (${reason})`, { policyHeight: block.height });
}

const partyNames = ({ parties }: AgreementSpec) => parties.map(({ name }) => name).join(' and ');

export const agreementOperations: OperationTable<'agreement.deploy' | 'agreement.terminate'> = {
  'agreement.deploy': { roles: ['operator', 'party'], object: clusterObject('Agreement'), execute: deploy },
  'agreement.terminate': { roles: 'anybody', object: clusterObject('Agreement'), execute: terminate },
};
