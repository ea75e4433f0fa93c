// Reads a collection page by page, so that neither side holds all of a large one at once.
import type { KubeApi, Query } from './kubeApi.js';
import { isTooLong } from './kubeError.js';
import type { KubeList } from './kubeObject.js';

/** Objects on a page, while they are of ordinary size. */
export const PAGE = 500;
/** Of a page with more than one object: each can have 9 MB as JSON. */
const PAGE_BYTES = 4 * 2 ** 20;
/** A page that was too long was read in vain, so that few may be. */
const NEXT_PAGE = { afterTooLong: 0.25, otherwise: 1.25 };

/** All pages are of one moment. Rejects with KubeError, or SyntaxError. */
export async function* pagesOf<T>(api: Pick<KubeApi, 'get'>, collection: string, query: Query = {}): AsyncGenerator<KubeList<T>> {
  for (let limit = PAGE, next: string | undefined; ; ) {
    const page = await api.get<KubeList<T>>(collection, { ...query, limit, continue: next }, limit > 1 ? PAGE_BYTES : undefined).catch((error: unknown) => {
      if (limit === 1 || !isTooLong(error)) throw error;
    });
    limit = Math.min(PAGE, Math.ceil(limit * (page ? NEXT_PAGE.otherwise : NEXT_PAGE.afterTooLong)));
    if (!page) continue;
    next = page.metadata.continue;
    yield page;
    if (!next) return;
  }
}
