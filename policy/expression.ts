// CEL expressions of policies and rules: type-checked and their cost told when they are compiled, evaluated on recorded facts only.
import type { ASTNode, ParseResult } from '@marcbachmann/cel-js';
import { estimateCost, MAX_EXPRESSION_COST, type CostEstimate, type Counting } from './expressionCost.js';
import { withOwnFunctions, type Functions } from './expressionFunctions.js';
import { mistakeIn } from './expressionMistakes.js';
import { nestingFault } from './expressionNesting.js';
import { expressionFault, membersOf, readsAnyLabel, variablesOf, type ExpressionFault } from './expressionRules.js';
import { firstLine, frugalRun } from './expressionRun.js';
import { typeFault } from './expressionTypes.js';
import { usesOf, type Uses } from './expressionUses.js';
import { BOUNDS, contextOf, environments, formerEnvironments, MEMBERS, type Bounds, type ExpressionInput, type ExpressionUse } from './expressionVariables.js';

export interface CompiledExpression {
  text: string;
  /**
   * What it asks of the node: its region, which is known when the pod is pinned to one region or a node is considered; anything else,
   * which only a node that is considered can tell; or nothing.
   */
  needsNode: 'region' | 'node' | null;
  /** It asks what only a pod has, as its containers or its size; its labels a flow's sender has too. */
  needsPod: boolean;
  /** Whether it may read one of these labels of the pod, which can be changed after its verdict. */
  readsAnyLabel(keys: readonly string[]): boolean;
  /** All that it reads of the request, as `data.classification`. */
  members(): string[];
  /** What it does with these; undefined where it asks more of images or containers than `all` and `exists`. */
  uses(): Uses | undefined;
  /** Those in force, which change without the request. */
  readsAgreements: boolean;
  /** Where it does not say what it seems to; said where a policy is taken in, as the cost is. */
  mistake: ExpressionFault | undefined;
  /** It reads nothing of the request, so it is the same for all. */
  constant: boolean;
  /** For whoever is refused because it does not hold. */
  whenFalse: string;
  /** An upper bound of the steps it takes; whether they are too many is said where a policy is taken in (validatePolicy.ts). */
  cost(counting: Counting, bounds?: Bounds): CostEstimate;
  /** Throws what CEL says when the facts lack something the expression needs, and when it takes far more steps than its estimate. */
  holds(input: ExpressionInput): boolean;
}
export type Compilation = { ok: true; expression: CompiledExpression } | { ok: false; message: string; position: number | null };

export const MAX_EXPRESSION_LENGTH = 2_048;

function refused(message: string, position: number | null = null): Compilation {
  return { ok: false, message, position };
}

const positionOf = (error: unknown) => (error as { range?: { start?: number } } | undefined)?.range?.start ?? null;

function nodeNeed(tree: ASTNode): CompiledExpression['needsNode'] {
  const members = membersOf(tree, 'node');
  if (members.size === 0) return null;
  return members.size === 1 && members.has('region') ? 'region' : 'node';
}

const membersRead = (tree: ASTNode): string[] => [...MEMBERS.keys(), 'agreements'].flatMap((variable) => [...membersOf(tree, variable)].map((member) => `${variable}.${member}`));

/** How many times its estimate an expression may take. Facts can be somewhat larger than recorded ones, as the labels of a pod that runs. */
const SLACK = 4;

/** One that version 1 of the ledger's rules took in can have any estimate. */
function metered(parsed: ParseResult, estimate: (bounds: Bounds) => number): (input: ExpressionInput) => unknown {
  const run = frugalRun(withOwnFunctions(parsed));
  const allowed = new WeakMap<Bounds, number>();
  return (input) => {
    const { bounds = BOUNDS } = input;
    if (!allowed.has(bounds)) allowed.set(bounds, SLACK * Math.min(estimate(bounds), MAX_EXPRESSION_COST));
    return run(contextOf(input), allowed.get(bounds)!);
  };
}

