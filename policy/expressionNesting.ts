// How deep the lists and maps that an expression makes may be. The CEL library spells out each type that it checks, and keeps it for good: {x: x}, again and again, doubles that text.
import type { ASTNode } from '@marcbachmann/cel-js';
import { isNode, LOOPS, nodesOf, type ExpressionFault } from './expressionRules.js';

const MAX_NESTING = 4;

/** Of the variables of loops. */
type Depths = ReadonlyMap<string, number>;

/** At most, beyond what the facts have; Infinity where anything in it is too deep. */
function depthOf(value: unknown, loops: Depths): number {
  if (Array.isArray(value)) return Math.max(0, ...value.map((item) => depthOf(item, loops)));
  if (!isNode(value)) return 0;
  const depth = ownDepth(value, loops);
  return depth > MAX_NESTING ? Infinity : depth;
}

function ownDepth(node: ASTNode, loops: Depths): number {
  if (node.op === 'id') return loops.get(node.args) ?? 0;
  if (node.op === 'list' || node.op === 'map') return 1 + depthOf(node.args, loops);
  if (node.op !== 'rcall' || !LOOPS.includes(node.args[0])) return depthOf(node.args, loops);
  const [loop, list, [variable, ...body]] = node.args;
  const range = depthOf(list, loops);
  const within = depthOf(body, variable?.op === 'id' ? new Map(loops).set(variable.args, Math.max(0, range - 1)) : loops);
  return Math.max(range, loop === 'map' ? within + 1 : within);
}

/** To be asked before its types are checked. */
export function nestingFault(tree: ASTNode): ExpressionFault | undefined {
  const made = nodesOf(tree).flatMap((node) => (node.op === 'map' ? node.args : [])).find(([key]) => key.op !== 'value');
  if (made) return { message: 'computes a key of a map; write keys down, as "a" or 1', position: made[0].start };
  return depthOf(tree, new Map()) > MAX_NESTING ? { message: `puts more than ${MAX_NESTING} lists and maps into one another`, position: tree.start } : undefined;
}
