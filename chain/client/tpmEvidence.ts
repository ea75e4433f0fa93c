// A quote of a node's TPM 2.0 as its commitment carries it: about one challenge of the ledger, the node's name and its key.
import { takeTpmQuote, type TpmTransmit } from '../../crypto/takeTpmQuote.js';
import { quoteFault, type QuoteFault, type TpmQuote } from '../../crypto/tpmQuote.js';
import { tpmNonce } from '../signedMessages.js';
import type { NodeCommitment } from '../types.js';

export type { TpmTransmit } from '../../crypto/takeTpmQuote.js';

type Identity = Pick<NodeCommitment, 'name' | 'blsPublicKey'>;
/** Firmware, boot loader and secure boot state. */
const QUOTED_PCRS = [0, 1, 2, 3, 4, 5, 6, 7];

/** Rejects as takeTpmQuote does, and where the quote is not one that the ledger takes: sent all the same, it would count as forged. */
export async function quoteAbout(blockHash: string, node: Identity, transmit: TpmTransmit): Promise<TpmQuote> {
  const nonce = tpmNonce(blockHash, node);
  const quote = await takeTpmQuote(transmit, nonce, QUOTED_PCRS);
  const fault = quoteFault(quote, nonce);
  if (fault !== undefined) throw new RangeError(`its quote does not verify (${fault}); a PCR may have changed meanwhile`);
  return quote;
}

/** undefined when the commitment's quote is a good one about this challenge. Never throws, whatever the quote is. */
export function evidenceFault({ attestationProof, ...node }: NodeCommitment, blockHash: string): QuoteFault | undefined {
  try {
    return attestationProof === null ? 'NotAQuote' : quoteFault(attestationProof, tpmNonce(blockHash, node));
  } catch {
    return 'NotAQuote';
  }
}
