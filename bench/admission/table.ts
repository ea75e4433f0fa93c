// The figures of one run as a table and as bench/results/admission.json.
import { mkdirSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { machine, quantile, table } from '../results.js';

export interface Used {
  cpuSeconds: number;
  residentMiB: number;
}

export interface Measured {
  what: string;
  clients: number;
  /** Milliseconds of each create. */
  took: number[];
  seconds: number;
  apiServer: Used;
  /** The processes that decide; undefined where there are none but the API server. */
  deciders: Used | undefined;
}

const round = (value: number, digits = 3) => Number(value.toPrecision(digits));

export function writeTable(measured: readonly Measured[], keep: boolean): void {
  const rows = measured.map(({ what, clients, took, seconds, apiServer, deciders }) => ({
    what,
    clients,
    creates: took.length,
    p50: round(quantile(took, 0.5)),
    p99: round(quantile(took, 0.99)),
    perSecond: Math.round(took.length / seconds),
    cpuMsPerCreate: deciders ? round((1_000 * deciders.cpuSeconds) / took.length) : null,
    residentMiB: deciders ? Math.round(deciders.residentMiB) : null,
    apiServerCpuMsPerCreate: round((1_000 * apiServer.cpuSeconds) / took.length),
    apiServerResidentMiB: Math.round(apiServer.residentMiB),
  }));
  const header = ['with', 'clients', 'creates', 'p50 ms', 'p99 ms', 'creates/s', 'CPU ms/create', 'resident MiB', 'API server: CPU ms/create', 'resident MiB'];
  console.log(`\n${table(rows.map((row) => Object.values(row).map((cell) => String(cell ?? '–'))), header)}\n`);
  if (!keep) return;
  mkdirSync(path.join('bench', 'results'), { recursive: true });
  writeFileSync(path.join('bench', 'results', 'admission.json'), `${JSON.stringify({ machine: machine(), rows }, null, 2)}\n`);
}
