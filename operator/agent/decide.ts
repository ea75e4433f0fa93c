// Decides whether a node must be committed anew: its allocatable resources or its place are not those of its commitment (agreement 1.2).
import { isDeepStrictEqual } from 'node:util';
import { PLACE_LABELS } from '../../api/labels.js';
import type { NodeCommitmentFields } from '../../chain/client/nodeCommitment.js';
import type { NodeCommitment } from '../../chain/types.js';
import { byText } from '../../policy/compiledPolicySet.js';
import type { Node } from '../../kube/kubeObject.js';
import { amountOf, capacityOf } from '../node/capacityOf.js';
import type { NodePlace } from './config.js';

/** All that is committed but the proof of where. */
type Resources = Omit<NodeCommitmentFields, 'attestationProof'>;

/** That the ledger takes of a node. */
const MOST_EXTENDED = 64;

/** Devices and huge pages: what plugins and the kernel offer besides, none that is zero. Of too many, those that pods may hold come first. Throws QuantityError. */
function extendedOf(others: Record<string, string>, committed: Readonly<Record<string, number>> = {}): Pick<Resources, 'extended'> {
  const amounts = Object.entries(others).map(([name, amount]): [string, number] => [name, amountOf(amount)]);
  const isNew = (name: string) => Number(!Object.hasOwn(committed, name));
  const some = amounts.filter(([, amount]) => amount > 0).toSorted(([a], [b]) => isNew(a) - isNew(b) || byText(a, b)).slice(0, MOST_EXTENDED);
  return some.length === 0 ? {} : { extended: Object.fromEntries(some) };
}

export interface DecideOptions {
  networkBandwidth: number;
  publicKey: string;
  /** Its TPM quote is to be another, whatever else is as it was. */
  again?: boolean;
  /** A resource that is the agent's own, and not for pods. */
  keepBack?: string | undefined;
}

/** Undefined while the node has not stated what it can give. Throws QuantityError. */
function commitmentOf(node: Node, { name, region, zone }: NodePlace, committed: NodeCommitment | undefined, { networkBandwidth, keepBack = '' }: DecideOptions): Resources | undefined {
  const capacity = capacityOf(node);
  if (!capacity) return undefined;
  const { others: { [keepBack]: _kept, ...others }, ...amounts } = capacity;
  return { name, region, zone, ...amounts, networkBandwidth, ...extendedOf(others, committed?.extended) };
}

function fieldsOf({
  blsPublicKey: _key,
  blsProofOfPossession: _proof,
  commitmentSignature: _signature,
  attestationProof: _attestation,
  ...fields
}: NodeCommitment): Resources {
  return fields;
}

export type AgentDecision = { commit: Resources } | { quiet: string };

export function decide(node: Node | undefined, place: NodePlace, committed: NodeCommitment | undefined, options: DecideOptions): AgentDecision {
  if (!node) return { quiet: 'the node is not in the cluster' };
  const wanted = commitmentOf(node, place, committed, options);
  if (!wanted) return { quiet: 'the node has not stated its allocatable resources yet' };
  const same = committed && committed.blsPublicKey === options.publicKey && isDeepStrictEqual(fieldsOf(committed), wanted);
  return same && !options.again ? { quiet: 'it is committed so' } : { commit: wanted };
}

/** Whether a change of a node may change what is committed of it: which it is, what it has booted, what it can give, or where it is labelled to stand. */
export function bearsOnCommitment(old: Node, node: Node): boolean {
  const of = ({ status, metadata: { uid, labels = {} } }: Node) => [uid, status?.nodeInfo?.bootID, status?.allocatable, ...Object.values(PLACE_LABELS).map((label) => labels[label])];
  return !isDeepStrictEqual(of(old), of(node));
}
