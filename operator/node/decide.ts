// Decides whether the ledger must be told about a Node: its readiness, labels and taints as placement needs them (agreement 1.2).
import { isDeepStrictEqual } from 'node:util';
import type { NodeRecord, Payloads } from '../../chain/types.js';
import { isLabelKey, isLabelValue } from '../../api/validate/labelSyntax.js';
import { LABELS } from '../../api/labels.js';
import { QuantityError } from '../../policy/pod/quantity.js';
import type { Node, Pod } from '../../kube/kubeObject.js';
import { amountOf, capacityOf } from './capacityOf.js';
import { heldByOthers } from './heldByOthers.js';
import { heardLabels } from './placeLabels.js';

export type NodeReport = Payloads['node.report'];
type Taint = NonNullable<NonNullable<Node['spec']>['taints']>[number];

/** The ledger takes 256, six of which say where the node stands. */
const MAX_LABELS = 250;
const MAX_TAINTS = 64;
const EFFECTS: readonly string[] = ['NoSchedule', 'PreferNoSchedule', 'NoExecute'];

/** What the node's status says that it can give; undefined while it does not, or not in a way that can be read. */
export function allocatableOf(node: Node, devices?: readonly string[]): NodeReport['allocatable'] {
  try {
    const capacity = capacityOf(node);
    if (!capacity) return undefined;
    const { others, ...amounts } = capacity;
    return devices ? { ...amounts, extended: Object.fromEntries(devices.map((name) => [name, amountOf(others[name] ?? '0')])) } : amounts;
  } catch (error) {
    if (error instanceof QuantityError) return undefined;
    throw error;
  }
}

/** Kubernetes adds the taint a moment after a node is cordoned, and a drain has begun by then: what it evicts would come back there. */
const CORDONED: Taint = { key: 'node.kubernetes.io/unschedulable', effect: 'NoSchedule' };
const isCordoned = (taints: readonly { key: string }[]) => taints.some(({ key }) => key === CORDONED.key);
const taintsOf = ({ spec: { taints = [], unschedulable = false } = {} }: Node): Taint[] =>
  !unschedulable || isCordoned(taints) ? taints : [...taints, CORDONED];

/** Where there are too many, those are kept that keep pods away. */
const rankOf = (taint: Taint): number => (isCordoned([taint]) ? 0 : taint.effect === 'PreferNoSchedule' ? 2 : 1);
const keptTaints = (taints: Taint[]): Taint[] => (taints.length <= MAX_TAINTS ? taints : taints.toSorted((a, b) => rankOf(a) - rankOf(b)).slice(0, MAX_TAINTS));

/** The node is not ready any more, or is being drained: no pod is to be placed there from now on. */
export const closes = (record: NodeRecord, { ready, taints }: NodeReport): boolean => (record.ready && !ready) || (!isCordoned(record.taints) && isCordoned(taints));

/** Kept first where there are too many: node-feature-discovery alone can give hundreds. */
const WELL_KNOWN = /^((node|topology|node-role)\.)?kubernetes\.io\/|^enc\.metanode\.io/;
const firstKept = ([a]: [string, string], [b]: [string, string]) => Number(WELL_KNOWN.test(b)) - Number(WELL_KNOWN.test(a)) || (a < b ? -1 : 1);

/** Not the host name that the ledger gives a node without one, where that is too long for a label. */
const validLabels = (labels: Readonly<Record<string, string>> = {}) => Object.entries(labels).filter(([key, value]) => isLabelKey(key) && isLabelValue(value));

/** What the Node says by itself; `devices`: extended resources that are asked for. */
export function reportOf(node: Node, devices?: readonly string[]): NodeReport {
  const { metadata, status } = node;
  const allocatable = allocatableOf(node, devices);
  const labels = validLabels(metadata.labels);
  return {
    name: metadata.name,
    ready: metadata.deletionTimestamp === undefined && status?.conditions?.find(({ type }) => type === 'Ready')?.status === 'True',
    labels: Object.fromEntries(labels.toSorted(firstKept).slice(0, MAX_LABELS)),
    taints: keptTaints(taintsOf(node).filter(({ effect }) => EFFECTS.includes(effect))).map(({ key, value, effect }) => ({ key, ...(value === undefined ? {} : { value }), effect })),
    ...(allocatable ? { allocatable } : {}),
  };
}

/** As the ledger will have them: region, zone and host name are what was committed, which makes no difference. */
function overruled({ name, region, zone }: NodeRecord, { [LABELS.zone]: _zone, ...labels }: Record<string, string>): Record<string, string> {
  return { 'kubernetes.io/hostname': name, ...labels, [LABELS.region]: region, ...(zone === '' ? {} : { [LABELS.zone]: zone }) };
}

export const labelsOnceReported = (node: Node, record: NodeRecord): Record<string, string> => overruled(record, heardLabels(reportOf(node).labels, record));

/** Extended resources that the node committed. */
const devicesOf = ({ commitment }: NodeRecord): string[] => Object.keys(commitment.extended ?? {});
const isKnown = <T>(reported: T | undefined, known: T | undefined): boolean => reported === undefined || isDeepStrictEqual(known, reported);

/** `canWait`: the ledger lacks nothing but what others hold of the node now. */
export type NodeDecision = { report: NodeReport; canWait: boolean } | { quiet: string };

export interface Circumstances {
  /** Of others on the node; undefined where the ledger's rules are older than the part of a report that is about them. */
  pods?: readonly Pod[];
  /** Nothing is to be placed there. */
  isDoubted?: boolean;
}

/** `node` undefined: it is gone from the cluster. `record` undefined: nobody committed it, so there is nothing to report to. */
export function decide(name: string, node: Node | undefined, record: NodeRecord | undefined, { pods, isDoubted = false }: Circumstances = {}): NodeDecision {
  if (!record) return { quiet: 'the node is not committed on the ledger' };
  const devices = pods && devicesOf(record);
  const said = node && reportOf(node, devices);
  const report: NodeReport = said
    ? { ...said, ready: said.ready && !isDoubted, labels: heardLabels(said.labels, record), ...(pods ? { others: heldByOthers(pods, devices!) } : {}) }
    : { name, ready: false, labels: Object.fromEntries(validLabels(record.labels)), taints: record.taints };
  const isSame = record.ready === report.ready && isDeepStrictEqual(record.labels, overruled(record, report.labels)) && isDeepStrictEqual(record.taints, report.taints);
  const canWait = isSame && isKnown(report.allocatable, record.measured);
  return canWait && isKnown(report.others, record.others) ? { quiet: 'the ledger knows the node so' } : { report, canWait };
}
