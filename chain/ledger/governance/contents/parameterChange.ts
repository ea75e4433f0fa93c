// Changes of the economy's parameters, each within bounds that let it be undone, in force from a stated height (agreement 5.2).
import { stateKeys, type AccountRecord } from '../../../types.js';
import { governanceKeys, type ProposalContent, type ProposalRecord } from '../../../governanceTypes.js';
import { quorum } from '../../../../receipts/quorum.js';
import { schedule, unschedule } from '../../due/due.js';
import { Refusal } from '../../ledgerError.js';
import type { BlockContext } from '../../operation.js';
import { agreedParameters, changeParameters, combinationFault, parameterFault, type ParameterName, type Parameters } from '../../parameters/parameters.js';
import { validatorSetAt } from '../../staking/validatorsInForce.js';
import { protocolAt } from '../../protocol/protocol.js';
import type { Overlay } from '../../state.js';
import { event, type SystemEvent } from '../../systemEvent.js';

type Content = ProposalContent<'EconomicParameter'>;
export const PARAMETERS_DUE = 'parameters';
const pendingKey = (id: string) => `parameters-due/${id}`;
/** → what they were before a proposal changed them, for the court. */
const beforeKey = (id: string) => `parameters-before/${id}`;
/** → Setters, of those in force. */
const SETTERS_KEY = 'parameters-setters';
/** → Setters, of what they were before a proposal changed them. */
const settersBeforeKey = (id: string) => `parameters-setters-before/${id}`;
/** The id of the proposal that set each; '' where none did since version 2. */
type Setters = Partial<Record<ParameterName, string>>;
/** → {time} at which those were changed that waited for their height, ms since the epoch. */
const lateKey = (id: string) => `parameters-changed/${id}`;

function check(state: Overlay, block: BlockContext, { changes }: Content): void {
  const names = Object.keys(changes) as ParameterName[];
  if (names.length === 0) throw new Refusal('InvalidProposal', 'content.changes is empty; name a parameter and its value');
  const after = { ...agreedParameters(state, block.genesis), ...changes };
  const fault = names.map((name) => parameterFault(name, after[name], protocolAt(state, block.height))).find((found) => found !== undefined) ?? combinationFault(after);
  if (fault !== undefined) throw new Refusal('LocksOutReversal', `content.changes: ${fault}; outside of it the change could not be undone safely`);
  mustStayAffordable(state, block, after);
}

/** A quorum of validators must each be able to propose the way back. */
function mustStayAffordable(state: Overlay, block: BlockContext, { proposalDeposit }: Parameters): void {
  const { validators, quorumPercent } = validatorSetAt(state, block.height);
  const able = validators.filter(({ ed25519PublicKey }) => (state.read<AccountRecord>(stateKeys.account(ed25519PublicKey))?.balance ?? 0) >= proposalDeposit).length;
  const needed = quorum(validators.length, quorumPercent);
  if (proposalDeposit > block.parameters.proposalDeposit && able < needed)
    throw new Refusal(
      'LocksOutReversal',
      `content.changes.proposalDeposit ${proposalDeposit}: only ${able} of ${validators.length} validators could pay it to propose the way back, ${needed} must be able to`,
    );
}

function apply(state: Overlay, block: BlockContext, { changes, height }: Content, id: string): string {
  const what = Object.entries(changes)
    .map(([name, value]) => `${name} ${value}`)
    .join(', ');
  // A block's parameters are read before it does anything: what is changed in one block is in force in the next.
  if (height <= block.height + 1) {
    change(state, block, changes, id);
    return `${what}, in force from block ${block.height + 1} on`;
  }
  state.write(pendingKey(id), changes);
  schedule(state, { height: height - 1 }, PARAMETERS_DUE, id);
  return `${what}, in force from block ${height} on`;
}

const proposalAt = (state: Overlay, id: string) => state.read<ProposalRecord>(governanceKeys.proposal(id))!;

/** Whether it was carried out, and its changes are not in force yet. */
export const isPending = (state: Overlay, id: string): boolean => state.get(pendingKey(id)) !== undefined;

/** The court holds them up no longer; their height may have passed. */
export function resumeParameters(state: Overlay, block: BlockContext, { height }: Content, id: string): void {
  if (isPending(state, id) && height - 1 <= block.height) schedule(state, { height: block.height + 1 }, PARAMETERS_DUE, id);
}

