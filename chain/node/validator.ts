// One validator, put together: storage, links, consensus, mempool, sync and the HTTP API; started and stopped as a whole.
import type { Server } from 'node:http';
import { hostAndPort } from '../../api/listen.js';
import { reasonOf, stackOf } from '../../api/reasonOf.js';
import { VERSION } from '../../api/version.js';
import { bls, blsFallbackReason } from '../../crypto/bls.js';
import { sodium } from '../../crypto/sodium.js';
import { MAX_VALIDATORS } from '../../receipts/chainShapes.js';
import { faulty } from '../../receipts/quorum.js';
import type { ValidatorSet } from '../../receipts/types.js';
import type { VoteRecord } from '../consensus/types.js';
import type { Block } from '../types.js';
import { ApiError } from './api/apiError.js';
import type { ApiContext, NodeStatus } from './api/context.js';
import { receiptBundle } from './api/receiptRoutes.js';
import { apiListener, closeServer, listen } from './api/server.js';
import { CompactBlocks } from './compactBlocks.js';
import { ChainState, type ExecutedBlock } from './chainState.js';
import { homeFiles, type NodeConfig } from './config.js';
import { ConsensusDriver, type ConsensusCore } from './consensusDriver.js';
import { Cosigner } from './cosigner.js';
import { createCore } from './createCore.js';
import { failedLinks } from './failedLinks.js';
import { ForgottenVotes } from './forgottenVotes.js';
import { Gossip } from './gossip.js';
import { stateHalt } from './haltStatement.js';
import { indexIn } from './indexIn.js';
import { Intake } from './intake.js';
import { PeerMesh } from './links/peerMesh.js';
import { startOfRun } from './links/startOfRun.js';
import { levelAnswers, levelQuestions } from './levels/levelLinks.js';
import { logExpired, logOperationFaults, type Logger } from './logger.js';
import { Mempool } from './mempool.js';
import { listenForMetrics, NodeMetrics } from './metrics.js';
import { keyUsedElsewhere, NodeError } from './nodeError.js';
import { nodeStatus } from './nodeStatus.js';
import { othersFaults } from './othersFaults.js';
import { OwnReports } from './ownReports.js';
import { Pace } from './pace.js';
import { PeerDialogue } from './peerDialogue.js';
import { encodePeerMessage, heightBefore } from './peerMessages.js';
import { ProposalMaker } from './proposalMaker.js';
import { QuietWatch } from './quietWatch.js';
import { Roster } from './roster.js';
import type { StateReport } from './stateReport.js';
import { adoptInstalled } from './snapshot/installSnapshot.js';
import { SnapshotService } from './snapshot/snapshotService.js';
import { disk, makeDirectory } from './storage/durableFile.js';
import { acquireExclusiveLock, type ExclusiveLock } from './storage/exclusiveLock.js';
import { MempoolLog } from './storage/mempoolLog.js';
import { VoteLog } from './storage/voteLog.js';
import { BlockSync } from './sync/blockSync.js';
import { ToldCondition } from './toldCondition.js';
import { watchWithholding } from './watchWithholding.js';
import { Withholding } from './withholding.js';

/** Blocks. Version 0.1.0 knows a height only when told: to it the others would seem to fall behind, and the rollout that asks it would wait. */
const TOLD_EVERY = 32;
/** The core's names for links: no index of any set, for those move when the set changes. */
const FIRST_LINK = MAX_VALIDATORS;

export interface ValidatorHooks {
  logger: Logger;
  report: (report: StateReport) => void;
  /** It cannot go on; it has not been stopped yet. */
  fatal: (error: NodeError) => void;
  /** It is to be stopped, and one like it started on the same home. */
  restart: () => void;
}

