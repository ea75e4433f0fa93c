// Nodes and validators that a vote or the court removed: nothing is placed there and they are not committed again, until that is taken back (agreement 5.2, 9.2).
import { governanceKeys, type RemovalRecord } from '../../governanceTypes.js';
import type { NodeRecord } from '../../types.js';
import { heirOf } from '../accounts/heirOf.js';
import { Refusal } from '../ledgerError.js';
import type { BlockContext } from '../operation.js';
import { protocolAt } from '../protocol/protocol.js';
import type { Overlay } from '../state.js';
import { setRecords } from '../validators/validatorSets.js';
import { withCause, withoutCause } from './causes.js';

const removals = (state: Overlay) => state.records<RemovalRecord>(governanceKeys.removal(''));

/** By this name, or by the TPM that a node has. */
export function isRemoved(state: Overlay, subject: string): boolean {
  if (state.read(governanceKeys.removal(subject)) !== undefined) return true;
  const attested = subject.startsWith('node/') ? state.read<NodeRecord>(subject)?.attested : undefined;
  return attested !== undefined && removals(state).some(({ keyHash }) => keyHash === attested.keyHash);
}

/** Whatever was removed and not taken back, and nodes that have its TPM under another name: one question instead of one for each node. */
export function removedSubjects(state: Overlay): ReadonlySet<string> {
  const tpms = new Set(removals(state).flatMap(({ keyHash }) => keyHash ?? []));
  const renamed = tpms.size === 0 ? [] : state.records<NodeRecord>('node/').filter(({ attested }) => attested && tpms.has(attested.keyHash));
  return new Set([...removals(state).map(({ subject }) => subject), ...renamed.map(({ name }) => `node/${name}`)]);
}

/** Of a node whose name another owner has taken meanwhile: its marks hold, and that one is left alone. */
const formerOf = (subject: string, owner: string): string => `former/${subject}/${owner}`;

/** The name may be another's node, or in the removal of another's, also of one that has returned. */
function subjectOf(state: Overlay, named: string, owner: string): string {
  const [node, known] = [state.read<NodeRecord>(named), state.read<RemovalRecord>(governanceKeys.removal(named))];
  const holders = [node?.operator, known && (known.owner ?? node?.operator ?? '')];
  return holders.some((holder) => holder !== undefined && heirOf(state, holder) !== owner) ? formerOf(named, owner) : named;
}

interface Removal {
  /** The proposal or case. */
  by: string;
  /** The account that answers for the subject. */
  owner: string;
  /** Of a case, which is against the owner: the TPM that its node had when it was sued. A vote is about whatever has the name. */
  sued?: { keyHash?: string | undefined };
}

export function recordRemoval(state: Overlay, { height }: BlockContext, named: string, { by, owner: answering, sued }: Removal): void {
  const owner = heirOf(state, answering);
  const isNode = named.startsWith('node/') && protocolAt(state, height) >= 2;
  if (!isNode) return addCause(state, { subject: named, by, height });
  const subject = sued ? subjectOf(state, named, owner) : named;
  const known = state.read<RemovalRecord>(governanceKeys.removal(subject));
  // A node's subject is the key of its record, which may be gone when another case wants the same.
  const keyHash = sued?.keyHash ?? state.read<NodeRecord>(subject)?.attested?.keyHash ?? known?.keyHash;
  const marks = { owner, ...(keyHash === undefined ? {} : { keyHash }) };
  // Where its owner was let return, the marks are of this cause alone, and go with it.
  const hasReturned = known !== undefined && known.owner === undefined;
  if (!hasReturned) return addCause(state, { subject, by, height, ...marks });
  addCause(state, { subject, by, height });
  addCause(state, { subject: `${formerOf(named, owner)}/${by}`, by, height, ...marks });
}

