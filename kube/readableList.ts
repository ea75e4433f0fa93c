// A tenant can store an object that the API server cannot put into JSON, and one such breaks every list and watch of its kind. So its namespace is left out (ADR 30).
import { Gate } from '../api/gate.js';
import type { KubeApi, Query } from './kubeApi.js';
import { isUnreadable } from './kubeError.js';
import { within, type ResourceType } from './kubeObject.js';
import { pagesOf } from './pagesOf.js';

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
      for await (const page of pagesOf(api, within(namespace, resource).collection, query)) page.items.length = 0;
      return [];
    } catch (error) {
      if (!isUnreadable(error)) throw error;
      return [namespace];
    }
  };
  return (await Promise.all(namespaces.map((namespace) => gate.through(() => probe(namespace))))).flat();
}

/** `suspects`: namespaces that were left out before. `kept` gets each object as its page comes. Rejects with KubeError, or SyntaxError. */
export async function readableList<T, Kept = T>(listing: Listing, suspects: readonly string[], kept: (item: T) => Kept): Promise<ReadableList<Kept>> {
  const { api, resource, skipsUnreadable } = listing;
  const unread = await unreadableAmong(suspects, listing);
  let onFailedPage: string[] = [];
  // Where these are too much to be read, the page is asked for again with fewer.
  const get = <Page>(path: string, query: Query = {}, longest?: number) =>
    api.get<Page>(path, query, longest).catch(async (error: unknown) => {
      if (skipsUnreadable && isUnreadable(error)) onFailedPage = await (await import('./namespacesOnPage.js')).namespacesOnPage(api, path, query, longest);
      throw error;
    });
  for (let inVain = 0; ; ) {
    const list: ReadableList<Kept> = { items: [], resourceVersion: '', unread };
    try {
      for await (const { items, metadata } of pagesOf<T>({ get }, resource.collection, without(unread, listing.query))) {
        // Emptied, for the page is still referred to while the next is read.
        for (const item of items.splice(0)) list.items.push(kept(item));
        list.resourceVersion = metadata.resourceVersion ?? '';
      }
      return list;
    } catch (error) {
      if (!skipsUnreadable || !isUnreadable(error)) throw error;
      const found = await unreadableAmong(onFailedPage, listing);
      if (found.length === 0 && ++inVain === TRIES_IN_VAIN) throw error;
      unread.push(...found);
    }
  }
}

/** For the log, and for whoever has the namespace. */
export const whyUnread = ({ kind }: ResourceType, namespace: string): string =>
  `namespace ${namespace} has a ${kind} that the API server cannot put into JSON, so none of them is seen there. Delete the one for which "kubectl -n ${namespace} get ${kind} NAME -o json" fails`;
