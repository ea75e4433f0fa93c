// Finds out what expressions can answer by trying values that stand for all of what they read. For whoever applies a policy: validators do not ask this.
import type { Use } from '../expressionUses.js';
import { typeAt } from '../expressionVariables.js';
import { pathsOf, not, type Demand, type Values } from './demands.js';
import { inputOf, matterOf, podsLike, type Example } from './example.js';
import { samplesOf, type Value } from './samples.js';

/** For one policy or rule. What is not found within so many steps passes. */
const MOST_STEPS = 100_000;
/** To make the facts of one try. */
export const STEPS_A_TRY = 100;
/** For each further value in them. */
const STEPS_A_PATH = 5;
const CHARACTERS_A_STEP = 16;
export interface Budget {
  steps: number;
  /** Each constant doubles the tries of a list, so trials with lists pay from this and leave the others theirs. */
  forLists?: Budget;
}
export const wholeBudget = (): Budget => ({ steps: MOST_STEPS, forLists: { steps: MOST_STEPS } });

function* examplesOf([path, ...others]: readonly string[], valuesAt: (path: string) => Iterable<Value>): Generator<Example> {
  if (path === undefined) return yield new Map();
  for (const rest of examplesOf(others, valuesAt)) for (const value of valuesAt(path)) yield new Map([[path, value], ...rest]);
}

/** Who misses a label that an expression reads does not meet it. Undefined: one fails otherwise. */
function meets(demands: readonly Demand[], example: Example): boolean | undefined {
  const input = inputOf(example);
  const answerOf = ({ holds }: Demand) => {
    try {
      return holds(input);
    } catch {
      return [...example.values()].includes(undefined) ? false : undefined;
    }
  };
  for (const demand of demands) {
    const answer = answerOf(demand);
    if (answer !== demand.wanted) return answer === undefined ? undefined : false;
  }
  return true;
}

/** Also constants that are never evaluated go into samples. */
const stepsToSample = (uses: readonly Use[]) => uses.reduce((sum, { constants }) => sum + constants.join().length, 0) / CHARACTERS_A_STEP;

/** Ends with undefined when the budget is spent. */
function* triesOf(demands: readonly Demand[], values: Values, budget: Budget): Generator<Example | undefined> {
  const [paths, usesOf] = [pathsOf(demands), Map.groupBy(demands.flatMap(({ uses }) => uses), ({ path }) => matterOf(path))];
  // Without this, all values of the other paths would be gone through, and nothing paid.
  if (paths.some((path) => values[path]?.length === 0)) return;
  const purse = (paths.some((path) => typeAt(path)?.endsWith('[]')) && budget.forLists) || budget;
  if ((budget.steps -= STEPS_A_PATH * paths.length) < 0 || purse.steps < 0) return yield undefined;
  const stepsOf = (example: Example) => {
    const items = Math.max(1, ...example.values().map((value) => (Array.isArray(value) ? value.length : 0)));
    return demands.reduce((sum, demand) => sum + demand.steps(items), STEPS_A_TRY + STEPS_A_PATH * (paths.length - 1));
  };
  const sampled = (path: string) => {
    const uses = usesOf.get(matterOf(path))!;
    purse.steps -= stepsToSample(uses);
    return samplesOf(typeAt(path)!, uses);
  };
  for (const example of examplesOf(paths, (path) => values[path] ?? sampled(path))) yield (purse.steps -= stepsOf(example)) < 0 ? undefined : example;
}

/** A request that meets all demands; null if there is none. Undefined: one of them fails, the budget is spent, or it can take a pod with several containers. */
export function exampleOf(demands: readonly Demand[], values: Values, budget: Budget): Example | null | undefined {
  const containers = demands.reduce((sum, { wanted, witnesses }) => sum + (wanted ? witnesses.ofMeeting : witnesses.ofMissing), 0);
  let isKnown = containers <= 1;
  for (const example of triesOf(demands, values, budget)) {
    if (!example) return undefined;
    const pods = podsLike(example);
    const met = pods !== 'none' && meets(demands, example);
    if (met === false) continue;
    if (pods === 'any') return met && example;
    // If no demand needs a certain container, that other one alone is an example too.
    isKnown &&= containers === 0;
  }
  return isKnown ? null : undefined;
}

/** Of the requests that meet what is `given`. Undefined: it has both, or that is not known. */
export function onlyAnswer(expression: Demand, values: Values, budget: Budget, given: readonly Demand[] = []): boolean | undefined {
  const [meeting, missing] = [expression, not(expression)].map((demand) => exampleOf([...given, demand], values, budget));
  if (meeting === null && missing) return false;
  return meeting && missing === null ? true : undefined;
}

/** Whether a request can meet each group of demands, but none all groups. Not so where that is not known. */
export const excludeEachOther = (groups: readonly (readonly Demand[])[], values: Values, budget: Budget): boolean =>
  exampleOf(groups.flat(), values, budget) === null && groups.every((group) => exampleOf(group, values, budget));

/** Asks `find` once for all values that the demands cannot tell apart. */
export function onceForEach<T>(demands: readonly Demand[], find: (values: Values) => T): (values: Values) => T {
  const [paths, known] = [pathsOf(demands), new Map<string, T>()];
  return (values) => {
    const key = paths.map((path) => values[path]?.join()).join(';');
    if (!known.has(key)) known.set(key, find(values));
    return known.get(key)!;
  };
}
