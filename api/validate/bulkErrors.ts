// Where a schema leaves members open, anything fits in: what is too deep overflows the stack of whoever compares it, and too much of it takes seconds to read.
import type { FieldError } from '../fieldError.js';

const MOST_LEVELS = 64;
const MOST_VALUES = 100_000;

/** To be asked before anything else reads the spec. */
export function bulkErrors(spec: unknown): FieldError[] {
  const error = (message: string) => [{ path: 'spec', value: '…', message, cure: 'make it smaller' }];
  let level = [spec];
  let values = 0;
  for (let depth = 0; level.length > 0; depth++) {
    if (depth > MOST_LEVELS) return error(`has more than ${MOST_LEVELS} maps and lists within one another`);
    if ((values += level.length) > MOST_VALUES) return error(`has more than ${MOST_VALUES} values`);
    level = level.flatMap((value) => (typeof value === 'object' && value !== null ? (Object.values(value) as unknown[]) : []));
  }
  return [];
}
