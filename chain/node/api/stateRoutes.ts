// GET /v1/state, /v1/state-list, /v1/objects/{hash}: records of the ledger with proofs under the latest certified header.
import { parseJson } from '../../../crypto/parseJson.js';
import { LARGE_PAGE } from '../../inflow.js';
import { stateKeys } from '../../types.js';
import { ApiError } from './apiError.js';
import type { ApiContext, CertifiedHead } from './context.js';
import type { LongReads } from './longReads.js';
import { hashParameter, type Parameter, type Route } from './route.js';

const MAX_ENTRIES = 1_000;

const keyParameter = (name: string, description: string, required: boolean): Parameter => ({
  name,
  in: 'query',
  description,
  type: 'string',
  required,
  maxLength: 1_024,
});

/** Throws ApiError 'NotYet' before block 1. */
export function certified(context: ApiContext): CertifiedHead {
  const head = context.head();
  if (head.certificate === null) throw new ApiError('NotYet', 'no block is final yet, so nothing proves the state; try again in a moment');
  return head as CertifiedHead;
}

/** The tree stays as it was under this header, whatever blocks come meanwhile. */
function* proved(records: [key: string, value: string][], tree: CertifiedHead['tree']) {
  const entries: { key: string; value: string; proof: unknown }[] = [];
  for (const [key, value] of records) yield void entries.push({ key, value, proof: tree.prove(key) });
  return entries;
}

export function stateRoutes(context: ApiContext, longReads: LongReads): Route[] {
  const { store } = context;
  return [
    {
      method: 'get',
      path: '/v1/state',
      summary: 'One record, or the proof that it is absent',
      parameters: [keyParameter('key', 'key of the record', true)],
      answer: { type: 'object', required: ['key', 'value', 'proof', 'header', 'certificate'] },
      handle: ({ key }) => {
        const { header, certificate, tree } = certified(context);
        return { key, value: store.get(key as string) ?? null, proof: tree.prove(key as string), header, certificate };
      },
    },
    {
      method: 'get',
      path: '/v1/state-list',
      summary: 'Records whose key begins with a prefix, in key order, each with its proof',
      parameters: [
        keyParameter('prefix', 'what the keys begin with', true),
        keyParameter('after', 'only keys after this one', false),
        { name: 'limit', in: 'query', description: 'at most so many', type: 'integer', default: MAX_ENTRIES, minimum: 1, maximum: MAX_ENTRIES },
      ],
      answer: { type: 'object', required: ['entries', 'header', 'certificate', 'more'] },
      handle: async ({ prefix, after, limit }, { socket }) => {
        const { header, certificate, tree } = certified(context);
        const found: [key: string, value: string][] = [];
        let [length, more] = [0, false];
        for (const record of store.list(prefix as string, after as string | undefined)) {
          more = found.length === limit || length >= LARGE_PAGE;
          if (more) break;
          found.push(record);
          length += record[1].length;
        }
        return { entries: await longReads.gather(proved(found, tree), socket), header, certificate, more };
      },
    },
    {
      method: 'get',
      path: '/v1/objects/{hash}',
      summary: 'A policy object by the sha256 of its canonical JSON',
      parameters: [hashParameter('hash', '64 digits of lower-case hex')],
      answer: {},
      handle: ({ hash }) => {
        const value = store.get(stateKeys.object(hash as string));
        if (value === undefined) throw new ApiError('NotFound', `no object has the hash ${hash}`, 'hash');
        return parseJson(value);
      },
    },
  ];
}
