// The full mesh of validators: of two the roster says who dials, both know each other by key, a lost or stalled link is dialled again with jitter.
import { createServer, Socket, type Server, type SocketConstructorOpts } from 'node:net';
import { knownAddresses } from '../../../api/knownAddresses.js';
import { hostAndPort } from '../../../api/listen.js';
import { generateX25519 } from '../../../crypto/x25519.js';
import { Moment } from '../moment.js';
import { openPort } from '../openPort.js';
import type { RosterMember } from '../roster.js';
import type { ValidatorKeys } from '../../client/keyFile.js';
import type { Channel } from './channels.js';
import { ConnectionGate } from './connectionGate.js';
import { Link, LINK_TIMINGS, type LinkTimings, type LocalIdentity } from './link.js';
import { certifyLink, checkOwnCertificate, encodeLinkCertificate } from './linkCertificate.js';
import { LinkError } from './linkError.js';
import { TimeShare } from './timeShare.js';

const FIRST_RETRY_MS = 50;
const LONGEST_RETRY_MS = 1_000;
/** Of who refuses this validator, which may be no member for days and is dialled when it is one, or of who is to dial it. */
const LONGEST_PATIENT_MS = 10_000;
/** What the socket holds before the queue, and with it the priorities, takes over. */
const SOCKET_BUFFER_BYTES = 256 * 1024;

export interface PeerAddress {
  host: string;
  port: number;
}
export interface PeerState {
  /** Its place in `members`, which is its number in the roster and no index of a validator set; so is every `index` here. */
  index: number;
  connected: boolean;
  /** ms since the epoch; undefined when never in this run. */
  lastHeardAt: number | undefined;
  /** When the link came or went last, ms since the epoch. */
  since: number;
  /** So long ago, whatever the clock was set to. */
  agoMs: number;
}
export interface MeshOptions {
  chainId: string;
  keys: ValidatorKeys;
  listen: PeerAddress;
  /** Everybody else, by number; undefined for who may not link. */
  members: readonly (RosterMember | undefined)[];
  timings?: Partial<LinkTimings>;
  /** ms since the epoch, later than that of every earlier run; now when not given. */
  startedAt?: number;
}
export interface MeshHandlers {
  connected(index: number): void;
  disconnected(index: number, reason: Error): void;
  message(index: number, channel: Channel, message: Uint8Array): void;
  /** A connection that never became a link; `address` is the remote IP. */
  refused(address: string, reason: Error): void;
  /** A member without a link for a while was dialled in vain. */
  unreached(index: number, address: string, reason: Error): void;
  /** A peer has proved that another process links with this validator's key, begun at `startedAt`, ms since the epoch. */
  keyUsedElsewhere(index: number, startedAt: number): void;
}

interface Peer {
  link: Link | undefined;
  lastHeardAt: number | undefined;
  since: Moment;
  attempts: number;
  retry: NodeJS.Timeout | undefined;
  dialling: boolean;
  time: TimeShare;
}

/**
 * After a partition TCP is silent for up to as long again, for it doubles the time between retransmissions (RFC 6298, 5.5). So who dialled a
 * stalled link dials another beside it.
 */
const needsLink = ({ link }: Peer): boolean => link === undefined || (link.stalled && link.initiator);

export class PeerMesh {
  readonly #peers: Peer[] = [];
  readonly #identity: LocalIdentity;
  readonly startedAt: number;
  readonly #staticKey: string;
  readonly #gate = new ConnectionGate();
  readonly #server: Server;
  /** The oldest first; of those who dialled, with their address. */
  readonly #handshaking = new Map<Link, string | undefined>();
  #members: MeshOptions['members'] = [];
  #started = false;
  #stopped = false;

