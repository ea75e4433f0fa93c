// The numbers with which an expression compares a member. Where it does nothing else with that, its answer can change only at one of them.
import type { ASTNode } from '@marcbachmann/cel-js';
import { nodesOf } from './expressionRules.js';

const ARITHMETIC = { '+': (a: bigint, b: bigint) => a + b, '-': (a: bigint, b: bigint) => a - b, '*': (a: bigint, b: bigint) => a * b };

/** Of a whole number that is written down, also as `8 * 1024`. */
function constantOf(node: ASTNode): bigint | undefined {
  if (node.op === 'value') return typeof node.args === 'bigint' ? node.args : undefined;
  if (node.op !== '-_' && node.op !== '+' && node.op !== '-' && node.op !== '*') return undefined;
  const [a, b] = node.op === '-_' ? [0n, constantOf(node.args)] : node.args.map(constantOf);
  return a === undefined || b === undefined ? undefined : ARITHMETIC[node.op === '-_' ? '-' : node.op](a, b);
}

const sidesOf = (node: ASTNode): ASTNode[] => (node.op === '<' || node.op === '<=' || node.op === '>' || node.op === '>=' || node.op === '==' || node.op === '!=' ? node.args : []);

/** `member` as `pod.cpuMillis`. Undefined where it is also used otherwise, or compared with more than facts can hold. */
export function thresholdsOf(tree: ASTNode, member: string): number[] | undefined {
  const isMember = (node: ASTNode) => node.op === '.' && node.args[0].op === 'id' && `${node.args[0].args}.${node.args[1]}` === member;
  const all = nodesOf(tree);
  const thresholds = all.map(sidesOf).flatMap((sides) => (sides.some(isMember) ? sides.flatMap((side) => constantOf(side) ?? []) : [])).map(Number);
  return thresholds.length === all.filter(isMember).length && thresholds.every((one) => Math.abs(one) < Number.MAX_SAFE_INTEGER) ? thresholds : undefined;
}
