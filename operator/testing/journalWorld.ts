// Leaders with a real journal and its store, between a cluster and a chain that a test can make fail.
import { journalSignatures } from '../../chain/client/journalSignatures.js';
import type { ChainClient } from '../../chain/client/types.js';
import type { Report } from '../journal/deed.js';
import { Journal, type Doable, type JournalSources } from '../journal/journal.js';
import { JournalStore } from '../journal/journalStore.js';
import { silentLogger } from './silentLogger.js';

export const never = () => new Promise<never>(() => undefined);

/** A cluster and a chain, which outlast the leaders. */
export function journalWorld(newKey: () => Parameters<typeof journalSignatures>[1]) {
  const state = { data: {} as Record<string, string>, cut: new Set<string>(), receipts: [] as (Report & { operationId: string })[], writes: 0 };
  const roles = new Map<string, string[]>();
  const ledger = { chainId: 'test', getState: (key: string) => Promise.resolve({ value: roles.has(key) ? { roles: roles.get(key) } : undefined }) } as Pick<ChainClient, 'chainId' | 'getState'>;
  const outside = {
    write: (data: Record<string, string | null>): Promise<never> | void => {
      state.writes += 1;
      state.data = Object.fromEntries(Object.entries({ ...state.data, ...data }).filter((entry): entry is [string, string] => entry[1] !== null));
    },
    cut: (name: string): void => void state.cut.add(name),
    look: (name: string) => ({ items: [{ metadata: { name, uid: name, labels: state.cut.has(name) ? { cut: 'true' } : {} } }] }),
    receipts: (name: string) => state.receipts.filter(({ object }) => object.name === name),
    send: (report: Report, operationId: string) => ({ transactionId: `r${state.receipts.push({ ...report, operationId })}` }),
  };

  /** Each has its own key. It is dead once it has sent so many requests; the last one has its effect, but no answer. */
  function leader({ requests = Infinity, role = 'operator' } = {}) {
    const key = newKey();
    roles.set(`account/${key.publicKey}`, [role]);
    let left = requests;
    const ask = async <T>(request: () => T): Promise<T> => {
      if (left-- <= 0) return never();
      const answer = request();
      return left <= 0 ? never() : answer;
    };
    const api = {
      get: (_path: string, query?: { fieldSelector: string }) => ask(() => (query ? outside.look(query.fieldSelector.split('=')[1]!) : { data: state.data })),
      patch: (_path: string, _type: string, { data }: { data: Record<string, string | null> }) => ask(() => outside.write(data)),
    } as ConstructorParameters<typeof JournalStore>[0];
    const bundles = (name: string) => outside.receipts(name).map((predicate) => ({ envelope: { payload: Buffer.from(JSON.stringify({ predicate })).toString('base64') } }));
    const logger = silentLogger();
    const journal = new Journal({
      api,
      logger,
      store: new JournalStore(api, logger, { namespace: 'enc-system', signatures: journalSignatures(ledger, key) }),
      client: { receiptsFor: ({ name }: { name: string }) => ask(() => bundles(name)) },
      chain: { send: (_type: string, report: Report, { operationId }: { operationId: string }) => ask(() => outside.send(report, operationId)) },
    } as unknown as JournalSources);
    const cutting = (name: string): Doable => ({
      object: { kind: 'Pod', namespace: 'payments', name, uid: name },
      reason: 'a policy',
      action: `cut ${name}`,
      trace: { kind: 'Pod', namespace: 'payments', name, uid: name, has: { metadata: { labels: { cut: 'true' } } } },
      do: () => ask(() => outside.cut(name)).then(() => true),
    });
    return { journal, cutting, codes: () => logger.lines.filter(({ level }) => level === 'warn').map(({ code }) => code) };
  }
  return { state, outside, leader, told: () => state.receipts.flatMap(({ actions }) => actions) };
}
