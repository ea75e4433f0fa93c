// What the ledger has of a pod that is there already.
import { stateKeys, type AdmissionRecord, type NodeRecord } from '../../chain/types.js';
import type { PodLike } from '../../policy/pod/podLike.js';
import type { CheckContext } from './check.js';

/** Undefined until a block has its verdict. */
export const admissionOf = async (uid: string | undefined, { client }: CheckContext): Promise<AdmissionRecord | undefined> =>
  uid ? (await client.getState<AdmissionRecord>(stateKeys.admission(uid))).value : undefined;

/** Undefined while it is on no committed node. No verdict records it, so no validator would see that it is an old one. */
export const nodeOf = async ({ spec }: PodLike, { client }: CheckContext): Promise<NodeRecord | undefined> =>
  spec?.nodeName ? (await client.getState<NodeRecord>(stateKeys.node(spec.nodeName), { confirm: 'always' })).value : undefined;
