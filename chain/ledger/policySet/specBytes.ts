// How much heap a spec takes in whoever judges by it, parsed and compiled: an estimate that is the same on every machine.
import type { BisoPolicySpec, TrafficRuleSpec } from '../../../api/index.js';
import { compiledBytes } from '../../../policy/expression.js';

/** Parsed, and once more with its defaults. */
const BYTES_A_CHARACTER = 8;

/** Of a selector, in the index of the rules. */
const BYTES_A_VALUE = 200;

const known = new WeakMap<object, number>();

/** Of any member of a policy set. */
export function specBytes(spec: object): number {
  let bytes = known.get(spec);
  if (bytes === undefined) {
    const { rules = [], conditions } = spec as Partial<BisoPolicySpec & TrafficRuleSpec>;
    const texts = [conditions?.expression, ...rules.map(({ requirement }) => requirement.expression)];
    let values = 0;
    const { length } = JSON.stringify(spec, (member, value: unknown) => {
      if (member === 'values' && Array.isArray(value)) values += value.length;
      return value;
    });
    bytes = texts.reduce((sum, text) => sum + (text === undefined ? 0 : compiledBytes(text)), BYTES_A_CHARACTER * length + BYTES_A_VALUE * values);
    known.set(spec, bytes);
  }
  return bytes;
}
