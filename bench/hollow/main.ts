// The least that any program of our design has to do, and nothing else: no policy, no block, no receipt.
import { once } from 'node:events';
import { constants, fsyncSync, openSync, writeFileSync, writeSync } from 'node:fs';
import https from 'node:https';
import net, { type AddressInfo } from 'node:net';
import { createInterface } from 'node:readline';
import { text } from 'node:stream/consumers';
import { KEEP_ALIVE_MS } from '../../api/http.js';
import { LABELS } from '../../api/labels.js';
import { ed25519FromSeed, signEd25519, verifyEd25519 } from '../../crypto/ed25519.js';
import { fromHex, toHex, utf8 } from '../../crypto/encoding.js';
import { kubeApiFromFile } from '../../kube/kubeApiFromFile.js';
import { isKubeError } from '../../kube/kubeError.js';
import type { Pod } from '../../kube/kubeObject.js';
import type { Part } from './startHollow.js';

const LOG_BYTES = 32 * 1024 * 1024;
const { publicKey, privateKey } = ed25519FromSeed('11'.repeat(32));
const sign = (message: string): string => toHex(signEd25519(privateKey, utf8(message)));
function verify(message: string, signature: string): void {
  if (!verifyEd25519(publicKey, utf8(message), fromHex(signature))) throw new Error('a signature does not verify');
}

/** For each line of a signature and verdicts: checks it, writes it durably into a file that was allocated ahead, and answers with its own signature. */
function validator(file: string): net.Server {
  writeFileSync(file, Buffer.alloc(LOG_BYTES));
  const log = openSync(file, constants.O_WRONLY | constants.O_DSYNC);
  fsyncSync(log);
  return net.createServer({ noDelay: true }, (socket) =>
    createInterface(socket).on('line', (line) => {
      verify(line.slice(128), line.slice(0, 128));
      writeSync(log, line);
      socket.write(`${sign(line.slice(0, 128))}\n`);
    }));
}

/** Resolves when all the validators have acknowledged the verdict. Those that come meanwhile share the next signature. */
function acknowledging(ports: readonly number[]): (verdict: string) => Promise<void> {
  const links = ports.map((port) => net.connect({ host: '127.0.0.1', port, noDelay: true }));
  const answers = links.map((link) => createInterface(link));
  const waiting: string[] = [];
  let last = Promise.resolve();
  const send = async (): Promise<void> => {
    const verdicts = waiting.splice(0).join();
    const signature = sign(verdicts);
    for (const link of links) link.write(`${signature}${verdicts}\n`);
    await Promise.all(answers.map(async (answer) => verify(signature, (await once(answer, 'line'))[0] as string)));
  };
  return (verdict) => (waiting.push(verdict) === 1 ? (last = last.then(send)) : last);
}

/** Refuses pods that ask for the US, as the rule of the comparison does. */
function webhook({ certificate, key, validators }: Extract<Part, { is: 'webhook' }>): net.Server {
  const acknowledged = validators.length > 0 ? acknowledging(validators) : undefined;
  const answer = async (body: string): Promise<string> => {
    const { uid, object } = (JSON.parse(body) as { request: { uid: string; object: { spec?: { nodeSelector?: Record<string, string> } } } }).request;
    const allowed = object.spec?.nodeSelector?.[LABELS.region] !== 'US';
    await acknowledged?.(JSON.stringify([uid, object.spec, allowed]));
    return JSON.stringify({ apiVersion: 'admission.k8s.io/v1', kind: 'AdmissionReview', response: { uid, allowed } });
  };
  return https.createServer({ cert: certificate, key, keepAliveTimeout: KEEP_ALIVE_MS }, (request, response) =>
    void text(request).then(answer).then((review) => response.setHeader('content-type', 'application/json').end(review)));
}

/** Binds each new pod to the next node, and records no event. */
async function scheduler({ kubeconfig, namespace, nodes }: Extract<Part, { is: 'scheduler' }>): Promise<void> {
  const api = kubeApiFromFile(kubeconfig);
  const pods = `/api/v1/namespaces/${namespace}/pods`;
  const bound = new Set<string>();
  const bind = (line: unknown): void => {
    const { type, object } = line as { type: string; object: Pod };
    const { name } = object.metadata;
    if (type !== 'ADDED' || bound.has(name)) return;
    bound.add(name);
    void api.create(`${pods}/${name}/binding`, { apiVersion: 'v1', kind: 'Binding', metadata: { name }, target: { kind: 'Node', name: nodes[bound.size % nodes.length] } } as never);
  };
  // The API server ends a watch that falls behind; the next begins with the pods that wait.
  for (;;) {
    await api.watch(pods, { fieldSelector: 'spec.nodeName=', timeoutSeconds: 3_600 }, bind, new AbortController().signal).catch((error: unknown) => {
      if (!isKubeError(error, 'WatchBroken')) throw error;
    });
  }
}

process.on('disconnect', () => process.exit());
const [part] = (await once(process, 'message')) as [Part];
if (part.is === 'scheduler') {
  process.send!(0);
  await scheduler(part);
} else {
  const server = (part.is === 'webhook' ? webhook(part) : validator(part.file)).listen(0, '127.0.0.1', () => process.send!((server.address() as AddressInfo).port));
}
