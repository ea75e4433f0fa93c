// Who earns: committed nodes and validators with an account, each with the meter of its hour (agreement 4.1).
import { HOUR_MS } from '../../../api/durations.js';
import type { MeterRecord } from '../../economyTypes.js';
import { stateKeys, type NodeRecord } from '../../types.js';
import type { BlockContext } from '../operation.js';
import { isValidatorInForce } from '../staking/validatorsInForce.js';
import type { Overlay } from '../state.js';

export const METERS = 'meter/';
/** Of the time that a heartbeat counts for. */
export const slotOf = ({ timestamp, parameters }: Pick<BlockContext, 'timestamp' | 'parameters'>): number => Math.floor(timestamp / parameters.heartbeatMs);
export const hourOf = (time: number): number => time - (time % HOUR_MS);

const [NODE, VALIDATOR] = ['node/', 'validator/'];
export const nodeParticipant = (name: string): string => NODE + name;
export const validatorParticipant = (publicKey: string): string => VALIDATOR + publicKey;
export const isValidator = ({ participant }: { participant: string }): boolean => participant.startsWith(VALIDATOR);

/** The account that answers for a node or validator; undefined when it is none now. */
export function accountBehind(state: Overlay, block: BlockContext, participant: string): string | undefined {
  if (participant.startsWith(NODE)) return state.read<NodeRecord>(stateKeys.node(participant.slice(NODE.length)))?.operator;
  const key = participant.slice(VALIDATOR.length);
  const member = participant.startsWith(VALIDATOR) && isValidatorInForce(state, block, key);
  return member && state.get(stateKeys.account(key)) !== undefined ? key : undefined;
}

export function meterOf(state: Overlay, participant: string): MeterRecord | undefined {
  return state.read<MeterRecord>(METERS + participant);
}

/** In the hour of the block's time, begun anew where it is another than the record's. */
export function openMeter(state: Overlay, block: BlockContext, participant: string, account: string): MeterRecord {
  const hour = hourOf(block.timestamp);
  const known = meterOf(state, participant);
  if (known?.hour === hour && known.account === account) return known;
  if (known && known.account !== account) keepClaim(state, known);
  const { missed, earned, owed } = known?.account === account ? known : { missed: 0, earned: 0, owed: 0 };
  return { participant, account, hour, beats: 0, lastBeat: -1, rounds: 0, answers: 0, answerMs: 0, missed, earned, owed };
}

/** A node's former owner is still owed what it earned with it: under a name that no participant has, until it is paid. */
function keepClaim(state: Overlay, meter: MeterRecord): void {
  if (meter.owed === 0) return;
  const participant = `former/${meter.account}/${meter.participant}`;
  const owed = meter.owed + (meterOf(state, participant)?.owed ?? 0);
  writeMeter(state, { ...meter, participant, beats: 0, rounds: 0, answers: 0, answerMs: 0, owed });
}

/** What an account is still owed for all that have left: one meter, for every meter is written each hour. */
export function addToClaim(state: Overlay, meter: MeterRecord): void {
  const participant = `former/${meter.account}`;
  const { earned = 0, owed = 0 } = meterOf(state, participant) ?? {};
  writeMeter(state, { ...meter, participant, missed: 0, earned: countable(earned + meter.earned), owed: countable(owed + meter.owed) });
}

/** Far more than there is, and the most that a record can hold: rewards as high as a vote can set them must not end the chain. */
export const countable = (amount: number): number => Math.min(amount, Number.MAX_SAFE_INTEGER);

/** It is there: counted once a slot. False when it was counted before. */
export function hear(state: Overlay, block: BlockContext, participant: string, account: string): boolean {
  const meter = openMeter(state, block, participant, account);
  const slot = slotOf(block);
  if (meter.lastBeat === slot) return false;
  writeMeter(state, { ...meter, beats: meter.beats + 1, lastBeat: slot });
  return true;
}

/** Of a node that leaves: stake is reckoned for the nodes that are there when an hour ends, so several could take turns on one. The next of its name does not answer for the hours that it missed. */
export function forfeitHour(state: Overlay, participant: string): void {
  const meter = meterOf(state, participant);
  if (meter) writeMeter(state, { ...meter, beats: 0, missed: 0 });
}

export function writeMeter(state: Overlay, meter: MeterRecord): void {
  state.write(METERS + meter.participant, meter);
}
