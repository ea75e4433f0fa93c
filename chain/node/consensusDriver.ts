// Runs the consensus core: one event at a time, its effects carried out in order; a vote leaves only after its record is durable.
import { performance } from 'node:perf_hooks';
import { reasonOf } from '../../api/reasonOf.js';
import { noteCertificate } from '../../receipts/certificates.js';
import type { Certificate, ValidatorSet } from '../../receipts/types.js';
import { proposerOf } from '../consensus/consensusState.js';
import type { AwaitedProposal } from '../consensus/rounds.js';
import type { Effect, Event, EvidenceKind, ProposalPayload, Signed, SignedMessage, VoteRecord } from '../consensus/types.js';
import { LedgerError } from '../ledger/ledgerError.js';
import type { Block } from '../types.js';
import { endAfter } from './blockTime.js';
import { MAX_CLOCK_AHEAD_MS, type ChainState, type ExecutedBlock } from './chainState.js';
import type { AwaitedVotes } from './haltWatch.js';
import type { Channel } from './links/channels.js';
import { NodeError } from './nodeError.js';
import { encodePeerMessage } from './peerMessages.js';
import type { ProposalMaker } from './proposalMaker.js';
import { readAhead } from './readAhead.js';

/** Proposals of the present height that were executed and may be decided. */
const KEPT_EXECUTIONS = 8;
/** Of round 0's time: so long its proposer is waited for before it is reminded, and so long it waits then. */
const REMINDER_SHARE = 1 / 8;

/** The core with its state. */
export interface ConsensusCore {
  readonly round: number;
  readonly roundTimer: string | null;
  awaitedProposal(): AwaitedProposal | undefined;
  awaitedVotes(): AwaitedVotes | undefined;
  votesOf(validator: number): Signed[];
  step(event: Event<Block>): Effect<Block>[];
}
export interface VoteStore {
  /** Votes that are durable, of all runs. */
  readonly cast: number;
  /** The first height of which all votes of earlier runs are known; below it this validator votes no more. */
  readonly since: number;
  append(record: VoteRecord<Block>): Promise<void>;
  finalised(height: number): Promise<void>;
}
export interface DriverHooks {
  /** This validator's index in a set; null when it is no member, and only follows. */
  selfIn(set: ValidatorSet): number | null;
  /** Resolves when a vote on this height can count; false when others have made it final, or hold votes of this validator there that it has forgotten. */
  mayVote(height: number): Promise<boolean>;
  /** Whether the link with this member of the set was lost. One that is yet to come, as after a start, was not. */
  isGone(validator: number): boolean;
  /** As it goes over a link. */
  encode(message: SignedMessage<Block>): Uint8Array;
  broadcast(channel: Channel, message: Uint8Array): void;
  send(peer: number, channel: Channel, message: Uint8Array): void;
  /** The peer, a link or a member of the set, says that it has this block or will have it. */
  behind(peer: number, height: number): void;
  evidence(kind: EvidenceKind, first: Signed, second: Signed): void;
  /** This validator made a proposal, and sends it now. */
  proposed(digest: string): void;
  /** A block became durable; `seconds` since its height had work, if it had; `isPast`: others had made it final before. */
  committed(executed: ExecutedBlock, seconds: number | undefined, isPast: boolean): void;
  /** A proposal of another validator, by its index, came; its time is so far ahead of this clock. */
  timed(proposer: number, aheadMs: number): void;
  /** Not for its time alone, which `timed` tells. */
  invalidProposal(height: number, round: number, reason: string): void;
  /** Every correct validator refuses the block of this proposal, for what is in it; its proposer's signature is good. */
  faultyProposer(proposal: Signed<ProposalPayload>): void;
  /** The core could not deal with what a peer sent. */
  failed(error: unknown): void;
  /** The node cannot go on. */
  fatal(error: unknown): void;
  hasWork(): boolean;
}

export class ConsensusDriver {
  readonly #events: Event<Block>[] = [];
  readonly #timers = new Map<string, NodeJS.Timeout>();
  readonly #executed = new Map<string, ExecutedBlock>();
  #running = false;
  #stopped = false;
  #workSince: number | undefined;

  constructor(
    private readonly chain: ChainState,
    private readonly core: ConsensusCore,
    private readonly votes: VoteStore,
    private readonly maker: ProposalMaker,
    private readonly hooks: DriverHooks,
  ) {}

  start(): void {
    this.#startHeight();
  }

