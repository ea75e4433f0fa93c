// The genesis ceremony's one Job: collects public identities, assembles and signs the genesis, publishes it once; an existing chain's genesis is published again.
import { setTimeout as sleep } from 'node:timers/promises';
import { generateEd25519 } from '../../../crypto/ed25519.js';
import { requestOnce } from '../../../chain/client/transport.js';
import { genesisHash } from '../../../chain/ledger/genesis.js';
import type { Genesis } from '../../../chain/types.js';
import type { KubeApi } from '../../../kube/kubeApi.js';
import { CliError } from '../cliError.js';
import { assembleGenesis, missingMembers } from './assembleGenesis.js';
import { endpointsOf } from './check.js';
import { readIdentity, type PublicIdentity } from './identity.js';
import { IDENTITY_PATH } from './join.js';
import { checkedGenesis, publishedGenesis, publishGenesis, type Place } from './publication.js';
import type { ClusterSettings } from './settings.js';

const EVERY_MS = 500;
const ASK_MS = 2_000;

export interface ConductOptions {
  settings: ClusterSettings;
  api: KubeApi;
  place: Place;
  print: (line: string) => void;
  timeoutMs: number;
}

/** Rejects with CliError naming who did not come, or the values that the chain on kept volumes does not have. */
export async function conduct({ settings, api, place, print, timeoutMs }: ConductOptions): Promise<void> {
  const published = await publishedGenesis(api, place, settings.chainId);
  if (published) return print(`the genesis ${genesisHash(published)} of chain ${settings.chainId} is published already`);
  const deadline = Date.now() + timeoutMs;
  let said = '';
  for (;;) {
    const existing = await existingGenesis(settings);
    if (existing) checkValues(existing, settings);
    // All anew: who has lost its volume since it was asked has another key, and a genesis cannot be changed.
    const identities = existing ? new Map<string, PublicIdentity>() : await collect(settings, print);
    const missing = existing ? [] : missingMembers(settings, identities);
    if (missing.length === 0) {
      const genesis = existing ?? assembleGenesis(settings, identities, generateEd25519());
      const hash = await publishGenesis(api, place, genesis);
      return print(`published the genesis ${hash} of chain ${settings.chainId}: ${genesis.validatorSet.validators.length} validators, ${genesis.accounts.length} accounts${existing ? ', as its validators hold it' : ''}`);
    }
    if (Date.now() > deadline) throw new CliError(`the ceremony was left by ${missing.join(', ')}: they did not show an identity within ${timeoutMs} ms`, 1);
    if (said !== (said = missing.join(', '))) print(`waiting for ${said}`);
    await sleep(EVERY_MS);
  }
}

/** Of those who show one now. */
async function collect(settings: ClusterSettings, print: (line: string) => void): Promise<Map<string, PublicIdentity>> {
  const identities = new Map<string, PublicIdentity>();
  const hosts = new Map([...settings.validators, ...settings.accounts].map(({ name, host }) => [name, host]));
  await Promise.all(
    missingMembers(settings, identities).map(async (name) => {
      const answer = await ask(`http://${hosts.get(name)}:${settings.ports.ceremony}`, IDENTITY_PATH);
      if (answer === undefined) return;
      const identity = readIdentity(answer, settings.chainId, name);
      if (typeof identity === 'string') print(`${name}: ${identity}`);
      else identities.set(name, identity);
    }),
  );
  return identities;
}

/** The genesis that this cluster's running validators hold: after a reinstallation on kept volumes, the chain goes on. Another party's does not decide here. */
async function existingGenesis(settings: ClusterSettings): Promise<Genesis | undefined> {
  const { chainId } = settings;
  const answers = await Promise.all(endpointsOf(settings).map(async ({ name, url }) => ({ name, answer: await ask(url, '/v1/genesis') })));
  const found = new Map<string, Genesis>();
  for (const { name, answer } of answers) {
    if (answer === undefined) continue;
    const genesis = checkedGenesis(JSON.stringify(answer), chainId, `validator ${name}`);
    found.set(genesisHash(genesis), genesis);
  }
  if (found.size > 1) throw new CliError(`the validators hold ${found.size} different genesis documents of chain ${chainId}; remove the volumes of those that are not of this chain`, 1);
  return [...found.values()][0];
}

/** An upgrade is checked by the chart, against what is published; an installation has nothing published to be checked against. */
function checkValues({ agreementHash, consensus, validatorSet }: Genesis, settings: ClusterSettings): void {
  const fixed = { agreementHash, blockTimeMs: consensus.blockTimeMs, finalityThreshold: validatorSet.quorumPercent };
  const others = (Object.keys(fixed) as (keyof typeof fixed)[]).filter((field) => settings[field] !== fixed[field]);
  if (others.length === 0) return;
  const told = others.map((field) => `chain.${field} is '${settings[field]}', but the chain on the kept volumes began with '${fixed[field]}'`);
  throw new CliError(`${told.join('; ')}, which cannot be changed: upgrade with what it began with, or begin a new chain (docs/operations/README.md#uninstall)`, 2);
}

async function ask(endpoint: string, path: string): Promise<unknown> {
  try {
    const { status, body } = await requestOnce(endpoint, { path, timeoutMs: ASK_MS });
    return status === 200 ? body : undefined;
  } catch {
    // Not up yet, or no JSON: who does not answer in the end is named.
    return undefined;
  }
}
