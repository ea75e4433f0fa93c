// An upper bound of what an expression can cost on the largest facts the ledger records, told from its syntax tree before it is ever evaluated.
import type { ASTNode } from '@marcbachmann/cel-js';
import { LOOPS } from './expressionRules.js';
import { BOUNDS, type Bound, type Bounds } from './expressionVariables.js';

/** Steps of one expression; a step takes well under a microsecond. */
export const MAX_EXPRESSION_COST = 200_000;
/** Steps of all the expressions of one policy together. */
export const MAX_POLICY_COST = 600_000;

interface Estimated {
  steps: number;
  /** How large its value can be. */
  bound: Bound;
}
export interface CostEstimate extends Estimated {
  /** The dearest loop's offset in the text; null when there is none. */
  position: number | null;
}
type Scope = Readonly<Record<string, Bound>>;

const NONE: Bound = { length: 0 };
const ONE: Bound = { length: 1 };
/** Characters that one step compares or copies. */
export const TEXT_PER_STEP = 16;
const JOINS: readonly string[] = ['join', 'split'];
const KEEPS_LENGTH: readonly string[] = ['substring', 'lowerAscii', 'upperAscii', 'trim'];
const SCANS: readonly string[] = ['startsWith', 'endsWith', 'contains', 'indexOf', 'lastIndexOf', 'size', 'has', 'int', 'bool'];
/** At worst what is looked for is compared anew at each place of the text. */
export const SEARCHES: readonly string[] = ['contains', 'indexOf', 'lastIndexOf'];
/** They take as long for one character as others for many. */
const CHANGES_LETTERS: readonly string[] = ['lowerAscii', 'upperAscii'];
const LONGEST_NUMBER = 20;

/** How sizes are counted: whole, or as the ledger did before protocol version 2, which missed some, as those of lists within lists within lists. What it took in or refused then stays so. */
export type Counting = 'whole' | 'former';

interface Measure {
  /** Reading a list is reading what is in it. */
  extent(bound: Bound): number;
  scan(bound: Bound): number;
  larger(a: Bound, b: Bound): Bound;
  /** Telling which of two comes first. */
  order(a: Bound, b: Bound): number;
  /** Listing the keys of a map of the facts, be it within a list: its size and its comparison with any other begin so. */
  keys(bound: Bound): number;
  written(value: unknown): Bound;
  /** `of.name`. */
  member(of: Bound, name: string): Bound;
  /** `of[key]`; the name of a member is written down (expressionTypes.ts). */
  indexed(of: Bound, key: ASTNode): Bound;
  /** What a loop runs over: the items of a list, the keys of a map. */
  range(of: Bound): Bound;
}
/** Lists of lists double with each level that holds the one below twice. */
const whole: Measure = {
  extent: ({ length, item }) => length * (item ? Math.max(1, whole.extent(item)) : 1),
  scan(bound) {
    const { length, item } = bound;
    if (item?.item) return length + length * whole.scan(item);
    return (item ? length : 0) + Math.ceil(whole.extent(bound) / TEXT_PER_STEP);
  },
  // One can have more items and the other longer ones.
  larger(a, b) {
    const item = a.item && b.item ? whole.larger(a.item, b.item) : (a.item ?? b.item);
    const key = (a.key ?? b.key) && whole.larger(a.key ?? a.item ?? ONE, b.key ?? b.item ?? ONE);
    return { length: Math.max(a.length, b.length), ...(item ? { item } : {}), ...(key ? { key } : {}), ...(a.fields || b.fields ? { fields: { ...a.fields, ...b.fields } } : {}) };
  },
  order: (a, b) => Math.min(whole.scan(a), whole.scan(b)),
  keys: ({ length, item, key }) => (key ? length : 0) + (item ? whole.keys(item) : 0),
  written: (value) => ({ length: typeof value === 'string' || value instanceof Uint8Array ? value.length : 1 }),
  member: ({ fields, item }, name) => whole.larger(fields?.[name] ?? NONE, item ?? (fields?.[name] ? NONE : ONE)),
  indexed: (of, key) => (key.op === 'value' ? whole.member(of, String(key.args)) : (of.item ?? ONE)),
  range: ({ length, item, key }) => ({ length, item: key ?? item ?? ONE }),
};
const former: Measure = {
  extent: ({ length, item }) => length * (item ? Math.max(1, item.length) : 1),
  scan: (bound) => (bound.item ? bound.length : 0) + Math.ceil(former.extent(bound) / TEXT_PER_STEP),
  larger: (a, b) => (a.length * (a.item?.length ?? 1) >= b.length * (b.item?.length ?? 1) ? a : b),
  order: () => 0,
  keys: () => 0,
  written: (value) => ({ length: typeof value === 'string' ? value.length : 1 }),
  member: ({ fields, item }, name) => (name === 'kind' ? undefined : fields?.[name]) ?? item ?? ONE,
  indexed: ({ item }) => item ?? ONE,
  range: (of) => of,
};

