// Evaluates an expression so that it takes no more time and memory than its steps say. It reaches into the pinned CEL library; expressionRun.test.ts notices if that changes.
import type { ParseResult } from '@marcbachmann/cel-js';
import { reasonOf } from '../api/reasonOf.js';
import { Meter } from './expressionMeter.js';
import { nodesOf } from './expressionRules.js';

/** Throws when it would take more than `steps`. */
export type Run = (context: Record<string, unknown>, steps: number) => unknown;

export const firstLine = (error: unknown): string => reasonOf(error).split('\n')[0]!;
/** Characters of a fault. */
const MAX_FAULT = 256;
const HALF_CHARACTER = /\p{Surrogate}/gu;

/** What the library makes of a loop. It keeps the last item and result there, which can be megabytes. */
interface Loop {
  args: { iterCtx?: { iterValue: unknown; accuValue: unknown } };
}

/** Of an expression whose types fit, before it is evaluated for the first time. */
export function frugalRun(parsed: ParseResult): Run {
  parsed.check();
  const meter = new Meter(parsed.ast);
  const nodes = nodesOf(parsed.ast);
  const loops = nodes.flatMap((node) => (node as unknown as { meta: { alternate?: Loop } }).meta.alternate ?? []);
  // `all`, `exists`, `&&` and `||` go on after a fault. With the expression quoted and its stack, each would take as long as hundreds of steps.
  for (const node of nodes) Object.defineProperty(node, 'input', { value: undefined });
  return (context, steps) => {
    meter.left = steps;
    const { stackTraceLimit } = Error;
    Error.stackTraceLimit = 0;
    try {
      const value: unknown = parsed(context);
      // `||` and `&&` pass over a fault.
      if (meter.left < 0) throw new RangeError('no steps were left');
      return value;
    } catch (cause) {
      // Of several faults, a loop tells the first.
      if (meter.left < 0) throw new Error(`it was stopped after ${steps} steps`, { cause });
      // It quotes texts that the expression made: of any length, and cut within a character, which no state can hold.
      throw new Error(firstLine(cause).slice(0, MAX_FAULT).replaceAll(HALF_CHARACTER, '\u{fffd}'), { cause });
    } finally {
      Error.stackTraceLimit = stackTraceLimit;
      for (const { args: { iterCtx } } of loops) if (iterCtx) iterCtx.iterValue = iterCtx.accuValue = undefined;
    }
  };
}
