// A party's name stands for one key, since protocol version 2. Namespaces and policies know parties by name: whoever could sign under another's could agree to anything for it (ADR 3).
import type { AgreementSpec } from '../../../api/index.js';
import { heirOf, mustNotBeReplaced } from '../accounts/heirOf.js';
import { Refusal } from '../ledgerError.js';
import type { BlockContext } from '../operation.js';
import { currentMembers, specAt } from '../policySet/policySet.js';
import { protocolAt } from '../protocol/protocol.js';
import type { Overlay } from '../state.js';

interface PartyRecord {
  publicKey: string;
}
const partyKey = (name: string): string => `party/${name}`;

/** Whom the genesis calls so, or else the agreements of protocol version 1, where one name can have had several keys. */
function earlierHolders(state: Overlay, { genesis }: BlockContext, name: string): readonly PartyRecord[] {
  const account = genesis.accounts.find((one) => one.name === name && one.roles.includes('party'));
  if (account) return [account];
  return currentMembers(state).flatMap(({ kind, hash }) => (kind === 'Agreement' ? specAt<AgreementSpec>(state, hash).parties.filter((party) => party.name === name) : []));
}

/** Of an agreement on the ledger, with the keys that they have now: one that the validators replaced speaks for nobody. */
export const partiesNow = (state: Overlay, hash: string): AgreementSpec['parties'] =>
  specAt<AgreementSpec>(state, hash).parties.map((party) => ({ ...party, publicKey: heirOf(state, party.publicKey) }));

/** A name that nobody has had is its key's from now on. Throws Refusal 'NameTaken', 'UnknownAccount'. */
export function claimNames(state: Overlay, block: BlockContext, { parties }: AgreementSpec): void {
  if (protocolAt(state, block.height) < 2) return;
  for (const { name, publicKey } of parties) {
    const record = state.read<PartyRecord>(partyKey(name));
    const holders = record ? [record] : earlierHolders(state, block, name);
    const keys = holders.map((holder) => heirOf(state, holder.publicKey));
    if (keys.length > 0 && !keys.includes(publicKey))
      throw new Refusal('NameTaken', `spec.parties: ${name} is the name of key ${keys[0]!} on this chain, not of ${publicKey}; sign with that key, give the party another name, or have the validators replace the key (AccountRoles)`);
    mustNotBeReplaced(state, 'spec.parties', publicKey);
    if (!record) state.write(partyKey(name), { publicKey } satisfies PartyRecord);
  }
}
