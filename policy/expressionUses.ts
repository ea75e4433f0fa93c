// What an expression does with each value that it reads. Where it only holds one against constants, a few stand for all (trials/).
import type { ASTNode } from '@marcbachmann/cel-js';
import { childrenOf, lookupOf, LOOPS, nodesOf } from './expressionRules.js';
import { typeAt } from './expressionVariables.js';

export type Constant = string | bigint;
export interface Use {
  /** As `pod.cpuMillis`, `pod.labels.team`, `pod.images[]`, `pod.containers[].runAsUser` or `pod.volumeTypes[]`. */
  path: string;
  /** `equals` is also `!=` and, without constants, the question whether a label or any item is there. `among` is an `in` that cannot tell its constants apart. */
  test: 'equals' | 'among' | 'order' | 'startsWith' | 'endsWith' | 'contains' | 'other';
  constants: readonly Constant[];
}
export interface Uses {
  uses: readonly Use[];
  /** How many images or containers it can take to show that a pod meets the expression, and that it does not. */
  witnesses: { ofMeeting: number; ofMissing: number };
}
interface Scope {
  /** What the variable of a loop stands for: the items of a path, constants, or null for what is made of other values. */
  variables: ReadonlyMap<string, string | readonly Constant[] | null>;
  /** How many constants may still be made, in the whole expression. */
  room: { left: number };
}

/** No pod is without one. */
const LISTS: readonly (string | undefined)[] = ['pod.images', 'pod.containers'];
const QUANTIFIERS: readonly string[] = ['all', 'exists'];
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
  return of && `${of}.${lookup!.key}`;
}

/** The path of its items, if it is a list of texts or numbers that can be empty, as `pod.volumeTypes`. */
function itemPathOf(node: ASTNode | undefined, scope: Scope): string | undefined {
  const path = node && pathOf(node, scope);
  return path !== undefined && typeAt(`${path}[]`)?.endsWith('[]') ? `${path}[]` : undefined;
}

const isThere = (path: string): Use => ({ path, test: 'equals', constants: [] });

/** Of `size(list)` that is compared with 0: all that it asks is whether the list has items. */
function emptinessIn(size: ASTNode, zero: ASTNode, scope: Scope): Use[] | undefined {
  const list = size.op === 'call' && size.args[0] === 'size' ? size.args[1][0] : size.op === 'rcall' && size.args[0] === 'size' ? size.args[1] : undefined;
  const path = zero.op === 'value' && zero.args === 0n ? itemPathOf(list, scope) : undefined;
  return path === undefined ? undefined : [isThere(path)];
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

const useOf = (path: string | undefined, test: Use['test'], constants: readonly Constant[] | undefined): Use[] | undefined =>
  path !== undefined && constants ? [{ path, test, constants }] : undefined;

/** Of a value in a list of constants, or a constant in a list or among the keys of a map. */
function membershipIn([item, whole]: readonly [ASTNode, ASTNode], scope: Scope): Use[] | undefined {
  const items = itemsOf(whole, scope);
  if (items) return useOf(pathOf(item, scope), items.length === childrenOf(whole).length ? 'among' : 'equals', items);
  const [map, constants] = [pathOf(whole, scope), constantsOf(item, scope)];
  return useOf(itemPathOf(whole, scope), 'equals', constants) ?? (map === undefined ? undefined : constants?.map((key) => isThere(`${map}.${key}`)));
}

/** Of a node that holds one value against constants. */
function testsIn(node: ASTNode, scope: Scope): Use[] | undefined {
  const held = (subject: ASTNode, test: Use['test'], constants: readonly Constant[] | undefined) => useOf(pathOf(subject, scope), test, constants);
  if (node.op === 'call') return node.args[0] === 'has' ? held(node.args[1][0]!, 'equals', []) : undefined;
  if (node.op === 'rcall') {
    const search = SEARCHES.find((name) => name === node.args[0]);
    return search && held(node.args[1], search, constantsOf(node.args[2][0]!, scope));
  }
  if (node.op === 'in') return membershipIn(node.args, scope);
  const [test, [a, b]] = [TESTS[node.op], childrenOf(node)];
  const compared = (one: ASTNode, other: ASTNode) => emptinessIn(one, other, scope) ?? held(one, test!, constantsOf(other, scope));
  return test && (compared(a!, b!) ?? compared(b!, a!));
}

function usesIn(node: ASTNode, scope: Scope): Use[] {
  const path = pathOf(node, scope);
  if (path !== undefined) return [{ path, test: 'other', constants: [] }];
  if (node.op !== 'rcall' || !LOOPS.includes(node.args[0])) return testsIn(node, scope) ?? childrenOf(node).flatMap((one) => usesIn(one, scope));
  const [loop, range, [variable, ...body]] = node.args;
  const [list, items] = [pathOf(range, scope), QUANTIFIERS.includes(loop) ? itemPathOf(range, scope) : undefined];
  const variables = new Map(scope.variables).set(variable!.args as string, LISTS.includes(list) ? `${list}[]` : (items ?? itemsOf(range, scope) ?? null));
  const ofRange = LISTS.includes(list) ? [] : items ? [isThere(items)] : usesIn(range, scope);
  return [...ofRange, ...body.flatMap((one) => usesIn(one, { ...scope, variables }))];
}

const isList = (node: ASTNode) => LISTS.includes(pathOf(node, { variables: new Map() }));

/**
 * So many of a pod's images or containers are enough to keep the node's answer `wanted`, whatever is left out of the others: one for an `exists` that holds, none for an `all`.
 * Infinity where it does more with them than to ask these two.
 */
function witnessesOf(node: ASTNode, wanted: boolean): number {
  if (node.op === '!_') return witnessesOf(node.args, !wanted);
  if (node.op === '&&' || node.op === '||') {
    const [a, b] = [witnessesOf(node.args[0], wanted), witnessesOf(node.args[1], wanted)];
    return (node.op === '&&') === wanted ? a + b : Math.max(a, b);
  }
  const lists = nodesOf(node).filter(isList);
  if (lists.length === 0) return 0;
  if (lists.length > 1 || node.op !== 'rcall' || !QUANTIFIERS.includes(node.args[0]) || node.args[1] !== lists[0]) return Infinity;
  return (node.args[0] === 'exists') === wanted ? 1 : 0;
}

/** Of a tree whose types fit. Undefined where it does more with images or containers than to ask `all` or `exists` of them. */
export function usesOf(tree: ASTNode): Uses | undefined {
  const witnesses = { ofMeeting: witnessesOf(tree, true), ofMissing: witnessesOf(tree, false) };
  return witnesses.ofMeeting === Infinity ? undefined : { uses: usesIn(tree, { variables: new Map(), room: { left: MOST.constants } }), witnesses };
}
