// `make up`, `make story`, `make resolver`, `make down`: the local stack's commands.
import { spawn } from 'node:child_process';
import path from 'node:path';
import { Command, CommanderError } from 'commander';
import { readFileSync } from 'node:fs';
import { reasonOf } from '../../api/reasonOf.js';
import { integer } from '../../cli/bpci/flags.js';
import type { Cluster } from '../cluster/provider.js';
import { withStory } from '../story/context.js';
import { runStory } from '../story/story.js';
import { tell } from '../story/tell.js';
import { checkout, layoutOf, type Layout } from './layout.js';
import { printedProgress } from './progress.js';
import { down, up } from './stack.js';

interface Options {
  stateDir: string;
  validators: number;
  portOffset: number;
  story: boolean;
  services?: boolean;
}

const layoutFrom = ({ stateDir, validators, portOffset }: Options): Layout => layoutOf({ stateDir: path.resolve(stateDir), validators, portOffset });

const tellStory = (layout: Layout, cluster: Cluster): Promise<boolean> =>
  withStory({ layout, cluster }, async (story) => {
    console.log('\nThe story: what this does, on a real API server, with real validators and real signatures\n');
    const facts = await runStory(story, (number, fact) => console.log(tell(number, fact)));
    const broken = facts.filter(({ holds }) => !holds);
    console.log(broken.length === 0 ? `All ${facts.length} facts hold.` : `${broken.length} of ${facts.length} facts do not hold: ${broken.map(({ title }) => title).join('; ')}`);
    return broken.length === 0;
  });

function whatNext(layout: Layout, cluster: Cluster): string {
  const relative = (file: string) => path.relative(process.cwd(), file) || '.';
  return `
What to try next
  export KUBECONFIG=${cluster.kubeconfig} PATH=${layout.binDir}:$PATH
  kubectl enc status                                   # chain, validators, policies, agreements, nodes
  kubectl get enc -A                                   # every resource of this project
  kubectl enc explain workload/eu-payments -n payments # why it runs where it runs
  kubectl enc receipts --for workload/eu-payments -n payments
  kubectl run free-rider --image=enc.local/demo:1 -n payments
  bpci status --endpoint ${layout.endpoints[0]}
  logs: ${relative(path.join(layout.stateDir, 'logs'))}    stop everything: make down`;
}

const program = new Command('stack').exitOverride().showHelpAfterError();
const command = (name: string, description: string) =>
  program
    .command(name)
    .description(description)
    .option('--state-dir <dir>', 'where the stack keeps its state', path.join(checkout, '.enc'))
    .option('--validators <n>', 'size of the validator set', integer('a number', 1, 100), 4)
    .option('--port-offset <n>', 'added to every documented port', integer('a number', 0, 40_000), 0);

command('up', 'bring everything up and tell the story')
  .option('--no-story', 'only bring it up')
  .option('--services', 'with DNS and volumes for pods, which charts need; builds CoreDNS the first time')
  .action(async (options: Options) => {
    const layout = layoutFrom(options);
    const settings = { validators: options.validators, blockTime: '2s', finalityThreshold: 67, services: options.services };
    const cluster = await up(layout, settings, printedProgress());
    const held = !options.story || (await tellStory(layout, cluster));
    console.log(whatNext(layout, cluster));
    process.exitCode = held ? 0 : 1;
  });

/** With as many validators as it was brought up with. */
function runningStack(options: Options): { layout: Layout; cluster: Cluster } {
  const { cluster, settings } = JSON.parse(readFileSync(path.join(layoutFrom(options).stateDir, 'stack.json'), 'utf8')) as { cluster: Cluster; settings: { validators: number } };
  return { cluster, layout: layoutFrom({ ...options, validators: settings.validators }) };
}

command('story', 'tell the story on the running stack').action(async (options: Options) => {
  const { layout, cluster } = runningStack(options);
  process.exitCode = (await tellStory(layout, cluster)) ? 0 : 1;
});

command('resolver', 'answer who serves a service of the running stack, over DNS and HTTP, until it is interrupted').action((options: Options) => {
  const { layout } = runningStack(options);
  spawn(process.execPath, [layout.program('cli/enc-cluster.js'), 'resolver', '--chain-endpoints', layout.endpoints.join(','), '--genesis', layout.genesis], { stdio: 'inherit' });
});

command('down', 'stop everything').action(async (options: Options) => down(layoutFrom(options), printedProgress()));

try {
  await program.parseAsync();
} catch (error) {
  if (error instanceof CommanderError) process.exit(error.exitCode === 0 ? 0 : 2);
  console.error(reasonOf(error));
  process.exit(1);
}
