// The set that a change leads to, and whether it is one that may follow: sizes, identities, and how many are replaced at once (ADR 6).
import { quorum } from '../../../receipts/quorum.js';
import { isSetSize } from '../../../receipts/setSize.js';
import type { Validator, ValidatorSet } from '../../../receipts/types.js';
import type { NewValidator, UnsignedValidatorsChange } from '../../types.js';
import { Refusal } from '../ledgerError.js';

/** The least finality threshold. */
const BYZANTINE_PERCENT = 67;
const IDENTITY = ['ed25519PublicKey', 'blsPublicKey', 'address'] as const;

/** Those who stay in their order, then those who come. Throws Refusal naming the field. */
export function changedSet(set: ValidatorSet, { add, remove }: Pick<UnsignedValidatorsChange, 'add' | 'remove'>, protocol: number): ValidatorSet {
  if (add.length + remove.length === 0) throw new Refusal('EmptyChange', 'add and remove are both empty; name who comes or who goes');
  mustBeMembers(set, remove);
  const staying = set.validators.filter(({ ed25519PublicKey }) => !remove.includes(ed25519PublicKey));
  mustBeNew(staying, add);
  const changed = { ...set, validators: [...staying, ...add.map(withoutEndpoint)] };
  mustHaveSize(changed.validators.length);
  mustKeepQuorums(set, changed, staying.length, protocol);
  return changed;
}

/** Of HOST:PORT; undefined where TCP has no such port. */
export function portOf(endpoint: string): number | undefined {
  const port = Number(endpoint.slice(endpoint.lastIndexOf(':') + 1));
  return port <= 65_535 ? port : undefined;
}

/** Throws Refusal naming the field. */
export function mustHavePorts(add: readonly NewValidator[]): void {
  const at = add.findIndex(({ endpoint }) => portOf(endpoint) === undefined);
  if (at >= 0) throw new Refusal('BadEndpoint', `add[${at}].endpoint: ${add[at]!.endpoint} has a port above 65535; name the one that it listens on for other validators`);
}

function withoutEndpoint({ endpoint: _, ...validator }: NewValidator): Validator {
  return validator;
}

function mustBeMembers({ validators }: ValidatorSet, remove: readonly string[]): void {
  remove.forEach((key, i) => {
    if (!validators.some(({ ed25519PublicKey }) => ed25519PublicKey === key))
      throw new Refusal('UnknownValidator', `remove[${i}]: ${key} is no member of the set; see "bpci validators"`);
    if (remove.indexOf(key) !== i) throw new Refusal('DuplicateValidator', `remove[${i}]: ${key} is named twice`);
  });
}

function mustBeNew(staying: readonly Validator[], add: readonly Validator[]): void {
  add.forEach((validator, i) => {
    const others = [...staying, ...add.slice(0, i)];
    const field = IDENTITY.find((name) => others.some((other) => other[name] === validator[name]));
    if (field)
      throw new Refusal('DuplicateValidator', `add[${i}].${field}: ${validator[field]} is another validator's; each needs keys and a name of its own`);
  });
}

function mustHaveSize(size: number): void {
  if (isSetSize(size)) return;
  throw new Refusal('BadSetSize', `add and remove would leave ${size} validators; a set has 1, 3 or more (a pair stops as soon as one of them does)`);
}

/**
 * Who stays must be a quorum of both sets; a single validator may grow at once.
 * Under version 1 a high finality threshold so kept a set from ever changing. Since version 2 one can always come, and of the old set a Byzantine quorum is enough.
 */
function mustKeepQuorums(set: ValidatorSet, changed: ValidatorSet, staying: number, protocol: number): void {
  const [from, to] = [set.validators.length, changed.validators.length];
  const [before, after] = [quorum(from, protocol < 2 ? set.quorumPercent : BYZANTINE_PERCENT), quorum(to, changed.quorumPercent)];
  if (staying >= Math.max(before, after) || (staying === from && (from === 1 || (protocol >= 2 && to === from + 1)))) return;
  throw new Refusal(
    'TooManyReplaced',
    `add and remove would keep ${staying} of ${from} validators in a set of ${to}; ` +
      `those who stay must be a quorum of both sets (${before} and ${after}): make the change in smaller steps`,
  );
}