function addCause(state: Overlay, removal: RemovalRecord): void {
  const key = governanceKeys.removal(removal.subject);
  state.write(key, { ...removal, by: withCause(state.read<RemovalRecord>(key)?.by, removal.by) } satisfies RemovalRecord);
}

/** Version 1 wrote no marks, by which a removed node is known under another name. */
export function renewRemovals(state: Overlay): void {
  for (const removal of state.records<RemovalRecord>(governanceKeys.removal('node/'))) {
    const node = state.read<NodeRecord>(removal.subject);
    const keyHash = node?.attested?.keyHash;
    if (node) state.write(governanceKeys.removal(removal.subject), { ...removal, owner: node.operator, ...(keyHash === undefined ? {} : { keyHash }) } satisfies RemovalRecord);
  }
}

/** Version 1 kept the removal of a validator that a quorum's signatures took in again, and did not heed it. Returns the first block of each one's present term, by subject. */
export function forgetReturned(state: Overlay): Map<string, number> {
  const [sets, returned] = [setRecords(state), new Map<string, number>()];
  for (const { subject, height } of state.records<RemovalRecord>(governanceKeys.removal('validator/'))) {
    const lastOut = sets.findLastIndex(({ set }) => !set.validators.some(({ ed25519PublicKey }) => `validator/${ed25519PublicKey}` === subject));
    const since = lastOut < 0 ? undefined : sets[lastOut + 1]?.since;
    if (since === undefined || since <= height) continue;
    state.remove(governanceKeys.removal(subject));
    returned.set(subject, since);
  }
  return returned;
}

/** Version 1 did not write that a case wanted what it found done. */
export function addLaterCause(state: Overlay, subject: string, { by, height }: Pick<RemovalRecord, 'by' | 'height'>): void {
  const known = state.read<RemovalRecord>(governanceKeys.removal(subject));
  if (known && known.height <= height) addCause(state, { ...known, by });
}

/** By one that wanted it, or altogether. */
export function takeBackRemoval(state: Overlay, named: string, by?: string): void {
  const former = state.records<RemovalRecord>(governanceKeys.removal(formerOf(named, '')));
  for (const subject of [named, ...former.map((one) => one.subject)]) takeBack(state, subject, by);
}

function takeBack(state: Overlay, subject: string, by: string | undefined): void {
  const key = governanceKeys.removal(subject);
  const known = state.read<RemovalRecord>(key);
  if (!known) return;
  const others = by === undefined ? undefined : withoutCause(known.by, by);
  if (others === undefined) state.remove(key);
  else state.write(key, { ...known, by: others } satisfies RemovalRecord);
}

/** Throws Refusal 'Removed'. */
export function mustNotBeRemoved(state: Overlay, subject: string): void {
  const record = state.read<RemovalRecord>(governanceKeys.removal(subject));
  if (record) throw new Refusal('Removed', `${subject} was removed at height ${record.height} by ${record.by}; appeal there, or propose its return`);
}

/** A node that was removed comes back under no other name either. `marks` = its owner, and the key hash of its TPM. Throws Refusal 'Removed'. */
export function mustBeAnother(state: Overlay, marks: readonly (string | undefined)[]): void {
  const record = removals(state).find(({ owner, keyHash }) => [owner && heirOf(state, owner), keyHash].some((mark) => mark !== undefined && marks.includes(mark)));
  if (!record) return;
  const cure = `appeal there, or propose AccountRoles with node-operator for account ${record.owner && heirOf(state, record.owner)}`;
  throw new Refusal('Removed', `${record.subject}, which had this owner or TPM, was removed at height ${record.height} by ${record.by}; ${cure}`);
}

/** By a vote that lets it operate nodes; what was removed itself stays away. */
export function letOwnerReturn(state: Overlay, account: string): void {
  for (const { subject, by, height, owner } of removals(state))
    if (owner !== undefined && heirOf(state, owner) === account) state.write(governanceKeys.removal(subject), { subject, by, height } satisfies RemovalRecord);
}
