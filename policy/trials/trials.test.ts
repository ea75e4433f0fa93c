// What the few values that are tried show, held against all values of a small world.
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { compileExpression } from '../expression.js';
import { NO_POD, typeAt, type ExpressionInput } from '../expressionVariables.js';
import { selects } from '../labelSelector.js';
import type { ContainerFacts, PodFacts } from '../types.js';
import { NO_REQUEST } from '../validatePolicy.js';
import { ALL, ofFewValues, selections, type Triable } from './demands.js';
import { exampleOf, onlyAnswer, wholeBudget } from './trials.js';

const joined = (part: fc.Arbitrary<string>) => fc.oneof(part, fc.tuple(part, fc.constantFrom('&&', '||', '&& !'), part).map(([a, operator, b]) => `(${a}) ${operator} (${b})`));
const inputOf = (pod: Partial<PodFacts>): ExpressionInput => ({ ...NO_REQUEST, facts: { ...NO_REQUEST.facts, pod: { ...NO_POD, ...pod } } });
const plenty = () => ({ steps: Infinity });

const number = fc.integer({ min: -3, max: 3 });
const constant = fc.oneof(number.map(String), fc.tuple(number, fc.constantFrom('+', '-', '*'), number).map((parts) => `(${parts.join(' ')})`));
const comparison = fc
  .tuple(fc.constantFrom('pod.cpuMillis', 'pod.priority'), fc.constantFrom('<', '<=', '>', '>=', '==', '!='), constant, fc.boolean())
  .map(([member, operator, value, isTurned]) => (isTurned ? `${value} ${operator} ${member}` : `${member} ${operator} ${value}`));
/** Beyond every constant. */
const RANGE = Array.from({ length: 23 }, (_, index) => index - 11);

const word = fc.constantFrom('a', 'b', 'ab').map((text) => `"${text}"`);
const search = (of: string) =>
  fc.oneof(
    fc.tuple(fc.constantFrom('startsWith', 'endsWith', 'contains'), word).map(([name, text]) => `${of}.${name}(${text})`),
    fc.tuple(fc.constantFrom('==', '!='), word).map(([operator, text]) => `${of} ${operator} ${text}`),
    fc.tuple(word, word).chain((both) => fc.constantFrom(`${of} in [${both.join()}]`, `[${both.join()}].exists(w, ${of}.startsWith(w))`)),
  );
/** Each beginning, middle and end that the words can tell apart. */
const ENDS = ['', 'a', 'b', 'ab'];
const TEXTS = [...ENDS, ...ENDS.flatMap((first) => ['', 'a', 'b', 'ab', 'ba'].flatMap((middle) => ENDS.map((last) => `${first}-${middle}-${last}`)))];

/** What cannot be evaluated is refused. */
function meets({ holds }: Triable, input: ExpressionInput): boolean {
  try {
    return holds(input);
  } catch {
    return false;
  }
}

const quantified = (list: string, variable: string, body: fc.Arbitrary<string>) =>
  fc.tuple(fc.constantFrom('', '!'), fc.constantFrom('all', 'exists'), body).map(([sign, loop, text]) => `${sign}${list}.${loop}(${variable}, ${text})`);
const exactly = (of: string) => fc.constantFrom(`${of} == "a"`, `${of} != "b"`, `${of} in ["a", "b"]`, `${of} in ["b", "c", "d"]`, `["a", "c"].exists(w, ${of} in [w])`);
const subsets = <T>(all: readonly T[]): T[][] => all.reduce<T[][]>((some, one) => [...some, ...some.map((others) => [...others, one])], [[]]);
const ofVolumes = fc.oneof(
  quantified('pod.volumeTypes', 'v', joined(exactly('v'))),
  fc.constantFrom('"a" in pod.volumeTypes', '["b", "c"].all(w, w in pod.volumeTypes)', 'size(pod.volumeTypes) == 0', '0 < pod.volumeTypes.size()', 'pod.volumeTypes.exists(v, true)'),
);
const ofContainers = fc.oneof(
  quantified('pod.containers', 'c', joined(fc.constantFrom('c.privileged', '!c.privileged', 'c.image == "a"', 'c.image != "a"', '80 in c.hostPorts', 'size(c.hostPorts) == 0'))),
  quantified('pod.images', 'i', fc.constantFrom('i == "a"', 'i != "a"', 'pod.privileged')),
  fc.constantFrom('pod.privileged', '!pod.privileged'),
);
const CONTAINERS = [true, false].flatMap((privileged) => ['a', 'b'].flatMap((image) => [[], [80], [81]].map((hostPorts) => ({ name: '', image, privileged, hostPorts }) as ContainerFacts)));
const WITH_CONTAINERS = CONTAINERS.flatMap((first, at) => CONTAINERS.slice(at).map((second) => [first, second])).flatMap((containers) =>
  [[], ['a'], ['b']].map((mounted) => ({ containers, images: [...containers.map(({ image }) => image), ...mounted], privileged: containers.some(({ privileged }) => privileged) })),
);

