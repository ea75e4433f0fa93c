// The journal's entries in a ConfigMap, where the next leader finds them. Those that come while one is written are written together.
import { createHmac } from 'node:crypto';
import { Gate } from '../../api/gate.js';
import { describeError } from '../../kube/describeError.js';
import type { KubeApi } from '../../kube/kubeApi.js';
import { RESOURCES } from '../../kube/kubeObject.js';
import type { Logger } from '../runtime/logger.js';

export const JOURNAL_NAME = 'enc-operator-journal';

export interface JournalPlace {
  namespace: string;
  /** The operators' own: whoever can only write the ConfigMap gets nothing signed by it. */
  secret: string;
}

/** Half of what a ConfigMap takes: a former leader may have left entries too. */
const MOST_BYTES = 512 * 1024;
/** What is over goes with the next entry that comes, or after so long. */
const REMOVED_WITHIN_MS = 1_000;
const WARNED_EVERY_MS = 60_000;

export class JournalStore {
  /** Not written yet, by key; null for what is to go. */
  #changes = new Map<string, string | null>();
  /** Bytes of what is there or about to be, by key. */
  readonly #sizes = new Map<string, number>();
  #bytes = 0;
  /** A read sees all writes before it. */
  readonly #turn = new Gate(1);
  #removing: NodeJS.Timeout | undefined;
  #next: Promise<void> | undefined;
  #warned = -Infinity;

  constructor(
    private readonly api: Pick<KubeApi, 'get' | 'patch'>,
    private readonly logger: Logger,
    private readonly place: JournalPlace,
  ) {}

  get #path(): string {
    return RESOURCES.ConfigMap.path(JOURNAL_NAME, this.place.namespace);
  }

  /** Resolves when it is durable, or is known not to be, which is logged: whoever fills or forbids the ConfigMap keeps nothing from being enforced. */
  async put(key: string, entry: object): Promise<void> {
    const json = JSON.stringify(entry);
    const text = `${this.#mac(key, json)} ${json}`;
    const size = Buffer.byteLength(key + text);
    if (this.#bytes - (this.#sizes.get(key) ?? 0) + size > MOST_BYTES) return this.#warn('JournalFull', `it has ${this.#sizes.size} entries`);
    this.#count(key, size);
    this.#changes.set(key, text);
    await this.flush();
  }

  remove(key: string): void {
    this.#count(key, 0);
    this.#changes.set(key, null);
    this.#removing ??= setTimeout(() => void this.flush(), REMOVED_WITHIN_MS).unref();
  }

  /** What operators wrote, by key; anything else is taken away. Rejects with KubeError. */
  read(): Promise<Map<string, unknown>> {
    return this.#turn.through(async () => {
      const { data = {} } = await this.api.get<{ data?: Record<string, string> }>(this.#path);
      const entries = new Map<string, unknown>();
      for (const [key, text] of Object.entries(data).filter(([one]) => !this.#changes.has(one))) {
        const json = text.slice(text.indexOf(' ') + 1);
        if (text === `${this.#mac(key, json)} ${json}`) {
          this.#count(key, Buffer.byteLength(key + text));
          entries.set(key, JSON.parse(json));
        } else {
          this.logger.warn(`entry ${key} of ConfigMap ${JOURNAL_NAME} was not written with this operator's key: it is removed, and gets no receipt`, { code: 'JournalEntryForeign' });
          this.remove(key);
        }
      }
      return entries;
    });
  }

  /** Never rejects. What could not be written goes with the next write. */
  flush(): Promise<void> {
    return (this.#next ??= this.#turn.through(async () => {
      // Those of the same turn of the event loop come along.
      await Promise.resolve();
      this.#next = undefined;
      clearTimeout(this.#removing);
      this.#removing = undefined;
      const changes = this.#changes;
      if (changes.size === 0) return;
      this.#changes = new Map();
      try {
        await this.api.patch(this.#path, 'application/merge-patch+json', { data: Object.fromEntries(changes) });
      } catch (error) {
        const { code, message } = describeError(error);
        // Where there is no ConfigMap, or no right to it, they would gather for good.
        if (code !== 'NotFound' && code !== 'Forbidden') this.#changes = new Map([...changes, ...this.#changes]);
        this.#warn('JournalNotWritten', message);
      }
    }));
  }

  #count(key: string, size: number): void {
    this.#bytes += size - (this.#sizes.get(key) ?? 0);
    if (size === 0) this.#sizes.delete(key);
    else this.#sizes.set(key, size);
  }

  #mac(key: string, json: string): string {
    return createHmac('sha256', this.place.secret).update(`enc/operator-journal/v1\n${key}\n${json}`).digest('base64url');
  }

  #warn(code: string, why: string): void {
    if (performance.now() - this.#warned < WARNED_EVERY_MS) return;
    this.#warned = performance.now();
    this.logger.warn(`ConfigMap ${this.place.namespace}/${JOURNAL_NAME} is not written: ${why}. The operator goes on, but if it ends before validators took a report, that receipt is lost`, { code });
  }
}
