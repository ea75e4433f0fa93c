// What rewards are measured from: signed heartbeats in blocks, and certificates of who signed them; nothing is claimed (agreement 4.1).
import { signersOf, verifySeals, type Sealed } from '../../../receipts/certificates.js';
import { faulty } from '../../../receipts/quorum.js';
import { caseObject } from '../court/caseLife.js';
import { watchFinality } from '../court/serviceLevels.js';
import { schedule } from '../due/due.js';
import { Refusal } from '../ledgerError.js';
import { applied, type BlockContext, type Effect, type Operation, type OperationTable } from '../operation.js';
import { protocolAt } from '../protocol/protocol.js';
import { validatorSetAt } from '../staking/validatorsInForce.js';
import type { Overlay } from '../state.js';
import { event, type SystemEvent } from '../systemEvent.js';
import { currentHour, writeHour } from './hour.js';
import { accountBehind, hear, meterOf, openMeter, validatorParticipant, writeMeter } from './participants.js';
import { noteSlowHeight, slowKey, type SlowHeight } from './slowHeights.js';

/** Heights; of older ones it is not remembered who was credited. */
export const MAX_CERTIFICATE_AGE = 1_000;
/** → CreditRecord of a height, for as long as it may be reported. */
export const creditKey = (height: number) => `credited/${String(height).padStart(12, '0')}`;
/** `signers`: indices in the set of that height that were credited. */
export interface CreditRecord {
  signers: number[];
}

/** Of a slow height: then all who signed it are known. */
export const FINALITY_DUE = 'finality';

function heartbeat({ payload: { participant }, body: { sender }, state, block }: Operation<'node.heartbeat'>): Effect {
  mustMeter(block);
  const account = accountBehind(state, block, participant);
  if (account === undefined) throw new Refusal('UnknownNode', `${participant} is neither a committed node nor a validator with an account`);
  if (account !== sender)
    throw new Refusal('NotOwner', `${participant} belongs to account ${account}; its heartbeats are signed with that account's key`);
  if (!hear(state, block, participant, account)) return applied('Unchanged', `${participant} was heard in this slot already`);
  return applied('Heard', `${participant} is there`);
}

function report({ payload: { certificates }, state, block }: Operation<'participation.report'>): Effect {
  mustMeter(block);
  const stale = certificates.findIndex((one) => !isInTime(block, heightOf(one)));
  const certified = (stale < 0 ? certificates : certificates.slice(0, stale)).map((one) => ({ ...one, set: validatorSetAt(state, heightOf(one)) }));
  const bare = certified.findIndex(({ header, certificate }) => header === undefined && certificate.round > 0);
  // Whoever was to propose in a round before may have to answer for it, by this header.
  if (bare >= 0) throw new Refusal('BadCertificate', `certificates[${bare}]: its height took more than one round: add its header`);
  let good = 0;
  for (const verdict of verifySeals(block.genesis.chainId, certified)) {
    if (!verdict.ok) throw new Refusal('BadCertificate', `certificates[${good}]: ${verdict.code}: ${verdict.message}`);
    good += 1;
  }
  if (stale >= 0)
    throw new Refusal('StaleEvidence', `certificates[${stale}]: height ${heightOf(certificates[stale]!)} is not one of the last ${MAX_CERTIFICATE_AGE} before ${block.height}`);
  const signers = certified.reduce((sum, one) => sum + credit(state, block, one), 0);
  if (signers === 0) return applied('Unchanged', 'everybody who signed these was credited already');
  return applied('Credited', `${signers} signatures under ${certificates.length} blocks are credited`, { signers });
}

const heightOf = ({ header, certificate }: Omit<Sealed, 'set'>): number => (header ?? certificate).height;

/** Whether it is still remembered who was credited for the height. */
function isInTime(block: BlockContext, height: number): boolean {
  return height >= 1 && height < block.height && height >= block.height - MAX_CERTIFICATE_AGE;
}

