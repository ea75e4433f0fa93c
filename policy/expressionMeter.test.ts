// The meter stops what the estimate has missed, and nothing that the estimate has paid for.
import * as fc from 'fast-check';
import { describe, expect, it, vi } from 'vitest';
import { boundsOf } from './costOnFacts.js';
import { evaluate } from './evaluate.js';
import { compileExpression } from './expression.js';
import { estimateCost, MAX_EXPRESSION_COST } from './expressionCost.js';
import { withOwnFunctions } from './expressionFunctions.js';
import { frugalRun } from './expressionRun.js';
import { BOUNDS, contextOf, environments, type ExpressionInput } from './expressionVariables.js';
import { aPolicy, aPolicySet, aRule, asked, aTrafficRule, someFacts } from './testing/builders.js';
import { largestInput, randomExpression, type Type } from './testing/randomExpressions.js';

const parse = (text: string) => environments.requirement.parse(text);
const runOf = (text: string) => frugalRun(withOwnFunctions(parse(text)));

function isStopped(run: ReturnType<typeof runOf>, input: ExpressionInput, steps: number): boolean {
  try {
    run(contextOf(input), steps);
    return false;
  } catch (error) {
    return (error as Error).message === `it was stopped after ${steps} steps`;
  }
}

const labels = Object.fromEntries(Array.from({ length: 100 }, (_, index) => [`key-${index}`, 'v'.repeat(16)]));
const large = asked({ user: 'u'.repeat(1_600), pod: { labels, images: Array<string>(100).fill('i'.repeat(32)) } });

describe('the meter', () => {
  it.each<[text: string, steps: number]>([
    ['has(pod.labels.a)', 4],
    ['pod.privileged ? 1 + 2 + 3 : 4', 4],
    ['pod.images.all(i, true)', 3 + 100],
    ['pod.labels.exists(k, true)', 4 + 100],
    ['size(pod.labels)', 3 + 100],
    ['size(pod.images)', 3],
    ['request.user + request.user', 5 + 200],
    ['pod.images + pod.images', 5 + 200],
    ['request.user < request.user', 5 + 100],
    ['[pod.images] == [pod.images]', 7 + 1 + 100 * 3],
    ['pod.labels != pod.labels', 5 + 100 * 3],
    ['request.user in pod.images', 5 + 100 * 3],
    ['request.user.contains(request.user)', 5 + 100 * 100],
    ['request.user.split("")', 4 + 1_600],
    ['request.user.upperAscii()', 3 + 1_600],
    ['pod.images.join(request.user)', 5 + 100 * 103],
  ])('counts %s as %d steps, the first time as any other', (text, steps) => {
    const [first, second] = [runOf(text), runOf(text)];
    expect([steps, steps - 1, steps].map((limit) => isStopped(first, large, limit))).toEqual([false, true, false]);
    expect([steps - 1, steps].map((limit) => isStopped(second, large, limit))).toEqual([true, false]);
  });

  it.each(['$ || true', '!($ && false)', '[1, 2].exists(n, $ || n == 2)', '[0, 1].all(n, 1 / n > 0 && $)'])('is not passed over by %s, as other faults are', (form) => {
    expect(isStopped(runOf(form.replace('$', 'pod.images.all(i, true)')), large, 50)).toBe(true);
  });

  it('ends a loop at once, which goes on after other faults', () => {
    const faults = vi.spyOn(globalThis, 'RangeError');
    expect(isStopped(runOf('pod.images.all(a, pod.images.all(b, true))'), large, 10)).toBe(true);
    expect(faults.mock.calls.length).toBeLessThan(10);
    faults.mockRestore();
  });

  it('stops a comparison of lists that hold one list many times over', () => {
    const many = (item: string) => `pod.images.map(i, ${item})`;
    const nested = (name: string, rest: string) => `[${many('i')}].all(a, [${many('a')}].all(b, [${many('b')}].all(c, [${many('c')}].all(d, [${many('d')}].all(${name}, ${rest})))))`;
    expect(isStopped(runOf(nested('x', nested('y', 'x == y'))), large, 100_000)).toBe(true);
  });

  const usual = asked({ pod: { labels: { app: 'web' }, images: ['nginx'], containers: [{ name: 'web', image: 'nginx' }] } });
  it.each([['the largest', largestInput(), BOUNDS], ['usual', usual, boundsOf([], [usual.facts], [])]])('counts no random expression on %s facts as twice its estimate', async (_, input, bounds) => {
    const types = fc.constantFrom<Type>('bool', 'bool', 'int', 'string', 'list<string>', 'list<bool>');
    const texts = fc.tuple(types, fc.integer({ min: 1, max: 4 }), fc.iterator(fc.noBias(fc.nat()), { minLength: Infinity })).map(([type, depth, numbers]) => randomExpression(type, (count) => (numbers.next().value as number) % count, depth));
    const isPaidFor = (text: string) => {
      const { steps } = estimateCost(parse(text).ast, 'whole', bounds);
      return steps > MAX_EXPRESSION_COST || !isStopped(runOf(text), input, 2 * steps);
    };
    await fc.assert(fc.property(texts, isPaidFor), { numRuns: 5_000, endOnFailure: true });
  }, 60_000);
});

describe('an expression that outruns its estimate', () => {
  const images = Array<string>(100).fill('a');
  const facts = someFacts({ pod: { images }, data: { destinationRegions: ['US'] } });
  const asking = (expression: string) => [aPolicy('p', { rules: [aRule({ requirement: { expression } })] })];

  it('refuses, if the first version of the rules took it in, and is evaluated to its end under those', () => {
    const expression = 'pod.images.all(a, pod.images.all(b, pod.images.all(c, true)))';
    const compiled = compileExpression(expression);
    expect(compiled.ok && compiled.expression.cost('whole').steps).toBeGreaterThan(MAX_EXPRESSION_COST);
    const verdict = (protocol: number, asked = facts) => evaluate({ ...aPolicySet({ policies: asking(expression) }), protocol }, asked).evaluated[0];
    expect(verdict(2)).toMatchObject({ outcome: 'error', reason: 'its expression cannot be evaluated: it was stopped after 800000 steps' });
    expect(verdict(2, someFacts())).toMatchObject({ outcome: 'pass' });
    expect(verdict(1)).toMatchObject({ outcome: 'pass' });
  });

  it('is not even estimated anew under the first version, whose expressions can nest so that this never ends', () => {
    const nested = `${'{pod.labels:'.repeat(16)}a${'}'.repeat(16)}`;
    const compiled = compileExpression(`true || [1].map(a,${nested}).map(a,${nested}).all(a,size(true?a:a)>0)`, 'requirement', 'former');
    expect(compiled.ok && compiled.expression.holds(asked({}))).toBe(true);
  });

  it('is held to the smaller facts for which a proposal has paid, in policies and in rules', () => {
    const expression = 'pod.images.all(i, i != "")';
    const bounds = boundsOf([], [someFacts({ pod: { images: ['a'] } })], []);
    for (const members of [{ policies: asking(expression) }, { rules: [aTrafficRule('r', { light: 'Green', conditions: { expression } })] }]) {
      const set = { ...aPolicySet(members), protocol: 2 };
      expect(evaluate(set, facts, { bounds }).message).toContain('it was stopped after');
      expect(evaluate(set, facts, { bounds: boundsOf([], [facts], []) }).message).not.toContain('stopped');
    }
  });
});
