// Validators come by a simple majority with verified stake; nodes and validators go by 2/3+ with evidence of violations (agreement 5.2).
import type { ProposalContent } from '../../../governanceTypes.js';
import { stateKeys } from '../../../types.js';
import { Refusal } from '../../ledgerError.js';
import type { BlockContext } from '../../operation.js';
import { protocolAt } from '../../protocol/protocol.js';
import { slashOf } from '../../slashing/slash.js';
import type { Overlay } from '../../state.js';
import { changedSet } from '../../validators/changedSet.js';
import { enactChange, mustBeReady } from '../../validators/validatorOperations.js';
import { latestSet } from '../../validators/validatorSets.js';
import { isRemoved, recordRemoval, takeBackRemoval } from '../removals.js';

const VALIDATOR = 'validator/';

function checkAddition(state: Overlay, block: BlockContext, { validator }: ProposalContent<'NodeAddition'>): void {
  changedSet(latestSet(state).set, { add: [validator], remove: [] }, protocolAt(state, block.height));
  mustBeReady(state, block, [validator]);
}

function add(state: Overlay, block: BlockContext, { validator }: ProposalContent<'NodeAddition'>, id: string): string {
  const { since } = enactChange(state, block, id, { add: [validator], remove: [] });
  // By version 1 only a vote takes a removal back.
  if (protocolAt(state, block.height) < 2) takeBackRemoval(state, VALIDATOR + validator.ed25519PublicKey);
  return `${validator.address} is a validator from block ${since} on`;
}

/** Since version 2: whom the court removed may still be in the set, where the others could not go on without it then. */
const isGone = (state: Overlay, { height }: BlockContext, subject: string): boolean =>
  isRemoved(state, subject) && !(protocolAt(state, height) >= 2 && latestSet(state).set.validators.some(({ ed25519PublicKey }) => VALIDATOR + ed25519PublicKey === subject));

function checkRemoval(state: Overlay, block: BlockContext, { subject, evidence }: ProposalContent<'NodeRemoval'>): void {
  for (const [index, id] of evidence.entries()) {
    const slash = slashOf(state, id);
    if (slash.subject !== subject) throw new Refusal('BadEvidence', `content.evidence[${index}]: slash ${id} is about ${slash.subject}, not ${subject}`);
    if (slash.state === 'Reversed') throw new Refusal('BadEvidence', `content.evidence[${index}]: slash ${id} was reversed by the court; it is no evidence`);
  }
  if (isGone(state, block, subject)) throw new Refusal('Exists', `${subject} is removed already`);
  if (subject.startsWith(VALIDATOR)) changedSet(latestSet(state).set, { add: [], remove: [subject.slice(VALIDATOR.length)] }, protocolAt(state, block.height));
  // Since version 2 its evidence is enough: its owner could take it back before each vote.
  else if (protocolAt(state, block.height) < 2 && state.get(stateKeys.node(subject.slice('node/'.length))) === undefined) throw new Refusal('UnknownNode', `${subject} is not committed`);
}

function removeSubject(state: Overlay, block: BlockContext, { subject, evidence }: ProposalContent<'NodeRemoval'>, id: string): string {
  const decided = { by: `proposal ${id}`, owner: slashOf(state, evidence[0]!).account };
  if (!subject.startsWith(VALIDATOR)) {
    recordRemoval(state, block, subject, decided);
    return `nothing is placed on ${subject} any more`;
  }
  const { since } = enactChange(state, block, id, { add: [], remove: [subject.slice(VALIDATOR.length)] });
  recordRemoval(state, block, subject, decided);
  return `${subject} signs no block from ${since} on`;
}

export const nodeAdditionRules = { check: checkAddition, apply: add };
export const nodeRemovalRules = { check: checkRemoval, apply: removeSubject };