describe.each([
  ['numbers', joined(joined(comparison)), RANGE.flatMap((cpuMillis) => RANGE.map((priority) => ({ cpuMillis, priority })))],
  ['a label', joined(joined(fc.oneof(search('pod.labels["k"]'), fc.constant('"k" in pod.labels')))), [{}, ...TEXTS.map((k) => ({ labels: { k } }))]],
  ['images', joined(quantified('pod.images', 'i', joined(search('i')))), TEXTS.flatMap((first) => [first, ...ENDS, '-'].map((second) => ({ images: [first, second] })))],
  ['volumes', joined(joined(ofVolumes)), subsets(['a', 'b', 'c', 'd', 'e', 'f']).map((volumeTypes) => ({ volumeTypes }))],
  ['containers', joined(ofContainers), WITH_CONTAINERS],
])('about %s', (_name, text, pods: Partial<PodFacts>[]) => {
  const expression = text.map((one) => ofFewValues(one, 'requirement')!);
  const inputs = pods.map(inputOf);

  it('demands have an example exactly if some pod meets them, unless that can take several containers', async () => {
    await fc.assert(fc.property(fc.array(fc.tuple(expression, fc.boolean()), { minLength: 1, maxLength: 2 }), (some) => {
      const demands = some.map(([one, wanted]) => ({ ...one, wanted }));
      const said = demands.map(({ text: one, wanted }) => `${one} is ${wanted}`).join('; ');
      const canBeMet = inputs.some((input) => demands.every((one) => meets(one, input) === one.wanted));
      const example = exampleOf(demands, ALL, plenty());
      const containers = demands.reduce((sum, { wanted, witnesses }) => sum + (wanted ? witnesses.ofMeeting : witnesses.ofMissing), 0);
      const mayTakeSeveral = containers > 1 || (containers > 0 && said.includes('pod.privileged'));
      expect(mayTakeSeveral ? [canBeMet || null, undefined] : [canBeMet || null], said).toContain(example && true);
    }), { numRuns: 300 });
  });
});

it('a selector leaves exactly the values of a label that it selects', async () => {
  const operator = fc.constantFrom('In', 'NotIn', 'Exists', 'DoesNotExist');
  const requirement = fc.record({ key: fc.constant('k'), operator, values: fc.subarray(['a', 'b', 'c', 'e'], { minLength: 1 }) });
  const about = joined(fc.oneof(exactly('pod.labels.k'), fc.constant('has(pod.labels.k)')));
  await fc.assert(fc.property(about, fc.array(requirement, { maxLength: 2 }), (text, matchExpressions) => {
    const [one, podSelector] = [ofFewValues(text, 'requirement')!, { matchExpressions }];
    const selected = [{}, ...[...'abcdef'].map((k) => ({ k }))].filter((labels) => selects(podSelector, labels));
    const answers = new Set(selected.map((labels) => meets(one, inputOf({ labels }))));
    expect(onlyAnswer(one, ALL, plenty(), selections([one], { podSelector })), text).toBe(answers.size === 1 ? [...answers][0] : undefined);
  }), { numRuns: 300 });
});

