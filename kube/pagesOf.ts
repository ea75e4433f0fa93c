// Reads a collection page by page, so that neither side holds all of a large one at once.
import type { KubeApi, Query } from './kubeApi.js';
import type { KubeList } from './kubeObject.js';

export const PAGE = 500;

/** All pages are of one moment. Rejects with KubeError. */
export async function* pagesOf<T>(api: Pick<KubeApi, 'get'>, collection: string, query: Query = {}): AsyncGenerator<KubeList<T>> {
  let next: string | undefined;
  do {
    const page: KubeList<T> = await api.get(collection, { ...query, limit: PAGE, continue: next });
    yield page;
    next = page.metadata.continue || undefined;
  } while (next !== undefined);
}
