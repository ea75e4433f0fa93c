// What each webhook replica of the chart serves and has answered, asked in its own pod, and whom the API server believes.
import { NAMESPACE } from '../mainnet/chart.js';
import { getJson, must, type Kubectl } from '../stack/kubectl.js';

const OURS = ['-n', NAMESPACE, '-l', 'app.kubernetes.io/component=webhooks'];
const PRINT_FINGERPRINT = "const s=require('tls').connect({host:'127.0.0.1',port:10250,rejectUnauthorized:false},()=>{console.log(s.getPeerCertificate().fingerprint256);s.end()})";
const PRINT_METRICS = "require('http').get('http://127.0.0.1:21144/metrics',r=>r.pipe(process.stdout))";

interface Pod {
  metadata: { name: string; uid: string };
  status: { containerStatuses?: { ready: boolean; restartCount: number }[] };
}

export interface Replica {
  name: string;
  isReady: boolean;
  /** Another after each start of its program. */
  run: string;
}

/** Also those that are being deleted. */
export async function replicas(kubectl: Kubectl): Promise<Replica[]> {
  const { items } = (await getJson<{ items: Pod[] }>(kubectl, ['pods', ...OURS]))!;
  return items.map(({ metadata: { name, uid }, status: { containerStatuses: [program] = [] } }) => ({ name, isReady: program?.ready ?? false, run: `${uid}/${program?.restartCount}` }));
}

const printedIn = (kubectl: Kubectl, pod: string, script: string) => must(kubectl, ['exec', pod, '-n', NAMESPACE, '-c', 'webhooks', '--', '/usr/bin/node', '-e', script]);

/** SHA-256 fingerprints of the certificates that new connections get; each once. */
export async function served(kubectl: Kubectl): Promise<string[]> {
  const fingerprints = new Set<string>();
  for (const { name } of await replicas(kubectl)) fingerprints.add((await printedIn(kubectl, name, PRINT_FINGERPRINT)).trim());
  return [...fingerprints];
}

/** The sum of a metric's series in one replica. */
export async function metricOf(kubectl: Kubectl, pod: string, metric: string): Promise<number> {
  const series = (await printedIn(kubectl, pod, PRINT_METRICS)).split('\n').filter((line) => line.split(/[{ ]/)[0] === metric);
  return series.reduce((sum, line) => sum + Number(line.split(' ').at(-1)), 0);
}

/** Those of the lines that the replicas have logged which have this code. */
export async function logged(kubectl: Kubectl, code: string): Promise<string[]> {
  return (await must(kubectl, ['logs', ...OURS, '-c', 'webhooks', '--tail=-1', '--prefix'])).split('\n').filter((line) => line.includes(code));
}
