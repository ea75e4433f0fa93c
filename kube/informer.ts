// A local copy of one kind of object, kept up to date by list and watch: lists again on 410 Gone, reconnects, and tells each change once.
import { setTimeout as sleep } from 'node:timers/promises';
import { isDeepStrictEqual } from 'node:util';
import type { Logger } from 'winston';
import { API_VERSION } from '../api/labels.js';
import { backoffMs } from './backoff.js';
import { describeError } from './describeError.js';
import type { KubeApi } from './kubeApi.js';
import { isKubeError, isStatus, isUnreadable, KubeError } from './kubeError.js';
import { keyOf, type KubeList, type KubeObject, type ResourceType } from './kubeObject.js';
import { LargeObjects, whyLeftOut, type Large, type Rationing } from './largeObjects.js';
import { objectNamed } from './objectNamed.js';
import { readableList, unreadableAmong, whyUnread, without, type Listing } from './readableList.js';

export type Change<T> = { type: 'added'; object: T } | { type: 'updated'; object: T; old: T } | { type: 'deleted'; object: T };

/** Counts watches that were begun again; as prom-client's counters do. */
export interface InformerMetrics {
  restarts: { inc(labels: { kind: string; cause: string }): void };
}

export interface InformerOptions<T> extends Pick<Listing, 'query' | 'skipsUnreadable'> {
  /** Groups objects for byIndex(); undefined leaves an object out. */
  indexBy?: (object: T) => string | undefined;
  /** Keeps metadata.managedFields too: who wrote what, which takes more memory than all else of a pod. */
  keepsManagers?: boolean;
  /** What is kept of an object; it must not throw. */
  transform?: (object: T) => T;
  /** Without it, all objects are held however large they are. */
  rationing?: Rationing<T>;
  random?: () => number;
}

interface WatchLine<T> {
  type: 'ADDED' | 'MODIFIED' | 'DELETED' | 'BOOKMARK' | 'ERROR';
  object: T & { code?: number; reason?: string; message?: string };
}

const WATCH_SECONDS = 300;
/** Of a watch that leaves namespaces out: then it is tried whether they can be read again. */
const UNREAD_SECONDS = 20;
/** So often it is looked whether there is room for large objects that were left out. */
const ROOM_MS = 5_000;
/** Most API servers send a bookmark every minute. Without a line for so long, it may have stopped, or a load balancer has dropped the watch and kept the connection. */
const QUIET_MS = 75_000;
const RETRY = { baseMs: 200, maxMs: 10_000 };
/** A watch that ends sooner than this did not work, whatever it ended with. */
const LASTING_MS = 5_000;
/** What a watch has missed comes as soon as it begins: it is over with a change that is newer than the watch, after a pause of this length, or after so many lengths without one. */
const BACKLOG = { pauseMs: 100, most: 10 };
const EXPIRED = ['Expired', 'Gone'];
/** No answer, or that of an API server that is busy or just starting. */
const LATER = [0, 429, 503];

/** One object that is too deep for the stack must not end the watch of all: it counts as changed. */
function isSame(a: unknown, b: unknown): boolean {
  try {
    return isDeepStrictEqual(a, b);
  } catch (error) {
    if (error instanceof RangeError) return false;
    throw error;
  }
}

export class Informer<T extends KubeObject> {
  readonly #objects = new Map<string, T>();
  readonly #index = new Map<string, Map<string, T>>();
  readonly #listeners: ((change: Change<T>) => void)[] = [];
  readonly #unreadListeners: ((namespace: string) => void)[] = [];
  readonly #large: LargeObjects<T> | undefined;
  #awaitsRoom = false;
  readonly #abort = new AbortController();
  readonly #firstSync = Promise.withResolvers<void>();
  readonly #firstAnswer = Promise.withResolvers<void>();
  #running: Promise<void> | undefined;
  #resourceVersion = '';
  /** The API server's, when the watch was last begun again. */
  #latest = { version: 0n, askedAt: -Infinity };
  #synced = false;
  #unread: string[] = [];
  #following = false;
  /** Its definition was not found when it was last asked for. */
  #isUndefined = false;
  #failingSince: number | undefined;
  readonly #counts = { watches: 0, lines: 0 };
  /** When the last list that is complete began. */
  #listedAt = -Infinity;
  /** Attempts in a row that ended soon. */
  #short = 0;
  /** Ends the watch, or the pause before the next. */
  #interrupt: () => void = () => undefined;

  constructor(
    private readonly api: KubeApi,
    readonly resource: ResourceType,
    private readonly logger: Pick<Logger, 'warn'>,
    private readonly metrics: InformerMetrics,
    private readonly options: InformerOptions<T> = {},
  ) {
    this.#large = options.rationing && new LargeObjects(options.rationing, (namespace) => this.#lackChanged(namespace));
  }

