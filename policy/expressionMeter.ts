// Counts the steps that an expression really takes, from the values at hand, and stops it when they are used up: the estimate (expressionCost.ts) may have flaws.
// It reaches into the pinned CEL library; expressionMeter.test.ts notices if that changes.
import type { ASTNode } from '@marcbachmann/cel-js';
import { SEARCHES, TEXT_PER_STEP } from './expressionCost.js';
import { childrenOf, LOOPS } from './expressionRules.js';

type Hook = (first: unknown, second: unknown, third: unknown, fourth: unknown) => unknown;
/** What the library has made of a node once its types are checked. */
interface Checked {
  meta: { evaluate: Hook; macro?: { evaluate: Hook }; /** Of a loop. */ alternate?: Checked };
  /** Is given the values of the operands; of a call, as one list. */
  handle?: Hook;
  /** Of `all` and `exists`: asked before each item, and the one place where they pass over no fault. */
  args: { condition?: Hook };
}

const checkedOf = (node: ASTNode): Checked => (node as unknown as Checked).meta.alternate ?? (node as unknown as Checked);

/** The nodes below: those that are evaluated once with it at most, and those that are a part of their own. */
function divided(node: ASTNode): [own: ASTNode[], parts: ASTNode[]] {
  const { op, args } = node;
  if (op === '?:') return [[args[0]], args.slice(1)];
  if (op === 'rcall' && LOOPS.includes(args[0])) return [[args[1]], args[2].slice(1)];
  return [childrenOf(node), []];
}

const isText = (value: unknown): value is string | Uint8Array => typeof value === 'string' || value instanceof Uint8Array;
const isMap = (value: unknown): value is Record<string, unknown> => typeof value === 'object' && value !== null && Object.getPrototypeOf(value) === Object.prototype;

/** Steps to read a text, or to list the keys of a map. */
function reading(value: unknown): number {
  if (isText(value)) return value.length / TEXT_PER_STEP;
  return isMap(value) ? Object.keys(value).length : 0;
}
const copying = (value: unknown): number => (Array.isArray(value) ? value.length : reading(value));

/** Steps of a function, by the first two values that it gets. */
function calling(name: string): (subject: unknown, given: unknown) => number {
  if (name === 'join') return (list, separator) => (list as string[]).reduce((steps, item) => steps + 1 + reading(item) + reading(separator), 0);
  if (name === 'split' || name.endsWith('Ascii')) return (text) => (text as string).length;
  return SEARCHES.includes(name) ? (text, sought) => reading(text) * Math.max(1, reading(sought)) : reading;
}

/** The same on every machine. What an operation takes is spent before it is done. */
export class Meter {
  /** Steps; set before each evaluation, and below 0 after one that was stopped. */
  left = 0;

  /** Of a tree whose types are checked, before it is evaluated for the first time. */
  constructor(tree: ASTNode) {
    this.#watchPart(tree);
  }

  /** The whole, a loop's body or a branch: a step for each of its nodes is spent as it begins, which is quicker than one by one. */
  #watchPart(part: ASTNode): void {
    const steps = this.#watch(part);
    const { meta } = checkedOf(part);
    const own = meta.macro ?? meta;
    own.evaluate = before(own.evaluate, () => this.#spend(steps));
  }

  /** Gives the number of nodes outside further parts. */
  #watch(node: ASTNode): number {
    const checked = checkedOf(node);
    const spend = this.#spendingOf(node);
    if (spend && checked.handle) checked.handle = before(checked.handle, spend);
    if (checked !== (node as unknown) && checked.args.condition) checked.args.condition = before(checked.args.condition, () => this.#spend(0));
    const [own, parts] = divided(node);
    for (const part of parts) this.#watchPart(part);
    return own.reduce((steps, below) => steps + this.#watch(below), 1);
  }

  #spendingOf({ op, args }: ASTNode): ((left: unknown, right: unknown) => void) | undefined {
    if (op === 'call' || op === 'rcall') {
      const steps = calling(args[0]);
      return LOOPS.includes(args[0]) ? (range) => this.#spend(reading(range)) : (values) => this.#spend(steps((values as unknown[])[0], (values as unknown[])[1]));
    }
    if (op === '+') return (a, b) => this.#spend(copying(a) + copying(b));
    if (op === 'in') return (sought, among) => Array.isArray(among) && this.#compareEach(among, () => sought);
    return ['==', '!=', '<', '<=', '>', '>='].includes(op) ? (a, b) => this.#compare(a, b) : undefined;
  }

  /** Spends as it goes: lists can hold one and the same list many times over. */
  #compare(a: unknown, b: unknown): void {
    if (isText(a)) this.#spend(Math.min(reading(a), reading(b)));
    else if (Array.isArray(a) && Array.isArray(b) && a.length === b.length) this.#compareEach(a, (index) => b[index]);
    else if (isMap(a) && isMap(b)) {
      this.#spend(reading(a) + reading(b));
      for (const key in a) this.#compare(a[key], b[key]);
    }
  }

  #compareEach(items: readonly unknown[], otherAt: (index: number) => unknown): void {
    this.#spend(items.length);
    items.forEach((item, index) => this.#compare(item, otherAt(index)));
  }

  #spend(steps: number): void {
    this.left -= steps;
    if (this.left < 0) throw new RangeError('no steps are left');
  }
}

const before = (hook: Hook, spend: (first: unknown, second: unknown) => void): Hook => (first, second, third, fourth) => {
  spend(first, second);
  return hook(first, second, third, fourth);
};