  constructor(
    private readonly options: MeshOptions,
    private readonly handlers: MeshHandlers,
  ) {
    this.startedAt = options.startedAt ?? Date.now();
    const staticKey = generateX25519();
    const certificate = certifyLink(options.chainId, options.keys, staticKey.publicKey, this.startedAt);
    this.#staticKey = staticKey.publicKey;
    this.#identity = {
      chainId: options.chainId,
      allowed: [],
      staticKey: staticKey.privateKey,
      certificate: encodeLinkCertificate(certificate),
      timings: { ...LINK_TIMINGS, ...options.timings },
    };
    this.update(options.members);
    this.#server = createServer({ highWaterMark: SOCKET_BUFFER_BYTES }, (socket) => this.#accept(socket));
  }

  /** Listens, and dials whom the members say. Throws NodeError 'PortInUse'. */
  async start(): Promise<void> {
    await openPort(this.#server, { ...this.options.listen, flag: 'peer port' });
    this.#started = true;
    this.#members.forEach((_, index) => this.#dial(index));
  }

  /** From now on these may link: who is missing loses its link, who is new is dialled. */
  update(members: MeshOptions['members']): void {
    this.#members = members;
    this.#identity.allowed = members.map((member) => member?.validator);
    members.forEach((member, index) => {
      const peer = (this.#peers[index] ??= { link: undefined, lastHeardAt: undefined, since: new Moment(), attempts: 0, retry: undefined, dialling: false, time: new TimeShare() });
      if (member === undefined) peer.link?.close(new LinkError('NotAllowed', 'it is no validator any more'));
      else if (this.#started && peer.retry === undefined) this.#dial(index);
    });
  }

  async stop(): Promise<void> {
    this.#stopped = true;
    const closed = new Promise((resolve) => this.#server.close(resolve));
    for (const { retry, link } of this.#peers) {
      clearTimeout(retry);
      link?.close(new LinkError('Closed', 'this validator stops'));
    }
    for (const link of this.#handshaking.keys()) link.close(new LinkError('Closed', 'this validator stops'));
    await closed;
  }

  /** To one peer; false when it is not connected: the message is dropped. */
  send(index: number, channel: Channel, message: Uint8Array): boolean {
    const link = this.#peers[index]?.link;
    link?.send(channel, message);
    return link !== undefined;
  }

  /** Of the message that is arriving. */
  bytesSoFar(index: number, channel: Channel): number {
    return this.#peers[index]?.link?.bytesSoFar(channel) ?? 0;
  }

  broadcast(channel: Channel, message: Uint8Array): void {
    for (const { link } of this.#peers) link?.send(channel, message);
  }

  /** It had a link in this run, and has none now. */
  isGone(index: number): boolean {
    const peer = this.#peers[index];
    return peer?.lastHeardAt !== undefined && peer.link === undefined;
  }

  /** Of all who may link. */
  states(): PeerState[] {
    const states = this.#peers.map(({ link, lastHeardAt, since }, index) => ({
      index,
      connected: link !== undefined,
      lastHeardAt: link?.lastHeardAt ?? lastHeardAt,
      since: since.at,
      agoMs: since.agoMs,
    }));
    return states.filter(({ index }) => this.#members[index] !== undefined);
  }

  #accept(socket: Socket): void {
    const address = socket.remoteAddress ?? 'unknown';
    if (!this.#gate.admit(address)) {
      this.#makeRoom(address);
      this.#gate.admit(address);
    }
    this.#run(socket, undefined, address, () => this.#gate.release(address));
  }

  /** Ends the oldest handshake from there, or of all where there is none. One that has said nothing goes first: so connections alone keep nobody out, however far away that is. */
  #makeRoom(address: string): void {
    const all = [...this.#handshaking].filter(([, from]) => from !== undefined);
    const fromThere = all.filter(([, from]) => from === address);
    const others = this.#gate.isFullFor(address) ? fromThere : [...fromThere, ...all];
    const [oldest] = others.find(([link]) => !link.greeted) ?? others[0]!;
    oldest.close(new LinkError('Busy', 'others came while its handshake was not over'));
  }

  #dial(index: number): void {
    const peer = this.#peers[index]!;
    const member = this.#members[index];
    clearTimeout(peer.retry);
    peer.retry = undefined;
    if (this.#stopped || !needsLink(peer) || peer.dialling || !member?.address) return;
    const { address, dial } = member;
    const { deadAfter } = this.#identity.timings;
    const patience = dial ? 0 : deadAfter - peer.since.agoMs;
    if (patience > 0) {
      peer.retry = setTimeout(() => this.#dial(index), patience);
      return;
    }
    peer.dialling = true;
    const socket = new Socket({ writableHighWaterMark: SOCKET_BUFFER_BYTES } as SocketConstructorOpts).connect({ port: address.port, host: address.host, lookup: knownAddresses.lookup });
    this.#run(socket, index, hostAndPort(address), () => (peer.dialling = false));
  }

  /** `settled` is called once: when the handshake is over, well or not. */
  #run(socket: Socket, expected: number | undefined, address: string, settled: () => void): void {
    const link = new Link(socket, this.#identity, expected, {
      mayBegin: () => this.#gate.mayBegin(address),
      ready: (ready) => {
        this.#handshaking.delete(ready);
        settled();
        this.#adopt(ready);
      },
      message: (from, channel, message) => {
        if (this.#peers[from.index]!.link === from) this.handlers.message(from.index, channel, message);
      },
      stalled: ({ index }) => {
        this.#peers[index]!.attempts = 0;
        this.#retry(index, false);
      },
      closed: (lost, reason) => {
        if (this.#handshaking.delete(lost)) {
          settled();
          if (expected === undefined) this.handlers.refused(address, reason);
          else if (this.#peers[expected]!.since.agoMs > this.#identity.timings.deadAfter) this.handlers.unreached(expected, address, reason);
        }
        this.#lost(lost, expected, reason);
      },
      otherRun: (from, certificate) => this.#otherRun(from, certificate),
      timeOf: (index) => this.#peers[index]!.time,
    });
    this.#handshaking.set(link, expected === undefined ? address : undefined);
  }

  #adopt(link: Link): void {
    const peer = this.#peers[link.index]!;
    const old = peer.link;
    if (old && old.startedAt > link.startedAt) return link.closeForOtherRun(old.certificate, new LinkError('NotAllowed', 'a later run of the same validator is connected'));
    if (old?.startedAt === link.startedAt && old.initiator !== link.initiator && old.initiator === this.#dialsFirst(link.index))
      return link.close(new LinkError('Closed', 'both ends dialled; the other link stays'));
    peer.link = link;
    peer.since = new Moment();
    // What was under way on the old one is lost.
    if (old?.initiator === link.initiator) this.handlers.disconnected(link.index, new LinkError('Closed', 'replaced by a newer link'));
    // First, so that the other end has this link before it loses the old one.
    this.handlers.connected(link.index);
    if (old && old.startedAt < link.startedAt) old.closeForOtherRun(link.certificate, new LinkError('Closed', 'a later run of the same validator has linked'));
    else old?.close(new LinkError('Closed', 'replaced by a newer link'));
  }

  /** Only what this validator's own key has signed, after this run began, proves anything: a peer cannot make it up. */
  #otherRun(link: Link, shown: Uint8Array): void {
    const { chainId, keys } = this.options;
    const self = { address: 'this validator', ed25519PublicKey: keys.ed25519.publicKey, blsPublicKey: keys.bls.publicKey };
    const { startedAt, staticKey } = checkOwnCertificate(shown, chainId, self);
    if (startedAt > this.startedAt && staticKey !== this.#staticKey) this.handlers.keyUsedElsewhere(link.index, startedAt);
  }

  /** When both ends dial at once, the link of the lower key stays, so that they do not close each other's. */
  #dialsFirst(index: number): boolean {
    return this.options.keys.ed25519.publicKey < this.#members[index]!.validator.ed25519PublicKey;
  }

  #lost(link: Link, dialled: number | undefined, reason: Error): void {
    const peer = this.#peers[link.index];
    // It was the right one that answered, and took no link.
    const wasRefused = link.index >= 0 && peer?.link !== link;
    if (peer?.link === link) {
      peer.link = undefined;
      if (peer.since.agoMs >= LONGEST_RETRY_MS) peer.attempts = 0;
      peer.lastHeardAt = link.lastHeardAt;
      peer.since = new Moment();
      this.handlers.disconnected(link.index, reason);
    }
    // It has waited already.
    if (reason instanceof LinkError && reason.code === 'ConnectTimeout') this.#peers[dialled!]!.attempts = 0;
    this.#retry(dialled ?? link.index, wasRefused);
  }

  #retry(index: number, wasRefused: boolean): void {
    const peer = this.#peers[index];
    const member = this.#members[index];
    if (this.#stopped || !peer || !needsLink(peer) || !member?.address) return;
    const longestMs = member.dial && !wasRefused ? LONGEST_RETRY_MS : LONGEST_PATIENT_MS;
    const delay = Math.min(FIRST_RETRY_MS * 2 ** peer.attempts, longestMs);
    // It counts no further than the longest wait: who was away for an hour, and whose first link is lost at once, has not refused this validator for an hour.
    if (delay < longestMs) peer.attempts += 1;
    clearTimeout(peer.retry);
    peer.retry = setTimeout(() => this.#dial(index), delay * (0.5 + Math.random() / 2));
  }
}
