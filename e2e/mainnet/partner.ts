// Another party's validator, set up as docs/operations/parties.md says. It is a pod that the chart knows nothing of but its address and its public keys.
import { hostAndPort } from '../../api/listen.js';
import { getJson, must, type Kubectl } from '../stack/kubectl.js';
import { waitFor } from '../stack/waitFor.js';
import { strangerPod } from './strangerPod.js';

const NAME = 'partner';
const BPCI = '/app/dist/cli/bpci.js';
const HOME = '/data/net/validator-0';
/** The pod's program: starts the validator once it is told to. */
const SERVICE = `const t=setInterval(()=>{if(!require('fs').existsSync('/data/start'))return;clearInterval(t);require('child_process').spawn(process.execPath,['${BPCI}','start','--home','${HOME}'],{stdio:'inherit'})},200);process.on('SIGTERM',()=>process.exit())`;
/** Takes the genesis from its input. It can reach no other validator, so it has no peers. */
const JOIN = `const fs=require('fs'),f='${HOME}/node.json';fs.writeFileSync('${HOME}/genesis.json',fs.readFileSync(0));fs.writeFileSync(f,JSON.stringify({...JSON.parse(fs.readFileSync(f)),peers:[]}));fs.writeFileSync('/data/start','')`;

export interface Partner {
  /** For the chart's `validators.external`. */
  external: { name: string; host: string; apiPort: number; keys: object };
  /** With the text of the published genesis. */
  start(genesis: string): Promise<void>;
}

export async function preparePartner(kubectl: Kubectl): Promise<Partner> {
  await must(kubectl, ['create', 'namespace', NAME]);
  await must(kubectl, ['create', '-f', '-'], strangerPod(NAME, NAME, ['-e', SERVICE]));
  const host = await waitFor("the partner's address", async () => {
    const pod = await getJson<{ status: { podIP?: string; phase?: string } }>(kubectl, ['pod', NAME, '-n', NAME]);
    return pod?.status.phase === 'Running' && pod.status.podIP;
  });
  const node = (arguments_: string[], input?: string) => must(kubectl, ['exec', '-i', NAME, '-n', NAME, '--', '/usr/bin/node', ...arguments_], input);
  const peer = hostAndPort({ host, port: 21_300 });
  await node([BPCI, 'init', '--validator-set-size', '1', '--chain-id', 'placeholder', '--peer', peer, '--data-dir', '/data/net']);
  const { ed25519PublicKey, blsPublicKey, blsProofOfPossession } = JSON.parse(await node([BPCI, 'validators', 'introduce', '--home', HOME, '--peer-address', peer])) as Record<string, string>;
  return {
    external: { name: `${NAME}-0`, host, apiPort: 21_001, keys: { ed25519PublicKey, blsPublicKey, blsProofOfPossession } },
    start: async (genesis) => void (await node(['-e', JOIN], genesis)),
  };
}