class Estimator {
  dearest: { steps: number; position: number } | undefined;

  constructor(
    private readonly measure: Measure,
    private readonly bounds: Bounds,
  ) {}

  of(node: ASTNode, scope: Scope): Estimated {
    switch (node.op) {
      case 'value':
        return { steps: 1, bound: this.measure.written(node.args) };
      case 'id':
        return { steps: 1, bound: scope[node.args] ?? this.bounds[node.args] ?? ONE };
      case '.':
      case '.?':
        return this.#member(node.args[0], node.args[1], scope);
      case 'list':
        return this.#list(node.args, scope);
      case '?:':
        return this.#choice(node.args, scope);
      case 'call':
        return this.#call(node.args[0], undefined, node.args[1], scope, node.start);
      case 'rcall':
        return this.#call(node.args[0], node.args[1], node.args[2], scope, node.start);
      case '!_':
      case '-_':
        return { steps: this.of(node.args, scope).steps + 1, bound: ONE };
      case 'map':
        return this.#map(node.args, scope);
      default:
        return this.#binary(node.op, node.args, scope);
    }
  }

  #sum(nodes: readonly ASTNode[], scope: Scope): Estimated {
    const parts = nodes.map((part) => this.of(part, scope));
    return { steps: 1 + parts.reduce((sum, { steps }) => sum + steps, 0), bound: parts.reduce((bound, part) => this.measure.larger(bound, part.bound), ONE) };
  }

  #member(of: ASTNode, name: string, scope: Scope): Estimated {
    const { steps, bound } = this.of(of, scope);
    return { steps: steps + 1, bound: this.measure.member(bound, name) };
  }

  #list(items: readonly ASTNode[], scope: Scope): Estimated {
    const { steps, bound } = this.#sum(items, scope);
    return { steps, bound: { length: items.length, item: bound } };
  }

  #map(entries: readonly (readonly [ASTNode, ASTNode])[], scope: Scope): Estimated {
    const parts = this.#sum(entries.flat(), scope);
    return this.measure === former ? parts : { steps: parts.steps, bound: { length: entries.length, item: parts.bound, keyed: true } };
  }

  #choice([condition, yes, no]: readonly [ASTNode, ASTNode, ASTNode], scope: Scope): Estimated {
    const [a, b] = [this.of(yes, scope), this.of(no, scope)];
    return { steps: 1 + this.of(condition, scope).steps + Math.max(a.steps, b.steps), bound: this.measure.larger(a.bound, b.bound) };
  }

  #binary(op: string, [left, right]: readonly [ASTNode, ASTNode], scope: Scope): Estimated {
    const [a, b] = [this.of(left, scope), this.of(right, scope)];
    const steps = 1 + a.steps + b.steps;
    const { scan, larger, keys } = this.measure;
    switch (op) {
      case '+':
        return { steps: steps + scan(a.bound) + scan(b.bound), bound: { length: a.bound.length + b.bound.length, ...(a.bound.item ? { item: larger(a.bound.item, b.bound.item ?? ONE) } : {}) } };
      case '[]':
      case '[?]':
        return { steps, bound: this.measure.indexed(a.bound, right) };
      case 'in':
        return { steps: steps + (b.bound.keyed ? 1 : scan(b.bound) + b.bound.length * keys(a.bound)), bound: ONE };
      case '==':
      case '!=':
        return { steps: steps + Math.min(scan(a.bound), scan(b.bound)) + keys(a.bound) + keys(b.bound), bound: ONE };
      case '<':
      case '<=':
      case '>':
      case '>=':
        return { steps: steps + this.measure.order(a.bound, b.bound), bound: ONE };
      default:
        return { steps, bound: ONE };
    }
  }

  #call(name: string, receiver: ASTNode | undefined, given: readonly ASTNode[], scope: Scope, position: number): Estimated {
    if (receiver && LOOPS.includes(name)) return this.#loop(name, receiver, given, scope, position);
    const on = receiver ? this.of(receiver, scope) : { steps: 0, bound: ONE };
    const parts = given.map((part) => this.of(part, scope));
    const before = 1 + on.steps + parts.reduce((sum, { steps }) => sum + steps, 0);
    const subject = receiver ? on.bound : (parts[0]?.bound ?? ONE);
    const { extent, scan } = this.measure;
    if (KEEPS_LENGTH.includes(name)) return { steps: before + this.#reading(name, subject), bound: subject };
    if (name === 'string') return { steps: before + scan(subject), bound: { length: Math.max(LONGEST_NUMBER, subject.length) } };
    if (JOINS.includes(name)) {
      const separators = subject.length * (parts[0]?.bound.length ?? 0);
      const length = extent(subject) + separators;
      return { steps: before + subject.length + Math.ceil(length / TEXT_PER_STEP), bound: name === 'join' ? { length } : { length: subject.length + 1, item: { length: subject.length } } };
    }
    return { steps: before + this.#reading(name, subject, parts[0]?.bound), bound: ONE };
  }

  #reading(name: string, subject: Bound, sought: Bound = ONE): number {
    const read = SCANS.includes(name) ? Math.ceil(subject.length / TEXT_PER_STEP) : this.measure.scan(subject);
    if (this.measure === former) return read;
    if (name === 'size' && subject.key) return subject.length;
    if (CHANGES_LETTERS.includes(name)) return subject.length;
    return SEARCHES.includes(name) ? read * Math.max(1, Math.ceil(sought.length / TEXT_PER_STEP)) : read;
  }

  /** The body runs once for each item of the list, or key of the map. */
  #loop(name: string, receiver: ASTNode, given: readonly ASTNode[], scope: Scope, position: number): Estimated {
    const over = this.of(receiver, scope);
    const variable = given[0]?.op === 'id' ? given[0].args : '';
    const range = this.measure.range(over.bound);
    const inner: Scope = { ...scope, [variable]: range.item ?? ONE };
    const bodies = given.slice(1).map((body) => this.of(body, inner));
    const each = 1 + bodies.reduce((sum, { steps }) => sum + steps, 0);
    const steps = (this.measure === former ? 0 : 1) + over.steps + over.bound.length * each;
    if (!this.dearest || steps > this.dearest.steps) this.dearest = { steps, position };
    if (name === 'map') return { steps, bound: { length: over.bound.length, item: bodies.at(-1)?.bound ?? ONE } };
    return { steps, bound: name === 'filter' ? range : ONE };
  }
}

/** On facts within the bounds. */
export function estimateCost(tree: ASTNode, counting: Counting, bounds: Bounds = BOUNDS): CostEstimate {
  const estimator = new Estimator(counting === 'whole' ? whole : former, bounds);
  const { steps, bound } = estimator.of(tree, {});
  // More than a number can hold, for none of something, is no number.
  return { steps: Number.isNaN(steps) && counting === 'whole' ? Infinity : steps, bound, position: estimator.dearest?.position ?? null };
}
