// What a pod that does not belong to the mainnet can reach of it; and one port that nothing protects, to know that the probe itself works.
import { readClusterConfig } from '../cluster/config.js';
import { getJson, must } from '../stack/kubectl.js';
import { waitFor } from '../stack/waitFor.js';
import { NAMESPACE, RELEASE } from './chart.js';
import type { RunningMainnet } from './runningMainnet.js';
import { pingingPod, strangerPod } from './strangerPod.js';

const STRANGERS = 'strangers';
const ITSELF = '127.0.0.1';

interface Pod {
  spec: { containers: { ports?: { name: string; containerPort: number }[] }[] };
  status: { podIPs?: { ip: string }[]; phase?: string };
}

/** Tries each address of each target, which all listen, from one pod; prints a line of JSON. A firewall may drop the packets or refuse in the target's name. */
const PROBE = `const net=require('net');const knock=(host,port)=>new Promise(r=>{const s=net.connect({host,port,timeout:4000});const end=v=>()=>{s.destroy();r(v)};s.on('connect',end(true)).on('error',end(false)).on('timeout',end(false))});Promise.all(Object.entries(JSON.parse(process.argv[1])).map(async([n,[hs,p]])=>[n,await Promise.all(hs.map(h=>knock(h,p)))])).then(a=>console.log(JSON.stringify(Object.fromEntries(a))))`;

const addressesOf = ({ status }: Pod): string[] => status.podIPs!.map(({ ip }) => ip);

/** As the pod names it: a port at which nothing listens would seem protected. */
function portOf(pod: Pod, name: string): [hosts: string[], port: number] {
  return [addressesOf(pod), pod.spec.containers.flatMap(({ ports = [] }) => ports).find((port) => port.name === name)!.containerPort];
}

/** `open`: at all of its addresses, and the pinger reaches itself; the others: at any. `ping` is to a validator. */
export async function probePods({ kubectl }: RunningMainnet): Promise<Record<'open' | 'api' | 'peer' | 'admission' | 'ping', boolean>> {
  await must(kubectl, ['create', 'namespace', STRANGERS]);
  try {
    await must(kubectl, ['create', '-f', '-'], strangerPod(STRANGERS, 'open', ['-e', "require('net').createServer(s=>s.end()).listen(9000)"]));
    const running = async (name: string, namespace: string) =>
      waitFor(`the address of ${name}`, async () => {
        const pod = await getJson<Pod>(kubectl, ['pod', name, '-n', namespace]);
        return pod?.status.phase === 'Running' && pod.status.podIPs !== undefined && pod;
      });
    const validator = await running(`${RELEASE}-validator-0`, NAMESPACE);
    if (readClusterConfig().ipFamily === 'dual' && addressesOf(validator).length < 2) throw new Error(`IP_FAMILY=dual, but a pod of this cluster has only ${addressesOf(validator).join()}`);
    const targets = {
      open: [addressesOf(await running('open', STRANGERS)), 9_000],
      api: portOf(validator, 'api'),
      peer: portOf(validator, 'peer'),
      admission: portOf(await running(`${RELEASE}-webhooks-0`, NAMESPACE), 'webhooks'),
    };
    const printedBy = async (name: string, manifest: string) => {
      await must(kubectl, ['create', '-f', '-'], manifest);
      const phase = await waitFor(`the ${name} to end`, async () => {
        const now = (await getJson<Pod>(kubectl, ['pod', name, '-n', STRANGERS]))?.status.phase;
        return (now === 'Succeeded' || now === 'Failed') && now;
      });
      const printed = await must(kubectl, ['logs', name, '-n', STRANGERS]);
      if (phase === 'Failed') throw new Error(`the ${name} failed: ${printed}`);
      return printed;
    };
    const [probed, pinged] = await Promise.all([
      printedBy('probe', strangerPod(STRANGERS, 'probe', ['-e', PROBE, JSON.stringify(targets)])),
      printedBy('pinger', pingingPod(STRANGERS, 'pinger', [ITSELF, ...addressesOf(validator)])),
    ]);
    const { open, api, peer, admission } = JSON.parse(probed) as Record<keyof typeof targets, boolean[]>;
    const [first, ...others] = pinged.trim().split('\n');
    return { open: !open.includes(false) && first === ITSELF, api: api.includes(true), peer: peer.includes(true), admission: admission.includes(true), ping: others.length > 0 };
  } finally {
    await kubectl(['delete', 'namespace', STRANGERS, '--wait=false']);
  }
}
