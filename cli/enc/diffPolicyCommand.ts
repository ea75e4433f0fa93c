// kubectl enc diff-policy: which running workloads would turn Green, Yellow or Red if these policies were applied, and what would be done to them.
import type { Command } from 'commander';
import type { EncCluster } from '../../api/index.js';
import { enforcedByNetwork, ENFORCES_ANNOTATION } from '../../api/networkEnforces.js';
import type { PolicySet } from '../../policy/types.js';
import { CliError } from '../bpci/cliError.js';
import { oneLine } from '../../api/oneLine.js';
import { table } from '../bpci/table.js';
import { inputName } from '../readInput.js';
import { openCluster } from './clusterReader.js';
import { kubeconfigFile, type ChainFlags } from './config.js';
import { impactOverDay, laterMoments, quotedAgain } from './impactOverDay.js';
import { refusedChanges, unapproved, withApproved } from './manifests/asTaken.js';
import { isPolicy, policiesOf, warningsOf } from './manifests/policiesOf.js';
import { readManifests, type Manifest } from './manifests/readManifests.js';
import { chainOptions, kubeconfigOption, outputOption, type ClusterFlags, type Output, type Print } from './options.js';
import { getsGraver, policyImpact, turnsRed, type Impact, type Networks } from './policyImpact.js';
import { readLive, readRunning } from './readRunning.js';
import { warn } from './warn.js';
import { withChain } from './withChain.js';

interface Flags extends ChainFlags, Omit<ClusterFlags, 'namespace'>, Output {
  remove?: boolean;
}

export function addDiffPolicyCommand(program: Command, print: Print): void {
  const command = program
    .command('diff-policy')
    .description('which running pods would turn Green, Yellow or Red under changed policies, what would be done to them, and where they could send no more; nothing is applied. Exits 1 when one would turn Red or meet a graver action, or the change would be refused')
    .argument('<file...>', 'BisoPolicies, TrafficRules, PolicyExceptions, Agreements, YAML or JSON')
    .option('--remove', 'as if the objects of the files were removed');
  outputOption(kubeconfigOption(chainOptions(command))).action(async (files: string[], flags: Flags) => {
    const manifests = readManifests('FILE', files);
    if (!manifests.some(isPolicy)) throw new CliError(`${files.map(inputName).join(', ')}: no policy, rule, exception or agreement is in there`);
    const file = kubeconfigFile(flags.kubeconfig);
    const live = await readLive(file === undefined ? undefined : openCluster(file, flags.context), warn);
    const networks: Networks = new Map(live.encClusters?.map(network));
    const { impact, pods, refused } = await withChain(flags, async ({ client }) => {
      const [before, now] = [client.policySet(), client.head().timestamp];
      const wanted = flags.remove ? without(before, manifests.filter(isPolicy)) : policiesOf(manifests, before, client.chainId);
      unapproved(before, wanted, now).forEach(warn);
      const running = await readRunning(client, live, warn);
      const after = withApproved(before, wanted, now);
      if (!flags.remove) warningsOf(manifests, after).forEach(warn);
      const enforcing = { before: networks, after: flags.remove ? networks : changedBy(manifests, networks) };
      const impact = impactOverDay((time) => policyImpact(before, after, quotedAgain(running, time - now), time, enforcing), now, laterMoments(before, after, now, warn));
      return { impact, pods: running.length, refused: refusedChanges(before, wanted) };
    });
    print(flags.output === 'json' ? JSON.stringify(impact, null, 2) : impactText(impact, pods));
    const against = [...harmOf(impact), ...refused];
    if (against.length > 0) throw new CliError(against.join('; '), 1);
  });
}

function harmOf(impact: readonly Impact[]): string[] {
  const counted = ({ length }: readonly Impact[], what: string) => (length === 0 ? [] : [`${length} running ${length === 1 ? 'pod' : 'pods'} ${what}`]);
  return [...counted(impact.filter(turnsRed), 'would turn Red'), ...counted(impact.filter((one) => !turnsRed(one) && getsGraver(one)), 'would stay Red and meet a graver action')];
}

const network = ({ metadata: { name, annotations } }: Pick<EncCluster, 'metadata'>) => [name, enforcedByNetwork(annotations)] as const;

/** Applying a file leaves the annotations that it does not name. */
function changedBy(manifests: readonly Manifest[], networks: Networks): Networks {
  const changed = manifests.filter(({ kind, metadata }) => kind === 'EncCluster' && metadata.annotations?.[ENFORCES_ANNOTATION] !== undefined);
  return changed.length === 0 ? networks : new Map([...networks, ...changed.map(network)]);
}

/** Throws CliError for what would seem to change nothing: a misspelt name, or an EncCluster. */
function without(set: PolicySet, manifests: readonly Manifest[]): PolicySet {
  const inForce: Record<string, readonly { name: string }[] | undefined> = { EncCluster: set.clusters, Agreement: set.agreements, BisoPolicy: set.policies, TrafficRule: set.rules, PolicyException: set.exceptions };
  const absent = manifests.find(({ kind, metadata }) => !inForce[kind]?.some(({ name }) => name === metadata.name));
  if (absent) throw new CliError(`${absent.file}: ${absent.kind} ${absent.metadata.name} is not in force, so it cannot be removed; kubectl enc status names what is`);
  const cluster = manifests.find(({ kind }) => kind === 'EncCluster');
  if (cluster) throw new CliError(`${cluster.file}: without EncCluster ${cluster.metadata.name} nothing is enforced in its namespaces, so there are no lights to compare; leave it out`);
  const kept = <T extends { name: string }>(kind: string, list: readonly T[]): T[] => list.filter(({ name }) => !manifests.some((manifest) => manifest.kind === kind && manifest.metadata.name === name));
  return {
    ...set,
    agreements: kept('Agreement', set.agreements),
    policies: kept('BisoPolicy', set.policies),
    rules: kept('TrafficRule', set.rules),
    exceptions: kept('PolicyException', set.exceptions ?? []),
  };
}

const OUTSIDE = 'outside: all that is no placed pod, such as the internet and the Kubernetes API; DNS stays';

function actionText({ action: { before, after }, audited }: Impact): string {
  if (after === 'none' && before === 'none') return audited.length > 0 ? 'audited' : '-';
  return before === 'none' ? after : `${after} (${before === after ? 'as now' : `now ${before}`})`;
}

const rowOf = (one: Impact) => [one.pod, one.workload ?? '-', one.node ?? '-', one.before, one.after, actionText(one), [...one.loses, ...(one.losesOutside ? ['outside'] : [])].join(', ') || '-'];

export function impactText(impact: readonly Impact[], pods: number): string {
  if (impact.length === 0) return `no light changes, and no flow closes: ${pods} admitted ${pods === 1 ? 'pod' : 'pods'} asked`;
  const why = impact.flatMap(({ pod, after, message, audited }) => [...(after === 'Red' ? [message] : []), ...audited.map((text) => `audit: Pod ${pod}: ${text}`)]);
  const notes = [...why.map(oneLine), ...(impact.some(({ losesOutside }) => losesOutside) ? [OUTSIDE] : [])];
  const timed = (cell: string) => (impact.some(({ from }) => from) ? [cell] : []);
  const rows = impact.map((one) => [...rowOf(one), ...timed(one.from ? `${one.from} UTC` : 'now')]);
  return [table([['POD', 'WORKLOAD', 'NODE', 'NOW', 'THEN', 'ACTION', 'LOSES FLOWS TO', ...timed('FROM')], ...rows]), ...(notes.length > 0 ? ['', ...notes] : [])].join('\n');
}
