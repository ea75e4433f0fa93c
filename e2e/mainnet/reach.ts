// What a pod that does not belong to the mainnet can reach of it; and one port that nothing protects, to know that the probe itself works.
import { getJson, must } from '../stack/kubectl.js';
import { waitFor } from '../stack/waitFor.js';
import { NAMESPACE, RELEASE } from './chart.js';
import type { RunningMainnet } from './runningMainnet.js';
import { strangerPod } from './strangerPod.js';

const STRANGERS = 'strangers';

interface Pod {
  spec: { containers: { ports?: { name: string; containerPort: number }[] }[] };
  status: { podIP?: string; phase?: string };
}

/** Tries each target, which all listen, from one pod; prints a line of JSON. A firewall may drop the packets or refuse in the target's name. */
const PROBE = `const net=require('net');const t=JSON.parse(process.argv[1]);Promise.all(Object.entries(t).map(([n,[h,p]])=>new Promise(r=>{const s=net.connect({host:h,port:p,timeout:4000});s.on('connect',()=>{s.destroy();r([n,true])});s.on('error',()=>r([n,false]));s.on('timeout',()=>{s.destroy();r([n,false])})}))).then(a=>console.log(JSON.stringify(Object.fromEntries(a))))`;

/** As the pod names it: a port at which nothing listens would seem protected. */
function portOf({ spec, status }: Pod, name: string): [host: string, port: number] {
  return [status.podIP!, spec.containers.flatMap(({ ports = [] }) => ports).find((port) => port.name === name)!.containerPort];
}

export async function probePods({ kubectl }: RunningMainnet): Promise<Record<'open' | 'api' | 'peer' | 'admission', boolean>> {
  await must(kubectl, ['create', 'namespace', STRANGERS]);
  try {
    await must(kubectl, ['create', '-f', '-'], strangerPod(STRANGERS, 'open', ['-e', "require('net').createServer(s=>s.end()).listen(9000)"]));
    const running = async (name: string, namespace: string) =>
      waitFor(`the address of ${name}`, async () => {
        const pod = await getJson<Pod>(kubectl, ['pod', name, '-n', namespace]);
        return pod?.status.phase === 'Running' && pod.status.podIP !== undefined && pod;
      });
    const validator = await running(`${RELEASE}-validator-0`, NAMESPACE);
    const targets = {
      open: [(await running('open', STRANGERS)).status.podIP, 9_000],
      api: portOf(validator, 'api'),
      peer: portOf(validator, 'peer'),
      admission: portOf(await running(`${RELEASE}-webhooks-0`, NAMESPACE), 'webhooks'),
    };
    await must(kubectl, ['create', '-f', '-'], strangerPod(STRANGERS, 'stranger', ['-e', PROBE, JSON.stringify(targets)]));
    await waitFor('the probe to end', async () => (await getJson<Pod>(kubectl, ['pod', 'stranger', '-n', STRANGERS]))?.status.phase === 'Succeeded');
    return JSON.parse(await must(kubectl, ['logs', 'stranger', '-n', STRANGERS])) as Record<'open' | 'api' | 'peer' | 'admission', boolean>;
  } finally {
    await kubectl(['delete', 'namespace', STRANGERS, '--wait=false']);
  }
}
