// Runs inside an image, handed to its Node.js as text: makes a chain of one validator, waits for a block, and says what it found. Arguments: three free ports.
import { execFileSync, spawn } from 'node:child_process';
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';

export interface Found {
  uid: number;
  height: number;
  /** What the validator printed. */
  log: string;
  /** Below /app. */
  files: string[];
  /** Names in the bill of materials. */
  components: string[];
}

const BPCI = '/app/dist/cli/bpci.js';
const HOME = '/data/net/validator-0';
const [api, metrics, peer] = process.argv.slice(1).map((port) => ({ host: '127.0.0.1', port: Number(port) }));
const readJson = (file: string): unknown => JSON.parse(readFileSync(file, 'utf8'));

execFileSync(process.execPath, [BPCI, 'init', '--data-dir', '/data/net', '--chain-id', 'image', '--validator-set-size', '1']);
writeFileSync(`${HOME}/node.json`, JSON.stringify({ ...(readJson(`${HOME}/node.json`) as object), api, metrics, peer, peers: [peer] }));
const validator = spawn(process.execPath, [BPCI, 'start', '--home', HOME]);
let [log, height] = ['', 0];
for (const output of [validator.stdout, validator.stderr]) output.on('data', (chunk: Buffer) => (log += chunk.toString()));
for (let tries = 0; height === 0 && validator.exitCode === null && tries < 300; tries++) {
  await sleep(200);
  height = await fetch(`http://127.0.0.1:${api!.port}/v1/status`).then(async (answer) => ((await answer.json()) as { height: number }).height, () => 0);
}
validator.kill();

const { components } = readJson('/app/sbom.cdx.json') as { components: { name: string }[] };
const files = readdirSync('/app', { recursive: true, encoding: 'utf8' });
console.log(JSON.stringify({ uid: process.getuid!(), height, log, files, components: components.map(({ name }) => name) } satisfies Found));
