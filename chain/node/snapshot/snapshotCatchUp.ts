// Decides when a validator is so far behind that it takes a snapshot instead of executing every block, and carries that out.
import { rmSync } from 'node:fs';
import type { Genesis } from '../../types.js';
import { NodeError } from '../nodeError.js';
import type { KnownSet } from '../trustedChanges.js';
import { fetchSnapshot } from './fetchSnapshot.js';
import type { SnapshotSource } from './snapshotSource.js';
import { discardIncoming, IncomingSnapshot } from './incomingSnapshot.js';
import { installSnapshot, notStored } from './installSnapshot.js';

/** Before the same peers are asked again. Blocks are fetched meanwhile. */
const RETRY_AFTER_MS = 60_000;
/** Then blocks are fetched as well: one peer that gives its parts slowly would keep this validator behind for hours. */
export const ALONE_MS = 60_000;
/** Without a block for so long, though peers are ahead, they have the next one no more. */
export const STUCK_MS = 60_000;
/** The same if only a few are a little ahead: those that are away may have the block. Not for ever, for the set may have shrunk, and these few be a quorum with this one. */
const UNSURE_MS = 300_000;
/** Peers tell their height more often: after so long without a word it is the links that were away, or this process. */
const UNHEARD_MS = 20_000;

/** A snapshot takes the place of the store, whose receipts are served no more. So few blocks as it would be taken for are no loss. */
export const hasHistory = ({ height, bodiesFrom }: { height: number; bodiesFrom: number }, above: number): boolean => height - bodiesFrom >= above;

/** From when to when it was told that it is behind at this height. */
interface Stood {
  height: number;
  since: number;
  until: number;
}

export interface CatchUpHooks {
  height(): number;
  /** It executes every block then, for as long as it gets any. */
  keepsHistory(): boolean;
  /** It is to keep all blocks, and has some. */
  hasBlocksToKeep(): boolean;
  /** More than f peers say that they have its next block. */
  areManyAhead(): boolean;
  known(): KnownSet;
  /** What this validator has cast at least. */
  votes(): number;
  sources(): SnapshotSource[];
  /** An attempt is over: what it has asked of them is not waited for. */
  dropQuestions(): void;
  changed(running: boolean): void;
  refused(source: SnapshotSource, reason: string): void;
  /** The snapshot of this height is beside the store: start again with it. `keptIn`: as `installSnapshot` returns it. */
  installed(height: number, keptIn: string | undefined): void;
  /** It came to nothing; blocks are fetched one by one. */
  failed(reason: string): void;
  fatal(error: unknown): void;
}

export class SnapshotCatchUp {
  #running = false;
  #aloneUntil = 0;
  /** By what peers said last: the first to link may have lied, and never answer. */
  #isNear = false;
  #notBefore = 0;
  /** Since peers were asked last. The first link tells the height, so at a start only one may have been there to ask. */
  #hasNewLink = false;
  #stood: Stood = { height: -1, since: 0, until: 0 };
  /** By many, or by far. */
  #surelyStood = this.#stood;
  readonly #stopped = new AbortController();
  /** Names of those that the running attempt asks, and what ends it. */
  #attempt: { asked: Set<string>; outdated: AbortController } | undefined;
  #work: Promise<void> = Promise.resolve();
  /** Of the snapshot of which parts are kept for the next attempt. */
  #keptHeight = Infinity;

  constructor(
    private readonly options: {
      genesis: Genesis;
      files: { blocks: string; incoming: string };
      /** Blocks behind; 0 = never. */
      above: number;
    },
    private readonly hooks: CatchUpHooks,
  ) {}

  /** Looks at what the last run has left of a snapshot. */
  async open(): Promise<void> {
    const { genesis, files, above } = this.options;
    if (above === 0) await discardIncoming(files.incoming);
    this.#keptHeight = (await IncomingSnapshot.resume(files.incoming, genesis, this.hooks.known()))?.height ?? Infinity;
    this.committed();
  }

