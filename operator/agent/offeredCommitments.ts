// Commitments that nodes' own agents offer, handed on by who holds the account; where one has a TPM quote, the node is challenged first (ADR 18, ADR 21).
import { isDeepStrictEqual } from 'node:util';
import { boundedCache } from '../../api/boundedCache.js';
import type { Flow } from '../../api/fairQueue.js';
import { evidenceFault } from '../../chain/client/tpmEvidence.js';
import type { ChainClient } from '../../chain/client/types.js';
import type { NodeCommitment, NodeRecord } from '../../chain/types.js';
import type { ConfigMap, Node } from '../../kube/kubeObject.js';
import type { CommitmentSource } from './agentReconciler.js';
import { CommitmentRefused } from './commitmentRefused.js';
import type { NodePlace } from './config.js';
import { commitmentIn, isOfAnother, NO_CHALLENGE, OFFER_KEY } from './offer.js';
import { placeOf, whyItStays } from './place.js';
import { quoteAge } from './quoteAge.js';

/** Of one node, between two commitments: an agent that offers another one all the time does not fill the chain at the account's cost. */
const APART_MS = 10_000;
/** Twice as long for each in a row that the ledger did not take, up to this. */
const MOST_APART_MS = 160_000;
/** The ledger takes a quote within 60 s of block time; what comes later than this is not sent, for it would be refused at the account's cost. */
const ANSWER_MS = 50_000;
/** Whose agent gave no answer at all is not asked again before. */
const SILENT_MS = 600_000;
/** That are remembered: twice as many as a Kubernetes cluster can have. */
const MOST_NODES = 10_000;

export interface OfferedSources {
  client: Pick<ChainClient, 'head' | 'policySet'>;
  offer: (name: string) => ConfigMap | undefined;
  named: ReadonlyMap<string, NodePlace>;
  /** Challenges the node on the ledger, and puts the block hash where its agent reads it. */
  challenge: (name: string) => Promise<string>;
  now?: () => number;
}

interface Challenge {
  blockHash: string;
  at: number;
  /** Signature of what was offered then. */
  about: string;
}

/**
 * Hands on what nodes' agents offer, where it is of the node it is named after and says of its place what is known. Who commits answers for it with stake, so
 * everything else that is in it is between the node's key and the ledger.
 *
 * `flowOf`, for the queue: a node whose answer would still be in time has turns of its own, or that would be too late behind the challenges of all others.
 */
export function offeredCommitments({ client, offer, named, challenge, now = () => performance.now() }: OfferedSources): CommitmentSource & { flowOf: (name: string) => Flow } {
  const handedOn = boundedCache<{ at: number; signature: string; apartMs: number }>(MOST_NODES);
  const challenges = boundedCache<Challenge>(MOST_NODES);

  /** Undefined once the offer's quote answers the node's challenge. Throws CommitmentRefused 'BadOffer' where it is forged, and 'NoQuote' when it is challenged again for want of an answer. */
  async function awaitedQuote(commitment: NodeCommitment): Promise<{ quiet: string; againMs: number } | undefined> {
    const { name, commitmentSignature: about } = commitment;
    const last = challenges.get(name);
    const ageMs = now() - (last?.at ?? -Infinity);
    const fault = evidenceFault(commitment, last?.blockHash ?? NO_CHALLENGE);
    // Handed on, it would cost the account a penalty.
    if (fault !== undefined && fault !== 'OtherNonce') throw refused(name, `its TPM quote is forged or none (${fault})`);
    if (fault === undefined && last && ageMs < ANSWER_MS) return undefined;
    const waitMs = (last?.about === about ? SILENT_MS : ANSWER_MS) - ageMs;
    const quiet = 'its agent was asked for a TPM quote';
    if (waitMs > 0) return { quiet, againMs: waitMs };
    const at = now();
    const blockHash = await challenge(name);
    challenges.set(name, { blockHash, at, about });
    // After a commitment that was refused, the ledger gives the same again for a while: the offer would not change.
    if (evidenceFault(commitment, blockHash) === undefined) return undefined;
    if (last) throw new CommitmentRefused('NoQuote', `node ${name} gave no TPM quote within ${ANSWER_MS / 1_000} s, and is asked again; see that its agent runs, and what that logs`);
    return { quiet, againMs: SILENT_MS };
  }

  const source: CommitmentSource = async (name, node, record) => {
    if (!node) return { quiet: 'the node is not in the cluster' };
    const offered = offer(name);
    if (!offered || isOfAnother(offered, node)) return { quiet: 'its agent has offered nothing yet' };
    const commitment = commitmentIn(offered);
    const fault = commitment ? offerFault(commitment, node, named) : `it holds no ${OFFER_KEY}`;
    if (!commitment || fault !== undefined) throw refused(name, fault!);
    const stays = whyItStays(commitment, record?.region, named);
    if (stays !== undefined) throw new CommitmentRefused('RegionContradicted', stays);
    const again = renewal(commitment, record);
    if (isDeepStrictEqual(record?.commitment, commitment) && !again.isDue) return { quiet: 'it is committed so', ...again.look };
    const { wait, apartMs } = pause(name, record);
    if (wait > 0) return { quiet: 'another commitment of it was handed on a moment ago', againMs: wait };
    const awaited = commitment.attestationProof === null ? undefined : await awaitedQuote(commitment);
    if (awaited) return awaited;
    handedOn.set(name, { at: now(), signature: commitment.commitmentSignature, apartMs });
    // A challenge is answered once.
    challenges.delete(name);
    return { commitment, ...again.look };
  };
  return Object.assign(source, { flowOf: (name: string) => (now() - (challenges.get(name)?.at ?? -Infinity) < ANSWER_MS ? [name] : []) });

  /** ms that are left before the next is handed on, and those after that one should it be refused. */
  function pause(name: string, record: NodeRecord | undefined): { wait: number; apartMs: number } {
    const last = handedOn.get(name);
    if (!last || last.signature === record?.commitment.commitmentSignature) return { wait: (last?.at ?? -Infinity) + APART_MS - now(), apartMs: APART_MS };
    return { wait: last.at + last.apartMs - now(), apartMs: Math.min(MOST_APART_MS, 2 * last.apartMs) };
  }

  function renewal({ attestationProof }: NodeCommitment, record: NodeRecord | undefined): { isDue: boolean; look: { againMs?: number } } {
    if (attestationProof === null) return { isDue: false, look: {} };
    const { isDue, lookAgainMs } = quoteAge(record, client.policySet(), client.head().timestamp);
    return { isDue, look: { againMs: lookAgainMs } };
  }
}

const refused = (name: string, fault: string) => new CommitmentRefused('BadOffer', `the offer of node ${name} is not taken: ${fault}`);

function offerFault({ name, region, zone }: NodeCommitment, node: Node, named: ReadonlyMap<string, NodePlace>): string | undefined {
  if (name !== node.metadata.name) return `it commits node ${JSON.stringify(name)}`;
  const place = placeOf(node, named);
  if (typeof place === 'string') return place;
  if (region === place.region && zone === place.zone) return undefined;
  return `it says region ${JSON.stringify(region)}, zone ${JSON.stringify(zone)}; the node stands in region ${JSON.stringify(place.region)}, zone ${JSON.stringify(place.zone)}`;
}