export class Validator {
  readonly #pool = new Mempool();
  readonly #pace = new Pace(this.#pool, { work: () => this.#driver.work(), accepted: ({ id }) => this.#accepted(id) });
  readonly #listeners = new Set<(height: number) => void>();
  readonly metrics = new NodeMetrics(() => this.status(), () => ({ folder: this.config.home, from: this.#chain.store.bodiesFrom }), () => this.#chain);
  readonly #dropped = (id: string, reason: string): void => void this.hooks.logger.warn('a waiting transaction was dropped', { id, reason });
  readonly #roster: Roster;
  readonly #condition: ToldCondition;
  #chain!: ChainState;
  #mesh!: PeerMesh;
  #sync!: BlockSync;
  #snapshots!: SnapshotService;
  #core!: ConsensusCore;
  #driver!: ConsensusDriver;
  #forgotten!: ForgottenVotes<Block>;
  #intake!: Intake;
  #mempoolLog!: MempoolLog;
  #gossip!: Gossip;
  #compact!: CompactBlocks;
  readonly #withholding = new Withholding((id) => this.#pool.get(id) !== undefined);
  #reports!: OwnReports;
  #cosigner!: Cosigner;
  #logs: { close(): Promise<void> }[] = [];
  #lock: ExclusiveLock | undefined;
  #servers: Server[] = [];
  readonly #watch = new QuietWatch(() => this.#quiet());
  #member = false;
  #failed = false;

  constructor(
    readonly config: NodeConfig,
    private readonly hooks: ValidatorHooks,
  ) {
    this.#roster = new Roster(config.keys.ed25519.publicKey, config.peers);
    this.#condition = new ToldCondition(hooks.logger, hooks.report);
  }

  /** Throws NodeError; nothing keeps running then. */
  async start(): Promise<void> {
    try {
      await this.#open();
      await this.#connect();
    } catch (error) {
      await this.stop();
      throw error;
    }
    const { api, metrics, peer } = this.config;
    const text = `${this.config.name} of chain "${this.config.genesis.chainId}" at height ${this.#chain.height}: API ${hostAndPort(api)}, metrics ${hostAndPort(metrics)}, peers ${hostAndPort(peer)}`;
    this.hooks.logger.info('listening', { height: this.#chain.height, api, metrics, peer, bls: bls.name, ...(blsFallbackReason ? { blsFallbackReason } : {}), libsodium: sodium !== undefined, fileLock: this.#lock?.fileLock, version: VERSION });
    this.#condition.report({ state: 'listening', text });
    this.#watch.start();
  }

  async stop(): Promise<void> {
    this.#watch.stop();
    await Promise.all(this.#servers.map(closeServer));
    this.#pace.stop();
    this.#gossip?.stop();
    this.#compact?.stop();
    this.#sync?.stop();
    this.#driver?.stop();
    await this.#mesh?.stop().catch(() => undefined);
    await this.#snapshots?.stop();
    await this.#chain?.exclusive(async () => undefined);
    for (const log of this.#logs) await log.close();
    await this.#chain?.store.close();
    await this.#lock?.release();
  }

  async #open(): Promise<void> {
    const { home, keys, genesis, changes } = this.config;
    const files = homeFiles(home);
    await makeDirectory(disk, files.data);
    this.#lock = await acquireExclusiveLock(files.data, keys.ed25519.publicKey);
    if (await adoptInstalled(files.blocks, files.incoming)) this.hooks.logger.info('the chain begins with a snapshot here');
    await makeDirectory(disk, files.blocks);
    this.#chain = await ChainState.open(files.blocks, genesis, changes);
    this.#cosigner = new Cosigner({ chainId: genesis.chainId, ed25519: keys.ed25519 }, this.#chain.header, (cosignature) => this.#reports.misfit(cosignature), (height, publicKey) => this.#reports.levels.cosigned(height, publicKey));
    const votes = await VoteLog.open<VoteRecord<Block>>(files.votes, { known: this.#chain.store.votes });
    this.#logs.push(votes);
    if (this.#chain.height + 1 < votes.since) this.hooks.logger.warn('this node only follows until it is where it has voted before', { code: 'VotesForgotten', height: votes.since });
    this.#forgotten = new ForgottenVotes({ chainId: genesis.chainId, publicKey: keys.ed25519.publicKey }, votes, this.hooks);
    const mempool = await MempoolLog.open(files.mempool);
    this.#mempoolLog = mempool.log;
    this.#logs.push(mempool.log);
    this.#roster.update(this.#chain.sets, this.#chain.height + 1);
    const self = () => indexIn(this.#set, keys.ed25519.publicKey);
    this.#member = self() !== null;
    this.#intake = new Intake(this.#chain, this.#pool, mempool.log, { index: self, privateKey: keys.ed25519.privateKey }, {
      added: () => this.#pace.added(),
      accepted: (entry) => (entry.unhurried && entry.sender === keys.ed25519.publicKey ? this.#gossip.share(entry.raw) : this.#pace.accepted(entry)),
      refused: (raw, code) => this.#reports.refused(raw, code),
    });
    const waiting = await this.#intake.restore(mempool.found);
    if (waiting > 0) this.hooks.logger.info('transactions of the last run wait again', { waiting });
    this.#reports = await OwnReports.open(files.evidence, this.#chain, keys.ed25519, {
      rank: self,
      submit: (raw) => this.#intake.submit([raw]),
      ...levelQuestions((publicKey, message) => this.#mesh.send(this.#roster.numberOf(publicKey)!, 'bulk', message)),
      warn: (message, code, reason) => this.hooks.logger.warn(message, { code, reason }),
      fatal: (error) => this.#fatal(error),
    });
    this.#logs.push(this.#reports.log);
    const maker = new ProposalMaker(this.#chain, this.#pool, () => self()!, {
      dropped: this.#dropped,
      failed: (reason) => this.hooks.logger.error('the proposal could not be executed; a shorter one is made', { code: 'ProposalFailed', reason }),
    });
    this.#core = createCore(this.config, votes.from(this.#chain.height + 1), (raw) => this.#chain.reader.leafOf(raw));
    this.#driver = new ConsensusDriver(this.#chain, this.#core, votes, maker, this.#driverHooks());
  }

  #driverHooks(): ConstructorParameters<typeof ConsensusDriver>[4] {
    const selfIn = (set: ValidatorSet) => indexIn(set, this.config.keys.ed25519.publicKey);
    return {
      selfIn,
      mayVote: async (height) => {
        const { set } = this.#chain.setAt(height);
        return !this.#chain.isBeforeTrustedSet && (await this.#sync.others.mayVote(height, set, () => this.#roster.others(set))) && this.#forgotten.mayVote(height, selfIn(set)!);
      },
      isGone: (index) => this.#mesh.isGone(this.#roster.numberIn(this.#set, index) ?? -1),
      encode: (message) => this.#compact.encode(message),
      broadcast: (channel, message) => this.#mesh.broadcast(channel, message),
      send: (index, channel, message) => void this.#mesh.send(this.#roster.numberIn(this.#set, index) ?? -1, channel, message),
      behind: (from, height) => (from < FIRST_LINK ? this.#sync.awaited(this.#roster.numberIn(this.#set, from)!, height) : this.#sync.hinted(from - FIRST_LINK, height)),
      hasWork: () => this.#pace.hasWork(),
      committed: (...committed) => this.#committed(...committed),
      proposed: (digest) => this.#reports.levels.proposed(digest),
      ...othersFaults(this.hooks.logger, this.metrics, this.#reports, () => this.#set),
      failed: (error) => this.#messageFailed(error),
      fatal: (error) => this.#fatal(error),
    };
  }

  #messageFailed(error: unknown): void {
    this.hooks.logger.warn('a message of another validator could not be dealt with or answered', { code: 'MessageFailed', reason: reasonOf(error) });
  }

  async #connect(): Promise<void> {
    const { genesis, keys, peer, api, metrics } = this.config;
    this.#snapshots = new SnapshotService(this.#chain, this.config, {
      logger: this.hooks.logger,
      votes: () => this.#chain.store.votes,
      areManyAhead: () => this.#sync.areAhead(),
      changed: (fetching) => this.#reportSync(fetching),
      fatal: (error) => this.#fatal(error),
      peers: () => this.#mesh.states().flatMap(({ index, connected }) => (connected ? [{ number: index, name: this.#roster.nameOf(index) }] : [])),
      ask: {
        manifest: (to) => this.#mesh.send(to, 'bulk', encodePeerMessage('getSnapshot', {})),
        part: (to, asked) => this.#mesh.send(to, 'bulk', encodePeerMessage('getPart', asked)),
      },
      restart: () => this.hooks.restart(),
    });
    await this.#snapshots.open();
    const dialogue = new PeerDialogue(this.#chain.store, this.#snapshots.files, {
      consensus: (from, message) => {
        const height = heightBefore(message);
        if (height > (this.#sync.heightOf(from) ?? 0)) this.#learned(from, height);
        this.#driver.message(FIRST_LINK + from, message);
      },
      yourVotes: (votes) => this.#forgotten.shown(votes, this.#chain.height + 1),
      compact: (from, message, leaves) => (this.#sync.isFarBehind ? undefined : this.#compact.received(from, message, leaves)),
      getBodies: (from, leaves) => this.#compact.answer(from, leaves),
      bodies: (from, transactions) => this.#compact.bodies(from, transactions),
      announce: (from, ids) => this.#announced(from, ids),
      wanted: (from, ids) => this.#gossip.wanted(from, ids),
      transactions: (from, transactions) => void this.#intake.gossiped(from, transactions).catch((error: unknown) => this.#intakeFailed(error)),
      status: (from, height) => this.#learned(from, height),
      reminder: (from, height) => this.#driver.reminded(height, (set) => this.#roster.indexIn(set, from) >= 0),
      snapshot: (from, manifest) => this.#snapshots.peers.manifest(from, manifest),
      part: (from, height, index, records) => this.#snapshots.peers.part(from, height, index, records),
      failed: (error) => this.#messageFailed(error),
      blocks: (from, blocks) => void this.#sync.received(from, blocks).catch((error: unknown) => this.#fatal(error)),
      cosignature: (from, cosignature) => {
        this.#learned(from, cosignature.height);
        if (!this.#cosigner.received(cosignature, from)) this.hooks.logger.warn('a cosignature of the receipt log does not fit', { code: 'BadCosignature', peer: this.#roster.nameOf(from), height: cosignature.height });
      },
      receiptOf: (id) => receiptBundle(this.#apiContext(), id),
      ...levelAnswers(genesis, () => this.#reports.levels, (from) => this.#roster.keyOf(from)),
      answer: (to, message) => void this.#mesh.send(to, 'bulk', message),
      malformed: (from, reason) => this.hooks.logger.warn('a malformed message was ignored', { code: 'Malformed', peer: this.#roster.nameOf(from), reason }),
    });
    this.#sync = new BlockSync({
      isPaused: () => this.#snapshots.fetching,
      height: () => this.#chain.height,
      faulty: () => faulty(this.#set.validators.length),
      request: (to, from, limit) => !this.#snapshots.fetching && this.#mesh.send(to, 'bulk', encodePeerMessage('getBlocks', { from, limit })),
      arrived: (from) => this.#mesh.bytesSoFar(from, 'bulk'),
      apply: (block) => this.#driver.applySynced(() => this.#chain.checkFinal(block), block.header.height, block.certificate),
      changed: (syncing) => this.#reportSync(syncing),
      refused: (from, reason) => this.hooks.logger.warn('blocks of a validator were refused', { code: 'SyncRefused', peer: this.#roster.nameOf(from), reason }),
    });
    this.#mesh = new PeerMesh(
      { chainId: genesis.chainId, keys, listen: peer, members: this.#roster.members, startedAt: await startOfRun(homeFiles(this.config.home).started) },
      {
        connected: (from) => this.#peerCame(from),
        disconnected: (from, reason) => {
          this.hooks.logger.info('a validator is gone', { peer: this.#roster.nameOf(from), reason: reason.message });
          this.#sync.disconnected(from);
          this.#reports.levels.gone(this.#roster.keyOf(from));
          this.#compact.gone(from);
          this.#driver.skipAbsentProposer();
        },
        message: (from, _channel, message) => dialogue.received(from, message),
        keyUsedElsewhere: (from, startedAt) => this.#fatal(keyUsedElsewhere(`${this.#roster.nameOf(from)} has a link with a process started at ${new Date(startedAt).toISOString()} that holds this validator's key`)),
        ...failedLinks(this.hooks.logger, this.metrics, (to) => this.#roster.nameOf(to)),
      },
    );
    this.#compact = new CompactBlocks(this.#pool, (raw) => this.#chain.reader.leafOf(raw), {
      complete: (from, message) => this.#driver.message(FIRST_LINK + from, message),
      send: (to, message) => void this.#mesh.send(to, 'blocks', message),
    }, genesis.consensus);
    this.#gossip = new Gossip({
      proposers: () => [this.#chain.height + 1, this.#chain.height + 2].flatMap((height) => this.#roster.otherProposer(this.#chain.setAt(height).set, height) ?? []),
      others: () => this.#roster.others(this.#set),
      waiting: (id) => this.#pool.get(id),
      isKnown: (id) => this.#pool.get(id) !== undefined || this.#chain.isKnown(id),
      send: (to, message) => void this.#mesh.send(to, 'bulk', message),
    });
    // The core knows its height before anybody can send it anything.
    this.#driver.start();
    this.#servers.push(await listen(apiListener(this.#apiContext()), { ...api, flag: '--api-port' }));
    this.#servers.push(await listenForMetrics(this.metrics, () => this.status(), metrics));
    await this.#mesh.start();
  }

  #accepted(id: string): void {
    this.#gossip.add(id);
    this.#withholding.acknowledged(id, this.config.name, this.#chain.height);
  }

  #announced(from: number, ids: string[]): void {
    if (!this.#sync.isFarBehind) this.#gossip.announced(from, ids);
    const address = this.#set.validators[this.#roster.indexIn(this.#set, from)]?.address;
    if (address !== undefined) for (const id of ids) this.#withholding.acknowledged(id, address, this.#chain.height, this.#sync.heightOf(from));
  }

  #peerCame(from: number): void {
    this.hooks.logger.info('a validator is connected', { peer: this.#roster.nameOf(from) });
    const index = this.#roster.indexIn(this.#set, from);
    const votes = this.#core.votesOf(index);
    // Before anything that tells it this validator's height, after which it may vote.
    if (votes.length > 0) this.#mesh.send(from, 'votes', encodePeerMessage('yourVotes', { votes }));
    this.#mesh.send(from, 'bulk', encodePeerMessage('status', { height: this.#chain.height }));
    this.#gossip.greet(from, this.#pool.own().map(({ id }) => id));
    this.#snapshots.linked(from);
    if (index >= 0) this.#driver.peerConnected(index);
  }

  /** That decides the next block. */
  get #set(): ValidatorSet {
    return this.#chain.setAt(this.#chain.height + 1).set;
  }

  /** After each block: who may link, and who is no member any more, follows from the sets. */
  #followSets(): void {
    if (this.#chain.sets.length === 1) return;
    this.#roster.update(this.#chain.sets, this.#chain.height + 1);
    this.#mesh?.update(this.#roster.members);
    const member = indexIn(this.#set, this.config.keys.ed25519.publicKey) !== null;
    if (member !== this.#member) this.hooks.logger.info(member ? 'this node votes from now on' : 'this node only follows from now on', { height: this.#chain.height + 1, validators: this.#set.validators.length });
    this.#member = member;
    if (!member && !this.#sync.syncing) this.#gossip.handOver(this.#intake.stillTaken(this.#dropped));
  }

  #apiContext(): ApiContext {
    return {
      genesis: this.config.genesis,
      keys: this.config.keys,
      version: VERSION,
      store: this.#chain.store,
      snapshots: this.#snapshots.files,
      sets: () => this.#chain.sets,
      head: () => this.#chain.shownHead,
      status: () => this.status(),
      haltStatement: () => stateHalt(this.status(), this.#set, this.config.keys.ed25519, Date.now()),
      checkpoint: () => this.#cosigner.note,
      submit: async (transactions) => {
        const done = this.metrics.acknowledgeLatency.startTimer();
        const answer = await this.#intake.submit(transactions).catch((error: unknown) => {
          this.#intakeFailed(error);
          throw error;
        });
        done();
        for (const { code } of answer.refusals) this.metrics.refusals.inc({ code });
        return answer;
      },
      onCommit: (listener) => {
        this.#listeners.add(listener);
        return () => this.#listeners.delete(listener);
      },
      report: (error, request) => this.hooks.logger.error('a request failed', { code: 'Internal', request, error: stackOf(error) }),
    };
  }

  #committed(executed: ExecutedBlock, seconds: number | undefined, isPast: boolean): void {
    const { block, execution } = executed;
    const { height } = block.header;
    for (const { transactionId } of execution.results) this.#pool.remove(transactionId);
    logExpired(this.hooks.logger, this.config.keys.ed25519.publicKey, height, this.#pool.expire(height + 1));
    if (block.transactions.length > 0) this.#pace.blockFinal();
    watchWithholding(this.#withholding, this.#chain, executed, { logger: this.hooks.logger, metrics: this.metrics, syncing: this.#sync.syncing });
    logOperationFaults(this.hooks.logger, execution.faults);
    // Before the cosigner takes what others sent of this block already: it asks when the block was durable.
    this.#reports.committed(executed, isPast);
    const cosignature = !this.#chain.isBeforeTrustedSet && this.#cosigner.committed(block.header, this.#chain.setAt(height).set, execution.statements);
    if (cosignature) this.#mesh.broadcast('bulk', encodePeerMessage('cosignature', cosignature));
    if (height % TOLD_EVERY === 0) this.#tellHeight();
    this.#watch.blockFinal();
    this.#followSets();
    this.#snapshots.committed(isPast);
    if (!this.#sync.syncing) this.#condition.runs(height);
    if (seconds !== undefined) this.metrics.blockLatency.observe(seconds);
    this.metrics.blockTransactions.observe(block.transactions.length);
    if (this.hooks.logger.isDebugEnabled()) this.hooks.logger.debug('a block is final', { height, transactions: block.transactions.length, ms: seconds === undefined ? undefined : Math.round(seconds * 1_000) });
    for (const listener of this.#listeners) listener(height);
    this.#mempoolLog.prune(() => this.#pool.own().map(({ raw }) => raw)).catch((error: unknown) => this.#fatal(error));
  }

  #reportSync(syncing: boolean): void {
    if (syncing) this.#condition.report({ state: 'syncing', text: `catching up from block ${this.#chain.height}` });
    else if (this.#chain.height > 0) this.#condition.runs(this.#chain.height);
  }

  /** Another validator says that it has this block. */
  #learned(from: number, height: number): void {
    this.#sync.said(from, height);
    // While a snapshot is fetched no blocks are, so it takes more than the word of f.
    if (!this.#snapshots.behind(this.#sync.heightSaidBy(faulty(this.#set.validators.length) + 1))) this.#sync.learned(from, height);
  }

  /** Once a second, where no block came lately: tell the others the height, and look whether the chain stands still. Else votes and cosignatures tell it. */
  #quiet(): void {
    this.#tellHeight();
    const { halted } = this.status();
    if (halted) this.#condition.halted(halted, this.#chain.height);
  }

  #tellHeight(): void {
    this.#mesh.broadcast('bulk', encodePeerMessage('status', { height: this.#chain.height }));
  }

  status(): NodeStatus {
    const { genesis, keys, name } = this.config;
    return nodeStatus({
      genesis,
      set: this.#set,
      self: { key: keys.ed25519.publicKey, name },
      header: this.#chain.header,
      core: this.#core,
      peers: this.#mesh.states().map((state) => ({ ...state, index: this.#roster.indexIn(this.#set, state.index) })).filter(({ index }) => index >= 0), // prettier-ignore
      heightOf: (index) => this.#sync.heightOf(this.#roster.numberIn(this.#set, index)!),
      syncing: this.#sync.syncing || this.#snapshots.fetching || this.#chain.isBeforeTrustedSet,
      progress: this.#watch.progress,
      mempool: { size: this.#pool.size, bytes: this.#pool.bytes },
      withheld: this.#withholding.report(),
    });
  }

  /** What somebody sent is no reason to stop, whatever it does here; a log that cannot be written is. */
  #intakeFailed(error: unknown): void {
    if (error instanceof NodeError) this.#fatal(error);
    else if (!(error instanceof ApiError)) this.hooks.logger.error('transactions could not be looked at', { code: 'IntakeFault', error: stackOf(error) });
  }

  #fatal(error: unknown): void {
    if (this.#failed) return;
    this.#failed = true;
    const known = error instanceof NodeError ? error : new NodeError('Unexpected', `unexpected: ${reasonOf(error)}`, { cause: error });
    this.hooks.logger.error('the validator stops', { code: known.code, reason: known.message, stack: error instanceof Error ? error.stack : undefined });
    this.hooks.fatal(known);
  }
}
