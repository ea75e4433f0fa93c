// The home of a node that is no member of the set: it follows, and may join; and the file that says who it is.
import { existsSync, readFileSync, statSync } from 'node:fs';
import path from 'node:path';
import { hostAndPort, wildcardFor } from '../../api/listen.js';
import { reasonOf } from '../../api/reasonOf.js';
import { writeFault } from '../../api/textFile.js';
import { OBJECT_NAME } from '../../api/validate/labelSyntax.js';
import { homeFiles, loadGenesis, type NodeFile } from '../../chain/node/config.js';
import { createFile, disk, makeDirectory } from '../../chain/node/storage/durableFile.js';
import { loadValidatorKeys } from '../../chain/client/keyFile.js';
import { generateValidatorKeys, validatorOf } from '../../chain/node/validatorKeys.js';
import type { Genesis, NewValidator } from '../../chain/types.js';
import { CliError } from './cliError.js';
import { fillDirectory } from './fillDirectory.js';
import type { HostPort } from './flags.js';
import { jsonBytes } from './jsonFile.js';
import { writeHome } from './network.js';
import { facts } from './table.js';

export interface CandidateFlags {
  from: string;
  home: string;
  name: string;
  peerAddress: HostPort;
  apiPort: number;
  metricsPort: number;
  out: string;
}

export async function makeCandidate({ from, home, name, peerAddress, apiPort, metricsPort, out }: CandidateFlags): Promise<string> {
  if (!OBJECT_NAME.test(name)) throw new CliError(`--name ${name}: expected lower-case letters, digits, "-" and "."`);
  if (existsSync(out)) throw new CliError(`--out ${out}: the file is there already; nothing was overwritten, name another one`);
  const { genesis, ...like } = networkOf(from, wildcardFor(peerAddress.host));
  const keys = generateValidatorKeys();
  const candidate: NewValidator = { ...validatorOf(name, keys), endpoint: hostAndPort(peerAddress) };
  const node: NodeFile = {
    ...like,
    api: { ...like.api, port: apiPort },
    metrics: { ...like.metrics, port: metricsPort },
    peer: { host: like.peer.host === '0.0.0.0' ? wildcardFor(peerAddress.host) : like.peer.host, port: peerAddress.port },
    name,
  };
  await fillDirectory({ directory: home, flag: '--home', what: 'home' }, (folder) => writeHome(folder, keys, genesis, node));
  try {
    await makeDirectory(disk, path.dirname(path.resolve(out)));
    await createFile(disk, out, jsonBytes(candidate), 0o644);
  } catch (cause) {
    throw new CliError(`--out ${out}: ${writeFault(cause)}; the home is whole, and "bpci validators introduce --home ${home} --peer-address ${candidate.endpoint}" prints what belongs in that file`, 2, { cause });
  }
  return facts([
    ['name', name],
    ['account', candidate.ed25519PublicKey],
    ['home', home],
    ['written', out],
    ['next', `bpci stake bond --account ${candidate.ed25519PublicKey} --name ${name} …; bpci validators propose --add ${out} …`],
  ]);
}

/** `from`: a home directory, or a genesis document alone, which does not say where validators are reached: they dial who joins them. */
function networkOf(from: string, host: string): NodeFile & { genesis: Genesis } {
  if (!statSync(from, { throwIfNoEntry: false })?.isFile()) {
    const files = homeFiles(from);
    return { genesis: loadGenesis(files.genesis), ...readNodeFile(files.config) };
  }
  const everywhere = { host, port: 21_300 };
  return { genesis: loadGenesis(from), peers: [], api: everywhere, metrics: everywhere, peer: everywhere, logLevel: 'info' };
}

/** Who the holder of a home is, as "bpci validators propose --add" takes it: where a key never leaves its home. */
export function introduction(home: string, peerAddress: HostPort): NewValidator {
  const files = homeFiles(home);
  const keys = loadValidatorKeys(files.key);
  // A member of the genesis that was taken out and comes back has its name there.
  const listed = loadGenesis(files.genesis, files.checked).validatorSet.validators.find(({ ed25519PublicKey }) => ed25519PublicKey === keys.ed25519.publicKey);
  const name = listed?.address ?? readNodeFile(files.config, '--home').name;
  if (name === undefined) throw new CliError(`--home ${home}: neither its genesis nor its node.json names it; make a home that may join with "bpci validators candidate"`);
  return { ...validatorOf(name, keys), endpoint: hostAndPort(peerAddress) };
}

function readNodeFile(file: string, flag = '--from'): NodeFile {
  try {
    return JSON.parse(readFileSync(file, 'utf8')) as NodeFile;
  } catch (cause) {
    throw new CliError(`${flag}: ${file} cannot be used: ${reasonOf(cause)}`, 2, { cause });
  }
}
