// One connection to another validator: Noise XX handshake, then encrypted records; pings, rekeying, back-pressure.
import { performance } from 'node:perf_hooks';
import type { Socket } from 'node:net';
import { HOUR_MS } from '../../../api/durations.js';
import { createNoise, NoiseError, type CipherState, type Noise } from '../../../crypto/noiseXX.js';
import type { Validator } from '../../../receipts/types.js';
import { TURN_MS } from '../turnMs.js';
import { Reassembler, SendQueue, type Channel } from './channels.js';
import { checkLinkCertificate, linkPrologue } from './linkCertificate.js';
import { LinkError } from './linkError.js';
import { frameRecord, RecordReader } from './recordReader.js';
import { TimeShare } from './timeShare.js';

/** Milliseconds. */
export interface LinkTimings {
  /** For TCP's own handshake. Its first retry comes after a second, later ones after ever longer: a new connection is sooner. */
  connect: number;
  handshake: number;
  /** While nothing is heard; more than between two empty blocks, whose votes do as well. */
  pingEvery: number;
  pongWithin: number;
  deadAfter: number;
  rekeyEvery: number;
}
export const LINK_TIMINGS: LinkTimings = { connect: 2_000, handshake: 5_000, pingEvery: 2_500, pongWithin: 1_000, deadAfter: 10_000, rekeyEvery: HOUR_MS };

/** X25519 key and nothing else: what the first message of an honest initiator measures. */
const FIRST_MESSAGE_BYTES = 32;
const CONTROL_RECORD = 0x80;
const PING = 1;
const PONG = 2;
const REKEY = 3;
/** Followed by the link certificate of another run with the key of the validator that is told. */
const OTHER_RUN = 4;
/** For a last message to leave. */
const LINGER_MS = 1_000;
/** Of waiting, beyond which a peer gets no new link. With one link it cannot come to owe more than a second. */
const MOST_OWED_MS = 2_000;

export interface LocalIdentity {
  chainId: string;
  /** Who may link, by number; may be replaced while links are up. */
  allowed: readonly (Validator | undefined)[];
  /** X25519 private key, fresh for each run. */
  staticKey: string;
  /** Encoded LinkCertificate. */
  certificate: Uint8Array;
  timings: LinkTimings;
}

export interface LinkHandlers {
  /** Whether to answer the handshake of who dialled. */
  mayBegin(): boolean;
  ready(link: Link): void;
  message(link: Link, channel: Channel, message: Uint8Array): void;
  /** Nothing has come since a ping; the link stays until it is dead. */
  stalled(link: Link): void;
  /** Once, with the reason; NoiseError, LinkError or a socket's error. */
  closed(link: Link, reason: Error): void;
  /** The other end shows the certificate of a run with this validator's own key. */
  otherRun(link: Link, certificate: Uint8Array): void;
  /** What a peer has had, on all its links: for a new one it gets no more. */
  timeOf(index: number): TimeShare;
}

export class Link {
  /** Who is at the other end; set when it has proved that, -1 before. */
  index = -1;
  startedAt = 0;
  /** Encoded, of the other end; set with its index. */
  certificate: Uint8Array = new Uint8Array(0);
  lastHeardAt = Date.now();
  /** Who dialled has sent the first message of the handshake. */
  greeted = false;
  /** The same by a clock that nobody sets: an hour's jump would be an hour's silence, or let a dead peer live for one. */
  #heardAt = performance.now();
  readonly #reader = new RecordReader();
  readonly #reassembler = new Reassembler();
  readonly #queue = new SendQueue();
  readonly #noise: Noise;
  #handshakeTimer: NodeJS.Timeout | undefined;
  #time = new TimeShare();
  #pause: NodeJS.Timeout | undefined;
  #ciphers: { send: CipherState; receive: CipherState } | undefined;
  #pingTimer: NodeJS.Timeout | undefined;
  #pongTimer: NodeJS.Timeout | undefined;
  #rekeyTimer: NodeJS.Timeout | undefined;
  #sentAt = performance.now();
  #stalled = false;
  #ready = false;
  #blocked = false;
  #closed = false;

