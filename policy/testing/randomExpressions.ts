// Random well-typed CEL expressions over everything that policies may use, and the largest facts on which they can be evaluated.
import { BOUNDS, type Bound, type ExpressionInput } from '../expressionVariables.js';
import { anAgreementFact, aNode, asked } from './builders.js';

export type Type = 'bool' | 'int' | 'string' | 'Container' | 'Agreement' | `list<${string}>` | `map<${string}>`;
/** Gives a whole number below `count`. */
export type Choose = (count: number) => number;

const itemOf = (type: Type) => type.slice(type.indexOf('<') + 1, -1) as Type;
const ITEMS: readonly Type[] = ['string', 'string', 'int', 'Container', 'Agreement', 'list<string>', 'map<string>'];

/** Ways to a value of each type. `$type` stands for an expression of that type, `$T` for one of the type that is wanted, `$I` for one of its items'. */
const LEAVES: Readonly<Record<string, readonly string[]>> = {
  bool: ['true', 'false', 'pod.privileged'],
  int: ['0', '1', '-9223372036854775808', 'request.time'],
  string: ['""', '"a"', '"abcdefghijklmnopqrstuvwxyzabcdefghijklmnopqrstuvwxyz"', 'string(b"abcdefghijklmnop" + b"qrstuvwxyz")', 'request.user', 'data.sourceRegion', 'node.zone', 'pod["serviceAccount"]'],
  Container: ['pod.containers[0]'],
  Agreement: ['agreements[0]'],
  'list<string>': ['pod.images', 'data.regulations', 'pod.pinnedRegions', 'data.destinationRegions'],
  'list<Container>': ['pod.containers'],
  'list<Agreement>': ['agreements'],
  'map<string>': ['pod.labels', 'namespaceObject.labels', 'node.labels'],
};
const STEPS: Readonly<Record<string, readonly string[]>> = {
  bool: ['$string < $string', '$string in $list<string>', '$string in $map<string>', '$string.contains($string)', '($bool || $bool)', '($list<string> == $list<string>)', '($map<string> != $map<string>)', '$list<string>.all(k, $bool)'],
  int: ['size($string)', 'size($map<string>)', '$string.indexOf($string)', '($int / 7)', '$Container.runAsUser'],
  string: ['($T + $T)', 'string($int)', 'string($bool)', '$T.substring(0)', '$T.upperAscii()', '$T.trim()', '$list<string>.join()', '$list<string>.join($T)', '$Container.image', '$Container["kind"]', '$Agreement.name'],
  'list<string>': ['$string.split($string)', '$string.split("")', '$string.split("", 1000)', '$Container.probeHosts', '$Agreement.parties', '$map<string>.filter(k, true)', '$map<string>.map(k, k)'],
  list: ['($T + $T)', '[$I, $I]', '$T.filter(k, true)', '(false ? [] : $T)'],
  map: ['{"a": $I, "a-key-that-is-longer-than-most-values": $I}'],
  any: ['(true ? $T : $T)', '(false ? $T : $T)', '$list<T>[0]', '{"a": $T}.a', '{"a": $T}["a" + ""]'],
};

/** `scope`: the types of the variables of the loops around it. */
export function randomExpression(type: Type, choose: Choose, depth: number, scope: readonly Type[] = []): string {
  const oneOf = <T>(options: readonly T[]): T => options[choose(options.length)]!;
  const kind = type.split('<')[0]!;
  const below = (wanted: Type, within = scope) => randomExpression(wanted, choose, depth - 1, within);
  const filled = (form: string) => form.replaceAll(/\$(\w+(?:<\w+>)?)/g, (_, name: string) => below((name === 'I' ? itemOf(type) : name.replace(/\bT\b/, type)) as Type));
  if (depth <= 0) {
    const leaves = [...(LEAVES[type] ?? []), ...scope.flatMap((one, index) => (one === type ? Array<string>(3).fill(`v${index}`) : []))];
    return leaves.length > 0 ? oneOf(leaves) : filled(kind === 'list' ? '[$I]' : '{"a": $I}');
  }
  if (kind === 'list' && choose(3) === 0) {
    const item = oneOf(ITEMS);
    return `${below(`list<${item}>`)}.map(v${scope.length}, ${oneOf(['', 'true, '])}${below(itemOf(type), [...scope, item])})`;
  }
  return filled(oneOf([...(STEPS[type] ?? []), ...(kind === type ? [] : STEPS[kind]!), ...STEPS['any']!]));
}

function largest(example: unknown, bound: Bound): unknown {
  if (bound.fields) return { ...(example as object), ...Object.fromEntries(Object.entries(bound.fields).map(([name, field]) => [name, largest(undefined, field)])) };
  const { length, item, key } = bound;
  if (!item) return length === 1 ? 1 : 'a'.repeat(length);
  if (key) return Object.fromEntries(Array.from({ length }, (_, index) => [String(index).padEnd(key.length, 'k'), largest(undefined, item)]));
  return Array<unknown>(length).fill(largest((example as unknown[] | undefined)?.[0], item));
}

/** With every text, list and map that these expressions read as large as the ledger records it. */
export function largestInput(): ExpressionInput {
  const part = <T>(name: string, example?: T) => largest(example, BOUNDS[name]!) as T;
  const { user } = part<{ user: string }>('request');
  return asked({ pod: part('pod'), data: part('data'), namespace: part('namespaceObject'), user }, { agreements: part('agreements', [anAgreementFact]), node: part('node', { ...aNode('a'), operator: '' }) });
}
