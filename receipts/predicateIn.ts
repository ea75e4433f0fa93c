// Reads a receipt's predicate out of a statement that is trusted already.
import { parseJson } from '../crypto/parseJson.js';
import type { ReceiptPredicate, Statement } from './types.js';

/** What a receipt says, from the text of its statement. Checks nothing: for statements of a block that was executed here or verified before. */
export const predicateIn = (statement: string): ReceiptPredicate => (parseJson(statement) as Statement).predicate;
