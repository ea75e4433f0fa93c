// On each node: signs what the node can give with the node's own key, and offers it (ADR 18).
import type { NodeKey } from '../../chain/client/keyFile.js';
import { signNodeCommitment } from '../../chain/client/nodeCommitment.js';
import { evidenceFault } from '../../chain/client/tpmEvidence.js';
import type { PassResult, Reconciler } from '../runtime/controller.js';
import type { EventRecorder } from '../runtime/eventRecorder.js';
import type { KubeApi } from '../../kube/kubeApi.js';
import { ifThere } from '../../kube/kubeError.js';
import { RESOURCES, type ConfigMap, type Node } from '../../kube/kubeObject.js';
import { serverSideApply } from '../../kube/serverSideApply.js';
import type { NodePlace } from './config.js';
import { decide } from './decide.js';
import { challengeIn, commitmentIn, isOfAnother, offerOf } from './offer.js';
import { placeOf } from './place.js';
import type { Quoter } from './tpm.js';

/** Somebody may have deleted the offer. */
const LOOK_AGAIN_MS = 300_000;
/** A challenge has to be answered within a minute. It is read again and again, for a right to watch would be one to all offers. */
const LOOK_FOR_CHALLENGE_MS = 10_000;

export interface OfferSources {
  api: KubeApi;
  events: EventRecorder;
  node: (name: string) => Node | undefined;
  named: ReadonlyMap<string, NodePlace>;
  namespace: string;
  chainId: string;
  key: NodeKey;
  /** Left out, the node is not attested. */
  tpm?: Quoter | undefined;
  networkBandwidth: number;
  /** The resource by which the agent got the TPM. */
  keepBack?: string | undefined;
  /** Hears when the offer was written, or may have been. */
  offered?: (() => void) | undefined;
}

export class OfferReconciler implements Reconciler {
  readonly name = 'NodeOffer';
  /** A quote from before this program began may be of another boot. */
  #hasQuoted = false;

  constructor(private readonly sources: OfferSources) {}

  async reconcile(name: string): Promise<PassResult> {
    const { api, namespace, chainId, key, tpm, networkBandwidth, keepBack, events } = this.sources;
    const node = this.sources.node(name);
    const place = node && placeOf(node, this.sources.named);
    if (!node || !place) return { quiet: 'the node is not in the cluster' };
    if (typeof place === 'string') {
      await events.record(node, { type: 'Warning', reason: 'PlaceUnknown', note: place, action: 'Offer' });
      return { quiet: place };
    }
    const present = await this.#present(name);
    const commitment = present && isOfAnother(present, node) ? undefined : commitmentIn(present);
    const blockHash = challengeIn(present);
    const again = commitment !== undefined && (tpm ? !this.#hasQuoted || evidenceFault(commitment, blockHash) !== undefined : commitment.attestationProof !== null);
    const decision = decide(node, place, commitment, { networkBandwidth, publicKey: key.publicKey, again, keepBack });
    const againMs = tpm ? LOOK_FOR_CHALLENGE_MS : LOOK_AGAIN_MS;
    if ('quiet' in decision) return { ...decision, againMs };
    const attestationProof = tpm ? await tpm.quote(blockHash, { name, blsPublicKey: key.publicKey }) : null;
    const offer = offerOf(namespace, node, signNodeCommitment({ chainId, ...decision.commit, attestationProof }, key.privateKey));
    await serverSideApply(api, RESOURCES.ConfigMap, offer).finally(this.sources.offered);
    this.#hasQuoted = true;
    return { againMs };
  }

  #present(name: string): Promise<ConfigMap | undefined> {
    const { api, namespace } = this.sources;
    return ifThere(api.get<ConfigMap>(RESOURCES.ConfigMap.path(name, namespace)));
  }

  async showFailure(name: string, { code, message }: { code: string; message: string }): Promise<void> {
    const node = this.sources.node(name);
    if (node) await this.sources.events.record(node, { type: 'Warning', reason: code, note: message, action: 'Offer' });
  }
}