  stop(): void {
    this.#stopped = true;
    for (const timer of this.#timers.values()) clearTimeout(timer);
    this.#timers.clear();
  }

  /** There are transactions to propose. */
  work(): void {
    if (this.#workSince !== undefined) return;
    this.#workSince = performance.now();
    this.dispatch({ type: 'WorkAvailable' });
  }

  message(peer: number, message: unknown): void {
    this.dispatch({ type: 'Message', peer, message });
  }

  peerConnected(peer: number): void {
    this.dispatch({ type: 'PeerConnected', peer });
  }

  /** Another validator, whose last block is of `height`, waits for the next. Not at once, or a faulty one could have empty blocks made without a pause. */
  reminded(height: number, isMemberOf: (set: ValidatorSet) => boolean): void {
    const id = `reminded-${height}`;
    if (this.#stopped || this.#timers.has(id) || height < this.chain.height || height > this.chain.height + 1) return;
    if (!isMemberOf(this.chain.setAt(height + 1).set)) return;
    this.#after(id, this.chain.genesis.consensus.baseTimeoutMs * REMINDER_SHARE, () => {
      if (height === this.chain.height) this.dispatch({ type: 'WorkAvailable' });
      // The last proposer may have kept its block from this one, which is fetching it.
      else this.reminded(height, isMemberOf);
    });
  }

  /** Ends the round where its proposer is gone and has proposed nothing. After each event, and to be called when a link is lost. */
  skipAbsentProposer(): void {
    const awaited = this.core.awaitedProposal();
    if (!awaited || !this.#timers.has(awaited.timer) || !this.hooks.isGone(awaited.proposer)) return;
    this.#clearTimer(awaited.timer);
    this.dispatch({ type: 'Timer', id: awaited.timer });
  }

  /** Commits a block that others made final; false when it is there already. */
  applySynced(executed: () => ExecutedBlock, height: number, certificate: Certificate): Promise<boolean> {
    return this.chain.exclusive(async () => {
      if (this.#stopped || height <= this.chain.height) return false;
      await this.#makeFinal(executed(), certificate, true);
      return true;
    });
  }

  dispatch(event: Event<Block>): void {
    this.#events.push(event);
    if (this.#running) return;
    this.#running = true;
    try {
      for (let next = this.#events.shift(); next && !this.#stopped; next = this.#events.shift()) {
        for (const effect of this.#step(next)) this.#carryOut(effect);
        this.skipAbsentProposer();
      }
    } catch (error) {
      this.hooks.fatal(error);
    } finally {
      this.#running = false;
    }
  }

  /** A step that throws has changed nothing: what somebody sent is passed over, whatever it does there. */
  #step(event: Event<Block>): Effect<Block>[] {
    try {
      return this.core.step(event);
    } catch (error) {
      if (event.type !== 'Message') throw error;
      this.hooks.failed(error);
      return [];
    }
  }

  #startHeight(): void {
    if (this.#stopped) return;
    this.#executed.clear();
    this.#workSince = undefined;
    const height = this.chain.height + 1;
    const { set } = this.chain.setAt(height);
    this.dispatch({ type: 'Start', height, set, self: height < this.votes.since ? null : this.hooks.selfIn(set) });
    if (this.hooks.hasWork()) this.work();
  }

  #carryOut(effect: Effect<Block>): void {
    switch (effect.type) {
      case 'Broadcast':
        return this.hooks.broadcast(channelOf(effect.message), this.hooks.encode(effect.message));
      case 'Send':
        return this.hooks.send(effect.to, channelOf(effect.message), this.hooks.encode(effect.message));
      case 'SetTimer':
        return this.#setTimer(effect.id, effect.afterMs);
      case 'ClearTimer':
        return this.#clearTimer(effect.id);
      case 'Persist':
        return this.#guard(this.#vote(effect));
      case 'RequestProposal':
        return this.#guard(this.#propose(effect.height, effect.round));
      case 'ValidateProposal':
        return this.#guard(this.#validate(effect));
      case 'Commit':
        return this.#guard(this.#decided(effect));
      case 'RequestSync':
        return this.hooks.behind(effect.fromPeer, effect.height);
      case 'Evidence':
        return this.hooks.evidence(effect.kind, effect.first, effect.second);
    }
  }

  #setTimer(id: string, afterMs: number): void {
    this.#clearTimer(id);
    this.#after(id, afterMs, () => this.dispatch({ type: 'Timer', id }));
    if (this.core.round === 0 && this.core.roundTimer === id) this.#after(reminderOf(id), afterMs * REMINDER_SHARE, () => this.#remind());
  }

  /** A faulty validator can start the time of round 0 for whom it likes, while the proposer waits for its interval (docs/consensus.md, 14). The proposer reminds itself. */
  #remind(): void {
    const awaited = this.core.awaitedProposal();
    if (awaited) this.hooks.send(awaited.proposer, 'votes', encodePeerMessage('reminder', { height: this.chain.height }));
    else this.dispatch({ type: 'WorkAvailable' });
  }

  #after(id: string, ms: number, act: () => void): void {
    const fire = () => {
      this.#timers.delete(id);
      act();
    };
    this.#timers.set(id, setTimeout(fire, ms));
  }

  #clearTimer(id: string): void {
    for (const one of [id, reminderOf(id)]) {
      clearTimeout(this.#timers.get(one));
      this.#timers.delete(one);
    }
  }

