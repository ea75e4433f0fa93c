// Writes to a table whose keys count up. LMDB parts a full page in the middle unless it is told that the key is the last, and nothing ever fills the first half.
import type { Database } from 'lmdb';

/** As `put`, inside a transaction of the store; any other key is written too. */
export function putLast<V>(table: Database<V, number>, key: number, value: V): void {
  // It answers whether it has written, which its types do not say.
  const isAppended = table.putSync(key, value, { append: true }) as unknown as boolean;
  if (!isAppended) void table.put(key, value);
}