  /** After each block: a snapshot that the blocks have overtaken only takes room. */
  committed(): void {
    if (this.#running || this.hooks.height() < this.#keptHeight) return;
    this.#keptHeight = Infinity;
    // At once, or the next attempt might write there meanwhile.
    rmSync(this.options.files.incoming, { recursive: true, force: true });
  }

  /** No blocks are to be fetched meanwhile. */
  get running(): boolean {
    return this.#running && !this.#isNear && performance.now() < this.#aloneUntil;
  }

  /** A peer says that it has this block. True while a snapshot is being fetched instead. */
  learned(height: number): boolean {
    const { above } = this.options;
    const behind = height - this.hooks.height();
    this.#isNear = behind <= above;
    if (this.#running || this.#stopped.signal.aborted || above === 0 || behind <= 0) return this.running;
    this.#stood = this.#extended(this.#stood);
    if (!this.#isNear || this.hooks.areManyAhead()) this.#surelyStood = this.#extended(this.#surelyStood);
    if (!this.#isStuck && (this.#isNear || this.hooks.keepsHistory())) return false;
    if (performance.now() >= this.#notBefore) this.#aloneUntil = performance.now() + ALONE_MS;
    else if (!this.#hasNewLink) return false;
    this.#hasNewLink = false;
    this.#set(true);
    this.#work = this.#run().catch((error: unknown) => this.hooks.fatal(error));
    return this.running;
  }

  /** A peer has a new link. If it is not being asked, the attempt begins anew with it: the first to link may have offered what only it can give. */
  linked(): void {
    this.#hasNewLink = true;
    if (this.#attempt && this.hooks.sources().some(({ name }) => !this.#attempt!.asked.has(name))) this.#attempt.outdated.abort();
  }

  /** Resolves when nothing is written any more. */
  async stop(): Promise<void> {
    this.#stopped.abort();
    this.#attempt?.outdated.abort();
    await this.#work;
  }

  #extended(stood: Stood): Stood {
    const [height, now] = [this.hooks.height(), performance.now()];
    const isAsBefore = height === stood.height && now - stood.until < UNHEARD_MS;
    return { height, since: isAsBefore ? stood.since : now, until: now };
  }

  /** Any snapshot above its own height is of use then, however near. */
  get #isStuck(): boolean {
    const lasted = ({ height, since, until }: Stood): number => (height === this.hooks.height() ? until - since : 0);
    const isStillSure = this.#stood.until - this.#surelyStood.until < UNHEARD_MS;
    return (isStillSure && lasted(this.#surelyStood) >= STUCK_MS) || lasted(this.#stood) >= UNSURE_MS;
  }

  /** A whole snapshot, or why there is none. */
  async #fetch(): Promise<IncomingSnapshot | string> {
    const { genesis, files, above } = this.options;
    const { refused, height, known } = this.hooks;
    const [sources, outdated] = [this.hooks.sources(), new AbortController()];
    this.#attempt = { asked: new Set(sources.map(({ name }) => name)), outdated };
    outdated.signal.addEventListener('abort', () => this.hooks.dropQuestions());
    let why = 'no peer has a whole snapshot that is of use';
    const unfinished = ({ missing, manifest, height: of }: IncomingSnapshot): void => {
      this.#keptHeight = of;
      why = `${missing.size} of ${2 ** manifest.depth} parts of the snapshot of block ${of} did not come, or not in time; the others are kept`;
    };
    const incoming = await fetchSnapshot({ genesis, known: known(), directory: files.incoming, above: height() + (this.#isStuck ? 0 : Math.floor(above / 2)), sources, refused, unfinished, stopped: outdated.signal });
    this.hooks.dropQuestions();
    return incoming ?? (outdated.signal.aborted && !this.#stopped.signal.aborted ? this.#fetch() : why);
  }

  async #run(): Promise<void> {
    const { genesis, files } = this.options;
    const { height, votes, hasBlocksToKeep } = this.hooks;
    // Those who lack its next block lack its own, too.
    const keep = this.#isStuck && hasBlocksToKeep();
    const began = height();
    try {
      const incoming = await this.#fetch();
      if (this.#stopped.signal.aborted) return;
      if (typeof incoming === 'string') return this.#giveUp(incoming);
      this.#keptHeight = incoming.height;
      const isWanted = (): boolean => (keep ? height() === began : height() < incoming.height);
      const installed = isWanted() && (await installSnapshot(files.blocks, genesis, incoming, votes(), { keep, isWanted }));
      if (installed) return this.hooks.installed(incoming.height, installed.keptIn);
      await discardIncoming(files.incoming);
      this.#giveUp(`the blocks came sooner than the snapshot of block ${incoming.height}`);
    } catch (error) {
      if (!(error instanceof NodeError) || error.code !== 'BadSnapshot') throw notStored(error);
      this.#giveUp(error.message);
    }
  }

  #giveUp(reason: string): void {
    this.#notBefore = performance.now() + RETRY_AFTER_MS;
    this.#set(false);
    this.hooks.failed(reason);
  }

  #set(running: boolean): void {
    this.#running = running;
    this.hooks.changed(running);
  }
}
