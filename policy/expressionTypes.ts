// The cost of an expression is told from the types of its parts, so each part must have one. It reads what the pinned CEL library notes when it checks them.
import type { ASTNode } from '@marcbachmann/cel-js';
import { nodesOf, type ExpressionFault } from './expressionRules.js';

interface Type {
  name: string;
  kind: string;
  hasDynType: boolean;
  /** It is or has that of the items of [], of kind 'param'. */
  hasPlaceholderType: boolean;
}
/** None has the name of a loop's variable, or what has() asks for. */
const typeOf = (node: ASTNode) => (node as { checkedType?: Type }).checkedType;

const KEYS: readonly string[] = ['string', 'int', 'bool'];
/** That of -9223372036854775808, whose sign is a node of its own. */
const LARGEST = 2n ** 63n;

function keyOf(node: ASTNode): ASTNode | undefined {
  if (node.op === '[]') return node.args[1];
  return node.op === 'in' && typeOf(node.args[1])?.kind === 'map' ? node.args[0] : undefined;
}

function faultOf(node: ASTNode): string | undefined {
  if (node.op === 'value' && typeof node.args === 'bigint' && node.args > LARGEST) return 'has a number of more than 64 bits';
  const type = typeOf(node);
  if (type?.hasDynType) return 'computes the name of a member; write it down, as pod.labels';
  if (type?.hasPlaceholderType && node.op === '+') return 'adds a list to [], which leaves its items without a type; write [] last, or leave it out';
  // Whatever else is looked up is first written out as a text.
  const key = keyOf(node);
  const keyType = key && typeOf(key);
  return !keyType || keyType.kind === 'param' || KEYS.includes(keyType.name) ? undefined : `looks up a key of type ${keyType.name}; a key is a string, an int or a bool`;
}

/** Of the facts, what may or may not be there. Verdicts of early versions record no containers. */
const MAY_LACK = /^((pod|node|namespaceObject)\.labels\.\w+|pod\.(nodeSelector\.\w+|containers))$/;

function namesOf(node: ASTNode): [variable: ASTNode, members: string[]] {
  if (node.op !== '.') return [node, []];
  const [variable, members] = namesOf(node.args[0]);
  return [variable, [...members, node.args[1]]];
}

/** To be asked after its types are checked. The library checks none within has(), and unlike in a pod's spec no member of the facts is ever missing. */
export function idleHas(tree: ASTNode): ExpressionFault | undefined {
  const asked = nodesOf(tree).flatMap((node) => (node.op === 'call' && node.args[0] === 'has' ? node.args[1] : []));
  const idle = asked.find((node) => {
    const [variable, members] = namesOf(node);
    return typeOf(variable)?.kind === 'map' ? members.length > 1 : variable.op !== 'id' || !MAY_LACK.test([variable.args, ...members].join('.'));
  });
  const message = 'asks has() of something that is no label, which gives the same for every request: compare the member with 0, -1 (runAsUser), false, "" or []';
  return idle && { message, position: idle.start };
}

/** To be asked after its types are checked. The innermost part that is at fault is told. */
export function typeFault(tree: ASTNode): ExpressionFault | undefined {
  const node = nodesOf(tree).findLast((one) => faultOf(one) !== undefined);
  return node && { message: faultOf(node)!, position: node.start };
}
