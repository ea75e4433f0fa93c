// Commitments that this agent signs itself, with the nodes' keys that it holds, and the quotes of their TPMs.
import type { NodeKey } from '../../chain/client/keyFile.js';
import { signNodeCommitment } from '../../chain/client/nodeCommitment.js';
import type { ChainClient } from '../../chain/client/types.js';
import type { NodeRecord } from '../../chain/types.js';
import type { Node } from '../../kube/kubeObject.js';
import type { ChainWriter } from '../ledger/chainWriter.js';
import type { CommitmentSource } from './agentReconciler.js';
import { challenge } from './challenge.js';
import type { NodePlace } from './config.js';
import { decide } from './decide.js';
import { quoteAge } from './quoteAge.js';
import { Tpm } from './tpm.js';

export interface OwnCommitmentSources {
  client: ChainClient;
  chain: ChainWriter;
  places: ReadonlyMap<string, NodePlace>;
  keys: ReadonlyMap<string, NodeKey>;
  networkBandwidth: number;
}

export function ownCommitments({ client, chain, places, keys, networkBandwidth }: OwnCommitmentSources): CommitmentSource {
  /** With the block time at which each was first seen here. */
  const boots = new Map<string, { id: string | undefined; since: number }>();
  function isOfFormerBoot(name: string, node: Node | undefined, record: NodeRecord | undefined): boolean {
    const id = node?.status?.nodeInfo?.bootID;
    if (!boots.has(name) || boots.get(name)!.id !== id) boots.set(name, { id, since: client.head().timestamp });
    return (record?.attested?.time ?? -Infinity) < boots.get(name)!.since;
  }

  return async (name, node, record) => {
    const place = places.get(name);
    const key = keys.get(name);
    if (!place || !key) return { quiet: 'the node is not ours to commit' };
    const tpm = place.tpm === undefined ? undefined : new Tpm(place.tpm);
    const age = tpm && quoteAge(record, client.policySet(), client.head().timestamp);
    const again = age ? { againMs: age.lookAgainMs } : {};
    // Without a TPM, nothing would ever say that the node has booted something else.
    const isOutdated = age ? isOfFormerBoot(name, node, record) || age.isDue : record?.attested !== undefined;
    const decision = decide(node, place, record?.commitment, { networkBandwidth, publicKey: key.publicKey, again: isOutdated });
    if ('quiet' in decision) return { ...decision, ...again };
    const attestationProof = tpm ? await tpm.quote(await challenge(chain, name), { name, blsPublicKey: key.publicKey }) : null;
    return { commitment: signNodeCommitment({ chainId: client.chainId, ...decision.commit, attestationProof }, key.privateKey), ...again };
  };
}
