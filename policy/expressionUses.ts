// What an expression does with each value that it reads. Where it only holds one against constants, a few stand for all (expressionTrials.ts).
import type { ASTNode } from '@marcbachmann/cel-js';
import { childrenOf, lookupOf, LOOPS, nodesOf } from './expressionRules.js';

export type Constant = string | bigint;
export interface Use {
  /** As `pod.cpuMillis`, `pod.labels.team`, `pod.images[]` or `pod.containers[].runAsUser`. */
  path: string;
  /** `equals` is also `!=`, `in` and, without constants, the question whether a label is there. */
  test: 'equals' | 'order' | 'startsWith' | 'endsWith' | 'contains' | 'other';
  constants: readonly Constant[];
}
interface Scope {
  /** What the variable of a loop stands for: the items of a path, constants, or null for what is made of other values. */
  variables: ReadonlyMap<string, string | readonly Constant[] | null>;
  /** How many constants may still be made, in the whole expression. */
  room: { left: number };
}

/** No pod is without one. */
const LISTS: readonly (string | undefined)[] = ['pod.images', 'pod.containers'];
const TESTS: Readonly<Record<string, Use['test']>> = { '==': 'equals', '!=': 'equals', '<': 'order', '<=': 'order', '>': 'order', '>=': 'order' };
const SEARCHES = ['startsWith', 'endsWith', 'contains'] as const;
/** Through loops in loops, constants could grow to gigabytes, in number or in length, also where they are never evaluated. What is beyond counts as no constant. */
const MOST = { constants: 1_000, characters: 512 };
const ARITHMETIC = { '+': (a: bigint, b: bigint) => a + b, '-': (a: bigint, b: bigint) => a - b, '*': (a: bigint, b: bigint) => a * b };

function pathOf(node: ASTNode, scope: Pick<Scope, 'variables'>): string | undefined {
  if (node.op === 'id') {
    const bound = scope.variables.has(node.args) ? scope.variables.get(node.args) : node.args;
    return typeof bound === 'string' ? bound : undefined;
  }
  const lookup = node.op === 'in' ? undefined : lookupOf(node);
  const of = lookup && pathOf(lookup.map, scope);
  // Every container's image is among the pod's.
  return of === 'pod.containers[]' && lookup!.key === 'image' ? 'pod.images[]' : of && `${of}.${lookup!.key}`;
}

/** All that it can be, if that is written down: also as `8 * 1024`, or as `registry + "/"` in a loop over a list of them. */
function constantsOf(node: ASTNode, scope: Scope): readonly Constant[] | undefined {
  const all = scope.room.left < 0 ? undefined : written(node, scope);
  return all && (scope.room.left -= all.length) >= 0 ? all : undefined;
}

function written(node: ASTNode, scope: Scope): readonly Constant[] | undefined {
  if (node.op === 'value') return typeof node.args === 'bigint' || typeof node.args === 'string' ? [node.args] : undefined;
  if (node.op === 'id') return [scope.variables.get(node.args)].find((bound) => Array.isArray(bound));
  if (node.op === '-_') return reckoned('-', [0n], constantsOf(node.args, scope));
  return node.op === '+' || node.op === '-' || node.op === '*' ? reckoned(node.op, constantsOf(node.args[0], scope), constantsOf(node.args[1], scope)) : undefined;
}

function reckoned(op: keyof typeof ARITHMETIC, left: readonly Constant[] | undefined, right: readonly Constant[] | undefined): Constant[] | undefined {
  if (!left || !right || (left.length > 1 && right.length > 1)) return undefined;
  const all = left.flatMap((a) => right.map((b) => (typeof a === 'bigint' && typeof b === 'bigint' ? ARITHMETIC[op](a, b) : `${a}${b}`)));
  return all.every((one) => String(one).length <= MOST.characters) ? all : undefined;
}

function itemsOf(node: ASTNode, scope: Scope): Constant[] | undefined {
  const items = node.op === 'list' ? node.args.map((item) => constantsOf(item, scope)) : [undefined];
  return items.every((item) => item !== undefined) ? items.flat() : undefined;
}

/** Of a node that holds one value against constants. */
function testsIn(node: ASTNode, scope: Scope): Use[] | undefined {
  const held = (subject: ASTNode, test: Use['test'], constants: readonly Constant[] | undefined): Use[] | undefined => {
    const path = pathOf(subject, scope);
    return path !== undefined && constants ? [{ path, test, constants }] : undefined;
  };
  if (node.op === 'call') return node.args[0] === 'has' ? held(node.args[1][0]!, 'equals', []) : undefined;
  if (node.op === 'rcall') {
    const search = SEARCHES.find((name) => name === node.args[0]);
    return search && held(node.args[1], search, constantsOf(node.args[2][0]!, scope));
  }
  if (node.op === 'in') return held(node.args[0], 'equals', itemsOf(node.args[1], scope)) ?? keysIn(pathOf(node.args[1], scope), constantsOf(node.args[0], scope));
  const [test, [a, b]] = [TESTS[node.op], childrenOf(node)];
  return test && (held(a!, test, constantsOf(b!, scope)) ?? held(b!, test, constantsOf(a!, scope)));
}

const keysIn = (map: string | undefined, keys: readonly Constant[] | undefined): Use[] | undefined =>
  map === undefined ? undefined : keys?.map((key) => ({ path: `${map}.${key}`, test: 'equals', constants: [] }));

function usesIn(node: ASTNode, scope: Scope): Use[] {
  const path = pathOf(node, scope);
  if (path !== undefined) return [{ path, test: 'other', constants: [] }];
  if (node.op !== 'rcall' || !LOOPS.includes(node.args[0])) return testsIn(node, scope) ?? childrenOf(node).flatMap((one) => usesIn(one, scope));
  const [, range, [variable, ...body]] = node.args;
  const list = pathOf(range, scope);
  const variables = new Map(scope.variables).set(variable!.args as string, LISTS.includes(list) ? `${list}[]` : (itemsOf(range, scope) ?? null));
  return [...(LISTS.includes(list) ? [] : usesIn(range, scope)), ...body.flatMap((one) => usesIn(one, { ...scope, variables }))];
}

const isList = (node: ASTNode) => LISTS.includes(pathOf(node, { variables: new Map() }));

/**
 * How many images or containers it can take for the node not to give `wanted`; Infinity unless it only asks something of each, as by `all` or `!exists`.
 * What a pod meets in that way, a pod with any one of its containers meets too.
 */
function itemsToFail(node: ASTNode, wanted: boolean): number {
  if (node.op === '!_') return itemsToFail(node.args, !wanted);
  if (node.op === '&&' || node.op === '||') {
    const [a, b] = [itemsToFail(node.args[0], wanted), itemsToFail(node.args[1], wanted)];
    return (node.op === '&&') === wanted ? Math.max(a, b) : a + b;
  }
  const lists = nodesOf(node).filter(isList);
  if (lists.length === 0) return 0;
  return lists.length === 1 && node.op === 'rcall' && node.args[0] === (wanted ? 'all' : 'exists') && node.args[1] === lists[0] ? 1 : Infinity;
}

/** Of a tree whose types fit. Undefined where pods with one container do not show all that it can answer. */
export function usesOf(tree: ASTNode): Use[] | undefined {
  return itemsToFail(tree, true) <= 1 ? usesIn(tree, { variables: new Map(), room: { left: MOST.constants } }) : undefined;
}
