// What a receipt says, of one that was verified already, as all that a ChainClient returns are.
import { fromBase64, fromUtf8 } from '../../crypto/encoding.js';
import { predicateIn } from '../../receipts/predicateIn.js';
import type { ReceiptBundle, ReceiptPredicate } from '../../receipts/types.js';

export const predicateOf = ({ envelope }: ReceiptBundle): ReceiptPredicate => predicateIn(fromUtf8(fromBase64(envelope.payload)));