function compile(text: string, use: ExpressionUse, functions: Functions): Compilation {
  if (text.length > MAX_EXPRESSION_LENGTH) return refused(`is longer than ${MAX_EXPRESSION_LENGTH} characters`);
  try {
    const parsed = (functions === 'own' ? environments : formerEnvironments())[use].parse(text);
    const fault = expressionFault(parsed.ast) ?? (functions === 'own' ? nestingFault(parsed.ast) : undefined);
    if (fault) return refused(fault.message, fault.position);
    const checked = parsed.check();
    if (!checked.valid) return refused(firstLine(checked.error), positionOf(checked.error));
    if (String(checked.type) !== 'bool') return refused(`gives ${String(checked.type)}, not bool`, 0);
    const untyped = functions === 'own' ? typeFault(parsed.ast) : undefined;
    if (untyped) return refused(untyped.message, untyped.position);
    const variables = variablesOf(parsed.ast);
    const constant = variables.size === 0;
    const ofPod = [...membersOf(parsed.ast, 'pod')];
    const run = functions === 'former' ? (input: ExpressionInput): unknown => parsed(contextOf(input)) : metered(environments[use].parse(text), (bounds) => estimateCost(parsed.ast, 'whole', bounds).steps);
    return { ok: true, expression: { text, needsNode: nodeNeed(parsed.ast), needsPod: ofPod.some((member) => member !== 'labels'), readsAnyLabel: (keys) => readsAnyLabel(parsed.ast, keys), members: () => membersRead(parsed.ast), uses: () => usesOf(parsed.ast), readsAgreements: variables.has('agreements'), constant, mistake: mistakeIn(parsed.ast), whenFalse: constant && functions === 'own' ? 'it forbids everything that it matches' : `${text} does not hold`, cost: (counting, bounds) => estimateCost(parsed.ast, counting, bounds), holds: (input) => run(input) === true } };
  } catch (error) {
    return refused(firstLine(error), positionOf(error));
  }
}

/** Every version of a policy set has mostly the expressions of the one before. Only policy sets keep them alive: anybody can propose others, and each can take megabytes. */
const MAX_REMEMBERED = 4_096;
const remembered = new Map<string, WeakRef<Compilation>>();
/** What a new WeakRef names stays alive for that turn of the event loop (ECMA-262, AddToKeptObjects), in which a whole block is executed. */
const MAX_BYTES_A_TURN = 32 * 2 ** 20;
let bytesThisTurn = 0;
/** The real one: on a test's faked timers the count would never begin anew, also for the tests after it. */
const afterThisTurn = setImmediate;

/** About the most heap that it takes compiled: each node of its tree has a word or sign of its own, and there are at most 300; a macro brings more. Validators refuse policies by this. */
export function compiledBytes(text: string): number {
  const count = (pattern: RegExp) => text.match(pattern)?.length ?? 0;
  return 4_096 + 600 * Math.min(300, count(/\w+|\S/g)) + 3_500 * count(/\b(?:all|exists|exists_one|map|filter|has)\b/g);
}

/** `position` is the offset in the text at which it goes wrong. Compiled once for each text that is in use. */
export function compileExpression(text: string, use: ExpressionUse = 'requirement', functions: Functions = 'own'): Compilation {
  const key = `${use} ${functions} ${text}`;
  const known = remembered.get(key)?.deref();
  if (known) return known;
  const compilation = compile(text, use, functions);
  if (bytesThisTurn > MAX_BYTES_A_TURN) return compilation;
  if (bytesThisTurn === 0) afterThisTurn(() => (bytesThisTurn = 0)).unref();
  bytesThisTurn += compiledBytes(text);
  if (remembered.size >= MAX_REMEMBERED) remembered.delete(remembered.keys().next().value!);
  remembered.set(key, new WeakRef(compilation));
  return compilation;
}
