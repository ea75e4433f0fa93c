// Reads a validator's signed statement of who is missing while the chain is halted (GET /v1/halt).
import { fromUtf8 } from '../../crypto/encoding.js';
import { verifyEnvelope } from '../../receipts/dsse.js';
import { array, integer, literal, object, ShapeError, text } from '../../receipts/shape.js';
import type { ValidatorSet } from '../../receipts/types.js';
import { HALT_PAYLOAD_TYPE } from '../signedMessages.js';
import { open, SMALL } from './answers.js';

const anyText = text(0, SMALL.bytes);
/** Milliseconds since the epoch, as far as a Date reaches (ECMA-262, 21.4.1.1). */
const time = integer(0, 8.64e15);
const envelopeShape = object({ payloadType: anyText, payload: anyText, signatures: array(object({ keyid: anyText, sig: anyText }), 1, 1) });
const missingShape = open(object({ address: anyText, since: time }, { silent: literal(true, false) }), ['address', 'since', 'silent']);
const members = { chainId: anyText, height: integer(), since: time, statedAt: time, missing: array(missingShape, 0, SMALL.values) };
const statementShape = open(object(members), Object.keys(members));

/** `signer`: its place in the set. */
export type HaltReading = { ok: true; signer: number; statement: ReturnType<typeof statementShape> } | { ok: false; message: string };

/** Only what a member of the set has signed as such a statement. Whether it is of the present halt is left to the caller. Never throws. */
export function readHaltStatement(body: unknown, { validators }: ValidatorSet): HaltReading {
  try {
    const envelope = envelopeShape(body, 'envelope');
    if (envelope.payloadType !== HALT_PAYLOAD_TYPE) return { ok: false, message: `envelope.payloadType is not ${HALT_PAYLOAD_TYPE}` };
    const verdict = verifyEnvelope(envelope, validators.map(({ ed25519PublicKey }) => ed25519PublicKey));
    if (!verdict.ok) return verdict;
    return { ok: true, signer: verdict.signers[0]!, statement: statementShape(JSON.parse(fromUtf8(verdict.payload)), 'statement') };
  } catch (error) {
    return { ok: false, message: error instanceof ShapeError ? error.message : 'envelope.payload is not JSON' };
  }
}
