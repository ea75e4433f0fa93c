// The journal's entries in a ConfigMap, where the next leader finds them. Those that come while one is written are written together.
import { Gate } from '../../api/gate.js';
import type { JournalSignatures } from '../../chain/client/journalSignatures.js';
import { describeError } from '../../kube/describeError.js';
import type { KubeApi } from '../../kube/kubeApi.js';
import { isDeclinedForGood } from '../../kube/kubeError.js';
import { RESOURCES } from '../../kube/kubeObject.js';
import type { Logger } from '../runtime/logger.js';

const NAME = 'enc-operator-journal';

export interface JournalPlace {
  namespace: string;
  /** Whoever can only write the ConfigMap gets no receipt by it. */
  signatures: JournalSignatures;
}

/** Half of what a ConfigMap takes: a former leader may still write too. */
const MOST_BYTES = 512 * 1024;
/** What is over goes with the next entry that comes, or after so long. */
const REMOVED_WITHIN_MS = 1_000;
const AGAIN_MS = 5_000;
const WARNED_EVERY_MS = 60_000;
const OPENED_AT_ONCE = 16;

export class JournalStore {
  /** Not written yet, by key; null for what is to go. */
  #changes = new Map<string, string | null>();
  /** Bytes of what is there or about to be, by key. */
  readonly #sizes = new Map<string, number>();
  #bytes = 0;
  /** A read sees all writes before it. */
  readonly #turn = new Gate(1);
  #flushing: NodeJS.Timeout | undefined;
  #next: Promise<boolean> | undefined;
  #warned = -Infinity;
  #isClosed = false;

  constructor(
    private readonly api: Pick<KubeApi, 'get' | 'patch'>,
    private readonly logger: Logger,
    private readonly place: JournalPlace,
  ) {}

  get #path(): string {
    return RESOURCES.ConfigMap.path(NAME, this.place.namespace);
  }

  /** Resolves with whether it is durable; why not is logged. */
  async put(key: string, entry: object): Promise<boolean> {
    const text = this.place.signatures.sign(key, JSON.stringify(entry));
    const size = Buffer.byteLength(key + text);
    if (this.#bytes - (this.#sizes.get(key) ?? 0) + size > MOST_BYTES) return this.#notWritten('JournalFull', `it has ${this.#sizes.size} entries`);
    this.#count(key, size);
    this.#changes.set(key, text);
    return this.#flush();
  }

  remove(key: string): void {
    this.#count(key, 0);
    this.#changes.set(key, null);
    this.#flushWithin(REMOVED_WITHIN_MS);
  }

  /** What operators wrote, by key, but for what `isKnown` when it is read; anything else is taken away. Rejects with KubeError or ChainError. */
  async read(isKnown: (key: string) => boolean): Promise<Map<string, unknown>> {
    const unknown = await this.#turn.through(async () => {
      const { data = {} } = await this.api.get<{ data?: Record<string, string> }>(this.#path);
      return Object.entries(data).filter(([key]) => !this.#changes.has(key) && !isKnown(key));
    });
    const entries = new Map<string, unknown>();
    const gate = new Gate(OPENED_AT_ONCE);
    const open = async ([key, signed]: [string, string]): Promise<void> => {
      const text = await this.place.signatures.open(key, signed);
      if (text === undefined) {
        this.logger.warn(`entry ${key} of ConfigMap ${NAME} is not signed by an operator: it is removed, and gets no receipt`, { code: 'JournalEntryForeign' });
        return this.remove(key);
      }
      this.#count(key, Buffer.byteLength(key + signed));
      entries.set(key, JSON.parse(text));
    };
    await Promise.all(unknown.map((entry) => gate.through(() => open(entry))));
    return entries;
  }

  /** Writes what is left. What fails from now on is not tried again by itself: the way to the API server closes with the lease. */
  close(): Promise<boolean> {
    this.#isClosed = true;
    return this.#flush();
  }

  /** Resolves with whether all was written. What the API server may take later goes with the next write, or after a while. */
  #flush(): Promise<boolean> {
    return (this.#next ??= this.#turn.through(async () => {
      // Those that come at the same moment come along.
      await Promise.resolve();
      this.#next = undefined;
      clearTimeout(this.#flushing);
      this.#flushing = undefined;
      const changes = this.#changes;
      this.#changes = new Map();
      try {
        if (changes.size > 0) await this.api.patch(this.#path, 'application/merge-patch+json', { data: Object.fromEntries(changes) });
        return true;
      } catch (error) {
        if (!isDeclinedForGood(error)) this.#changes = new Map([...changes, ...this.#changes]);
        if (this.#changes.size > 0 && !this.#isClosed) this.#flushWithin(AGAIN_MS);
        return this.#notWritten('JournalNotWritten', describeError(error).message);
      }
    }));
  }

  #flushWithin(ms: number): void {
    this.#flushing ??= setTimeout(() => void this.#flush(), ms).unref();
  }

  #count(key: string, size: number): void {
    this.#bytes += size - (this.#sizes.get(key) ?? 0);
    if (size === 0) this.#sizes.delete(key);
    else this.#sizes.set(key, size);
  }

  #notWritten(code: string, why: string): false {
    if (performance.now() - this.#warned < WARNED_EVERY_MS) return false;
    this.#warned = performance.now();
    this.logger.warn(`ConfigMap ${this.place.namespace}/${NAME} is not written: ${why}. The operator goes on, but if it ends before validators took a report, that receipt is lost`, { code });
    return false;
  }
}
