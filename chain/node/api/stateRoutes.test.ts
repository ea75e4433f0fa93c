import { expect, it } from 'vitest';
import { LARGE_PAGE } from '../../inflow.js';
import type { ApiContext } from './context.js';
import { LongReads } from './longReads.js';
import { stateRoutes } from './stateRoutes.js';

it.each([
  ['outside ASCII', '語'],
  ['that is escaped', '"'],
])('ends a page of text %s as soon as clients let it', async (_, letter) => {
  const records = Array.from({ length: 250 }, (_, n) => [`admission/${n}`, JSON.stringify(letter.repeat(80_000))]);
  const context = {
    store: { list: () => records },
    head: () => ({ header: {}, certificate: {}, tree: { prove: () => ({}) } }),
  } as unknown as ApiContext;
  const list = stateRoutes(context, new LongReads()).find(({ path }) => path === '/v1/state-list')!;
  const page = await list.handle({ prefix: 'admission/', limit: 250 }, {} as never, {} as never);
  expect(page).toMatchObject({ more: true });
  expect(Buffer.byteLength(JSON.stringify(page))).toBeLessThan(4 * 1024 * 1024);
  expect((page as { entries: { value: string }[] }).entries.map(({ value }) => value).join('').length).toBeGreaterThanOrEqual(LARGE_PAGE);
});
