// A pod's part in the ceremony: it makes its key on its own volume, shows the public side, and takes the published genesis only if its own key is in it. A relay has no key and takes it as it is.
import { existsSync } from 'node:fs';
import type { RequestListener, Server } from 'node:http';
import { setTimeout as sleep } from 'node:timers/promises';
import { EVERYWHERE, listen } from '../../../api/listen.js';
import { http } from '../../../api/http.js';
import { limitServer } from '../../../api/limitServer.js';
import { oneAtATime } from '../../../api/oneAtATime.js';
import type { KubeApi } from '../../../kube/kubeApi.js';
import { KubeError } from '../../../kube/kubeError.js';
import { homeFiles } from '../../../chain/node/config.js';
import { disk, makeDirectory, replaceFile } from '../../../chain/node/storage/durableFile.js';
import type { Genesis } from '../../../chain/types.js';
import { CliError } from '../cliError.js';
import { jsonBytes } from '../jsonFile.js';
import { identityBytes, type PublicIdentity } from './identity.js';
import { awaitFirstBlock } from './firstBlock.js';
import type { Home } from './home.js';
import { publishedGenesis, type Place } from './publication.js';
import type { ClusterSettings } from './settings.js';

export const IDENTITY_PATH = '/v1/identity';
const EVERY_MS = 500;
const REQUEST_MS = 5_000;
const CONNECTIONS = 64;

export interface JoinOptions {
  home: Home;
  settings: ClusterSettings;
  place: Place;
  /** Asked for only when the volume holds no genesis yet. */
  api: () => KubeApi;
  print: (line: string) => void;
  timeoutMs: number;
}

/** Resolves when the home is ready to start from. Rejects with CliError when the genesis is not this member's, or none came in time. */
export async function join({ home, settings, place, api, print, timeoutMs }: JoinOptions): Promise<void> {
  const kept = home.genesis();
  if (kept) return print(await home.accept(kept));
  const kube = api();
  const server = await show(home.identity, settings.ports.ceremony);
  print(`shows its public identity ${home.identity.ed25519PublicKey} on port ${settings.ports.ceremony} until the genesis is published`);
  try {
    print(await home.accept(await awaitGenesis(kube, place, settings.chainId, timeoutMs)));
  } finally {
    server.closeAllConnections();
    server.close();
    kube.close();
  }
  if (!home.identity.bls) await awaitFirstBlock(settings);
}

/** Of a relay: puts the published genesis into the directory, unless one is there. */
export async function takeGenesis(directory: string, { settings, place, api, print, timeoutMs }: Omit<JoinOptions, 'home'>): Promise<void> {
  const file = homeFiles(directory).genesis;
  if (existsSync(file)) return print(`${file} is there already`);
  await makeDirectory(disk, directory);
  const kube = api();
  try {
    await replaceFile(disk, file, jsonBytes(await awaitGenesis(kube, place, settings.chainId, timeoutMs)), 0o644);
  } finally {
    kube.close();
  }
  print(`${file} is the published genesis`);
  await awaitFirstBlock(settings);
}

async function awaitGenesis(api: KubeApi, place: Place, chainId: string, timeoutMs: number): Promise<Genesis> {
  const deadline = Date.now() + timeoutMs;
  let last = 'it is still empty';
  while (Date.now() < deadline) {
    try {
      const genesis = await publishedGenesis(api, place, chainId);
      if (genesis) return genesis;
      last = 'it is still empty';
    } catch (error) {
      if (!(error instanceof KubeError)) throw error;
      last = error.message;
    }
    await sleep(EVERY_MS);
  }
  throw new CliError(`no genesis came into ConfigMap ${place.namespace}/${place.name} within ${timeoutMs} ms (${last}); see the log of the genesis Job`, 1);
}

function show(identity: PublicIdentity, port: number): Promise<Server> {
  const body = identityBytes(identity);
  const listener: RequestListener = (request, response) => {
    const found = request.method === 'GET' && request.url === IDENTITY_PATH;
    response.writeHead(found ? 200 : 404, { 'content-type': 'application/json' }).end(found ? body : '{}');
  };
  const limits = { requestTimeout: REQUEST_MS, headersTimeout: REQUEST_MS, connectionsCheckingInterval: REQUEST_MS, maxHeaderSize: 8_192 };
  const server = http.createServer(limits, oneAtATime(listener, { takesBodies: false }));
  limitServer(server, CONNECTIONS);
  return listen(server, { host: EVERYWHERE, port, flag: 'ports.ceremony' }, (message, options) => new CliError(message, 1, options));
}
