// GET /v1/receipts/{id}, /v1/receipts: bundles that verify offline, their envelopes signed if this is a validator.
import { toBase64, utf8 } from '../../../crypto/encoding.js';
import { signEnvelope } from '../../../receipts/dsse.js';
import { PAYLOAD_TYPE, type ReceiptBundle } from '../../../receipts/types.js';
import { setAt } from '../../ledger/validators/validatorSets.js';
import { ApiError } from './apiError.js';
import type { ApiContext } from './context.js';
import type { LongReads, Steps } from './longReads.js';
import { hashParameter, mustFitKey, type Parameter, type Route } from './route.js';
import { mustBeKept, unknownReceipt } from './pruned.js';
import { setSteps } from './validatorRoutes.js';

/** A header that a relay gives a search which it answers because no validator does. */
export const UNCONFIRMED = 'bpci-unconfirmed';
const DEFAULT_LIMIT = 100;
const MAX_LIMIT = 1_000;
/** How far back a search looks that no index narrows to one object. */
const MAX_SCANNED = 20_000;
/** Of a list: clients take 16 MiB. Each receipt brings every change of the validator set, so that a hundred can be more. */
const MAX_LIST_BYTES = 12 * 1024 * 1024;

/** The receipt of a transaction; undefined when it is in no final block. */
export function receiptBundle({ store, keys, sets }: Pick<ApiContext, 'store' | 'keys' | 'sets'>, id: string): ReceiptBundle | undefined {
  const place = store.place(id);
  if (place) mustBeKept(store, place.height);
  const receipt = place && store.receipt(place);
  const { header, certificate } = (receipt && store.header(place.height)) ?? {};
  if (!receipt || !header || !certificate) return undefined;
  const steps = setSteps({ store, sets });
  const payload = utf8(receipt.payload);
  return {
    version: 1,
    ...(keys ? { envelope: signEnvelope(PAYLOAD_TYPE, payload, keys.ed25519) } : { envelope: { payloadType: PAYLOAD_TYPE, payload: toBase64(payload), signatures: [] }, archiveCopy: true }),
    inclusion: store.log.inclusionProof(receipt.leaf, header.logSize),
    header,
    certificate,
    validatorSet: setAt(sets(), header.height).set,
    ...(steps.length === 0 ? {} : { steps }),
  };
}

export function receiptRoutes(context: ApiContext, longReads: LongReads): Route[] {
  return [
    {
      method: 'get',
      path: '/v1/receipts/{id}',
      summary: 'The receipt of one operation with all that proves it',
      parameters: [hashParameter('id', 'a receipt id of 64 hex digits')],
      answer: { type: 'object', required: ['version', 'envelope', 'inclusion', 'header', 'certificate'] },
      handle: ({ id }) => {
        const bundle = receiptBundle(context, id as string);
        // One that began with a snapshot cannot tell that there is none.
        if (!bundle) throw unknownReceipt(context.store, id as string);
        return bundle;
      },
    },
    {
      method: 'get',
      path: '/v1/receipts',
      summary: 'Receipts about an object or a kind, newest first, as many as fit an answer',
      parameters: [
        text('kind', 'kind of the object, such as Pod', true),
        text('namespace', 'its namespace; empty for cluster-scoped objects', false),
        text('name', 'its name', false),
        { name: 'limit', in: 'query', description: 'at most so many', type: 'integer', default: DEFAULT_LIMIT, minimum: 1, maximum: MAX_LIMIT },
      ],
      answer: { type: 'object', required: ['receipts'], properties: { receipts: { type: 'array' }, prunedBefore: { type: 'integer' } } },
      handle: async ({ kind, namespace, name, limit }, { socket, headers }) => {
        mustFitKey('name', [kind, namespace, name].join(''));
        const subject = { kind: kind as string, namespace: namespace as string | undefined, name: name as string | undefined };
        const found = await longReads.gather(find(context, subject, limit as number), socket);
        if (found.receipts.length === 0 && UNCONFIRMED in headers) throw new ApiError('NotYet', 'this relay has no such receipt, but no validator answers it and it may be behind; try again, or ask one of them');
        return found;
      },
    },
  ];
}

const text = (name: string, description: string, required: boolean): Parameter => ({ name, in: 'query', description, type: 'string', required, maxLength: 253 });

interface Subject {
  kind: string;
  namespace: string | undefined;
  name: string | undefined;
}

interface Found {
  receipts: ReceiptBundle[];
  /** Where the search came to blocks that are not on this node: there may be more receipts before this height. */
  prunedBefore?: number;
}

function* find(context: ApiContext, subject: Subject, limit: number): Steps<Found> {
  const { store } = context;
  const receipts: ReceiptBundle[] = [];
  let [scanned, bytes] = [0, 0];
  for (const id of candidates(context, subject)) {
    if (receipts.length === limit || (scanned += 1) > MAX_SCANNED) return { receipts };
    if (store.place(id)!.height < store.bodiesFrom) return { receipts, prunedBefore: store.bodiesFrom };
    if (matches(context, id, subject)) {
      const bundle = receiptBundle(context, id)!;
      bytes += Buffer.byteLength(JSON.stringify(bundle));
      if (bytes > MAX_LIST_BYTES && receipts.length > 0) return { receipts };
      receipts.push(bundle);
    }
    yield bytes;
  }
  // Of what was before a snapshot, not even the index is here.
  return store.headersFrom > 0 && receipts.length < limit ? { receipts, prunedBefore: store.bodiesFrom } : { receipts };
}

function candidates({ store }: ApiContext, { kind, namespace, name }: Subject): Iterable<string> {
  return name !== undefined && namespace !== undefined ? store.transactionsAbout({ kind, namespace, name }) : store.transactionsOfKind(kind);
}

function matches({ store }: ApiContext, id: string, { namespace, name }: Subject): boolean {
  if (namespace === undefined && name === undefined) return true;
  const { object } = store.statement(store.place(id)!)!.predicate;
  return object !== undefined && (namespace === undefined || (object.namespace ?? '') === namespace) && (name === undefined || object.name === name);
}
