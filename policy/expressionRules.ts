// What a policy's CEL may use, told from its syntax tree: only what gives the same on every machine within a bounded time.
import type { ASTNode } from '@marcbachmann/cel-js';
import { CLASSIFICATIONS, OPERATION_TYPES, REGIONS, REGION_LABELS } from '../api/labels.js';
import { FLOW_OPERATION } from './types.js';

export interface ExpressionFault {
  message: string;
  /** Offset in the text. */
  position: number;
}

export const LOOPS: readonly string[] = ['all', 'exists', 'exists_one', 'map', 'filter'];
/**
 * Left out on purpose: matches (back-tracking has no cost bound), double (fractions), bind (values that double at each step),
 * and everything on time but the request's milliseconds (time zones differ from machine to machine).
 */
const FUNCTIONS: readonly string[] = [
  ...LOOPS, 'has', 'size', 'int', 'string', 'bool', 'startsWith', 'endsWith', 'contains', 'indexOf', 'lastIndexOf', 'substring', 'split', 'join', 'lowerAscii', 'upperAscii', 'trim',
];

export const isNode = (value: unknown): value is ASTNode => typeof value === 'object' && value !== null && 'op' in value && 'args' in value;

/** The nodes directly below it. */
export const childrenOf = ({ args }: ASTNode): ASTNode[] => ([args] as unknown[]).flat(3).filter(isNode);

/** The node and all below it, in the order of the text. */
export function nodesOf(value: unknown, found: ASTNode[] = []): ASTNode[] {
  if (Array.isArray(value)) for (const item of value) nodesOf(item, found);
  if (!isNode(value)) return found;
  found.push(value);
  return nodesOf(value.args, found);
}

function faultOf(node: ASTNode): string | undefined {
  if (node.op === 'value' && typeof node.args === 'number') return 'has a fraction; use whole numbers';
  if (node.op !== 'call' && node.op !== 'rcall') return undefined;
  return FUNCTIONS.includes(node.args[0]) ? undefined : `uses ${node.args[0]}(), which is not among the functions allowed here: ${FUNCTIONS.join(', ')}`;
}

/** The first thing that is not allowed; undefined when everything is. */
export function expressionFault(tree: ASTNode): ExpressionFault | undefined {
  for (const node of nodesOf(tree)) {
    const fault = faultOf(node);
    if (fault !== undefined) return { message: fault, position: node.start };
  }
  return undefined;
}

/** Names of the variables it reads, those of its own loops among them. */
export function variablesOf(tree: ASTNode): Set<string> {
  const names = new Set<string>();
  for (const node of nodesOf(tree)) if (node.op === 'id') names.add(node.args);
  return names;
}

/** Members of a variable that it reads; the variable's own name where it reads it as a whole. */
export function membersOf(tree: ASTNode, variable: string): Set<string> {
  const members = new Set<string>();
  const all = nodesOf(tree);
  const owners = new Set<ASTNode>();
  for (const node of all) {
    if (node.op !== '.' || node.args[0].op !== 'id' || node.args[0].args !== variable) continue;
    members.add(node.args[1]);
    owners.add(node.args[0]);
  }
  if (all.some((node) => node.op === 'id' && node.args === variable && !owners.has(node))) members.add(variable);
  return members;
}

const isPodsLabels = (node: ASTNode): boolean => node.op === '.' && node.args[1] === 'labels' && node.args[0].op === 'id' && node.args[0].args === 'pod';

/** Of `map.key`, `map["key"]` and `"key" in map`. */
export function lookupOf(node: ASTNode): { map: ASTNode; key: string } | undefined {
  if (node.op === '.') return { map: node.args[0], key: node.args[1] };
  if (node.op !== '[]' && node.op !== 'in') return undefined;
  const [map, key] = node.op === '[]' ? node.args : [node.args[1], node.args[0]];
  return key.op === 'value' && typeof key.args === 'string' ? { map, key: key.args } : undefined;
}

/** Whether it may read one of these labels of the pod: it names that, or does anything else with the labels than to look up keys that it names. */
export function readsAnyLabel(tree: ASTNode, keys: readonly string[]): boolean {
  const all = nodesOf(tree);
  const ofOthers = all.flatMap((node) => lookupOf(node) ?? []).filter(({ map, key }) => isPodsLabels(map) && !keys.includes(key));
  // No key can be looked up in a map that has this one.
  const harmless = keys.includes('constructor') ? 0 : ofOthers.length;
  return membersOf(tree, 'pod').has('pod') || all.filter(isPodsLabels).length > harmless;
}

