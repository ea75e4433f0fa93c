// GET /v1/status from what the validator knows: pure.
import { VERSION } from '../../api/version.js';
import { headerHash } from '../../receipts/headerHash.js';
import { quorum } from '../../receipts/quorum.js';
import type { BlockHeader, ValidatorSet } from '../../receipts/types.js';
import type { Genesis } from '../types.js';
import type { NodeStatus } from './api/context.js';
import { indexIn } from './indexIn.js';
import { haltOf, type AwaitedVotes } from './haltWatch.js';
import type { PeerState } from './links/peerMesh.js';
import type { Moment } from './moment.js';

export interface StatusInput {
  genesis: Genesis;
  /** That decides the next block. */
  set: ValidatorSet;
  self: { key: string; name: string };

  header: BlockHeader;
  /** Of a relay, the round alone. */
  core: { round: number; awaitedVotes?(): AwaitedVotes | undefined };
  /** By index in the set. */
  peers: PeerState[];
  heightOf: (index: number) => number | undefined;
  syncing: boolean;
  /** When the head was committed here, or this run began. */
  progress: Moment;
  /** Of a relay: for so long it lets blocks be held back. */
  holdMs?: number | undefined;
  mempool: { size: number; bytes: number };
  withheld: NodeStatus['withheld'];
}

export function nodeStatus({ genesis, set, self, header, core, peers, heightOf, syncing, progress, holdMs, mempool, withheld }: StatusInput): NodeStatus {
  const index = indexIn(set, self.key);
  const connected = new Set(peers.filter((peer) => peer.connected).map((peer) => peer.index));
  const validators = set.validators.map(({ address }, i) => ({
    index: i,
    address,
    connected: i === index || connected.has(i),
    lastHeight: i === index ? header.height : (heightOf(i) ?? null),
  }));
  const heard = peers.map((peer) => ({ ...peer, address: validators[peer.index]!.address }));
  const needed = quorum(set.validators.length, set.quorumPercent);
  const { blockTimeMs, baseTimeoutMs } = genesis.consensus;
  const awaited = syncing ? undefined : core.awaitedVotes?.();
  // Who has a later block has no vote to give here.
  const votes = awaited && { since: awaited.since, from: awaited.from.filter((i) => (validators[i]?.lastHeight ?? 0) <= header.height), quorum: needed, baseTimeoutMs };
  return {
    chainId: genesis.chainId,
    height: header.height,
    headHash: headerHash(header),
    address: self.name,
    index,
    round: core.round,
    validators,
    quorum: needed,
    peersConnected: connected.size,
    syncing,
    halted: haltOf({ blockTimeMs, progress, holdMs, peers: heard, votes }),
    mempool,
    withheld,
    version: VERSION,
  };
}

/**
 * In sync with the others. That a quorum is missing is not held against who is there: Kubernetes replaces all outdated pods at once that are not ready, where a
 * StatefulSet starts them in parallel, and a short halt during an update would become a long one.
 */
export const isReady = ({ height, halted, syncing, upToDate, peersConnected, validators }: NodeStatus): boolean =>
  height > 0 && !syncing && (!halted || (upToDate ?? (peersConnected > 0 && validators.every(({ lastHeight }) => (lastHeight ?? 0) <= height))));

/** Undefined when it is ready. */
export function whyNotReady(status: NodeStatus): string | undefined {
  if (isReady(status)) return undefined;
  if (status.height === 0) return 'no block is final yet';
  return status.syncing ? 'catching up with the other validators' : 'no block comes here, and others are ahead or out of reach; see /v1/status';
}

/** No block comes here, but the others may go on: one of them has a later block, or a quorum of them is out of reach. A node that only follows cannot tell. */
export const isCutOff = ({ height, halted, index, quorum: needed = Infinity, validators }: NodeStatus): boolean =>
  halted !== null && (index === null || halted.missing.length >= needed || validators.some(({ lastHeight }) => (lastHeight ?? 0) > height));
