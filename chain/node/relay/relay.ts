// A relay: follows the chain over the validators' HTTP API, checks and executes every block itself, and serves reads; it has no key, no vote, and promises nothing.
import { setMaxListeners } from 'node:events';
import { existsSync } from 'node:fs';
import type { Server } from 'node:http';
import { setTimeout as sleep } from 'node:timers/promises';
import { settlesWithin } from '../../../api/settlesWithin.js';
import { hostAndPort } from '../../../api/listen.js';
import { stackOf } from '../../../api/reasonOf.js';
import { VERSION } from '../../../api/version.js';
import { generateEd25519 } from '../../../crypto/ed25519.js';
import { utf8 } from '../../../crypto/encoding.js';
import { sha256Hex } from '../../../crypto/hash.js';
import { verifyCertificates } from '../../../receipts/certificates.js';
import { faulty } from '../../../receipts/quorum.js';
import type { SetStep } from '../../../receipts/types.js';
import { SMALL, statusAnswer } from '../../client/answers.js';
import { charactersOf } from '../../client/blockEvents.js';
import { BlockSources } from '../../client/blockSources.js';
import { ChainError } from '../../client/chainError.js';
import { EndpointPool, type Endpoint } from '../../client/endpointPool.js';
import { followEvents } from '../../client/eventStream.js';
import { DEFAULT_TIMING } from '../../client/timing.js';
import { TransportError } from '../../client/transport.js';
import { genesisHash } from '../../ledger/genesis.js';
import type { FinalisedBlock, Genesis } from '../../types.js';
import type { ApiContext, NodeStatus } from '../api/context.js';
import { apiListener, closeServer, listen } from '../api/server.js';
import { ChainState } from '../chainState.js';
import { DEFAULT_KEEP, homeFiles, type Address } from '../config.js';
import { patienceMs } from '../haltWatch.js';
import type { Logger } from '../logger.js';
import { listenForMetrics, NodeMetrics } from '../metrics.js';
import { Moment } from '../moment.js';
import { NodeError } from '../nodeError.js';
import { nodeStatus } from '../nodeStatus.js';
import { fetchSnapshot, type FetchOptions } from '../snapshot/fetchSnapshot.js';
import { httpSources } from '../snapshot/httpSources.js';
import { ALONE_MS, hasHistory, STUCK_MS } from '../snapshot/snapshotCatchUp.js';
import { discardIncoming } from '../snapshot/incomingSnapshot.js';
import { adoptInstalled, installSnapshot, notStored, warnOfFormer } from '../snapshot/installSnapshot.js';
import { SnapshotFiles } from '../snapshot/snapshotFiles.js';
import { disk, makeDirectory, replaceFile } from '../storage/durableFile.js';
import { acquireExclusiveLock, type ExclusiveLock } from '../storage/exclusiveLock.js';
import { forwardSigned, type Forwarding } from './forwardSigned.js';
import { isUpToDate, keepingUp, type Look } from './keepingUp.js';

/** What it serves at rest is so much older than what the validators have, by blocks that change nothing but who was heard when. */
const HOLD_MS = 9_000;
/** For the blocks of a checkpoint that it is to pass on, or of a history. */
const REACH_MS = 1_000;
/** Why a stream is left although nothing is wrong with it. */
const ASK_ANEW = 'it is asked for in another way';
/** Between two tries while no validator answers; each leaves a line in the log. */
const LONGEST_PAUSE_MS = 1_000;
const DROPPED = 'it has dropped the next block; if this goes on, add an archive node to --from, or a validator and let --snapshot-sync-above take its snapshot';
/** Where a fetch is cut short although some tell their height. Once it has executed blocks for a minute, it has a history and takes none. */
const SNAPSHOT_TRIES = 3;

export interface RelayConfig {
  genesis: Genesis;
  /** Of the validator set since the genesis, from a source that is trusted like it. */
  changes?: readonly SetStep[];
  /** Holds the chain as a validator's home directory does. */
  dataDir: string;
  name: string;
  /** HTTP APIs of validators or other relays: followed one at a time, none of them believed. */
  from: string[];
  api: Address;
  metrics: Address;
  /** Further behind than so many blocks, it begins with a snapshot; 0 = never. */
  snapshotSyncAbove?: number;
}
export interface RelayHooks {
  logger: Logger;
  listening(text: string): void;
  /** It cannot go on; it has not been stopped yet. */
  fatal(error: NodeError): void;
  /** It is to be stopped, and one like it started on the same directory. */
  restart(): void;
}

