// A tenant can store an object that the API server cannot put into JSON, and one such breaks every list and watch of its kind. So its namespace is left out (ADR 30).
import { Gate } from '../api/gate.js';
import type { KubeApi, Query } from './kubeApi.js';
import { isUnreadable } from './kubeError.js';
import { within, type ResourceType } from './kubeObject.js';
import { PAGE, pagesOf } from './pagesOf.js';

const PROBES_AT_ONCE = 8;
/** What broke a list may be gone before it is looked for, and back for the next. */
const TRIES_IN_VAIN = 5;

export interface Listing {
  api: Pick<KubeApi, 'get' | 'bytes'>;
  resource: ResourceType;
  /** labelSelector or fieldSelector. */
  query?: Query | undefined;
  /** Otherwise such an object fails the list: for kinds of which none may be missed. */
  skipsUnreadable?: boolean | undefined;
}
export interface ReadableList<T> {
  items: T[];
  resourceVersion: string;
  /** Namespaces that are left out. */
  unread: string[];
}

export function without(namespaces: readonly string[], query: Query = {}): Query {
  if (namespaces.length === 0) return query;
  return { ...query, fieldSelector: [query['fieldSelector'] ?? [], namespaces.map((name) => `metadata.namespace!=${name}`)].flat().join(',') };
}

/** Rejects with KubeError. */
export async function unreadableAmong(namespaces: readonly string[], { api, resource, query }: Listing): Promise<string[]> {
  const gate = new Gate(PROBES_AT_ONCE);
  const probe = async (namespace: string): Promise<string[]> => {
    try {
      for await (const page of pagesOf(api, within(namespace, resource).collection, query)) void page;
      return [];
    } catch (error) {
      if (!isUnreadable(error)) throw error;
      return [namespace];
    }
  };
  return (await Promise.all(namespaces.map((namespace) => gate.through(() => probe(namespace))))).flat();
}

/** `suspects`: namespaces that were left out before. `kept` gets each object as its page comes. Rejects with KubeError, or SyntaxError. */
export async function readableList<T>(listing: Listing, suspects: readonly string[], kept: (item: T) => T): Promise<ReadableList<T>> {
  const { api, resource, skipsUnreadable } = listing;
  const unread = await unreadableAmong(suspects, listing);
  for (let inVain = 0; ; ) {
    const query = without(unread, listing.query);
    const list: ReadableList<T> = { items: [], resourceVersion: '', unread };
    let next: string | undefined;
    try {
      for await (const { items, metadata } of pagesOf<T>(api, resource.collection, query)) {
        for (const item of items) list.items.push(kept(item));
        [next, list.resourceVersion] = [metadata.continue, metadata.resourceVersion ?? ''];
      }
      return list;
    } catch (error) {
      if (!skipsUnreadable || !isUnreadable(error)) throw error;
      const { namespacesOnPage } = await import('./namespacesOnPage.js');
      const found = await unreadableAmong(await namespacesOnPage(api, resource.collection, { ...query, limit: PAGE, continue: next }), listing);
      if (found.length === 0 && ++inVain === TRIES_IN_VAIN) throw error;
      unread.push(...found);
    }
  }
}

/** For the log, and for whoever has the namespace. */
export const whyUnread = ({ kind }: ResourceType, namespace: string): string =>
  `namespace ${namespace} has a ${kind} that the API server cannot put into JSON, so none of them is seen there. Delete the one for which "kubectl -n ${namespace} get ${kind} NAME -o json" fails`;