  get synced(): boolean {
    return this.#synced;
  }
  /** Whether the copy is kept up to date: not while the API server does not answer, or answers with errors. */
  get following(): boolean {
    return this.#following;
  }
  /** For how long it has been trying in vain to follow, ms; 0 when it is not. */
  get failingMs(): number {
    return this.#following || this.#failingSince === undefined ? 0 : performance.now() - this.#failingSince;
  }
  get(key: string): T | undefined {
    return this.#objects.get(key);
  }
  list(): T[] {
    return [...this.#objects.values()];
  }
  byIndex(value: string): T[] {
    return [...(this.#index.get(value)?.values() ?? [])];
  }
  /** Listeners are called in the order of changes, after the copy has the change; one that comes later is told first of what is there, as added. */
  onChange(listener: (change: Change<T>) => void): void {
    this.#listeners.push(listener);
    for (const object of this.#objects.values()) listener({ type: 'added', object });
  }

  /** Undefined unless the copy lacks objects of the namespace: all, for one of them cannot be read, or large ones; with `name`, that one. Then what to do about it. */
  whyUnread(namespace: string, name?: string): string | undefined {
    if (this.#unread.includes(namespace)) return whyUnread(this.resource, namespace);
    const lacking = this.#large?.lackingIn(namespace, name);
    return lacking && whyLeftOut(this.resource.kind, lacking);
  }
  /** The large objects that it has no room for. */
  leftOut(): Large[] {
    return this.#large?.leftOut() ?? [];
  }
  /** Told when objects of a namespace are left out from now on, and when they are not any more. */
  onUnread(listener: (namespace: string) => void): void {
    this.#unreadListeners.push(listener);
  }

  /** Tells nobody any more; the copy goes on. */
  dropListeners(): void {
    this.#listeners.length = 0;
    this.#unreadListeners.length = 0;
  }

  /** Resolves when the first list is there. */
  start(): Promise<void> {
    this.#running ??= this.#run();
    return this.#firstSync.promise;
  }
  /** Resolves also when the API server refuses the first list, as without the right to it: for who can do without. It is asked for again all the same. */
  startOrDoWithout(): Promise<void> {
    void this.start();
    return this.#firstAnswer.promise;
  }
  /** Whether, within the time, a new watch or list has told what the copy had missed: the one before may have failed, or hang. Call it after start(). */
  async catchUp(withinMs: number): Promise<boolean> {
    const [before, began] = [this.#counts.watches, performance.now()];
    this.#short = 0;
    this.#interrupt();
    for (let seen: number | undefined, busy = 0; performance.now() < began + withinMs && !this.#abort.signal.aborted; ) {
      await sleep(BACKLOG.pauseMs);
      const lines = this.#following && this.#counts.watches > before ? this.#counts.lines : undefined;
      if (this.#isUndefined || this.#listedAt > began || (lines !== undefined && (this.#hasAllUntil(began) || lines === seen || ++busy > BACKLOG.most))) return true;
      seen = lines;
    }
    return false;
  }
  async stop(): Promise<void> {
    this.#abort.abort();
    this.#interrupt();
    await this.#running;
    for (const key of this.#large?.keys() ?? []) this.#large?.forget(key);
  }

  async #run(): Promise<void> {
    while (!this.#abort.signal.aborted) {
      const began = performance.now();
      const failed = await this.#follow(this.#short);
      if (this.#abort.signal.aborted) return;
      this.#short = performance.now() - began < LASTING_MS ? this.#short + 1 : 1;
      // What ends as it should, or is too old, is begun again at once; but not over and over.
      const failures = failed ? this.#short : this.#short - 1;
      if (failures > 0) await this.#pause(backoffMs(failures, { ...RETRY, random: this.options.random ?? Math.random }));
    }
  }

  /** Until the watch is over; true when that was a fault. */
  async #follow(failures: number): Promise<boolean> {
    const { kind, collection } = this.resource;
    try {
      if (this.#resourceVersion === '' || (await this.#wentBack()) || (await this.#isMoreReadable())) await this.#list();
      await this.#watch();
      this.#failingSince = undefined;
      this.metrics.restarts.inc({ kind, cause: 'ended' });
      return false;
    } catch (error) {
      if (this.#abort.signal.aborted) return false;
      const { code, message } = describeError(error);
      this.metrics.restarts.inc({ kind, cause: code });
      if (isKubeError(error, ...EXPIRED)) {
        this.#resourceVersion = '';
        this.#failingSince = undefined;
        return false;
      }
      // Of a custom resource the API server says it in plain text; of its own kinds, only a proxy would.
      this.#isUndefined = isKubeError(error, 'NotFound') || (isStatus(error, 404) && this.resource.apiVersion === API_VERSION);
      this.#failingSince = this.#isUndefined ? undefined : (this.#failingSince ?? performance.now());
      // Somebody has deleted its definition: there are none, and whoever needs other kinds does not wait for it.
      if (this.#isUndefined && !this.#synced) this.#isSynced();
      if (error instanceof KubeError && !LATER.includes(error.status)) this.#firstAnswer.resolve();
      this.logger.warn(`watching ${collection}: ${message}`, { kind, code, failures: failures + 1 });
      return true;
    }
  }

  /** After etcd was restored from a backup, a watch from a version that is still to come would tell nothing until then. */
  async #wentBack(): Promise<boolean> {
    try {
      const askedAt = performance.now();
      const { metadata }: KubeList<T> = await this.api.get(this.resource.collection, { ...this.#query, limit: 1 });
      this.#latest = { version: BigInt(metadata.resourceVersion ?? 0), askedAt };
      return this.#latest.version < BigInt(this.#resourceVersion);
    } catch (error) {
      // Only a list finds out whose it is.
      if (isUnreadable(error)) return true;
      throw error;
    }
  }

  #hasAllUntil(time: number): boolean {
    return this.#latest.askedAt >= time && BigInt(this.#resourceVersion) >= this.#latest.version;
  }

  async #isMoreReadable(): Promise<boolean> {
    return (await unreadableAmong(this.#unread, this.#listing)).length < this.#unread.length;
  }

  get #listing(): Listing {
    return { ...this.options, api: this.api, resource: this.resource };
  }
  get #query(): Listing['query'] {
    return without(this.#unread, this.options.query);
  }

  #pause(ms: number): Promise<void> {
    return new Promise((resolve) => {
      const timer = setTimeout(done, ms);
      const { signal } = this.#abort;
      function done() {
        clearTimeout(timer);
        signal.removeEventListener('abort', done);
        resolve();
      }
      signal.addEventListener('abort', done);
      this.#interrupt = done;
    });
  }

  async #list(): Promise<void> {
    const began = performance.now();
    // One that fails half way has given room to objects that the copy does not have.
    this.#resourceVersion = '';
    const { items, resourceVersion, unread } = await readableList(this.#listing, this.#unread, (item: T): [string, T | undefined] => {
      const object = this.#kept({ apiVersion: this.resource.apiVersion, kind: this.resource.kind, ...item }, true);
      const known = this.#objects.get(keyOf(item));
      // A second copy of a large cluster may not fit the memory.
      return [keyOf(item), isSame(known, object) ? known : object];
    });
    const found = new Map(items);
    this.#leaveOut(unread);
    for (const [key, object] of this.#objects) if (found.get(key)?.metadata.uid !== object.metadata.uid) this.#remove(object);
    for (const key of this.#large?.keys() ?? []) if (!found.has(key)) this.#large?.forget(key);
    for (const object of found.values()) if (object) this.#put(object);
    this.#resourceVersion = resourceVersion;
    this.#listedAt = began;
    this.#isSynced();
  }

  #leaveOut(unread: string[]): void {
    const [lost, back] = [unread.filter((name) => !this.#unread.includes(name)), this.#unread.filter((name) => !unread.includes(name))];
    this.#unread = unread;
    for (const namespace of lost) this.logger.warn(whyUnread(this.resource, namespace), { kind: this.resource.kind, code: 'Unreadable', namespace });
    for (const namespace of [...lost, ...back]) for (const listener of this.#unreadListeners) listener(namespace);
  }

  #lackChanged(namespace: string): void {
    const lacking = this.#large?.lackingIn(namespace);
    if (lacking) this.logger.warn(whyLeftOut(this.resource.kind, lacking), { kind: this.resource.kind, code: 'TooLarge', namespace });
    if (lacking && !this.#awaitsRoom) void this.#awaitRoom(this.#large!);
    for (const listener of this.#unreadListeners) listener(namespace);
  }

  /** Reads what was left out when there is room for it. Of a version that is newer by then, the watch tells. */
  async #awaitRoom(large: LargeObjects<T>): Promise<void> {
    const { signal } = this.#abort;
    this.#awaitsRoom = true;
    do {
      await sleep(ROOM_MS, undefined, { signal, ref: false }).catch(() => undefined);
      for (const one of large.leftOut()) {
        if (signal.aborted || !this.#following || !large.isDue(one)) continue;
        try {
          const object = await objectNamed<T>(this.api, this.resource, one);
          if (this.#following && object?.metadata.resourceVersion === one.resourceVersion && large.isDue(one)) this.#take(object);
        } catch {
          // It is asked for again.
        }
      }
    } while (!signal.aborted && large.leftOut().length > 0);
    this.#awaitsRoom = false;
  }

  /** Undefined where it is left out. */
  #kept(whole: T, isListed = false): T | undefined {
    if (!this.options.keepsManagers) delete (whole.metadata as { managedFields?: unknown }).managedFields;
    const object = this.options.transform?.(whole) ?? whole;
    return this.#large ? this.#large.admit(object, this.#objects.has(keyOf(object)), isListed) : object;
  }

  #take(whole: T): void {
    const object = this.#kept(whole);
    if (object) this.#put(object);
    else this.#remove(whole);
  }

  #isSynced(): void {
    this.#synced = true;
    this.#firstSync.resolve();
    this.#firstAnswer.resolve();
  }

  async #watch(): Promise<void> {
    this.#abort.signal.throwIfAborted();
    const query = { ...this.#query, resourceVersion: this.#resourceVersion, allowWatchBookmarks: true, timeoutSeconds: this.#unread.length > 0 ? UNREAD_SECONDS : WATCH_SECONDS };
    const quiet = new AbortController();
    const timer = setTimeout(() => quiet.abort(), QUIET_MS);
    const onLine = (line: unknown) => {
      timer.refresh();
      this.#counts.lines += 1;
      this.#line(line as WatchLine<T>);
    };
    let openedAt = Infinity;
    const onOpen = () => {
      openedAt = performance.now();
      this.#following = true;
      this.#isUndefined = false;
      this.#counts.watches += 1;
    };
    const interrupted = new AbortController();
    // Also by stop().
    this.#interrupt = () => interrupted.abort();
    try {
      await this.api.watch(this.resource.collection, query, onLine, AbortSignal.any([quiet.signal, interrupted.signal]), onOpen);
      // So ends every watch at a change that the API server cannot put into JSON, which any tenant can make.
      const isStuck = performance.now() - openedAt < LASTING_MS && this.#resourceVersion === query.resourceVersion;
      if (isStuck && !interrupted.signal.aborted) this.#resourceVersion = '';
    } catch (error) {
      // There may have been nothing to tell.
      if (!interrupted.signal.aborted && !(quiet.signal.aborted && this.#following)) throw error;
    } finally {
      if (performance.now() - openedAt >= LASTING_MS) this.#failingSince = undefined;
      this.#following = false;
      clearTimeout(timer);
    }
  }

  #line({ type, object }: WatchLine<T>): void {
    if (type === 'ERROR')
      throw new KubeError(
        object.code === 410 ? 'Expired' : (object.reason ?? 'WatchError'),
        object.code ?? 0,
        object.message ?? 'the watch reported an error',
      );
    this.#resourceVersion = object.metadata.resourceVersion ?? this.#resourceVersion;
    if (type === 'BOOKMARK') return;
    if (type !== 'DELETED') return this.#take(object);
    this.#large?.forget(keyOf(object));
    this.#remove(this.options.transform?.(object) ?? object);
  }

  #put(object: T): void {
    const key = keyOf(object);
    const old = this.#objects.get(key);
    if (old && old.metadata.uid !== object.metadata.uid) {
      this.#remove(old);
      return this.#put(object);
    }
    this.#objects.set(key, object);
    this.#reindex(key, old, object);
    if (!old) this.#tell({ type: 'added', object });
    else if (old.metadata.resourceVersion !== object.metadata.resourceVersion || !isSame(old, object))
      this.#tell({ type: 'updated', object, old });
  }

  #remove(object: T): void {
    const key = keyOf(object);
    const old = this.#objects.get(key);
    if (!old || old.metadata.uid !== object.metadata.uid) return;
    this.#objects.delete(key);
    this.#reindex(key, old, undefined);
    this.#tell({ type: 'deleted', object });
  }

  #reindex(key: string, old: T | undefined, object: T | undefined): void {
    const { indexBy } = this.options;
    if (!indexBy) return;
    const before = old && indexBy(old);
    const after = object && indexBy(object);
    if (before !== undefined && before !== after) {
      const group = this.#index.get(before);
      group?.delete(key);
      if (group?.size === 0) this.#index.delete(before);
    }
    if (object && after !== undefined) {
      let group = this.#index.get(after);
      if (!group) this.#index.set(after, (group = new Map()));
      group.set(key, object);
    }
  }

  #tell(change: Change<T>): void {
    for (const listener of this.#listeners) listener(change);
  }
}