/** Their height has come. What would not fit others that changed meanwhile is not changed, and what the court has stayed waits. */
export function changeDueParameters(state: Overlay, block: BlockContext, id: string): SystemEvent | undefined {
  const changes = state.read<Partial<Parameters>>(pendingKey(id));
  if (!changes || proposalAt(state, id).stayedBy !== undefined) return undefined;
  state.remove(pendingKey(id));
  const fault = combinationFault({ ...agreedParameters(state, block.genesis), ...changes });
  if (fault === undefined) change(state, block, changes, id);
  if (fault === undefined && protocolAt(state, block.height) >= 2) state.write(lateKey(id), { time: block.timestamp });
  const outcome = fault === undefined ? 'are in force from the next block on' : `were not changed: ${fault}`;
  return event('parameters.change', { kind: 'Proposal', name: id }, fault === undefined ? 'Changed' : 'Unchanged', `parameters ${Object.keys(changes).join(', ')} ${outcome}`, { changes });
}

function change(state: Overlay, block: BlockContext, changes: Partial<Parameters>, id: string): void {
  const agreed = agreedParameters(state, block.genesis);
  const names = Object.keys(changes) as ParameterName[];
  changeParameters(state, changes);
  // No vote can be annulled in version 1.
  if (protocolAt(state, block.height) < 2) return;
  const setters = state.read<Setters>(SETTERS_KEY) ?? {};
  const ofEach = <T>(value: (name: ParameterName) => T) => Object.fromEntries(names.map((name) => [name, value(name)]));
  state.write(beforeKey(id), ofEach((name) => agreed[name]));
  state.write(settersBeforeKey(id), ofEach((name) => setters[name] ?? ''));
  state.write(SETTERS_KEY, { ...setters, ...ofEach(() => id) });
}

/** What a parameter would be without that proposal, and by which: annulled ones before it do not count. */
function without(state: Overlay, id: string, name: ParameterName): { value: number; setter: string } {
  const setter = state.read<Setters>(settersBeforeKey(id))![name]!;
  if (setter !== '' && proposalAt(state, setter).state === 'Annulled') return without(state, setter, name);
  return { value: state.read<Parameters>(beforeKey(id))![name], setter };
}

/** When they took effect if that was after the proposal was carried out, ms since the epoch; Infinity while they wait for their height. */
export const changedLaterAt = (state: Overlay, id: string): number | undefined => (isPending(state, id) ? Infinity : state.read<{ time: number }>(lateKey(id))?.time);

/** Whether it has yet to come, or what was before is on record: before version 2 it was not. */
export const canUndoParameters = (state: Overlay, id: string): boolean => isPending(state, id) || state.get(beforeKey(id)) !== undefined;

/** Back to what they were, where no later proposal has set them, be it to the same value; returns what was done, in words. */
export function undoParameters(state: Overlay, block: BlockContext, { changes, height }: Content, id: string): string {
  if (state.get(beforeKey(id)) === undefined) {
    unschedule(state, { height: height - 1 }, PARAMETERS_DUE, id);
    if (isPending(state, id)) state.remove(pendingKey(id));
    return 'its changes do not come into force';
  }
  const setters = state.read<Setters>(SETTERS_KEY) ?? {};
  const own = (Object.keys(changes) as ParameterName[]).filter((name) => setters[name] === id).map((name) => ({ name, ...without(state, id, name) }));
  const valuesOf = (some: typeof own) => Object.fromEntries(some.map(({ name, value }) => [name, value]));
  const faultOf = (some: typeof own) => combinationFault({ ...agreedParameters(state, block.genesis), ...valuesOf(some) });
  const fault = faultOf(own);
  const undone = fault === undefined ? own : own.reduce<typeof own>((some, one) => (faultOf([...some, one]) === undefined ? [...some, one] : some), []);
  changeParameters(state, valuesOf(undone));
  state.write(SETTERS_KEY, { ...setters, ...Object.fromEntries(undone.map(({ name, setter }) => [name, setter])) });
  const done = `${undone.map(({ name, value }) => `${name} ${value}`).join(', ') || 'nothing'} again from block ${block.height + 1} on`;
  return fault === undefined ? done : `${done}; the rest stays, for ${fault}`;
}

export const parameterRules = { check, apply };