it.each([
  'pod.cpuMillis + 1 > 5', 'pod.cpuMillis > pod.priority', 'pod.memoryBytes < 9007199254740993', 'size(pod.images) > 1', 'pod.images[0] == "a"', '"a" in pod.images', 'pod.serviceAccount < "m"',
  'pod.serviceAccount.lowerAscii() == "a"', '"abc".startsWith(pod.serviceAccount)', '[pod.serviceAccount].all(s, s == "a")', 'pod.labels.all(k, k != "a")', 'pod.labels[data.classification] == "a"',
  'size(pod.volumeTypes) < 2', 'pod.volumeTypes.exists_one(v, v == "a")', 'pod.sysctls.all(s, size(s) == 0)', 'pod.sysctls.all(s, s in pod.volumeTypes)', 'pod.sysctls == ["a"]', 'size(agreements) == 0',
  'pod.images.exists_one(i, i == "a")', 'pod.containers.all(c, pod.images.all(i, i == "a"))', 'pod.images.all(i, i == "a") ? false : true',
])('%s is not tried', (text) => {
  expect(ofFewValues(text, 'requirement')).toBeUndefined();
});

it('knows no member that every object has', () => {
  expect(['pod.constructor', 'pod.constructor[]', 'pod.containers[].toString'].map(typeAt)).toEqual([undefined, undefined, undefined]);
});

it('reckons no constant that grows with each loop', () => {
  const text = Array.from({ length: 10 }).reduce<string>((body) => `[${Array(10).fill('n').join('*')}].all(n, ${body})`, 'pod.cpuMillis < n');
  expect(compileExpression(`[9].all(n, ${text})`).ok).toBe(true);
  expect(ofFewValues(`[9].all(n, ${text})`, 'requirement')).toBeUndefined();
});

const twenty = (item: (index: number) => string) => `[${Array.from({ length: 20 }, (_, index) => item(index)).join()}]`;
it.each([
  ['that are never evaluated', `pod.cpuMillis > 0 && [].all(z, ${[...'abcde'].reduce((body) => `${twenty(() => 'n')}.all(n, ${body})`, 'pod.cpuMillis != n').replace(twenty(() => 'n'), twenty(String))})`],
  ['of a text', `${twenty((i) => `"${i}"`)}.all(a, ${twenty((i) => `a + "-${i}"`)}.all(b, ${twenty((i) => `b + "-${i}"`)}.all(c, !namespaceObject.name.contains(c))))`],
])('makes no thousands of constants %s', (_name, text) => {
  expect(compileExpression(text).ok).toBe(true);
  expect(ofFewValues(text, 'requirement')).toBeUndefined();
});

it('gives up on more parts of a text than there is time for', () => {
  const parts = Array.from({ length: 60 }, (_, index) => `"p${index}."`);
  const budget = wholeBudget();
  expect(onlyAnswer(ofFewValues(`[${parts.join()}].all(p, pod.serviceAccount.contains(p))`, 'requirement')!, ALL, budget)).toBeUndefined();
  expect(budget.steps).toBeLessThan(0);
});

it('pays for the samples of constants that are never evaluated', () => {
  const text = `[].all(z, ["${'x'.repeat(500)}"].all(long, ${twenty((i) => `long + "${i}"`)}.all(type, type in pod.volumeTypes))) || pod.cpuMillis > 0`;
  const budget = { steps: 1e6 };
  expect(exampleOf([ofFewValues(text, 'requirement')!], ALL, budget)).toBeInstanceOf(Map);
  expect(1e6 - budget.steps).toBeGreaterThan((20 * 500) / 16);
});

it('goes through no lists where another member has no value', () => {
  const expression = ofFewValues(`data.classification == "Public" && ${twenty((i) => `"${i}"`)}.all(a, a in pod.sysctls && a in pod.volumeTypes)`, 'requirement')!;
  expect(exampleOf([expression], { ...ALL, 'data.classification': [] }, wholeBudget())).toBeNull();
});

it('pays for a try by the lists that it really has', () => {
  const nested = [...'abcdefg'].reduce((inner, item) => `data.destinationRegions.all(${item}, ${inner})`, '1 / 0 == 1');
  const text = `(data.destinationRegions.exists(x, ["A", "B", "C", "D", "E"].exists(w, x.startsWith(w))) || true) && (${nested} || true)`;
  const expression = ofFewValues(text, 'requirement')!;
  const lengths: number[] = [];
  const holds: typeof expression.holds = (input) => {
    lengths.push(input.facts.data!.destinationRegions.length);
    return expression.holds(input);
  };
  expect(onlyAnswer({ ...expression, holds }, ALL, wholeBudget())).toBeUndefined();
  expect(lengths.reduce((innermost, items) => innermost + items ** 7, 0)).toBeLessThan(wholeBudget().steps);
});
