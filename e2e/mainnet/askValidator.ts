// What one validator says, taken at its word.

/** A port-forward to a pod that is being replaced may take a request and never answer. */
const WITHIN_MS = 10_000;

async function ask<T>(url: string): Promise<T> {
  return (await fetch(url, { signal: AbortSignal.timeout(WITHIN_MS) })).json() as Promise<T>;
}

export const heightOf = async (endpoint: string): Promise<number> => (await ask<{ height: number }>(`${endpoint}/v1/status`)).height;

export const headerAt = async (endpoint: string, height: number): Promise<object> => (await ask<{ header: object }>(`${endpoint}/v1/blocks/${height}`)).header;

/** The ledger's records whose keys have the prefix, in their order. */
export async function recordsAt<T>(endpoint: string, prefix: string): Promise<T[]> {
  const { entries } = await ask<{ entries: { value: string }[] }>(`${endpoint}/v1/state-list?prefix=${prefix}`);
  return entries.map(({ value }) => JSON.parse(value) as T);
}
