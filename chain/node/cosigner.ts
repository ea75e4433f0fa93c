// Cosigns the receipt log's head when it grew, once a second of block time at most, and gathers the other validators' cosignatures into one note.
import { checkpointText, checkpointVerifiers, logSignatureLine, validatorCosignature } from '../../receipts/log/cosignedCheckpoint.js';
import { formatNote, NoteError, openNote, type NoteVerifier } from '../../receipts/log/signedNote.js';
import { quorum } from '../../receipts/quorum.js';
import type { BlockHeader, ValidatorSet } from '../../receipts/types.js';
import { mayBeHeld } from '../holding.js';
import { indexIn } from './indexIn.js';

const SECOND_MS = 1_000;
/** A log that stands still, or grows only by who was heard when, is cosigned so often, so that its checkpoint shows that somebody looks after it, and a validator that came back has one. */
const ANYWAY_MS = 10_000;
/** Heads for which cosignatures are gathered at a time, those that a newer one replaced too: how late a line comes is measured. */
const KEPT_HEADS = 8;
/** Of the next heads, that another has and this validator has not yet; of each that sends them. */
const KEPT_EARLY = 16;
/** Go's reader of notes (golang.org/x/mod/sumdb/note) refuses one with more signatures; the log's own is one of them. */
const MAX_SIGNATURES = 100;

export interface Cosignature {
  height: number;
  /** What the sender says that the log is at this height; `line` signs the checkpoint of it. */
  logSize: number;
  logRoot: string;
  /** A note line. */
  line: string;
}

interface Head {
  height: number;
  text: string;
  set: ValidatorSet;
  verifiers: NoteVerifier[];
  /** By validator index. */
  lines: Map<number, string>;
}

export interface CosignerIdentity {
  chainId: string;
  ed25519: { privateKey: string; publicKey: string };
}

export class Cosigner {
  #heads: Head[] = [];
  /** By sender, oldest first. */
  readonly #early = new Map<number, Cosignature[]>();
  /** The newest head that a quorum cosigned. */
  #published: Head | undefined;
  /** Made when it is asked for: most are not. */
  #note: { head: Head; lines: number; text: string } | undefined;

  /**
   * `last` = the chain's head. `misfit`: a cosignature that is none of what this validator knows to be final. `taken`: a good one, the first of
   * this validator (its key) over the log at a height.
   */
  constructor(
    private readonly identity: CosignerIdentity,
    private last: Pick<BlockHeader, 'timestamp' | 'logSize'>,
    private readonly misfit: (cosignature: Cosignature) => void = () => undefined,
    private readonly taken: (height: number, publicKey: string) => void = () => undefined,
  ) {}

  /** Of the newest head that a quorum cosigned; undefined until there is one. */
  get note(): string | undefined {
    const head = this.#published;
    if (!head) return undefined;
    if (this.#note?.head !== head || this.#note.lines !== head.lines.size) this.#note = { head, lines: head.lines.size, text: this.#noteOf(head) };
    return this.#note.text;
  }

  /** A block became final; `set` signed it, `statements` are its receipts. The own cosignature, to be sent to the others, where one is due. */
  committed(header: BlockHeader, set: ValidatorSet, statements: string[] = []): Cosignature | undefined {
    const { timestamp, logSize } = this.last;
    const starts = (ms: number) => Math.floor(header.timestamp / ms) > Math.floor(timestamp / ms);
    // The same on all validators: by block time, and by what the log was when a second last began.
    const routine = mayBeHeld({ statements }, { beats: true }) ? statements.length : 0;
    const due = starts(SECOND_MS) && (header.logSize - routine > logSize || starts(ANYWAY_MS));
    this.last = { timestamp: header.timestamp, logSize: starts(SECOND_MS) ? header.logSize : logSize };
    if (!due) return undefined;
    const { chainId, ed25519 } = this.identity;
    const head: Head = { height: header.height, text: checkpointText(chainId, header), set, verifiers: checkpointVerifiers(chainId, set), lines: new Map() };
    this.#heads = [...this.#heads, head].slice(-KEPT_HEADS);
    for (const [from, early] of this.#early) {
      this.#early.set(from, early.filter(({ height }) => height > header.height));
      for (const cosignature of early) if (cosignature.height <= header.height) this.received(cosignature, from);
    }
    const self = indexIn(set, ed25519.publicKey);
    if (self === null) return undefined;
    const own = { height: header.height, logSize: header.logSize, logRoot: header.logRoot, line: validatorCosignature(chainId, set.validators[self]!.address, ed25519, head.text, Math.floor(header.timestamp / 1_000)) };
    this.#take(head, own.line, self);
    return own;
  }

  /** Another validator's, that the peer `from` sent; false when it does not fit what this validator knows to be final. */
  received(cosignature: Cosignature, from = 0): boolean {
    const { height, line } = cosignature;
    const newest = this.#heads.at(-1)?.height ?? 0;
    const head = this.#heads.find((kept) => kept.height === height);
    if (height > newest) {
      this.#early.set(from, [...(this.#early.get(from) ?? []), cosignature].slice(-KEPT_EARLY));
      return true;
    }
    if (head && this.#take(head, line, cosignerOf(head, line))) return true;
    this.misfit(cosignature);
    return !head && height < (this.#heads[0]?.height ?? 0);
  }

  #take(head: Head, line: string, signer: number | undefined): boolean {
    if (signer === undefined) return false;
    const { validators, quorumPercent } = head.set;
    if (!head.lines.has(signer)) this.taken(head.height, validators[signer]!.ed25519PublicKey);
    head.lines.set(signer, line);
    if (head.height >= (this.#published?.height ?? 0) && head.lines.size >= quorum(validators.length, quorumPercent)) this.#published = head;
    return true;
  }

  #noteOf({ text, set, lines }: Head): string {
    const { chainId, ed25519 } = this.identity;
    const ascending = [...lines].toSorted(([a], [b]) => a - b).map(([, line]) => line);
    const shown = Math.max(MAX_SIGNATURES - 1, quorum(set.validators.length, set.quorumPercent));
    return formatNote(text, [logSignatureLine(chainId, text, ed25519), ...ascending.slice(0, shown)]);
  }
}

/** `line` goes into the note that everybody is served: it must be one line, and sign this text. */
function cosignerOf({ text, set, verifiers }: Head, line: string): number | undefined {
  if (line.indexOf('\n') !== line.length - 1) return undefined;
  try {
    const [signature] = openNote(formatNote(text, [line]), verifiers).signatures;
    const index = set.validators.findIndex(({ ed25519PublicKey }) => ed25519PublicKey === signature?.verifier.publicKey);
    return signature?.time === undefined || index < 0 ? undefined : index;
  } catch (error) {
    if (error instanceof NoteError) return undefined;
    throw error;
  }
}