interface Written {
  syntax: RegExp;
  as: string;
}
type Values = readonly string[] | Written;
const REGULATION: Written = { syntax: /^[A-Z][A-Z0-9-]{1,31}$/, as: 'GDPR or PCI-DSS' };
const CAPABILITY: Written = { syntax: /^(?!CAP_)[^a-z]*$/, as: 'NET_RAW, in capitals and without CAP_' };
const PROFILES: readonly string[] = ['RuntimeDefault', 'Localhost', 'Unconfined'];
/** Without data no policy is asked, so not of what is deleted or bound. */
export const OPERATIONS: readonly string[] = ['CREATE', 'UPDATE', 'CONNECT', FLOW_OPERATION];
/** Members, and what is in lists, that have no other values than these. */
const VALUES: Readonly<Record<string, Values>> = {
  'data.classification': CLASSIFICATIONS, 'data.sourceRegion': REGIONS, 'data.destinationRegions': REGIONS, 'data.operationType': OPERATION_TYPES, 'data.regulations': REGULATION,
  'agreements.classifications': CLASSIFICATIONS, 'agreements.regions': REGIONS, 'agreements.regulations': REGULATION,
  'request.operation': OPERATIONS, 'pod.pinnedRegions': REGIONS, 'pod.containers.kind': ['container', 'init', 'sidecar', 'ephemeral'], 'node.region': REGIONS,
  'pod.containers.capabilitiesAdded': CAPABILITY, 'pod.containers.seccompProfile': [...PROFILES, 'OCI'], 'pod.containers.appArmorProfile': PROFILES, 'pod.containers.procMount': ['Default', 'Unmasked'],
  'flow.sourceRegion': REGIONS, 'flow.destinationRegion': REGIONS, 'flow.destinationClassification': CLASSIFICATIONS,
};
/** Whether the member, by a path as expressionUses.ts writes it, has few values and this is none of them. */
export function isForeignValue(path: string, text: string): boolean {
  const values = VALUES[path.replaceAll('[]', '')];
  return Array.isArray(values) && !values.includes(text);
}
/** Of the variables of loops, what these run over. */
type Loops = Readonly<Record<string, string>>;

/** The members that lead to a value, as `agreements.regions`; of an item that of its list. A node's region labels say what it committed. */
function pathOf(node: ASTNode, loops: Loops): string {
  if (node.op === 'id') return loops[node.args] ?? node.args;
  if (node.op === '.') return `${pathOf(node.args[0], loops)}.${node.args[1]}`;
  if (node.op !== '[]') return '';
  const [of, key] = node.args;
  const path = pathOf(of, loops);
  return path === 'node.labels' && key.op === 'value' && REGION_LABELS.includes(String(key.args)) ? 'node.region' : path;
}

const isValueOf = (values: Values, text: string) => ('syntax' in values ? values.syntax.test(text) : values.includes(text));
const described = (values: Values) => ('syntax' in values ? `written as ${values.as}` : `one of ${values.join(', ')}`);

/** By the alphabet, Public data would be more than Internal. */
function alphabeticalComparison(node: ASTNode, loops: Loops): ExpressionFault | undefined {
  if (node.op !== '<' && node.op !== '<=' && node.op !== '>' && node.op !== '>=') return undefined;
  const path = node.args.map((side) => pathOf(side, loops)).find((one) => VALUES[one] !== undefined);
  return path === undefined ? undefined : { message: `compares ${path} by the alphabet; list the values that are meant, as ${path} in [...]`, position: node.start };
}

function impossibleComparison(node: ASTNode, loops: Loops): ExpressionFault | undefined {
  if (node.op !== '==' && node.op !== '!=' && node.op !== 'in') return alphabeticalComparison(node, loops);
  const [left, right] = node.args;
  for (const [member, other] of [[left, right], [right, left]] as const) {
    const path = pathOf(member, loops);
    const values = VALUES[path];
    const literals = values ? (other.op === 'list' ? other.args : [other]) : [];
    const wrong = literals.find((one) => one.op === 'value' && typeof one.args === 'string' && one.args !== '' && !isValueOf(values!, one.args));
    if (wrong) return { message: `compares ${path} with "${String(wrong.args)}", which it never is; it is ${described(values!)}`, position: wrong.start };
  }
  return undefined;
}

/** A member's text is compared with one that it never is, as "restricted", or by the alphabet: what depends on that would not hold when its words say so. */
export function impossibleValue(tree: unknown, loops: Loops = {}): ExpressionFault | undefined {
  if (Array.isArray(tree)) return tree.reduce<ExpressionFault | undefined>((found, item) => found ?? impossibleValue(item, loops), undefined);
  if (!isNode(tree)) return undefined;
  if (tree.op !== 'rcall' || !LOOPS.includes(tree.args[0])) return impossibleComparison(tree, loops) ?? impossibleValue(tree.args, loops);
  const [, list, [variable, ...body]] = tree.args;
  return impossibleValue(list, loops) ?? impossibleValue(body, variable?.op === 'id' ? { ...loops, [variable.args]: pathOf(list, loops) } : loops);
}