export class Relay {
  readonly #pool: EndpointPool;
  readonly #metrics = new NodeMetrics(() => this.status(), () => ({ folder: this.config.dataDir, from: this.#chain.store.bodiesFrom }));
  readonly #listeners = new Set<(height: number) => void>();
  readonly #stopped = new AbortController();
  /** Only for its lock and its status: it signs nothing. */
  readonly #identity = generateEd25519();
  #chain!: ChainState;
  #lock: ExclusiveLock | undefined;
  #servers: Server[] = [];
  #running: Promise<unknown> = Promise.resolve();
  #current: { abort: AbortController; holdMs: number } | undefined;
  #progress = new Moment();
  /** Height of the others when it began to follow them: until it is there, what it serves is old. */
  #aim: number | undefined;
  #isBehind = false;
  #isUpToDate = true;
  /** Of one that it has just taken: by the time it had the next, there might be a newer one again. */
  #isFromSnapshot = false;
  /** Since when it is told that the block after this height was dropped. */
  #stood = { height: -1, since: 0 };

  constructor(
    private readonly config: RelayConfig,
    private readonly hooks: RelayHooks,
  ) {
    this.#pool = new EndpointPool(config.from, DEFAULT_TIMING);
    // All are asked at once, and Node.js warns of more than ten.
    setMaxListeners(0, this.#stopped.signal);
  }

  /** Throws NodeError; nothing keeps running then. */
  async start(): Promise<void> {
    const { genesis, changes, dataDir, api, metrics, name } = this.config;
    try {
      const files = homeFiles(dataDir);
      await makeDirectory(disk, files.data);
      this.#lock = await acquireExclusiveLock(files.data, this.#identity.publicKey);
      this.#isFromSnapshot = await adoptInstalled(files.blocks, files.incoming);
      if (this.config.snapshotSyncAbove === 0) await discardIncoming(files.incoming);
      await makeDirectory(disk, files.blocks);
      this.#chain = await ChainState.open(files.blocks, genesis, changes);
      // For export and replay; only now is it known to be that of the chain here.
      if (!existsSync(files.genesis)) await replaceFile(disk, files.genesis, utf8(`${JSON.stringify(genesis, null, 2)}\n`), 0o644);
      const listener = apiListener(this.#context(), (own, held) => forwardSigned(this.#forwarding(), own, held));
      this.#servers.push(await listen(listener, { ...api, flag: '--api-port' }));
      this.#servers.push(await listenForMetrics(this.#metrics, () => this.status(), metrics));
    } catch (error) {
      await this.stop();
      throw error;
    }
    this.#running = Promise.all([this.#run(), this.#watchPace()]);
    this.hooks.listening(`relay ${name} of chain "${genesis.chainId}" at height ${this.#chain.height}: API ${hostAndPort(api)}, metrics ${hostAndPort(metrics)}, following ${this.config.from.join(', ')}`);
  }

  /** Far behind and with little of its own, it takes a snapshot of the validators instead. True when there is one. Rejects with TransportError while nobody answers. */
  async #beginsWithSnapshot(): Promise<boolean> {
    const { dataDir, snapshotSyncAbove = DEFAULT_KEEP.snapshotSyncAbove } = this.config;
    if (this.#isFromSnapshot || hasHistory(this.#chain.store, snapshotSyncAbove)) return false;
    const { incoming } = homeFiles(dataDir);
    const above = this.#chain.height + snapshotSyncAbove;
    // The set may have grown since the last one that is known here.
    const alone = { fewerThan: Math.min(Math.max(2, this.#enough), this.#pool.endpoints.length), until: performance.now() + ALONE_MS };
    for (let tries = 1; snapshotSyncAbove > 0 && (await this.#heightOfOthers()).highest > above; tries++) {
      let silent = 0;
      if (await this.#install(above, { alone, unanswered: () => (silent += 1) })) return true;
      const wasCutShort = existsSync(incoming) || silent === this.#pool.endpoints.length;
      if (!wasCutShort || tries === SNAPSHOT_TRIES) {
        this.hooks.logger.warn('nobody gives a newer snapshot; executing the blocks instead', { code: 'NoSnapshot', height: this.#chain.height });
        break;
      }
      await sleep(LONGEST_PAUSE_MS, undefined, { signal: this.#stopped.signal });
    }
    await discardIncoming(incoming);
    return false;
  }

  /** A snapshot of a greater height, to be used when the chain is opened next. False when there is none, or it is to execute every block. */
  async #install(above: number, { keep = false, ...patience }: Pick<FetchOptions, 'alone' | 'unanswered'> & { keep?: boolean }): Promise<boolean> {
    const { genesis, dataDir, snapshotSyncAbove } = this.config;
    if (snapshotSyncAbove === 0) return false;
    const { blocks, incoming } = homeFiles(dataDir);
    const fail = (error: unknown): never => {
      throw notStored(error);
    };
    const found = await fetchSnapshot({
      genesis,
      known: this.#chain.knownSet,
      directory: incoming,
      above,
      ...patience,
      sources: httpSources(this.#pool.endpoints, { signal: this.#stopped.signal }),
      refused: ({ name }, reason) => this.hooks.logger.warn('a snapshot was refused', { code: 'SnapshotRefused', endpoint: name, reason }),
      stopped: this.#stopped.signal,
    }).catch(fail);
    if (!found) return false;
    const { bodiesFrom, height } = this.#chain.store;
    const installed = await installSnapshot(blocks, genesis, found, 0, { keep: keep && height >= bodiesFrom }).catch(fail);
    this.hooks.logger.info('a snapshot was verified; going on from there', { height: found.height });
    warnOfFormer(this.hooks.logger, this.#chain.store, installed?.keptIn);
    return true;
  }

  /** Enough say that the next block was dropped. With a history to lose, it goes on asking for a while: one that has the block may only be starting again. */
  #givesUpOnNext(): boolean {
    const { height, store } = this.#chain;
    if (height !== this.#stood.height) this.#stood = { height, since: performance.now() };
    return !hasHistory(store, this.config.snapshotSyncAbove ?? DEFAULT_KEEP.snapshotSyncAbove) || performance.now() - this.#stood.since >= STUCK_MS;
  }

  async stop(): Promise<void> {
    this.#stopped.abort();
    this.#current?.abort.abort();
    await Promise.all(this.#servers.map(closeServer));
    await this.#running;
    this.#pool.close();
    await this.#chain?.store.close();
    await this.#lock?.release();
  }

  /** Once it has started. */
  get chain(): Pick<ChainState, 'header' | 'sets'> {
    return this.#chain;
  }

  status(): NodeStatus {
    const { genesis, name } = this.config;
    const { header } = this.#chain;
    const status = nodeStatus({
      genesis,
      set: this.#chain.setAt(header.height + 1).set,
      self: { key: this.#identity.publicKey, name },
      header,
      core: { round: 0 },
      peers: [],
      heightOf: () => undefined,
      syncing: this.#aim === undefined || header.height < this.#aim || this.#isBehind || this.#chain.isBeforeTrustedSet,
      progress: this.#progress,
      holdMs: this.#current?.holdMs,
      mempool: { size: 0, bytes: 0 },
      withheld: { count: 0, oldest: [] },
    });
    return { ...status, upToDate: this.#isUpToDate };
  }

  /** A chain that was made anew may have the name of this one. Not fatal: the source may lie, and what is here can still be exported. */
  async #mustHaveSameGenesis({ transport }: Endpoint): Promise<void> {
    const { genesis, dataDir } = this.config;
    const { status, body } = await transport.request({ path: '/v1/genesis', timeoutMs: DEFAULT_TIMING.requestMs, signal: this.#stopped.signal });
    if (status !== 200 || genesisHash(body as Genesis) === genesisHash(genesis)) return;
    const cure = 'if the chain was made anew, export the former one and begin on an empty directory or volume (docs/operations/README.md#uninstall)';
    throw new ChainError('BadConfiguration', `it has another genesis than the chain in ${dataDir}; ${cure}`);
  }

  /** Not of those that are catching up themselves. Rejects with TransportError when no other answers. */
  async #heightOfOthers(): Promise<Omit<Look, 'own'> & { areMany: boolean; areLevel: boolean }> {
    const ask = async ({ transport }: Endpoint) => statusAnswer((await transport.request({ path: '/v1/status', timeoutMs: DEFAULT_TIMING.requestMs, most: SMALL, signal: this.#stopped.signal })).body, 'status');
    const answers = (await Promise.allSettled(this.#pool.endpoints.map(ask))).flatMap((answer) => (answer.status === 'fulfilled' && !answer.value.syncing ? answer.value : []));
    const heights = answers.map(({ height }) => height);
    if (heights.length === 0) throw new TransportError('Unreachable', 'none of the validators is in sync and says how high it is');
    // Then the faulty ones can neither raise nor lower what is sure.
    const areMany = heights.length >= Math.min(2 * this.#enough - 1, this.#pool.endpoints.length);
    const areLevel = isUpToDate(this.#chain.height, answers, this.#enough);
    return { areMany, areLevel, sure: heights.toSorted((a, b) => b - a)[Math.min(this.#enough, heights.length) - 1]!, highest: Math.max(...heights) };
  }

  async #run(): Promise<void> {
    const sources = new BlockSources(this.#pool);
    let sayPruned = 0;
    let pauseMs = DEFAULT_TIMING.retryMs;
    while (!this.#stopped.signal.aborted) {
      const endpoint = sources.next(performance.now());
      const before = this.#chain.height;
      try {
        if (this.#aim === undefined) await this.#mustHaveSameGenesis(endpoint);
        if (await this.#tookSnapshot(sayPruned)) return this.hooks.restart();
        this.#aim ??= (await this.#heightOfOthers()).sure;
        await this.#follow(endpoint);
        sayPruned = 0;
        pauseMs = DEFAULT_TIMING.retryMs;
      } catch (error) {
        if (this.#stopped.signal.aborted) return;
        sayPruned = sources.failed(endpoint, this.#chain.height + 1, error);
        if (error instanceof NodeError && error.code !== 'BadBlock') return this.hooks.fatal(error);
        const { code = 'Unverified', message } = error as Error & { code?: string };
        this.hooks.logger.warn('leaving a validator', { code, endpoint: endpoint.url, height: this.#chain.height, fault: code === 'Gone' ? DROPPED : message });
        if (error instanceof TransportError) endpoint.failed(performance.now());
        else endpoint.lied(performance.now());
        pauseMs = this.#chain.height > before ? DEFAULT_TIMING.retryMs : Math.min(LONGEST_PAUSE_MS, 2 * pauseMs);
      }
      await sleep(pauseMs, undefined, { signal: this.#stopped.signal }).catch(() => undefined);
    }
  }

  /** `sayPruned`: how many have dropped the next block. */
  async #tookSnapshot(sayPruned: number): Promise<boolean> {
    if (this.#aim === undefined) return this.#beginsWithSnapshot();
    return sayPruned >= this.#enough && this.#givesUpOnNext() && this.#install(this.#chain.height, { keep: true });
  }

  /** Leaves a source that gives too few blocks. The others are asked only while the last block here is old, or short of the aim. */
  async #watchPace(): Promise<void> {
    const everyMs = patienceMs(this.config.genesis.consensus.blockTimeMs) + HOLD_MS;
    let before: Look | undefined;
    while (await sleep(everyMs, true, { signal: this.#stopped.signal }).catch(() => false)) {
      const isShort = this.#chain.height < (this.#aim ?? 0);
      const asks = isShort || Math.max(Date.now() - this.#chain.header.timestamp, this.#progress.agoMs) > everyMs;
      const others = asks ? await this.#heightOfOthers().catch(() => undefined) : undefined;
      this.#isUpToDate = !asks || others?.areLevel === true;
      // At the start, one that lies may have been the only one to answer.
      if (isShort && others?.areMany) this.#aim = Math.min(this.#aim!, others.sure);
      const now = others && { own: this.#chain.height, ...others };
      const { isBehind, isSlow } = keepingUp(before, now);
      this.#isBehind = isBehind;
      if (isSlow) this.#current?.abort.abort('others say that they are ahead, and this relay hardly gains on them');
      before = now;
    }
  }

  /** So many hold an honest one, as far as so many are followed. */
  get #enough(): number {
    return Math.min(faulty(this.#chain.setAt(this.#chain.height + 1).set.validators.length) + 1, this.#pool.endpoints.length);
  }

  /** While nobody follows this relay, blocks that nobody waits for may come together. */
  get #holdMs(): number {
    return this.#listeners.size === 0 ? HOLD_MS : 0;
  }

  #askAnewIfChanged(): void {
    if (this.#current?.holdMs !== this.#holdMs) this.#current?.abort.abort(ASK_ANEW);
  }

  /** Returns when blocks are to be asked for in another way. One that is alive and gives no blocks is left, by throwing: it may keep them back. */
  async #follow(endpoint: Endpoint): Promise<void> {
    const [abort, holdMs] = [new AbortController(), this.#holdMs];
    this.#current = { abort, holdMs };
    const patience = patienceMs(this.config.genesis.consensus.blockTimeMs) + holdMs;
    const stale = setTimeout(() => abort.abort(`it has given no block for ${patience} ms`), patience);
    try {
      await followEvents(endpoint, {
        from: this.#chain.height + 1,
        timing: DEFAULT_TIMING,
        hold: { ms: holdMs, beats: true },
        abort,
        onBlocks: async (blocks) => {
          if (blocks.length > 1) this.#verifyTogether(blocks);
          for (const block of blocks) await this.#take(block);
          stale.refresh();
          this.#askAnewIfChanged();
        },
      });
    } catch (error) {
      if (!(error instanceof TransportError && abort.signal.reason === ASK_ANEW)) throw error;
    } finally {
      clearTimeout(stale);
    }
  }

  /** Only saves time: certificates that are good are remembered, and each block is judged on its own. */
  #verifyTogether(blocks: readonly FinalisedBlock[]): void {
    verifyCertificates(this.config.genesis.chainId, blocks.map(({ header, certificate }) => ({ set: this.#chain.setAt(header.height).set, header, certificate })));
  }

  /** Believes nothing that its certificate and its own execution do not show. Throws NodeError or ShapeError. */
  async #take(block: FinalisedBlock): Promise<void> {
    const { height } = block.header;
    if (this.#stopped.signal.aborted) return;
    const executed = this.#chain.checkFinal(block);
    // They are not used, and could be there to take time.
    if (charactersOf(block) > charactersOf({ ...block, statements: executed.execution.statements })) throw new NodeError('BadBlock', `block ${height} came with other receipts than its own`);
    await this.#chain.commit(executed, block.certificate);
    this.#progress = new Moment();
    this.#metrics.blockTransactions.observe(block.transactions.length);
    for (const listener of this.#listeners) listener(height);
  }

  #onCommit(listener: (height: number) => void): () => void {
    this.#listeners.add(listener);
    this.#askAnewIfChanged();
    return () => this.#listeners.delete(listener);
  }

  /** To listen has the blocks sent that are held back. */
  async #reaches(isThere: () => boolean): Promise<boolean> {
    if (isThere()) return true;
    let leave!: () => void;
    const reached = new Promise<void>((resolve) => (leave = this.#onCommit(() => void (isThere() && resolve()))));
    await settlesWithin(reached, REACH_MS);
    leave();
    return isThere();
  }

  /** It listens also if it has the block: who asks may know a later one, and ask again. */
  #catchUp(height: number): Promise<boolean> {
    setTimeout(this.#onCommit(() => undefined), REACH_MS).unref();
    return this.#reaches(() => this.#chain.height >= height);
  }

  #forwarding(): Forwarding {
    const { store } = this.#chain;
    return {
      pool: this.#pool,
      timeoutMs: DEFAULT_TIMING.requestMs,
      reaches: (size) => this.#reaches(() => this.#chain.header.logSize >= size),
      has: (id) => (store.place(id)?.height ?? -1) >= store.bodiesFrom,
      hasBefore: (height) => store.bodiesFrom < height && !this.status().syncing,
      hasAllBefore: (height) => store.bodiesFrom <= 1 && this.#chain.height >= height - 1,
    };
  }

  #context(): ApiContext {
    return {
      genesis: this.config.genesis,
      version: VERSION,
      store: this.#chain.store,
      snapshots: new SnapshotFiles(homeFiles(this.config.dataDir).snapshots),
      sets: () => this.#chain.sets,
      head: () => this.#chain.shownHead,
      status: () => this.status(),
      haltStatement: () => undefined,
      checkpoint: () => undefined,
      submit: (transactions) => Promise.resolve({ acknowledgements: [], refusals: transactions.map(notHere) }),
      catchUp: (height) => this.#catchUp(height),
      onCommit: (listener) => this.#onCommit(listener),
      report: (error, request) => this.hooks.logger.error('a request failed', { code: 'Internal', request, error: stackOf(error) }),
    };
  }
}

function notHere(raw: string): { transactionId: string; code: string; message: string } {
  return { transactionId: sha256Hex(raw), code: 'NotAValidator', message: 'this is a relay and can promise nothing; submit to the validators' };
}
