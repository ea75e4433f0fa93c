// kubectl enc test: would these manifests be let in? Asked of the policies of a folder, or of those in force, without admitting anything.
import { type Command, InvalidArgumentError } from 'commander';
import type { ChainClient } from '../../chain/client/types.js';
import { stateKeys, type AgreementRecord, type NodeRecord } from '../../chain/types.js';
import type { NodeFacts, PolicySet } from '../../policy/types.js';
import { CliError } from '../bpci/cliError.js';
import { utcTime } from '../bpci/flags.js';
import { inputName } from '../readInput.js';
import { openCluster } from './clusterReader.js';
import { kubeconfigFile } from './config.js';
import { refusedChanges, unapproved, unsigned, withApproved, withPinned } from './manifests/asTaken.js';
import { clusterDefaultsOf } from './manifests/clusterDefaults.js';
import { judge, type Judged } from './manifests/judge.js';
import { isPolicy, policiesOf, warningsOf } from './manifests/policiesOf.js';
import { namespacesOf, nodesOf, questionsOf } from './manifests/questionsOf.js';
import { readManifests, type Manifest } from './manifests/readManifests.js';
import { relabelled } from './manifests/relabelled.js';
import { FORMATS, report, type Format } from './manifests/report.js';
import { chainOptions, clusterOptions, type ClusterFlags, type Print } from './options.js';
import type { ChainFlags } from './config.js';
import { warn } from './warn.js';
import { withChain } from './withChain.js';

interface Flags extends ChainFlags, ClusterFlags {
  policies?: string[];
  output: Format;
  at?: number;
}

function format(text: string): Format {
  if (!(FORMATS as readonly string[]).includes(text)) throw new InvalidArgumentError(`Expected ${FORMATS.join(', ')}.`);
  return text as Format;
}

export function addTestCommand(program: Command, print: Print): void {
  const command = program
    .command('test')
    .description('would these manifests be let in: exits 0 when all would, 1 when one would be refused, 2 on bad input; nothing is admitted')
    .argument('<file...>', 'YAML or JSON files or folders, or - for standard input')
    .option('--policies <path...>', 'files or folders of policies (default: those in force on the chain)')
    .option('--at <time>', 'as of this time (default: now)', utcTime)
    .option('-o, --output <format>', FORMATS.join(', '), format, 'table');
  clusterOptions(chainOptions(command)).action(async (files: string[], flags: Flags) => {
    const manifests = readManifests('FILE', files);
    const chain = flags.policies ? undefined : await inForce(flags, policiesOf(manifests).agreements);
    const wanted = policiesOf([...(flags.policies ? readPolicies(flags.policies) : []), ...manifests], chain?.set, chain?.chainId);
    const { set, remarks, refused } = taken(chain?.set, wanted, appliedAt(flags));
    warningsOf(manifests, set).forEach(warn);
    const { namespace, labels } = chain ? await surroundingsOf(manifests, flags) : without(flags);
    const namespaces = relabelled(chain?.set, labels, namespacesOf(manifests));
    const judged = judgeAll(manifests, set, flags, { namespace, labels: namespaces.labels }, chain?.nodes);
    const changes = [...refused, ...namespaces.refused];
    if (hasReport(judged, flags.output, changes)) print(report(judged, flags.output, changes));
    const asked = judged.filter(({ skipped }) => !skipped).length;
    const against = [...refusedOf(judged, asked), ...changes];
    if (asked === 0 && against.length === 0) throw new CliError(`${files.map(inputName).join(', ')}: no pod, nothing with a pod template and no Workload of an enforced namespace is in there`);
    if (flags.output === 'table') for (const line of remarks) print(line);
    if (against.length > 0) throw new CliError(against.join('; '), 1);
  });
}

/** What is in force once `wanted` is applied at `time`. `before`: of the chain. */
function taken(before: PolicySet | undefined, wanted: PolicySet, time: number): { set: PolicySet; remarks: string[]; refused: string[] } {
  const kept = before ? withPinned(before, wanted) : wanted;
  const remarks = [...unapproved(before, kept, time), ...(before ? unsigned(before, kept) : [])];
  return { set: withApproved(before, kept, time), remarks, refused: before ? refusedChanges(before, wanted) : [] };
}