  /** `expected`: the validator that was dialled; undefined for a connection from outside. */
  constructor(
    private readonly socket: Socket,
    private readonly local: LocalIdentity,
    private readonly expected: number | undefined,
    private readonly handlers: LinkHandlers,
  ) {
    const initiator = expected !== undefined;
    this.#noise = createNoise({ initiator, staticKey: local.staticKey, prologue: linkPrologue(local.chainId) });
    const limitHandshake = () => (this.#handshakeTimer = setTimeout(() => this.close(new LinkError('HandshakeTimeout', 'the handshake took too long')), local.timings.handshake));
    // The lookup of a name ends by itself. Where the first name server is down it takes 5 s each time (resolv.conf(5)).
    if (socket.connecting) socket.once('connect', limitHandshake);
    else limitHandshake();
    socket.setNoDelay(true);
    socket.on('connectionAttempt', () => socket.setTimeout(local.timings.connect));
    socket.on('connect', () => socket.setTimeout(0));
    socket.on('timeout', () => this.close(new LinkError('ConnectTimeout', 'nothing answers at its address')));
    socket.on('data', (chunk: Buffer) => this.#received(chunk));
    // Not at once: while the kernel takes all, the next one comes before anything else is heard, and 8 MiB of small messages take seconds.
    socket.on('drain', () =>
      setImmediate(() => {
        this.#blocked = false;
        this.#pump();
      }),
    );
    socket.on('error', (error) => this.close(error));
    socket.on('close', () => this.close(new LinkError('Closed', this.#isRefused ? 'the other end takes no link: this validator is not in the set that it knows' : 'the other end closed the connection')));
    if (initiator) socket.write(frameRecord(this.#noise.writeMessage(new Uint8Array(0))));
  }

  /** Whether this end dialled. */
  get initiator(): boolean {
    return this.expected !== undefined;
  }
  get ready(): boolean {
    return this.#ready && !this.#closed;
  }
  /** From a ping after which nothing came, until one is answered. */
  get stalled(): boolean {
    return this.#stalled;
  }
  /** Both have proved who they are, but the other end has not said a word. */
  get #isRefused(): boolean {
    return this.#ciphers !== undefined && !this.#ready;
  }
  get waitingBytes(): number {
    return this.#queue.waitingBytes;
  }

  /** Of the message that is arriving. */
  bytesSoFar(channel: Channel): number {
    return this.#reassembler.bytesSoFar(channel);
  }

  /** Queued by the channel's priority. Throws LinkError 'TooLong'. */
  send(channel: Channel, message: Uint8Array): void {
    if (this.#closed) return;
    this.#queue.push(channel, message);
    this.#pump();
  }

  close(reason: Error): void {
    if (!this.#closed) this.#end(reason, () => this.socket.destroy());
  }

  #end(reason: Error, endSocket: () => void): void {
    this.#closed = true;
    for (const timer of [this.#handshakeTimer, this.#pingTimer, this.#pongTimer, this.#rekeyTimer, this.#pause]) clearTimeout(timer);
    endSocket();
    this.handlers.closed(this, reason);
  }

  /** Shows the other end that its key is in use by another run, and closes once that is sent, or soon. */
  closeForOtherRun(certificate: Uint8Array, reason: Error): void {
    if (this.#closed) return;
    this.send('control', Buffer.concat([Uint8Array.of(OTHER_RUN), certificate]));
    this.#end(reason, () => this.socket.pause().destroySoon());
    setTimeout(() => this.socket.destroy(), LINGER_MS).unref();
  }

  #received(chunk: Buffer): void {
    if (this.#closed) return;
    this.#reader.push(chunk);
    if (!this.greeted && this.expected === undefined && (this.#reader.announcedLength() ?? FIRST_MESSAGE_BYTES) !== FIRST_MESSAGE_BYTES) {
      return this.close(new LinkError('BadRecord', 'what arrived is no handshake'));
    }
    if (this.#pause === undefined) this.#work();
  }

  #work(): void {
    const [began, time] = [performance.now(), this.#time];
    for (const record of this.#reader) {
      this.#read(record);
      // A turn ends with the handshake: then it is known what the peer has had.
      if (this.#closed || this.#time !== time || performance.now() - began >= TURN_MS) break;
    }
    const wait = this.#time.took(began, performance.now());
    if (this.#closed || (wait < 1 && !this.#reader.hasRecord)) return;
    this.socket.pause();
    this.#pause = setTimeout(() => {
      this.#pause = undefined;
      this.socket.resume();
      this.#work();
    }, wait);
  }

  #read(record: Buffer): void {
    try {
      if (this.#ciphers) this.#transported(this.#ciphers.receive.decrypt(record));
      else this.#shake(record);
    } catch (error) {
      if (!(error instanceof LinkError || error instanceof NoiseError)) throw error;
      this.close(error);
    }
  }

  #shake(record: Buffer): void {
    if (this.expected === undefined && !this.greeted) {
      if (!this.handlers.mayBegin()) throw new LinkError('Busy', 'too many handshakes began in this second');
      this.greeted = true;
      this.#noise.readMessage(record);
      this.socket.write(frameRecord(this.#noise.writeMessage(this.local.certificate)));
      return;
    }
    const certificate = this.#noise.readMessage(record);
    const last = this.initiator ? frameRecord(this.#noise.writeMessage(this.local.certificate)) : undefined;
    const done = this.#noise.done!;
    const { index, startedAt } = checkLinkCertificate(certificate, done.remoteStatic, this.local, (peer) => this.#charge(peer));
    if (this.expected !== undefined && index !== this.expected) {
      throw new LinkError('WrongPeer', `validator ${index} answered at the address of validator ${this.expected}`);
    }
    this.certificate = certificate;
    this.index = index;
    this.startedAt = startedAt;
    this.#ciphers = done;
    // Who dialled may still be refused: it has a link when it hears something on it.
    if (last) return void this.socket.write(last);
    this.#open();
    this.send('control', Uint8Array.of(PONG));
  }

  /** From the pairing on, the time is the peer's: a link costs milliseconds, and one key can ask for hundreds a second. */
  #charge(index: number): void {
    const [time, now] = [this.handlers.timeOf(index), performance.now()];
    if (time.took(now, now) > MOST_OWED_MS) throw new LinkError('Busy', 'it has had more than its share of time, and links again');
    this.#time = time;
  }

  #open(): void {
    this.#ready = true;
    clearTimeout(this.#handshakeTimer);
    this.#heard();
    this.#pingTimer = setInterval(() => this.#ping(), this.local.timings.pingEvery);
    this.#rekeyTimer = setInterval(() => this.send('control', Uint8Array.of(REKEY)), this.local.timings.rekeyEvery);
    this.handlers.ready(this);
    this.#pump();
  }

  #heard(): void {
    this.lastHeardAt = Date.now();
    this.#heardAt = performance.now();
    // One that is stalled goes on asking: the other end answers no ping while its socket is full.
    if (!this.#stalled) this.#pingTimer?.refresh();
    clearTimeout(this.#pongTimer);
    this.#pongTimer = undefined;
  }

  #transported(record: Uint8Array): void {
    this.#heard();
    // On a slow line, the other end's ping waits behind all that it has sent.
    if (this.#heardAt - this.#sentAt > this.local.timings.pingEvery) this.#answerPing();
    const complete = this.#reassembler.push(record);
    if (!complete) return;
    const isOtherRun = complete.channel === 'control' && complete.message[0] === OTHER_RUN;
    if (!this.#ready && !isOtherRun) this.#open();
    if (complete.channel !== 'control') return this.handlers.message(this, complete.channel, complete.message);
    const kind = complete.message[0];
    if (kind === PING) this.#answerPing();
    // Only this shows that the other end hears: after a partition, TCP's retransmissions in the two directions can be seconds apart.
    else if (kind === PONG) this.#stalled = false;
    else if (kind === REKEY) this.#ciphers!.receive.rekey();
    else if (isOtherRun) this.handlers.otherRun(this, complete.message.subarray(1));
    else throw new LinkError('BadRecord', `an unknown control message ${kind}`);
  }

  /** Not while the other end takes nothing: it hears what waits already, and answers to a million pings would fill the memory. */
  #answerPing(): void {
    if (!this.#blocked) this.send('control', Uint8Array.of(PONG));
  }

  #ping(): void {
    const silent = performance.now() - this.#heardAt;
    const { pongWithin, deadAfter } = this.local.timings;
    if (silent > deadAfter) return this.close(new LinkError('Dead', `nothing was heard for ${Math.round(silent)} ms`));
    this.#pongTimer ??= setTimeout(() => {
      this.#stalled = true;
      this.handlers.stalled(this);
    }, pongWithin);
    this.send('control', Uint8Array.of(PING));
  }

  #pump(): void {
    if (!this.#ciphers || this.#blocked || this.#closed) return;
    this.#sentAt = performance.now();
    this.socket.cork();
    for (let record = this.#queue.next(); record; record = this.#queue.next()) {
      this.#blocked = !this.socket.write(frameRecord(this.#ciphers.send.encrypt(record)));
      if (record[0] === CONTROL_RECORD && record[1] === REKEY) this.#ciphers.send.rekey();
      if (this.#blocked) break;
    }
    this.socket.uncork();
  }
}
