// What was signed for a trial network must not come into force on another.
import type { FieldError } from './fieldError.js';

/** `named`: the chain's id at `path`; without one, any chain will do. */
export const notThisChain = (path: string, named: string | undefined, here: string, cure: string): FieldError[] =>
  named === undefined || named === here ? [] : [{ path, value: named, message: `is not this chain, ${here}`, cure }];