/** The files are applied now, also where a later time is asked about. */
const appliedAt = ({ at = Infinity }: Flags) => Math.min(at, Date.now());

const hasReport = (judged: readonly Judged[], output: Format, changes: readonly string[]) => judged.length > 0 || (output === 'junit' && changes.length > 0);

function refusedOf(judged: readonly Judged[], asked: number): string[] {
  const refused = judged.filter(({ verdict }) => verdict.decision === 'refuse').length;
  return refused > 0 ? [`${refused} of ${asked} would be refused`] : [];
}

/** Without any, everything would pass. */
function readPolicies(files: string[]): Manifest[] {
  const found = readManifests('--policies', files);
  if (!found.some(isPolicy)) throw new CliError(`--policies ${files.join(' ')}: no policy is in there`);
  return found;
}

interface Surroundings {
  /** Of objects that name none. */
  namespace: string;
  /** Of the namespaces that are known. */
  labels: ReadonlyMap<string, Record<string, string>>;
}

function judgeAll(manifests: readonly Manifest[], set: PolicySet, { at = Date.now() }: Flags, { namespace, labels }: Surroundings, committed?: readonly NodeFacts[]): Judged[] {
  const nodes = nodesOf(manifests);
  const namespaceLabels = (name: string) => labels.get(name);
  const asked = questionsOf(manifests, { set, namespace, namespaceLabels, defaults: clusterDefaultsOf(manifests, namespace), now: at });
  return asked.map((question) => judge(set, question, nodes, committed));
}

/** The ledger remembers agreements that ended and were removed from its policy set, and does not take their terms again. */
async function withEnded(client: ChainClient, given: PolicySet['agreements']): Promise<PolicySet> {
  const set = client.policySet();
  const absent = given.filter(({ name }) => !set.agreements.some((one) => one.name === name));
  const ended = await Promise.all(absent.map(async (one) => {
    const { value } = await client.getState<AgreementRecord>(stateKeys.agreement(one.hash));
    return value && value.state !== 'InForce' ? [{ ...one, state: value.state }] : [];
  }));
  return { ...set, agreements: [...set.agreements, ...ended.flat()] };
}

const inForce = (flags: Flags, given: PolicySet['agreements']): Promise<{ chainId: string; set: PolicySet; nodes: NodeFacts[] }> =>
  withChain(flags, async ({ client }) => ({ chainId: client.chainId, set: await withEnded(client, given), nodes: (await client.listState<NodeRecord>(stateKeys.node(''))).map(({ value }) => value) })).catch(withoutChain);

/** Who has named none may have none. */
function withoutChain(cause: unknown): never {
  if (!(cause instanceof CliError)) throw cause;
  throw new CliError(`${cause.message}; where no network is, as in CI, name your policies with --policies DIR`, 2, { cause });
}

/** Where kubectl would apply the manifests. Without a cluster their namespaces count as enforced. */
async function surroundingsOf(manifests: readonly Manifest[], flags: Flags): Promise<Surroundings> {
  const file = kubeconfigFile(flags.kubeconfig);
  if (file === undefined) return without(flags);
  const cluster = openCluster(file, flags.context);
  const { namespace = cluster.namespace } = flags;
  const names = new Set([...manifests.map(({ metadata }) => metadata.namespace ?? namespace), ...namespacesOf(manifests).keys()]);
  const found = await Promise.all([...names].map(async (name) => [name, await cluster.get<{ metadata: { labels?: Record<string, string> } }>(`/api/v1/namespaces/${encodeURIComponent(name)}`)] as const));
  return { namespace, labels: new Map(found.flatMap(([name, there]) => (there ? [[name, there.metadata.labels ?? {}]] : []))) };
}

/** Of no cluster. */
const without = ({ namespace = 'default' }: Flags): Surroundings => ({ namespace, labels: new Map() });