  #guard(work: Promise<unknown>): void {
    work.catch((error: unknown) => this.hooks.fatal(error));
  }

  async #vote({ token, record }: Extract<Effect<Block>, { type: 'Persist' }>): Promise<void> {
    if (!(await this.hooks.mayVote(record.height)) || this.#stopped) return;
    await this.votes.append(record);
    this.dispatch({ type: 'Persisted', token });
  }

  async #propose(height: number, round: number): Promise<void> {
    if (!(await this.hooks.mayVote(height))) return;
    const made = await this.maker.make(round, () => this.#isCurrent(height));
    if (!made || !this.#isCurrent(height)) return;
    this.#remember(made);
    this.hooks.proposed(made.digest);
    this.dispatch({ type: 'ProposalReady', height, round, digest: made.digest, block: made.block });
  }

  async #validate(effect: Extract<Effect<Block>, { type: 'ValidateProposal' }>): Promise<void> {
    const { token, height, round, digest, block, prepared } = effect;
    let ok = this.#executed.has(digest);
    try {
      if (!ok) {
        if (!prepared) {
          mustNameItsProposer(block, round, this.chain.setAt(height).set.validators.length);
          const aheadMs = block.header.timestamp - Date.now();
          this.hooks.timed(block.header.proposer, aheadMs);
          if (aheadMs > MAX_CLOCK_AHEAD_MS) return this.dispatch({ type: 'ProposalValidated', token, ok: false });
        }
        await readAhead(this.chain.reader, block.transactions, () => this.#isCurrent(height));
        if (!this.#isCurrent(height)) return;
        this.#remember(this.chain.check(block, prepared ? undefined : endAfter(this.chain.genesis.consensus.maxTimeoutMs, () => performance.now())));
        ok = true;
      }
    } catch (error) {
      this.hooks.invalidProposal(height, round, reasonOf(error));
      if (!prepared && isProposersFault(error)) this.#guard(this.#accuse(effect));
    }
    this.dispatch({ type: 'ProposalValidated', token, ok });
  }

  /** Not where a block of its height was just becoming final: it may have been executed on the state after that one. */
  #accuse({ height, round, digest, signature, block }: Extract<Effect<Block>, { type: 'ValidateProposal' }>): Promise<void> {
    return this.chain.exclusive(async () => {
      if (!this.#isCurrent(height)) return;
      const from = proposerOf(height, round, this.chain.setAt(height).set.validators.length);
      // In later rounds a correct proposer may have to propose another one's block, which a quorum prepared. It does not sign the round changes that say so:
      // whoever passes its proposal on can put others beside it, of which none says so.
      if (round > 0 && block.header.proposer !== from) return;
      this.hooks.faultyProposer({ from, payload: { type: 'proposal', height, round, digest }, signature });
    });
  }

  #decided({ height, digest, block, certificate }: Extract<Effect<Block>, { type: 'Commit' }>): Promise<void> {
    return this.chain.exclusive(async () => {
      if (this.#stopped || height <= this.chain.height) return;
      const executed = this.#executed.get(digest) ?? this.chain.checkFinal({ ...block, certificate });
      // The core made it of seals that it had checked.
      noteCertificate(this.chain.genesis.chainId, this.chain.setAt(height).set, certificate);
      await this.#makeFinal(executed, certificate, false);
    });
  }

  async #makeFinal(executed: ExecutedBlock, certificate: Certificate, isPast: boolean): Promise<void> {
    const since = this.#workSince;
    await this.chain.commit(executed, certificate, this.votes.cast);
    this.hooks.committed(executed, since === undefined ? undefined : (performance.now() - since) / 1_000, isPast);
    this.#guard(this.votes.finalised(this.chain.height + 1));
    this.#startHeight();
  }

  /** Not once the store shows a block of that height, which it does before that is durable: another would be executed on the state after it. */
  #isCurrent(height: number): boolean {
    return !this.#stopped && this.chain.height + 1 === height && this.chain.store.height < height;
  }

  #remember(executed: ExecutedBlock): void {
    this.#executed.set(executed.digest, executed);
    const [oldest] = this.#executed.keys();
    if (this.#executed.size > KEPT_EXECUTIONS) this.#executed.delete(oldest!);
  }
}

const reminderOf = (timer: string): string => `${timer}-reminder`;

/** Votes overtake whatever carries a block. */
function channelOf(message: SignedMessage<Block>): Channel {
  return 'block' in message && message.block !== null ? 'blocks' : 'votes';
}

/** Not what depends on who looks: its speed, its disk, its version, nor the block's time. */
function isProposersFault(error: unknown): boolean {
  if (error instanceof LedgerError) return !['BadTimestamp', 'UnsupportedProtocol', 'MissingState'].includes(error.code);
  return error instanceof NodeError && error.code === 'BadBlock';
}

/** It is shown with the block, and answers for what the block leaves out. */
function mustNameItsProposer({ header }: Block, round: number, validators: number): void {
  const proposer = proposerOf(header.height, round, validators);
  if (header.proposer !== proposer) throw new NodeError('BadBlock', `block ${header.height} names proposer ${header.proposer}, that of round ${round} is ${proposer}`);
}