/** Signers that had not been credited for the height; a second certificate of it may show more of them. */
function credit(state: Overlay, block: BlockContext, { set, header, certificate }: Sealed): number {
  const { height } = certificate;
  const known = state.read<CreditRecord>(creditKey(height));
  if (!known) {
    countHeight(state, failedRounds(state, block, { set, certificate }));
    const slow = state.read<SlowHeight>(slowKey(height));
    if (slow && slow.ms >= block.parameters.finalityMs && header && certificate.round > 0) holdFinality(state, block, slow, { set, header, certificate });
  }
  const before = new Set(known?.signers ?? []);
  const fresh = signersOf(certificate, set.validators.length)!.filter((index) => !before.has(index));
  if (known && fresh.length === 0) return 0;
  for (const index of fresh) creditSigner(state, block, set.validators[index]!.ed25519PublicKey);
  state.write(creditKey(height), { signers: [...before, ...fresh].sort((a, b) => a - b) } satisfies CreditRecord);
  return fresh.length;
}

/** A certificate shows a quorum, and whoever reports one may choose which: since version 2 nobody answers whose signature another one may still show. */
function holdFinality(state: Overlay, block: BlockContext, slow: SlowHeight, { set, header, certificate }: Required<Sealed>): void {
  if (slow.at === undefined) return void watchFinality(state, block, { header, certificate, ms: slow.ms, signers: signersOf(certificate, set.validators.length)! });
  state.write(slowKey(header.height), { ...slow, certified: { header, certificate } } satisfies SlowHeight);
  schedule(state, { height: header.height + MAX_CERTIFICATE_AGE }, FINALITY_DUE, String(header.height));
}

/** `id` = the height. */
export function judgeFinality(state: Overlay, block: BlockContext, id: string): SystemEvent | undefined {
  const slow = state.read<SlowHeight>(slowKey(Number(id)));
  // Reported in the last block that could.
  if (!slow?.certified) return undefined;
  const { signers } = state.read<CreditRecord>(creditKey(Number(id)))!;
  const found = watchFinality(state, block, { ...slow.certified, ms: slow.ms, signers });
  return found === undefined ? undefined : event('case.open', caseObject({ id: found }), 'Upheld', `height ${id} took ${slow.ms} ms, and who was to propose it first did not sign it`);
}

/** Those before the one that finished a height (agreement 11.1). Since version 2 up to f count as one: f validators that follow one another could end a large cluster by being down. */
function failedRounds(state: Overlay, { height }: BlockContext, { set, certificate: { round } }: Sealed): number {
  return protocolAt(state, height) >= 2 && round <= faulty(set.validators.length) ? Math.min(round, 1) : round;
}

function countHeight(state: Overlay, failed: number): void {
  const hour = currentHour(state)!;
  writeHour(state, { ...hour, certified: hour.certified + 1, failedRounds: hour.failedRounds + failed });
}

function creditSigner(state: Overlay, block: BlockContext, publicKey: string): void {
  const participant = validatorParticipant(publicKey);
  const account = accountBehind(state, block, participant);
  if (account === undefined) return;
  const meter = openMeter(state, block, participant, account);
  writeMeter(state, { ...meter, rounds: meter.rounds + 1 });
}

/** A node has begun to run what was placed on it, `ms` of block time after the decision. */
export function recordAnswer(state: Overlay, block: BlockContext, participant: string, ms: number): void {
  const account = accountBehind(state, block, participant);
  if (account === undefined || !meterOf(state, participant)) return;
  const meter = openMeter(state, block, participant, account);
  writeMeter(state, { ...meter, answers: meter.answers + 1, answerMs: meter.answerMs + ms });
}

/** At every block's begin: remembers that this one took long (agreement 6.1), and forgets what can be reported no more. */
export function keepCredits(state: Overlay, block: BlockContext): void {
  noteSlowHeight(state, block);
  const old = block.height - MAX_CERTIFICATE_AGE - 1;
  for (const key of [creditKey(old), slowKey(old)]) if (state.get(key) !== undefined) state.remove(key);
}

function mustMeter({ genesis }: BlockContext): void {
  if (genesis.economy) return;
  throw new Refusal(
    'NotMetered',
    'this network was begun without an economy: its genesis has no member "economy", so nothing is metered or rewarded',
  );
}

export const rewardOperations: OperationTable<'node.heartbeat' | 'participation.report'> = {
  'node.heartbeat': {
    roles: 'anybody',
    object: ({ participant }) => ({ kind: 'Participant', namespace: '', name: participant, uid: '' }),
    execute: heartbeat,
  },
  'participation.report': {
    roles: 'anybody',
    object: () => ({ kind: 'Participation', namespace: '', name: 'certificates', uid: '' }),
    execute: report,
  },
};
