// Expressions that compile and do not say what they seem to: each would let through what its author meant to forbid. Refused where a policy is taken in.
import type { ASTNode } from '@marcbachmann/cel-js';
import { impossibleValue, LOOPS, membersOf, nodesOf, type ExpressionFault } from './expressionRules.js';
import { idleHas } from './expressionTypes.js';
import { MEMBERS } from './expressionVariables.js';
import { placeKey } from './pod/placeWords.js';

/** The CEL library leaves these out of the maps that an expression makes. */
const LOST_KEYS: readonly string[] = ['__proto__', 'constructor', 'prototype'];

/** Of two keys that are written alike the library keeps the last, where CEL fails. */
function lostKey(node: ASTNode): ExpressionFault | undefined {
  const seen = new Set<string>();
  for (const [key] of node.op === 'map' ? node.args : []) {
    if (key.op !== 'value') continue;
    const text = String(key.args);
    if (LOST_KEYS.includes(text)) return { message: `has the key "${text}", which no map can have here; use a list`, position: key.start };
    if (seen.has(text)) return { message: `has the key "${text}" twice`, position: key.start };
    seen.add(text);
  }
  return undefined;
}

/** Names decide when a rule is asked: one that seems to read `node` is not at admission. */
function hiddenVariable(node: ASTNode): ExpressionFault | undefined {
  const variable = node.op === 'rcall' && LOOPS.includes(node.args[0]) ? node.args[2][0] : undefined;
  if (variable?.op !== 'id' || !(MEMBERS.has(variable.args) || variable.args === 'agreements')) return undefined;
  return { message: `calls the variable of a loop ${variable.args}, as one of the request; give it another name`, position: variable.start };
}

/** The facts have what a pod asks of it partly under another key. */
const isOfPlace = (key: unknown): boolean => typeof key === 'string' && placeKey(key) !== key;

function keyOfLabels(node: ASTNode): ASTNode[] {
  if (node.op !== '[]' && node.op !== 'in') return [];
  const [of, key] = node.op === '[]' ? node.args : [node.args[1], node.args[0]];
  return of.op === '.' && of.args[1] === 'labels' ? [key] : [];
}

function placeInSelector(tree: ASTNode, nodes: readonly ASTNode[]): ExpressionFault | undefined {
  if (!membersOf(tree, 'pod').has('nodeSelector')) return undefined;
  const ofLabels = new Set(nodes.flatMap(keyOfLabels));
  const key = nodes.find((node) => node.op === 'value' && isOfPlace(node.args) && !ofLabels.has(node));
  return key && { message: `names "${String(key.args)}" and reads pod.nodeSelector, which does not have regions and zones as the pod wrote them; ask pod.pinnedRegions, node.region or node.zone`, position: key.start };
}

/** To be asked after its types are checked. */
export function mistakeIn(tree: ASTNode): ExpressionFault | undefined {
  const nodes = nodesOf(tree);
  return impossibleValue(tree) ?? idleHas(tree) ?? placeInSelector(tree, nodes) ?? nodes.map((node) => lostKey(node) ?? hiddenVariable(node)).find((fault) => fault !== undefined);
}
