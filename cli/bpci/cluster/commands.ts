// bpci cluster: what the chart's pods run around the programs themselves: the genesis ceremony, its test, and its end.
import { InvalidArgumentError, Option, type Command } from 'commander';
import { kubeApiFor } from '../../../kube/kubeApiFor.js';
import { CliError } from '../cliError.js';
import { integer } from '../flags.js';
import { check, endpointsOf } from './check.js';
import { conduct } from './conduct.js';
import { openHome, type MemberKind } from './home.js';
import { join, takeGenesis } from './join.js';
import { leave } from './leave.js';
import { publishedGenesis, type Place } from './publication.js';
import { standingsIn } from './quorumGuard.js';
import { rollOut } from './rollout.js';
import { readSettings } from './settings.js';
import { mayShrink } from './shrink.js';
import { untilAnswered } from './untilAnswered.js';

interface CeremonyFlags {
  settings: string;
  configMap: Place;
  timeout: number;
  kubeconfig?: string;
}

function place(text: string): Place {
  const match = /^([a-z0-9-]{1,63})\/([a-z0-9.-]{1,253})$/.exec(text);
  if (!match) throw new InvalidArgumentError('expected NAMESPACE/NAME.');
  return { namespace: match[1]!, name: match[2]! };
}

function seconds(text: string): number {
  const value = /^\d{1,5}$/.test(text) ? Number(text) : NaN;
  if (!(value >= 1)) throw new InvalidArgumentError('expected whole seconds from 1 to 99999.');
  return value * 1_000;
}

export function addClusterCommands(program: Command, print: (line: string) => void): void {
  const cluster = program.command('cluster').description('the mainnet on Kubernetes: what the chart runs (charts/mainnet)').configureOutput(program.configureOutput()).exitOverride();
  const command = (name: string, description: string) =>
    cluster
      .command(name)
      .description(description)
      .exitOverride()
      .configureOutput(program.configureOutput())
      .option('--kubeconfig <file>', "kubeconfig; the pod's service account when absent");
  const ceremony = (name: string, description: string) =>
    command(name, description)
      .requiredOption('--settings <file>', 'settings.json of the chart')
      .requiredOption('--config-map <namespace/name>', 'where the genesis is published', place)
      .option('--timeout <seconds>', 'how long to wait for the others', seconds, 900_000);

  ceremony('join', "make this pod's key on its own volume, show the public side, and take the genesis that has it")
    .requiredOption('--home <dir>', 'on a volume that only this pod has')
    .requiredOption('--name <name>', "this member's name in the settings")
    .addOption(new Option('--kind <kind>', 'what kind of key').choices(['validator', 'account']).makeOptionMandatory())
    .action(async (flags: CeremonyFlags & { home: string; name: string; kind: MemberKind }) => {
      const settings = readSettings(flags.settings);
      const home = await openHome(flags.home, flags.kind, flags.name, settings);
      await join({ home, settings, place: flags.configMap, api: () => kubeApiFor(flags.kubeconfig), print, timeoutMs: flags.timeout });
    });
  ceremony('follow', 'take the genesis once it is published: what a relay starts from')
    .requiredOption('--home <dir>', 'where it is kept')
    .action(async (flags: CeremonyFlags & { home: string }) => {
      await takeGenesis(flags.home, { settings: readSettings(flags.settings), place: flags.configMap, api: () => kubeApiFor(flags.kubeconfig), print, timeoutMs: flags.timeout });
    });
  ceremony('genesis', 'collect the public identities of all members, sign the genesis and publish it once').action(async (flags: CeremonyFlags) => {
    const api = kubeApiFor(flags.kubeconfig);
    await untilAnswered(() => conduct({ settings: readSettings(flags.settings), api, place: flags.configMap, print, timeoutMs: flags.timeout }), print).finally(() => api.close());
  });
  ceremony('check', 'that every validator answers on the published genesis and the chain moves').action(async (flags: CeremonyFlags) => {
    const settings = readSettings(flags.settings);
    const api = kubeApiFor(flags.kubeconfig);
    try {
      const genesis = await publishedGenesis(api, flags.configMap, settings.chainId);
      if (!genesis) throw new CliError(`--config-map ${flags.configMap.namespace}/${flags.configMap.name} holds no genesis yet; see the log of the genesis Job`, 1);
      await check(settings, genesis, print);
    } finally {
      api.close();
    }
  });
  command('rollout', "after an upgrade: replace the validators one at a time, each when all others are ready and a quorum stays")
    .requiredOption('--settings <file>', 'settings.json of the chart')
    .requiredOption('--stateful-set <namespace/name>', 'whose pods; its update strategy is OnDelete', place)
    .option('--timeout <seconds>', 'how long to wait for the next to be ready', seconds, 900_000)
    .action(async ({ settings, statefulSet, timeout, kubeconfig }: { settings: string; statefulSet: Place; timeout: number; kubeconfig?: string }) => {
      const standingOf = standingsIn(readSettings(settings));
      const api = kubeApiFor(kubeconfig);
      await rollOut(api, statefulSet, { standingOf, timeoutMs: timeout, print }).finally(() => api.close());
    });
  command('shrink', "before there are fewer validators' pods: fail if one that would end still votes")
    .requiredOption('--settings <file>', 'settings.json of the chart, as it is before')
    .requiredOption('--replicas <count>', 'how many pods stay', integer('a number of pods', 0, 9_999))
    .option('--timeout <seconds>', 'how long to wait for a validator to answer', seconds, 30_000)
    .action(async (flags: { settings: string; replicas: number; timeout: number }) => {
      const settings = readSettings(flags.settings);
      await mayShrink(endpointsOf(settings).map(({ name }) => name), flags.replicas, { standingOf: standingsIn(settings), timeoutMs: flags.timeout, print });
    });
  command('leave', 'before an uninstallation: remove the webhook configurations, and finalizers that nobody will serve')
    .option('--binding <name>', 'ClusterRoleBinding of the operator or the webhooks, taken away first; repeat', (name: string, all: string[] = []) => [...all, name])
    .option('--release <namespace/name>', 'Helm release whose genesis Jobs are removed, also those of earlier revisions', place)
    .option('--job <namespace/name>', 'the Job that runs this: nothing is done if kubectl made it, as of a rendered chart', place)
    .action(async (flags: { kubeconfig?: string; binding?: string[]; release?: Place; job?: Place }) => {
      const api = kubeApiFor(flags.kubeconfig);
      await untilAnswered(() => leave(api, { bindings: flags.binding, release: flags.release, job: flags.job }, print), print).finally(() => api.close());
    });
}
