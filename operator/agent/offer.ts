// A node's commitment on its way from the node's own agent to who holds the account: a ConfigMap of the node's name, which the API server lets only that node's agent write, but for the challenge (ADR 18, ADR 21).
import type { NodeCommitment } from '../../chain/types.js';
import type { ConfigMap, Node } from '../../kube/kubeObject.js';

export const OFFER_KEY = 'commitment.json';
/** Written there by who holds the account: the block hash that the node's next TPM quote is to be about. */
export const CHALLENGE_KEY = 'challenge';
/** What a quote is about before there was a challenge: no block has this hash, so it proves nothing but that the node has a TPM. */
export const NO_CHALLENGE = '00'.repeat(32);

export const offerOf = (namespace: string, { metadata: { name, uid } }: Node, commitment: NodeCommitment): ConfigMap => ({
  apiVersion: 'v1',
  kind: 'ConfigMap',
  // It goes with its node.
  metadata: { name, namespace, ownerReferences: [{ apiVersion: 'v1', kind: 'Node', name, uid: uid! }] },
  data: { [OFFER_KEY]: JSON.stringify(commitment) },
});

/** Of the Node that had this name: Kubernetes deletes it in a moment. */
export const isOfAnother = ({ metadata: { ownerReferences = [] } }: ConfigMap, node: Node): boolean => ownerReferences.some(({ kind, uid }) => kind === 'Node' && uid !== node.metadata.uid);

/** The commitment in an offer; undefined where there is none. What is in it is for the ledger to check. */
export function commitmentIn(offer: ConfigMap | undefined): NodeCommitment | undefined {
  try {
    const value = JSON.parse(offer?.data?.[OFFER_KEY] ?? 'null') as NodeCommitment | null;
    return typeof value === 'object' && value !== null ? value : undefined;
  } catch {
    return undefined;
  }
}

export function challengeIn(offer: ConfigMap | undefined): string {
  const blockHash = offer?.data?.[CHALLENGE_KEY] ?? '';
  return /^[0-9a-f]{64}$/.test(blockHash) ? blockHash : NO_CHALLENGE;
}
